package io.belay.fanout.internal;

import io.belay.journal.CycleSummary;
import io.belay.journal.EpochChain;

/**
 * What a log still knows about the entries of a market that it does not have.
 *
 * @param position the position of the last missing entry.
 * @param txid     the txid of the last frame up to that position.
 * @param chain    the market's epochs, at least up to that position. Must not be modified.
 */
public record DeletedEntries(long position, long txid, EpochChain chain)
{
    /** Returns the entries before a journal's oldest file, from that file's summary. */
    public static DeletedEntries before(final CycleSummary.Market oldest, final EpochChain chain)
    {
        return new DeletedEntries(
            0 == oldest.firstPosition() ? oldest.lastPosition() : oldest.firstPosition() - 1,
            0 == oldest.firstTxid() ? oldest.lastTxid() : oldest.firstTxid() - 1,
            chain);
    }

    /** Returns whether the history up to {@link #position} has an entry of the given epoch at the given position. */
    public boolean includes(final long entryEpoch, final long entryPosition)
    {
        return entryPosition <= position && (0 == entryEpoch || chain.epochAt(entryPosition) == entryEpoch);
    }

    /** Returns what remains after the entries from a position and txid on were superseded. */
    public DeletedEntries truncateFrom(final long firstPosition, final long firstTxid)
    {
        return new DeletedEntries(Math.min(position, firstPosition - 1), Math.min(txid, firstTxid - 1), chain);
    }
}
