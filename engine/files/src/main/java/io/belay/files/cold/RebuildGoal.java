package io.belay.files.cold;

import io.belay.files.segment.SegmentHead;
import io.belay.journal.SnapshotHead;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;

/**
 * Specifies which part of a market is rebuilt.
 *
 * @param txid               the txid of the last frame to include.
 * @param hlc                the latest timestamp to include.
 * @param epoch              the highest epoch to include.
 * @param mayLackStart       whether the rebuild may start after a gap that no snapshot covers.
 * @param fromNewestSnapshot whether the rebuild starts at the newest snapshot within these limits, instead of as early as
 *                           possible.
 */
public record RebuildGoal(long txid, long hlc, long epoch, boolean mayLackStart, boolean fromNewestSnapshot)
{
    /** Means "no limit" for the txid, the timestamp or the epoch. */
    public static final long ALL = Long.MAX_VALUE;

    /** Creates a goal that includes all epochs and starts as early as possible. */
    public RebuildGoal(final long txid, final long hlc, final boolean mayLackStart)
    {
        this(txid, hlc, ALL, mayLackStart, false);
    }

    RebuildGoal upToEpoch(final long highest)
    {
        return new RebuildGoal(txid, hlc, highest, mayLackStart, fromNewestSnapshot);
    }

    RebuildGoal upTo(final long lastTxid, final long lastHlc)
    {
        return new RebuildGoal(lastTxid, lastHlc, epoch, mayLackStart, fromNewestSnapshot);
    }

    boolean isWanted(final DirectBuffer entry)
    {
        return Entry.txidBefore(entry, 0) < txid && Entry.hlc(entry, 0) <= hlc && Entry.epoch(entry, 0) <= epoch;
    }

    /** Returns whether all entries of a segment are known to be within the goal. */
    boolean includes(final SegmentHead head)
    {
        return head.lastTxid() < txid && head.lastHlc() <= hlc && head.lastEpoch() <= epoch;
    }

    /** Returns whether the goal ends before the first entry of a segment. */
    boolean endsBefore(final SegmentHead head)
    {
        return head.txidBefore() >= txid || head.firstHlc() > hlc || head.previousEpoch() > epoch;
    }

    /** Returns whether a snapshot covers entries beyond the goal. */
    boolean endsBefore(final SnapshotHead.Numbers snapshot)
    {
        return snapshot.txid() > txid || snapshot.lastHlc() > hlc || snapshot.epoch() > epoch;
    }
}
