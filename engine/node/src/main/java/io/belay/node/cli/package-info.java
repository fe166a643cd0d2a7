/** The exit statuses of the {@code belay} command. The command itself is in the module belay-cli. */
package io.belay.node.cli;
