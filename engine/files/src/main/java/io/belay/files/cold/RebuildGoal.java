package io.belay.files.cold;

import io.belay.files.segment.SegmentHead;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;

/**
 * How far a market is rebuilt.
 *
 * @param txid         of the last frame that is wanted.
 * @param hlc          latest timestamp that is wanted.
 * @param mayLackStart whether it may begin behind a gap though no snapshot stands for what is missing.
 */
public record RebuildGoal(long txid, long hlc, boolean mayLackStart)
{
    /** In place of a limit. */
    public static final long ALL = Long.MAX_VALUE;

    boolean isWanted(final DirectBuffer entry)
    {
        return Entry.txidBefore(entry, 0) < txid && Entry.hlc(entry, 0) <= hlc;
    }

    /** Whether not even the first entry of a segment is wanted. */
    boolean liesBefore(final SegmentHead head)
    {
        return head.txidBefore() >= txid || head.firstHlc() > hlc;
    }
}
