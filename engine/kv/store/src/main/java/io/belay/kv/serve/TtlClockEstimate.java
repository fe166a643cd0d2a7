package io.belay.kv.serve;

import io.belay.clock.Hlc;
import io.belay.kv.state.ShardState;
import io.belay.kv.state.TtlClock;
import io.belay.kv.state.Version;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvTimeEncoder;

import java.util.concurrent.TimeUnit;

/**
 * A replica's own measurement of the {@link TtlClock}: the value that it would have now if it had run at the rate of this
 * process's monotonic clock. Every error makes the estimate lower, so that no TTL is cut short.
 * <p>
 * The exception is the time before the replica first caught up with its log. It was not observed, so the wall clock is trusted.
 */
final class TtlClockEstimate
{
    /** The wall clock counts as having been set if it gains or loses this much on the monotonic clock between two cycles. */
    private static final long STEP_MS_MIN = 100;
    /** 15,625 ns are 1,024 units of a timestamp, which has 65,536 per millisecond. */
    private static final long NS_PER_STEP = 15_625;
    private static final long UNITS_PER_STEP = 1024;

    private final VersionedStore store;
    private final ShardState state;
    private final TtlClock ttlClock;
    /** The estimate is the lower of two values that both run with the monotonic clock: the best one seen, and this limit. */
    private final Reading newestTtl = new Reading();
    private final Reading best = new Reading();
    private boolean isLive;
    private boolean isFromWallClock;
    private boolean hasWallClockStepped;
    private long nowNs;
    private long nowMs;
    private long basis;
    private long seenEpoch;
    private long seenSetAt;
    private long seenTtlTimestamp;
    private long sentValue;

    /** A value that the TTL clock had reached by a monotonic time. */
    private static final class Reading
    {
        private long value;
        private long timeNs;

        void set(final long newValue, final long newTimeNs)
        {
            value = newValue;
            timeNs = newTimeNs;
        }

        long at(final long laterNs)
        {
            return value + (laterNs - timeNs) / NS_PER_STEP * UNITS_PER_STEP;
        }
    }

    TtlClockEstimate(final VersionedStore store)
    {
        this.store = store;
        state = store.state();
        ttlClock = store.ttlClock();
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
            startFromWallClock();
            isLive = hasCaughtUp;
        }
        else if (basis != state.clock())
        {
            onFrames();
        }

        basis = state.clock();
        seenEpoch = state.epoch();
        seenSetAt = ttlClock.setAt();
        seenTtlTimestamp = ttlClock.lastTtlTimestamp();
    }

    private void startFromWallClock()
    {
        isFromWallClock = true;
        best.set(Math.max(ttlClock.now(), wallClock() - ttlClock.offset()), nowNs);
        // A TTL that began while the clock was paused does not show when it began.
        final boolean isAgeUnknown = ttlClock.isPaused() && ttlClock.lastTtlTimestamp() > ttlClock.setAt() &&
            ttlClock.lastTtlStart() > ttlClock.now();
        newestTtl.set(isAgeUnknown ? ttlClock.lastTtlStart() : 2 * StoreFormat.TIMESTAMP_MAX, nowNs);
    }

    private void onFrames()
    {
        final long applied = ttlClock.now();
        final boolean wasSet = seenSetAt != ttlClock.setAt();
        // While the clock is paused, this replica's own frames tell it nothing new, and following them would lose their latency.
        if (ttlClock.isPaused() ? wasSet && applied != sentValue :
            wasSet || isFromWallClock || seenEpoch != state.epoch() || applied > best.at(nowNs))
        {
            best.set(applied, nowNs);
            isFromWallClock = false;
        }

        if (seenTtlTimestamp != ttlClock.lastTtlTimestamp())
        {
            newestTtl.set(ttlClock.lastTtlStart(), nowNs);
        }
    }

    /** Returns whether the replica has caught up at some time, so that it observes frames as they are committed. */
    boolean isLive()
    {
        return isLive;
    }

    long value()
    {
        return Math.min(best.at(nowNs), newestTtl.at(nowNs));
    }

    /** Returns the wall-clock time as a timestamp. */
    long wallClock()
    {
        return Hlc.of(nowMs, 0);
    }

    /** Returns whether the wall clock was set between the last two cycles. */
    boolean hasWallClockStepped()
    {
        return hasWallClockStepped;
    }

    /** Returns a lower bound of the timestamp that a frame would get now if no clock had jumped. */
    long presentTimestamp()
    {
        return ttlClock.isPaused() ? state.clock() : Math.max(state.clock(), value() + ttlClock.offset());
    }

    /** Returns whether a frame that is appended now would expire a key that was due at least the given span ago. */
    boolean isExpiryDue(final long overdueSpan)
    {
        final long expected = ttlClock.isPaused() ? value() : wallClock() - ttlClock.offset() - 1;

        return Version.NEVER != store.expiryIndex().nextUpTo(Math.max(expected, ttlClock.now()) - overdueSpan);
    }

    /** Fills in a KvTime frame that is about to be appended. */
    void encode(final KvTimeEncoder frame)
    {
        sentValue = value();
        best.set(sentValue, nowNs);
        frame.ttlClock(sentValue).basis(basis).wallClock(wallClock());
    }
}
