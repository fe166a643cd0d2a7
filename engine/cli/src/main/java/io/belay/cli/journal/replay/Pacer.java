package io.belay.cli.journal.replay;

import java.util.concurrent.TimeUnit;

import io.belay.journal.HlcText;
import org.agrona.concurrent.NanoClock;

/**
 * Computes when each frame is due, from its timestamp. Due times are relative to the first frame rather than the previous one, so
 * a late frame does not delay later ones and the schedule does not drift. Not thread-safe.
 * <p>
 * A timestamp consists of milliseconds and a logical counter; frames within the same millisecond are due together. A frame whose
 * timestamp is lower than its predecessor's, which can happen between markets with different owners, is due immediately.
 */
public final class Pacer
{
    private final Speed speed;
    private final NanoClock clock;
    private boolean hasBegun;
    private long beginNs;
    private long beginMs;
    private long latenessMaxNs;

    public Pacer(final Speed speed, final NanoClock clock)
    {
        this.speed = speed;
        this.clock = clock;
    }

    /**
     * @return false at maximum speed, where frames are never delayed.
     */
    boolean isPaced()
    {
        return !speed.isMax();
    }

    /**
     * @param hlc the frame's timestamp.
     * @return the nanoseconds until the frame is due; 0 or less if it is due now.
     */
    long remainingNs(final long hlc)
    {
        if (!isPaced())
        {
            return 0;
        }

        final long nowNs = clock.nanoTime();
        final long ms = hlc >>> HlcText.LOGICAL_BITS;
        if (!hasBegun)
        {
            hasBegun = true;
            beginNs = nowNs;
            beginMs = ms;
        }

        final double dueNs = TimeUnit.MILLISECONDS.toNanos(1) * ((ms - beginMs) / speed.factor());

        return (long)dueNs - (nowNs - beginNs);
    }

    /**
     * Records how late a frame was sent.
     *
     * @param hlc the frame's timestamp.
     */
    void onSent(final long hlc)
    {
        latenessMaxNs = Math.max(latenessMaxNs, -remainingNs(hlc));
    }

    /**
     * @return the longest time by which a frame was sent late, in nanoseconds.
     */
    public long latenessMaxNs()
    {
        return latenessMaxNs;
    }
}
