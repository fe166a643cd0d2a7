/**
 * Compares the markets of two journals.
 * <p>
 * Two nodes interleave their markets differently, so the journals cannot be compared in file order. Instead, each journal is
 * scanned to compute digests of blocks of positions ({@code BlockDigests}), and only a market's first differing block is compared
 * entry by entry. This needs little memory even for long journals.
 */
package io.belay.cli.journal.diff;
