/**
 * What every command needs: how to end, how to show progress, and lines of output as text or JSON. Uses no other room
 * of the journal.
 * <p>
 * Text that others wrote passes {@code TerminalText} or {@code JsonText}, so that a payload or a name can steer no
 * terminal.
 */
package io.belay.cli.journal.output;
