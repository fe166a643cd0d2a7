package io.belay.files.cold;

import io.belay.files.segment.SegmentHead;
import io.belay.journal.SnapshotHead;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;

/**
 * Which part of a market is rebuilt.
 *
 * @param txid               of the last frame that is wanted.
 * @param hlc                latest timestamp that is wanted.
 * @param epoch              highest epoch that is wanted.
 * @param mayLackStart       whether it may begin after a gap that no snapshot covers.
 * @param fromNewestSnapshot whether it begins at the newest snapshot within these limits, instead of as early as possible.
 */
public record RebuildGoal(long txid, long hlc, long epoch, boolean mayLackStart, boolean fromNewestSnapshot)
{
    /** In place of a limit. */
    public static final long ALL = Long.MAX_VALUE;

    /** Of all epochs, from as early as possible. */
    public RebuildGoal(final long txid, final long hlc, final boolean mayLackStart)
    {
        this(txid, hlc, ALL, mayLackStart, false);
    }

    RebuildGoal upToEpoch(final long highest)
    {
        return new RebuildGoal(txid, hlc, highest, mayLackStart, fromNewestSnapshot);
    }

    boolean isWanted(final DirectBuffer entry)
    {
        return Entry.txidBefore(entry, 0) < txid && Entry.hlc(entry, 0) <= hlc && Entry.epoch(entry, 0) <= epoch;
    }

    /** Whether all entries of a segment are known to be wanted. */
    boolean includes(final SegmentHead head)
    {
        return head.lastTxid() < txid && head.lastHlc() <= hlc && head.lastEpoch() <= epoch;
    }

    /** Whether not even the first entry of a segment is wanted. */
    boolean liesBefore(final SegmentHead head)
    {
        return head.txidBefore() >= txid || head.firstHlc() > hlc || head.previousEpoch() > epoch;
    }

    /** Whether a snapshot covers entries that are not wanted. */
    boolean liesBefore(final SnapshotHead.Numbers snapshot)
    {
        return snapshot.txid() > txid || snapshot.lastHlc() > hlc || snapshot.epoch() > epoch;
    }
}
