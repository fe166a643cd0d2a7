/** The exit statuses of the {@code belay} command, which is in the module belay-cli. */
package io.belay.node.cli;
