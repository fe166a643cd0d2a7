package io.belay.clock;

import io.belay.support.api.PublicApi;
import org.agrona.concurrent.EpochClock;

/**
 * A hybrid logical clock: issues strictly increasing timestamps (see {@link Hlc}) that stay close to wall-clock time. Not
 * thread-safe. No method blocks or allocates.
 * <p>
 * Timestamps follow the wall clock as long as it advances. If the wall clock stops, steps back, or is behind a timestamp that was
 * already issued or observed, the logical count is incremented instead, and overflows into the next millisecond.
 * <p>
 * An optional upper bound, the <i>ceiling</i>, limits the timestamps that may be issued. At the ceiling the clock returns
 * {@link #CEILING_REACHED} instead of a timestamp. The owner of a market commits each ceiling to the log before using it, so its
 * successor can start above every timestamp that may have been issued.
 * <pre>{@code
 * HybridLogicalClock clock = new HybridLogicalClock(SystemEpochClock.INSTANCE);
 * clock.floor(lastStoredTimestamp); // after a restart
 *
 * if (!clock.observe(remoteTimestamp))
 * {
 *     throw new IllegalStateException("the peer's clock is too far ahead");
 * }
 *
 * long timestamp = clock.next(); // greater than lastStoredTimestamp and remoteTimestamp
 * }</pre>
 */
@PublicApi
public final class HybridLogicalClock
{
    /** Returned instead of a timestamp if the next one would exceed the ceiling. Retry after the ceiling has been raised. */
    public static final long CEILING_REACHED = -1;

    /** The default limit on how far an observed timestamp may be ahead of the wall clock, in milliseconds. */
    public static final long AHEAD_MAX_MS_DEFAULT = 60_000;

    private final EpochClock wallClock;
    private final long aheadMaxMs;

    private long last = Hlc.NONE;
    private long ceiling = Long.MAX_VALUE;

    /**
     * Creates a clock that accepts remote timestamps up to {@link #AHEAD_MAX_MS_DEFAULT} ahead of the wall clock.
     *
     * @param wallClock the source of Unix time in milliseconds.
     */
    public HybridLogicalClock(final EpochClock wallClock)
    {
        this(wallClock, AHEAD_MAX_MS_DEFAULT);
    }

    /**
     * Creates a clock with a given limit on clock skew.
     *
     * @param wallClock  the source of Unix time in milliseconds.
     * @param aheadMaxMs how far an observed timestamp may be ahead of the wall clock, in milliseconds.
     * @throws IllegalArgumentException if {@code aheadMaxMs} is negative or greater than {@link Hlc#MILLIS_MAX}.
     */
    public HybridLogicalClock(final EpochClock wallClock, final long aheadMaxMs)
    {
        if (aheadMaxMs < 0 || aheadMaxMs > Hlc.MILLIS_MAX)
        {
            throw new IllegalArgumentException("aheadMaxMs " + aheadMaxMs + " is not in the range 0 to " + Hlc.MILLIS_MAX);
        }

        this.wallClock = wallClock;
        this.aheadMaxMs = aheadMaxMs;
    }

    /**
     * Issues the next timestamp.
     *
     * @return a timestamp greater than all that were issued, observed or set as the floor; or {@link #CEILING_REACHED}, in which
     *         case the clock is unchanged.
     */
    public long next()
    {
        return next(ceiling);
    }

    /**
     * Issues the next timestamp, unless it would exceed the given bound or the ceiling.
     *
     * @param bound the highest timestamp that this call may issue.
     * @return the timestamp, or {@link #CEILING_REACHED}, in which case the clock is unchanged.
     */
    public long next(final long bound)
    {
        return nextRange(1, bound);
    }

    /**
     * Issues a range of consecutive timestamps, either all of them or none.
     *
     * @param count the number of timestamps, at least 1.
     * @param bound the highest timestamp that this call may issue.
     * @return the first timestamp, or {@link #CEILING_REACHED} if the last one would exceed the bound or the ceiling.
     */
    public long nextRange(final int count, final long bound)
    {
        // The logical count carries into the milliseconds. Compare before adding, because the sum could overflow.
        final long previous = Math.max(last, Hlc.of(wallMs(), 0) - 1);
        if (bound < 0 || previous > Math.min(bound, ceiling) - count)
        {
            return CEILING_REACHED;
        }
        last = previous + count;

        return previous + 1;
    }

    /**
     * Returns the current time of this clock without issuing a timestamp.
     *
     * @return the later of the wall clock and the {@link #last() last timestamp}, in milliseconds since the Unix epoch.
     */
    public long nowMs()
    {
        return Math.max(wallMs(), Hlc.NONE == last ? 0 : Hlc.millis(last));
    }

    /**
     * Merges a timestamp from another node, so that all later timestamps are greater. A timestamp that is too far ahead is
     * rejected, because one faulty clock would otherwise drag all other clocks into the future.
     *
     * @param remote the timestamp received from the other node.
     * @return false if the timestamp is negative or further ahead of the wall clock than the limit; the clock is then unchanged.
     */
    public boolean observe(final long remote)
    {
        if (remote < 0 || Hlc.millis(remote) - wallMs() > aheadMaxMs)
        {
            return false;
        }

        last = Math.max(last, remote);

        return true;
    }

    /**
     * Ensures that all later timestamps are greater than the given one. Call this at startup with the last timestamp in the
     * journal. Unlike {@link #observe}, this accepts a timestamp however far ahead it is, because that timestamp has already been
     * used.
     *
     * @param floor the highest timestamp known to have been issued, or {@link Hlc#NONE}. A value below {@link #last()} has no
     *              effect.
     * @throws IllegalArgumentException if {@code floor} is negative.
     */
    public void floor(final long floor)
    {
        if (floor < 0)
        {
            throw new IllegalArgumentException("floor " + floor + " is not a valid timestamp");
        }

        last = Math.max(last, floor);
    }

    /**
     * Sets the ceiling: the last millisecond in which timestamps may be issued. By default there is no ceiling.
     *
     * @param ceilingMs milliseconds since the Unix epoch, from 0 to {@link Hlc#MILLIS_MAX}.
     * @throws IllegalArgumentException if the value is out of range.
     */
    public void ceilingMs(final long ceilingMs)
    {
        ceiling = Hlc.of(ceilingMs, Hlc.LOGICAL_MAX);
    }

    /**
     * Returns the ceiling: the last millisecond in which timestamps may be issued.
     *
     * @return milliseconds since the Unix epoch; {@link Hlc#MILLIS_MAX} if no ceiling was set.
     */
    public long ceilingMs()
    {
        return Hlc.millis(ceiling);
    }

    /**
     * Returns the highest timestamp that was issued, observed or set as the floor.
     *
     * @return the timestamp, or {@link Hlc#NONE} if there is none.
     */
    public long last()
    {
        return last;
    }

    /** Returns the wall-clock time, clamped to the range that a timestamp can represent. */
    private long wallMs()
    {
        return Math.max(0, Math.min(wallClock.time(), Hlc.MILLIS_MAX));
    }
}
