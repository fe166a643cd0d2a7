package io.belay.journal.internal;

import io.belay.wire.Entry;
import org.agrona.DirectBuffer;

/**
 * The state of a market's log between two entries, as far as the intact part of a journal shows it. The position, epoch and txid
 * are those of the log up to the boundary. The timestamp is a bound for the lost entries next to it.
 */
record Boundary(long position, long epoch, long txid, long hlc)
{
    static final long UNKNOWN = -1;

    static Boundary after(final DirectBuffer buffer, final int offset)
    {
        final long position = Entry.position(buffer, offset);

        return switch (Entry.templateId(buffer, offset))
        {
            case Entry.SUPERSEDED -> new Boundary(position - 1, UNKNOWN, Entry.txid(buffer, offset) - 1, 0);
            case Entry.HISTORY_BASE -> new Boundary(position, UNKNOWN, Entry.txid(buffer, offset), 0);
            default -> new Boundary(
                position, Entry.epoch(buffer, offset), Entry.lastTxid(buffer, offset), Entry.hlc(buffer, offset));
        };
    }

    /** The entry must take a position. */
    static Boundary before(final DirectBuffer buffer, final int offset)
    {
        final boolean isEpochStart = Entry.EPOCH_START == Entry.templateId(buffer, offset);

        return new Boundary(Entry.position(buffer, offset) - 1, isEpochStart ? UNKNOWN : Entry.epoch(buffer, offset),
            Entry.txidBefore(buffer, offset), Entry.hlc(buffer, offset));
    }

    boolean isFollowedBy(final DirectBuffer buffer, final int offset)
    {
        final long next = Entry.epoch(buffer, offset);
        final boolean isEpochValid = Entry.EPOCH_START == Entry.templateId(buffer, offset) ? next > epoch : next == epoch;

        return (UNKNOWN == epoch || isEpochValid) && (UNKNOWN == txid || txid == Entry.txidBefore(buffer, offset)) &&
            hlc <= Entry.hlc(buffer, offset);
    }

    boolean isPrecededBy(final DirectBuffer buffer, final int offset)
    {
        return (UNKNOWN == epoch || epoch == Entry.epoch(buffer, offset)) && txid == Entry.lastTxid(buffer, offset) &&
            Entry.hlc(buffer, offset) <= hlc;
    }
}
