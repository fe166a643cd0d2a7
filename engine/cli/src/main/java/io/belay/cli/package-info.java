/**
 * The {@code belay} command.
 * <p>
 * Where to begin: {@link io.belay.cli.Belay} lists the commands and maps exceptions to exit statuses. Each subpackage has a
 * family of commands, and {@code common} has the options that they share.
 */
package io.belay.cli;
