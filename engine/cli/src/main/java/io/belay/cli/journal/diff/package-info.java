/**
 * Compares the markets of two journals.
 * <p>
 * Two nodes mix their markets in different orders. So each side is read once, for digests of blocks of positions
 * ({@code BlockDigests}), and only the first block that differs is compared entry by entry: that takes little memory
 * however long the journals are.
 */
package io.belay.cli.journal.diff;
