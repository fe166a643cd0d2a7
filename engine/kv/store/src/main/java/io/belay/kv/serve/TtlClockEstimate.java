package io.belay.kv.serve;

import io.belay.clock.Hlc;
import io.belay.kv.state.ShardState;
import io.belay.kv.state.TtlClock;
import io.belay.kv.state.Version;
import io.belay.kv.state.VersionedStore;
import io.belay.sbe.kv.KvTimeEncoder;

import java.util.concurrent.TimeUnit;

/**
 * A replica's own measurement of the {@link TtlClock}: the value that it would have now if it had run at the rate of this
 * process's monotonic clock. The estimate never exceeds the start of a TTL plus the time since that TTL was observed, so every
 * error makes keys live longer.
 * <p>
 * The time before the replica first caught up with its log was not observed. Format 4 trusts the wall clock for it. Format 5
 * counts it only if the next frame shows that the timestamps have not jumped.
 */
final class TtlClockEstimate
{
    /** A difference between clocks that a wrong one explains, and no delay or failover. */
    static final long FAR = Hlc.of(45_000, 0);

    /** The wall clock counts as having been set if it gains or loses this much on the monotonic clock between two cycles. */
    private static final long STEP_MS_MIN = 100;
    /** 15,625 ns are 1,024 units of a timestamp, which has 65,536 per millisecond. */
    private static final long NS_PER_STEP = 15_625;
    private static final long UNITS_PER_STEP = 1024;

    private final VersionedStore store;
    private final ShardState state;
    private final TtlClock ttlClock;
    private boolean isLive;
    /** Whether the estimate dates from the replica's start, so that the next frames are more accurate. */
    private boolean isProvisional;
    private boolean hasWallClockStepped;
    private long nowNs;
    private long nowMs;
    /** The estimate at the monotonic time {@link #readingNs}. */
    private long reading;
    private long readingNs;
    private long basis;
    private long basisLead;
    private long basisNs;
    /** Whether the last frame was observed when it was committed, so that its age is known. */
    private boolean isBasisTimed;
    /** Whether the last frame was far behind the wall clock when it was observed. */
    private boolean isBasisBehind;
    private long seenEpoch;
    private long seenSetAt;
    /** The lowest start of the TTLs that have begun since the last observation. */
    private long lowestTtlStart = Version.NEVER;

    TtlClockEstimate(final VersionedStore store)
    {
        this.store = store;
        state = store.state();
        ttlClock = store.ttlClock();
    }

    /** Must be called after each applied message. */
    void onApplied()
    {
        if (ttlClock.lastTtlTimestamp() == state.clock())
        {
            lowestTtlStart = Math.min(lowestTtlStart, ttlClock.lastTtlStart());
        }
    }

    /**
     * Takes the applied frames into account. The clocks must have been read after those frames were applied.
     *
     * @param hasCaughtUp whether the replica has reached the end of its node's log.
     */
    void observe(final boolean hasCaughtUp, final long timeNs, final long timeMs)
    {
        hasWallClockStepped = isLive && Math.abs(timeMs - nowMs - TimeUnit.NANOSECONDS.toMillis(timeNs - nowNs)) >= STEP_MS_MIN;
        nowNs = timeNs;
        nowMs = timeMs;
        if (!isLive)
        {
            start();
            isLive = hasCaughtUp;
        }
        else if (basis != state.clock())
        {
            onFrames();
            isBasisTimed = true;
            isBasisBehind = wallClock() - Math.max(state.ownClock(), value() + ttlClock.offset()) > FAR;
        }

        basisNs = basis == state.clock() ? basisNs : nowNs;
        basis = state.clock();
        basisLead = basis - state.ownClock();
        seenEpoch = state.epoch();
        seenSetAt = ttlClock.setAt();
        lowestTtlStart = Version.NEVER;
    }

    private void start()
    {
        // A paused clock that has not passed the start of the newest TTL does not show when that TTL began.
        final boolean isAgeUnknown = ttlClock.isPaused() && ttlClock.lastTtlStart() >= ttlClock.now();
        isProvisional = true;
        set(state.hasStrictTtls() ? ttlClock.now() :
            Math.min(wallClock() - ttlClock.offset(), isAgeUnknown ? ttlClock.lastTtlStart() : Version.NEVER));
    }

    private void onFrames()
    {
        // Following every frame would lose its latency. A paused clock is known to be behind, unless it has just been set.
        final boolean wasSet = seenSetAt != ttlClock.setAt();
        if (ttlClock.isPaused() ? wasSet && isProvisional : wasSet || isProvisional || seenEpoch != state.epoch())
        {
            isProvisional = false;
            set(ttlClock.now());
        }
        else if (value() > lowestTtlStart || value() < ttlClock.now())
        {
            set(Math.min(value(), lowestTtlStart));
        }
    }

    /** The applied value of the clock is always safe, so the estimate is never lower. */
    private void set(final long newValue)
    {
        reading = Math.max(ttlClock.now(), newValue);
        readingNs = nowNs;
    }

    /** Returns whether the replica has caught up at some time, so that it observes frames as they are committed. */
    boolean isLive()
    {
        return isLive;
    }

    /** Returns whether the estimate lacks the time before the replica's start, which a frame with a timestamp can still add. */
    boolean lacksTimeBeforeStart()
    {
        return state.hasStrictTtls() && isProvisional && !ttlClock.isPaused();
    }

    long value()
    {
        return reading + (nowNs - readingNs) / NS_PER_STEP * UNITS_PER_STEP;
    }

    /**
     * Returns the value from which the remaining TTLs of an export count. A TTL that has begun since the last observation may
     * count from a lower value than the estimate, which the next observation corrects.
     */
    long exportOrigin()
    {
        return Math.min(value(), lowestTtlStart);
    }

    /** Returns the wall-clock time as a timestamp. */
    long wallClock()
    {
        return Hlc.of(nowMs, 0);
    }

    /** Returns whether the wall clock is far ahead of the timestamps, as it is while the owner ignores a jump of it. */
    boolean isWallClockAhead()
    {
        return isBasisTimed && wallClock() - measuredTimestamp() > FAR;
    }

    /** Returns whether a frame has shown that the owner does not follow a jump of the wall clock. */
    boolean isJumpIgnored()
    {
        return isBasisBehind && isWallClockAhead();
    }

    /** Returns a wall-clock time, without an ignored jump, that is just early enough for a KvTime to pause the TTL clock. */
    long pausingWallClock()
    {
        return measuredTimestamp() - 2 * TtlClock.AHEAD_MAX;
    }

    /** Returns about the timestamp that the owner would give a frame now. */
    long nextFrameTimestamp()
    {
        return Math.max(state.ownClock(), isWallClockAhead() ? measuredTimestamp() : wallClock());
    }

    private long measuredTimestamp()
    {
        return state.ownClock() + idleNs() / NS_PER_STEP * UNITS_PER_STEP;
    }

    long ageMs(final long timestamp)
    {
        return Hlc.millis(Math.max(0, Math.max(state.clock(), wallClock()) - timestamp));
    }

    /** Returns how far the timestamps are ahead of the wall clock. Frames applied since that clock was read do not count. */
    long aheadSpan()
    {
        return basis - basisLead - wallClock();
    }

    /** Returns the time since the last frame was observed. */
    long idleNs()
    {
        return nowNs - basisNs;
    }

    /** Returns whether the wall clock was set between the last two cycles. */
    boolean hasWallClockStepped()
    {
        return hasWallClockStepped;
    }

    /**
     * Returns a lower bound of the timestamp that a frame would get now if no clock had jumped. A value that is too high hides a
     * jump from a TTL that begins later. The estimate is therefore not used while no TTL limits it, and is limited by the wall
     * clock unless that is behind the log.
     */
    long presentTimestamp()
    {
        if (ttlClock.isPaused() || seenSetAt != ttlClock.setAt() || !store.expiryIndex().hasTtl())
        {
            return state.ownClock();
        }

        final long measured = Math.max(state.ownClock(), value() + ttlClock.offset());

        return wallClock() < state.ownClock() ? measured : Math.min(measured, wallClock());
    }

    /** Returns whether a frame that the owner's replica appends now would expire a key. */
    boolean isExpiryDue()
    {
        final boolean isEstimated = ttlClock.isPaused() || isJumpIgnored();

        return hasExpiryUpTo(Math.max(ttlClock.now(), isEstimated ? value() : wallClock() - ttlClock.offset() - 1));
    }

    /** Returns whether a key was due to expire at least the given span ago. This does not depend on the wall clock. */
    boolean isExpiryOverdue(final long span)
    {
        return hasExpiryUpTo(value() - span);
    }

    private boolean hasExpiryUpTo(final long limit)
    {
        return Version.NEVER != store.expiryIndex().nextUpTo(limit);
    }

    /** Fills in a KvTime frame that is about to be appended. */
    void encode(final KvTimeEncoder frame)
    {
        frame.ttlClock(value()).basis(basis).wallClock(wallClock());
    }
}
