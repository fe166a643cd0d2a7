package io.belay.coordination;

import java.util.concurrent.TimeUnit;

/**
 * Provides linearizable reads on the Raft leader, by means of read barriers and a leader lease.
 * <p>
 * The leader appends a barrier to the log. Once a majority has applied the barrier, the local state may serve every request that
 * arrived before the barrier was created: the state is neither stale nor at risk of being lost. That majority starts no election
 * for some time afterwards, so requests within this lease need no new barrier. Not thread-safe.
 */
public final class LinearizableReads
{
    /** The lease as a share of the leader timeout. The margin tolerates a difference of 20% between clock rates. */
    private static final long LEASE_PERCENT = 80;
    private static final int MEMBER_BITS = 3;

    private final int memberId;
    private final long leaseNs;
    private long barrierId;
    private long barrierNs;
    private long barrierMs;
    private boolean isBarrierApplied;

    /**
     * Creates the read state of one coordinator.
     *
     * @param memberId        the id of the local coordinator.
     * @param leaderTimeoutNs the time without a leader heartbeat after which followers start an election.
     */
    public LinearizableReads(final int memberId, final long leaderTimeoutNs)
    {
        this.memberId = memberId;
        leaseNs = leaderTimeoutNs / 100 * LEASE_PERCENT;
    }

    /**
     * Returns the id of the barrier to append for requests that cannot be served yet. The id stays the same until a majority has
     * applied the barrier.
     *
     * @param nowNs the monotonic time.
     * @param nowMs the wall-clock time.
     */
    public long nextBarrierId(final long nowNs, final long nowMs)
    {
        if (0 == barrierId || isBarrierApplied)
        {
            barrierId = nowNs << MEMBER_BITS | memberId + 1;
            barrierNs = nowNs;
            barrierMs = nowMs;
            isBarrierApplied = false;
        }

        return barrierId;
    }

    /**
     * Checks whether a majority has applied the barrier. Must be called before the response is read from the state.
     *
     * @param state the state of the local coordinator.
     */
    public void checkBarrier(final CoordinationState state)
    {
        isBarrierApplied = isBarrierApplied || (0 != barrierId && state.isAppliedByMajority(barrierId));
    }

    /**
     * Returns whether a response includes everything that was decided before its request arrived. Must be called after the
     * response has been read from the state, because the thread may pause at any point while another leader is elected.
     *
     * @param requestedNs  the monotonic time at which the request arrived.
     * @param nowNs    the monotonic time.
     * @param nowMs    the wall-clock time, which also advances while the machine is suspended.
     * @param isLeader whether the local coordinator believes that it is the leader.
     */
    public boolean isCurrent(final long requestedNs, final long nowNs, final long nowMs, final boolean isLeader)
    {
        final long sinceNs = Math.max(nowNs - barrierNs, TimeUnit.MILLISECONDS.toNanos(nowMs - barrierMs));

        return isBarrierApplied && (barrierNs - requestedNs > 0 || (isLeader && sinceNs < leaseNs));
    }
}
