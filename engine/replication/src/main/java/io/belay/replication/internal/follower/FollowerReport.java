package io.belay.replication.internal.follower;

import io.belay.journal.SnapshotHead;
import io.belay.sbe.repair.FollowerState;

/**
 * What another node has last reported of its copy of one market. Every node that keeps a market with followers reports it,
 * whatever its role, because a node that was replaced may not know that. The feed agent updates a report, and any thread may read
 * it.
 */
public final class FollowerReport
{
    /** The txid of a gap that reaches to the end of the local journal, so that no later entry reveals it. */
    public static final long UNKNOWN_TXID = -1;

    private static final int CAUGHT_UP_TIMEOUT_DIVISOR = 4;

    private final int nodeId;
    private final FollowerTiming timing;
    /** Advances only with reports to the live owner. */
    private final CaughtUpTime caughtUp;
    /** Also advances before this node takes over, and while a silent node lacks nothing. */
    private final CaughtUpTime lagStart;
    private volatile long position;
    private volatile long txid;
    private volatile long reportedNs;
    private volatile FollowerState state;
    private volatile Gap gap;
    private volatile SnapshotHead deletedEntriesSummary;

    /** The last of the entries that the follower lacks, and that retention has deleted at this node. */
    public record Gap(long position, long txid)
    {
    }

    public FollowerReport(final int nodeId, final FollowerTiming timing, final long nowNs)
    {
        this.nodeId = nodeId;
        this.timing = timing;
        reportedNs = nowNs;
        caughtUp = new CaughtUpTime(nowNs);
        lagStart = new CaughtUpTime(nowNs);
    }

    /** @param committedPosition the position up to which this node has committed the market, or 0 if it is not the live owner. */
    public void update(
        final FollowerState newState,
        final long durablePosition,
        final long durableTxid,
        final long committedPosition,
        final long nowNs)
    {
        if (committedPosition > 0)
        {
            caughtUp.sample(durablePosition, committedPosition, nowNs);
        }

        position = durablePosition;
        txid = durableTxid;
        reportedNs = nowNs;
        state = newState;
    }

    /** Compares the last report with the end of the local log, whatever this node's role is. */
    public void sampleLag(final long localPosition, final long nowNs)
    {
        if (localPosition > 0 && hasReported())
        {
            lagStart.sample(position, localPosition, nowNs);
        }
    }

    public int nodeId()
    {
        return nodeId;
    }

    /** Returns the reported state, or null if the node has not reported recently. */
    public FollowerState state(final long nowNs)
    {
        final FollowerState reported = state;

        return nowNs - reportedNs > timing.timeoutNs() ? null : reported;
    }

    /** Returns whether the node has reported since this process started. */
    public boolean hasReported()
    {
        return null != state;
    }

    /** Returns the time since the last report. It is valid only if there has been one. */
    public long silentNs(final long nowNs)
    {
        return nowNs - reportedNs;
    }

    /** Returns the time after which a report is outdated. */
    public long timeoutNs()
    {
        return timing.timeoutNs();
    }

    /** Returns whether the last report showed a log that differs from the owner's, so that its position means nothing. */
    public boolean hasOtherHistory()
    {
        final FollowerState reported = state;

        return FollowerState.DIVERGED == reported || FollowerState.FOREIGN == reported;
    }

    /** Returns the position of the last entry that the node has fsynced. */
    public long position()
    {
        return position;
    }

    /** Returns the txid of the last frame that the node has fsynced. */
    public long txid()
    {
        return txid;
    }

    /**
     * Returns an upper bound for the age of the oldest committed entry that the node lacks. It exceeds the true age by up to two
     * status intervals and a round trip. An entry of an earlier owner counts from when this node stored it.
     */
    public long lagNs(final long committedPosition, final long nowNs)
    {
        return hasReported() && position >= committedPosition ? 0 : lagStart.ageNs(nowNs);
    }

    /** Returns whether the node could become the standby, as far as its report shows. */
    public boolean isEligible(final long nowNs)
    {
        final FollowerState current = state(nowNs);

        return FollowerState.FOLLOWING == current || FollowerState.WAITING == current;
    }

    /** Returns whether the node follows this owner so closely that it could become the standby without a noticeable pause. */
    public boolean isCaughtUp(final long nowNs)
    {
        return FollowerState.FOLLOWING == state(nowNs) && caughtUp.ageNs(nowNs) <= timing.timeoutNs() / CAUGHT_UP_TIMEOUT_DIVISOR;
    }

    /** Asks the owner agent for a summary of deleted entries. */
    public void onEntriesDeleted(final long lastPosition, final long lastTxid)
    {
        gap = new Gap(lastPosition, lastTxid);
    }

    /** Removes and returns the gap that needs a summary, or null. A request that is lost in a race is repeated. */
    public Gap takeGap()
    {
        final Gap taken = gap;
        if (null != taken)
        {
            gap = null;
        }

        return taken;
    }

    public void setDeletedEntriesSummary(final SnapshotHead head)
    {
        deletedEntriesSummary = head;
    }

    /**
     * Returns a summary of the deleted entries that the node still lacks, or null if there are none. The position of a node that
     * awaits a snapshot may include an uncommitted tail.
     */
    public SnapshotHead deletedEntriesSummary()
    {
        final SnapshotHead head = deletedEntriesSummary;

        return null != head && (position < head.numbers().position() || FollowerState.AWAITING_SNAPSHOT == state) ? head : null;
    }
}
