package io.belay.replication.log;

import io.belay.clock.Hlc;

/**
 * The clock ceiling of one market: the upper bound for the timestamps of its frames. A ceiling takes effect only once the entry
 * that raises it is committed (rule R18). Every later owner, including this node after a restart, therefore knows a bound that no
 * issued timestamp exceeds.
 * <p>
 * Invariant: at most one proposed ceiling is uncommitted at a time. Readers rely on this: a new ceiling in an epoch proves that
 * the previous one is committed.
 */
final class CeilingLease
{
    static final long WINDOW_MS = 3_000;
    static final long RENEWAL_MS = 1_000;
    /**
     * Idle markets renew less often, because renewals are their only writes. A larger window would allow still fewer, but would
     * push the next owner's timestamps further ahead.
     */
    static final long IDLE_RENEWAL_MS = 2_000;

    private long committedMs;
    private long proposedMs;
    private long proposedPosition;

    /** Resets the lease for a new term, in which no timestamp may be issued until the epoch is established. */
    void begin()
    {
        committedMs = 0;
        proposedMs = 0;
        proposedPosition = 0;
    }

    /**
     * Returns the ceiling to propose. The argument must come from the hybrid logical clock, because the wall clock may stall or
     * step back.
     */
    static long next(final long nowMs)
    {
        return Math.min(nowMs + WINDOW_MS, Hlc.MILLIS_MAX);
    }

    /**
     * Returns the ceiling to propose for an idle market. It is rounded down so that the ceilings of all idle markets expire
     * together, and their renewals share one fsync.
     */
    static long nextWhileIdle(final long nowMs)
    {
        final long ceilingMs = next(nowMs);

        return ceilingMs - ceilingMs % IDLE_RENEWAL_MS;
    }

    void propose(final long position, final long ceilingMs)
    {
        assert position > proposedPosition : "ceiling at position " + position + " replaces the one at " + proposedPosition;

        proposedPosition = position;
        proposedMs = ceilingMs;
    }

    boolean isProposed()
    {
        return 0 != proposedPosition;
    }

    void onCommitted(final long position)
    {
        if (0 != proposedPosition && position >= proposedPosition)
        {
            committedMs = Math.max(committedMs, proposedMs);
            proposedPosition = 0;
        }
    }

    /** Returns whether an active market should renew its ceiling. */
    boolean isDue(final long nowMs)
    {
        return 0 == proposedPosition && committedMs - nowMs < WINDOW_MS - RENEWAL_MS;
    }

    /** Returns whether an open but idle market should renew its ceiling. An active market renews before this becomes true. */
    boolean isDueWhileIdle(final long nowMs)
    {
        return 0 == proposedPosition && committedMs - nowMs <= WINDOW_MS - IDLE_RENEWAL_MS;
    }

    /** Returns the highest timestamp that may be issued, or {@link Hlc#NONE} if no ceiling is committed. */
    long bound()
    {
        return 0 == committedMs ? Hlc.NONE : Hlc.of(committedMs, Hlc.LOGICAL_MAX);
    }
}
