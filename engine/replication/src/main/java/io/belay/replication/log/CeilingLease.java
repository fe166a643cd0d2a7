package io.belay.replication.log;

import io.belay.clock.Hlc;

/**
 * Up to where the clock may stamp one market's frames: a ceiling counts once the entry that raises it is committed. So
 * whoever owns the market next, this node after a restart included, knows a bound that no timestamp has passed.
 * <p>
 * One ceiling is on its way at a time. Readers rely on that: the next one of an epoch tells them that the last is committed.
 */
final class CeilingLease
{
    static final long WINDOW_MS = 3_000;
    static final long RENEWAL_MS = 1_000;
    /** Rarer, since all that a quiet market writes are these. A wider window would put the next owner's clock further ahead. */
    static final long QUIET_RENEWAL_MS = 2_000;

    private long committedMs;
    private long proposedMs;
    private long proposedPosition;

    /** A new term: nothing may be stamped before its start is established. */
    void begin()
    {
        committedMs = 0;
        proposedMs = 0;
        proposedPosition = 0;
    }

    /** The ceiling to ask for: from the clock's own time, for the wall clock may stand still or step back. */
    static long next(final long nowMs)
    {
        return Math.min(nowMs + WINDOW_MS, Hlc.MILLIS_MAX);
    }

    /** Rounded down, so that the ceilings of all quiet markets run out together, and their renewals share a sync. */
    static long nextWhileQuiet(final long nowMs)
    {
        final long ceilingMs = next(nowMs);

        return ceilingMs - ceilingMs % QUIET_RENEWAL_MS;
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

    /** Whether it is time to renew, for a market that is in use. */
    boolean isDue(final long nowMs)
    {
        return 0 == proposedPosition && committedMs - nowMs < WINDOW_MS - RENEWAL_MS;
    }

    /** The same for one that is only open. Never so while it is in use: that renews earlier. */
    boolean isDueWhileQuiet(final long nowMs)
    {
        return 0 == proposedPosition && committedMs - nowMs <= WINDOW_MS - QUIET_RENEWAL_MS;
    }

    /** The highest timestamp that may be issued now; none when nothing is committed. */
    long bound()
    {
        return 0 == committedMs ? Hlc.NONE : Hlc.of(committedMs, Hlc.LOGICAL_MAX);
    }
}
