/**
 * Output support for commands: text and JSON lines, progress display, and graceful stop on a signal.
 * <p>
 * Untrusted text is escaped by {@code TerminalText} or {@code JsonText}, so that a payload or a name cannot inject terminal
 * control sequences.
 */
package io.belay.cli.journal.output;
