package io.belay.runner;

import io.belay.sbe.runner.RunnerTimedTickEncoder;

import java.util.concurrent.TimeUnit;

/** A replica's own measurement of the {@link LogClock}, which it writes into its ticks as the primary. Not replicated. */
final class ClockMeasurement
{
    /** A step of the wall clock is ignored until it has lasted this long, because the log's time can never go back. */
    static final long STEP_DELAY_NS = TimeUnit.MINUTES.toNanos(1);
    /** The speed of a time that is ahead of the wall clock. It must neither stop nor stay ahead. */
    private static final int SLOW_PERCENT = 90;
    private static final long DIFFERENCE_MS_MAX = 15_000;
    private static final String DIFFERS = "has a log time that differs from its machine's clock by more than 15 s, because a " +
        "clock was set. Timers with a deadline are off by as much: check the clocks of both machines";

    private final ReplicatedState state;
    private boolean hasRead;
    private long nowNs;
    private long wallMs;
    private long stepMs;
    private long stepNs;
    private long seenTxid;
    private boolean isAhead;
    private long baseTimeMs;
    private long baseTimeNs;
    private long baseElapsedMs;
    private long baseElapsedNs;
    private boolean hasOtherPrimaryTicked = true;

    ClockMeasurement(final ReplicatedState state)
    {
        this.state = state;
    }

    /** Makes the elapsed time continue from that tick. The time until this replica has applied it is not counted. */
    void onTickOfOtherPrimary()
    {
        hasOtherPrimaryTicked = true;
    }

    /** Takes a reading of the machine's clocks, which must be later than the last applied frame. */
    void observe(final long timeNs, final long timeMs)
    {
        final long gainMs = hasRead ? timeMs - wallMs - TimeUnit.NANOSECONDS.toMillis(timeNs - nowNs) : 0;
        if (Math.abs(gainMs) > LogClock.JUMP_MS / 2)
        {
            stepNs = timeNs;
            stepMs += gainMs;
        }

        // A step towards the log's time has corrected this machine's clock.
        final boolean isCorrection = (stepMs < 0 && timeMs >= state.timeMs()) ||
            (hasOtherPrimaryTicked && Math.abs(timeMs - state.timeMs()) <= LogClock.JUMP_MS / 2);
        stepMs = isCorrection || Math.abs(stepMs) <= LogClock.JUMP_MS / 2 || timeNs - stepNs >= STEP_DELAY_NS ? 0 : stepMs;
        hasRead = true;
        nowNs = timeNs;
        wallMs = timeMs;
        seenTxid = state.txid;
        if (hasOtherPrimaryTicked || !isAhead || state.timeMs() > slowTimeMs())
        {
            baseTimeMs = state.timeMs();
            baseTimeNs = nowNs;
        }

        isAhead = state.timeMs() - (wallMs - stepMs) > LogClock.JUMP_MS;
        if (hasOtherPrimaryTicked)
        {
            hasOtherPrimaryTicked = false;
            baseElapsedMs = state.clock.elapsedMs();
            baseElapsedNs = nowNs;
        }
    }

    /** Returns the time that a tick would give the log now, unless the log's time is already later. */
    long timeMs()
    {
        return !state.isUpgraded() ? wallMs : isAhead ? slowTimeMs() : wallMs - stepMs;
    }

    private long slowTimeMs()
    {
        return baseTimeMs + TimeUnit.NANOSECONDS.toMillis(nowNs - baseTimeNs) * SLOW_PERCENT / 100;
    }

    long elapsedMs()
    {
        return baseElapsedMs + TimeUnit.NANOSECONDS.toMillis(nowNs - baseElapsedNs);
    }

    /** Returns whether the timestamps of frames can serve as the log's time. */
    boolean agreesWithTimestamps()
    {
        return wallMs == timeMs() && state.timestampMs() - wallMs <= LogClock.TOLERANCE_MS;
    }

    RunnerTimedTickEncoder encode(final RunnerTimedTickEncoder tick)
    {
        return tick.timeMs(timeMs()).elapsedMs(elapsedMs()).seenTxid(seenTxid)
            .followsTimestamps(RunnerMessages.flag(agreesWithTimestamps()));
    }

    String problem()
    {
        return Math.abs(Math.max(state.timeMs(), timeMs()) - wallMs) > DIFFERENCE_MS_MAX ? DIFFERS : "";
    }
}
