/** The commands for replicated state machines. */
package io.belay.cli.engine;
