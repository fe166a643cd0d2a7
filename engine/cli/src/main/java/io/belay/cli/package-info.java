/**
 * The {@code belay} command.
 * <p>
 * Where to begin: {@link io.belay.cli.Belay} registers the commands and maps exceptions to exit statuses. Each subpackage
 * contains one family of commands, and {@code common} contains the options that they share.
 */
package io.belay.cli;
