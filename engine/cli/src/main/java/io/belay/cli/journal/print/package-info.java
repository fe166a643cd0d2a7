/**
 * Shows entries: one by one for {@code dump} and {@code tail}, as rows of CSV or JSON for {@code export}.
 */
package io.belay.cli.journal.print;
