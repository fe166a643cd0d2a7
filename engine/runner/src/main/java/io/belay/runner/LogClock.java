package io.belay.runner;

import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.RunnerTimedTickDecoder;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The two replicated clocks of format 2. The <i>time</i> is normally the timestamp of the last frame. Timestamps jump ahead at a
 * change of owner and with the wall clock, and then stall, so at such times only the primary's ticks advance it. The <i>elapsed
 * time</i> is always advanced by ticks, and measures delays.
 */
final class LogClock
{
    /** A primary appends two ticks a second, so a longer interval between two timestamps may be a jump. */
    static final long JUMP_MS = 1_000;
    /** A timestamp agrees with the primary's clock if it is at most this far ahead. */
    static final long TOLERANCE_MS = 50;
    /** The highest time that a timestamp can have. Sums of such values cannot overflow. */
    static final long MS_MAX = (1L << 47) - 1;

    private long timeMs;
    private long elapsedMs;
    /** The last frame at which an unknown amount of time has passed, or 0 if a tick has measured the time since. */
    private long jumpTxid;
    private boolean followsTimestamps;

    long timeMs()
    {
        return timeMs;
    }

    long elapsedMs()
    {
        return elapsedMs;
    }

    /** Returns false from a possible jump of the timestamps until the primary has measured the time. */
    boolean isKnown()
    {
        return 0 == jumpTxid;
    }

    boolean followsTimestamps()
    {
        return followsTimestamps;
    }

    void advanceTo(final long newTimeMs)
    {
        timeMs = Math.max(timeMs, Math.min(newTimeMs, MS_MAX));
    }

    void onPossibleJump(final long txid)
    {
        jumpTxid = txid;
        followsTimestamps = false;
    }

    /** Applies the timestamp of a frame that is not a tick. */
    void onFrame(final long timestampMs)
    {
        if (followsTimestamps)
        {
            advanceTo(timestampMs);
        }
    }

    void onTick(final RunnerTimedTickDecoder tick, final long timestampMs)
    {
        final boolean isRecent = tick.timeMs() >= timestampMs - TOLERANCE_MS;
        jumpTxid = isRecent || tick.seenTxid() >= jumpTxid ? 0 : jumpTxid;
        followsTimestamps = isRecent && tick.timeMs() <= timestampMs + TOLERANCE_MS && Flag.T == tick.followsTimestamps();
        advanceTo(followsTimestamps ? timestampMs : tick.timeMs());
        elapsedMs = Math.max(elapsedMs, Math.min(tick.elapsedMs(), MS_MAX));
    }

    void write(final DataOutput out) throws IOException
    {
        out.writeLong(timeMs);
        out.writeLong(elapsedMs);
        out.writeLong(jumpTxid);
        out.writeBoolean(followsTimestamps);
    }

    void read(final DataInput in) throws IOException
    {
        timeMs = SnapshotFormat.inRange(in.readLong(), 0, MS_MAX, "time");
        elapsedMs = SnapshotFormat.inRange(in.readLong(), 0, MS_MAX, "elapsed time");
        jumpTxid = in.readLong();
        followsTimestamps = in.readBoolean();
    }
}
