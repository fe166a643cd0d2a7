/**
 * The {@code belay status} and {@code belay events} commands.
 * <p>
 * Start with {@code StatusCommand}. The output is formatted by {@code StatusText} (printed once), {@code StatusScreen} (with
 * {@code --watch}) and {@code StatusJson}.
 */
package io.belay.cli.status;
