package io.belay.replication.log;

import io.belay.clock.Hlc;
import io.belay.clock.HybridLogicalClock;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;

/**
 * Issues the timestamps of one market's frames, and {@linkplain Hlc#isAfterJump marks} those that have jumped or stalled. From
 * one marked frame to the next, timestamps therefore measure elapsed time, which the store's TTLs and the timers of state
 * machines rely on.
 * <p>
 * Each timestamp confines the offset between the timestamps and the monotonic clock to an interval. The timestamps have jumped
 * when these intervals no longer overlap. A thread that is descheduled only widens an interval, and so causes no mark.
 */
final class JumpMarker
{
    private static final long MILLISECOND_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long TOLERANCE_NS = MILLISECOND_NS;

    private final NanoClock nanoClock;
    private HybridLogicalClock clock;
    private boolean hasOffset;
    private boolean isMarkDue;
    private long lowestOffsetNs;
    private long highestOffsetNs;

    JumpMarker(final HybridLogicalClock clock, final NanoClock nanoClock)
    {
        this.clock = clock;
        this.nanoClock = nanoClock;
    }

    /** Continues with another clock, which must be above all timestamps so far. */
    void use(final HybridLogicalClock newClock)
    {
        clock = newClock;
    }

    /** Begins a term. Its first frame needs no mark, because it has a new epoch. */
    void begin()
    {
        hasOffset = false;
        isMarkDue = false;
    }

    /**
     * Issues consecutive timestamps, as {@link HybridLogicalClock#nextRange} does.
     *
     * @param beforeNs a recent reading of the monotonic clock.
     */
    long next(final int count, final long bound, final long beforeNs)
    {
        final long first = clock.nextRange(count, bound);
        if (first < 0)
        {
            return first;
        }

        observe(Hlc.millis(first) * MILLISECOND_NS, beforeNs);
        if (!isMarkDue)
        {
            return first;
        }

        final long marked = Math.max(first, Hlc.of(Hlc.millis(first), Hlc.AFTER_JUMP));
        if (marked > bound - (count - 1))
        {
            return HybridLogicalClock.CEILING_REACHED;
        }

        clock.floor(marked + (count - 1));

        return marked;
    }

    /** Must be called when the last timestamps have been written. Until then, each attempt is marked again. */
    void onWritten()
    {
        isMarkDue = false;
    }

    /** The offsets may overflow, so only their differences are compared. */
    private void observe(final long timestampNs, final long beforeNs)
    {
        final long highNs = timestampNs + MILLISECOND_NS - beforeNs;
        // The monotonic clock is read again only if that can raise the lower end of the interval, which is rare.
        final boolean mayRaise = !hasOffset || timestampNs - beforeNs - lowestOffsetNs > 0;
        final long lowNs = mayRaise ? timestampNs - nanoClock.nanoTime() : lowestOffsetNs;
        lowestOffsetNs = !hasOffset || lowNs - lowestOffsetNs > 0 ? lowNs : lowestOffsetNs;
        highestOffsetNs = !hasOffset || highNs - highestOffsetNs < 0 ? highNs : highestOffsetNs;
        hasOffset = true;
        if (lowestOffsetNs - highestOffsetNs > TOLERANCE_NS)
        {
            isMarkDue = true;
            lowestOffsetNs = timestampNs - nanoClock.nanoTime();
            highestOffsetNs = highNs;
        }
    }
}
