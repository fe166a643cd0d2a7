package io.belay.kv.serve;

import io.belay.clock.Hlc;
import io.belay.kv.state.Compactor;
import io.belay.kv.wire.StoreFormat;

import java.util.concurrent.TimeUnit;

/**
 * Keeps the history and the pins when the timestamps jump ahead, which makes all of them look old. Compaction then pauses until
 * they have ended in real time. A store that runs out of space still shortens its history. This class reads no clock.
 */
final class CompactionPause
{
    private final Compactor compactor;
    private final long historyNs;
    private long lastPresent;
    private long lastNs;
    /** The last present before the jump, or 0 if compaction is not paused. */
    private long presentBefore;
    private long pausedNs;
    /** The last jump that has begun or prolonged the pause, and the present after it. */
    private long jumpedNs;
    private long presentAfter;

    CompactionPause(final Compactor compactor, final long historyNs)
    {
        this.compactor = compactor;
        this.historyNs = historyNs;
    }

    /** Takes note of the timestamp that a frame would get now, and returns whether it has jumped. */
    boolean observe(final long present, final long nowNs)
    {
        final boolean hasJumped = 0 != lastPresent && present - lastPresent - span(nowNs - lastNs) > TtlClockEstimate.FAR;
        // A shard that follows a faster one is raised again and again. Jumps that only make up for lost time must not add up.
        final boolean prolongs = hasJumped &&
            (0 == presentBefore || present - presentAfter - span(nowNs - jumpedNs) > TtlClockEstimate.FAR);
        if (hasJumped && 0 == presentBefore)
        {
            presentBefore = lastPresent;
            pausedNs = lastNs;
        }

        jumpedNs = prolongs ? nowNs : jumpedNs;
        presentAfter = prolongs ? present : presentAfter;
        lastPresent = present;
        lastNs = nowNs;
        if (0 != presentBefore && nowNs - jumpedNs >= historyNs && !wouldEndPinEarly())
        {
            presentBefore = 0;
        }

        return hasJumped;
    }

    private boolean wouldEndPinEarly()
    {
        return lastNs - jumpedNs < TimeUnit.MILLISECONDS.toNanos(StoreFormat.PIN_MS_MAX) &&
            compactor.hasOldestPinEnded(lastPresent) && !compactor.hasOldestPinEnded(presentBefore + span(lastNs - pausedNs));
    }

    boolean isPaused()
    {
        return 0 != presentBefore;
    }

    private static long span(final long durationNs)
    {
        return Hlc.of(Math.max(0, TimeUnit.NANOSECONDS.toMillis(durationNs)), 0);
    }
}
