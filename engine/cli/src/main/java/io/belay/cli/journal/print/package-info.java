/**
 * Formats journal entries: as single lines for {@code dump} and {@code tail}, and as CSV or JSON rows for {@code export}.
 */
package io.belay.cli.journal.print;
