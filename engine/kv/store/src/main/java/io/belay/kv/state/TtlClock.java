package io.belay.kv.state;

import io.belay.clock.Hlc;
import io.belay.sbe.kv.KvTimeDecoder;
import org.agrona.DirectBuffer;

/**
 * The replicated clock against which TTLs are measured. It never runs faster than real time, although commit timestamps do: they
 * jump ahead at a failover and when the owner's wall clock is set forward, and stall until the wall clock has caught up.
 * <p>
 * Normally the clock is the commit timestamp minus a constant offset. It is <i>paused</i> whenever the timestamps may have
 * jumped or have stalled. It is then advanced only by KvTime frames, which a replica derives from its monotonic clock,
 * until one of them shows that the timestamps follow the wall clock again. In format 3 the clock equals the commit timestamp.
 * <p>
 * Format 4 infers jumps from the times that senders state, and misses small ones. Format 5 also has the owner's
 * {@linkplain Hlc#isAfterJump marks}, and advances only by time that the owner or a replica has measured.
 */
public final class TtlClock
{
    /** Added to a TTL that begins while the clock is paused. Other TTLs are extended if KvTime frames are further apart. */
    public static final long PAUSED_MARGIN = Hlc.of(250, 0);
    /** Timestamps count as stalled if they are further ahead of the wall clock than this. */
    public static final long AHEAD_MAX = Hlc.of(50, 0);

    /** A command's timestamp counts as a jump if it is this much later than the time at which its client sent it. */
    private static final long JUMP_MIN = Hlc.of(1_000, 0);
    /** How far timestamps are ahead of the wall clock at most after a change of owner. */
    private static final long CEILING_MAX = Hlc.of(3_001, 0);

    private final ShardState state;
    private final ExpiryIndex expiryIndex;

    TtlClock(final ShardState state, final ExpiryIndex expiryIndex)
    {
        this.state = state;
        this.expiryIndex = expiryIndex;
    }

    /** Returns the value of the clock at the last applied frame. */
    public long now()
    {
        return isPaused() ? state.ttlPausedAt : state.ownClock() - state.ttlOffset;
    }

    public boolean isPaused()
    {
        return 0 != state.ttlPausedAt;
    }

    /** Returns the wall-clock time minus the TTL clock. */
    public long offset()
    {
        return state.ttlOffset;
    }

    /** Returns the timestamp of the last KvTime frame. */
    public long setAt()
    {
        return state.ttlSetAt;
    }

    /** Returns the value of the clock from which the newest TTL counts. */
    public long lastTtlStart()
    {
        return state.lastTtlStart;
    }

    /** Returns the commit timestamp of the newest TTL. */
    public long lastTtlTimestamp()
    {
        return state.lastTtlTimestamp;
    }

    /** Returns whether a frame of the current epoch has not been applied yet, so that the next timestamp may jump. */
    boolean isNewEpoch()
    {
        return state.epoch != state.clockEpoch;
    }

    /**
     * Pauses the clock if the next commit timestamp may have jumped. Must be called before the store's clock is advanced.
     *
     * @param timestamp the next value of {@link ShardState#ownClock}.
     * @param sent      a timestamp that is known to have been reached in real time.
     */
    void checkForJump(final long timestamp, final long sent)
    {
        // A client states the highest timestamp that it has seen, which another shard may have raised.
        final long reached = sent <= state.clock ? state.ownClock() : Math.min(sent, timestamp);
        if (isIntervalUnknown())
        {
            pauseBefore(timestamp);
        }
        else if (!isPaused() && (isNewEpoch() || timestamp - reached > JUMP_MIN) && expiryIndex.hasTtl())
        {
            state.ttlPausedAt = reached - state.ttlOffset;
        }

        state.clockEpoch = state.epoch;
    }

    /** Must be called for a message that is not valid, because its frame may be the only one that marks a jump. */
    void onSkippedMessage()
    {
        if (isIntervalUnknown())
        {
            pauseBefore(state.hlc);
        }
    }

    /** Returns whether format 5 disregards the time between the previous frame and the one that is being applied. */
    private boolean isIntervalUnknown()
    {
        return state.hasStrictTtls() && (isNewEpoch() || Hlc.isAfterJump(state.hlc));
    }

    /**
     * Pauses the clock at the previous frame. The time that a sender states is not used, because it may include the jump. Without
     * TTLs that frame can be very old, and the clock must only not be ahead of the wall clock for a new absolute expiry.
     */
    private void pauseBefore(final long timestamp)
    {
        if (!isPaused())
        {
            final long reached = expiryIndex.hasTtl() ? state.ownClock() : Math.max(state.ownClock(), timestamp - CEILING_MAX);
            state.ttlPausedAt = reached - state.ttlOffset;
        }
    }

    /**
     * Applies a KvTime frame. Must be called before the store's clock is advanced to the frame's commit timestamp.
     *
     * @param timestamp the next value of {@link ShardState#ownClock}.
     */
    void set(final KvTimeDecoder frame, final long timestamp, final long commitTimestamp)
    {
        // A TTL that the sender has not seen may have begun just now, so none of it may be used up. If the sender has not seen
        // the last KvTime either, such a TTL may have begun at a lower value than the newest one.
        final boolean isOvertaken = state.ttlSetAt > frame.basis();
        final long limit = state.lastTtlTimestamp <= frame.basis() ? Version.NEVER : isOvertaken ? now() : state.lastTtlStart;
        final long claimed = Math.min(frame.ttlClock(), limit);
        final long value = Math.max(now(), claimed);
        final boolean isStalled = timestamp - frame.wallClock() > AHEAD_MAX;
        state.ttlPausedAt = isStalled ? value : 0;
        // A replica that starts derives its estimate from the offset, so an outdated frame must not lower that.
        state.ttlOffset = !isStalled ? timestamp - value :
            Math.max(frame.wallClock() - claimed, isOvertaken ? state.ttlOffset : Long.MIN_VALUE);
        state.ttlSetAt = commitTimestamp;
        state.clockEpoch = state.epoch;
    }

    /** Starts a TTL, given as a difference of timestamps, in the current command, and returns its expiry. */
    long startTtl(final long span)
    {
        state.lastTtlStart = isPaused() ? now() + PAUSED_MARGIN : now();
        state.lastTtlTimestamp = state.clock;

        return state.lastTtlStart + span;
    }

    /** Returns the value of the clock as a wall-clock timestamp. */
    long nowAsTimestamp()
    {
        return now() + state.ttlOffset;
    }

    /** Converts a wall-clock timestamp to a value of this clock. */
    long fromTimestamp(final long timestamp)
    {
        return timestamp - state.ttlOffset;
    }

    /** Returns the expiry of a version as clients see it: a wall-clock timestamp, or the timestamp itself for a tombstone. */
    public long expiryTimestamp(final DirectBuffer version)
    {
        final long expiry = Version.expiry(version);

        return Version.NEVER == expiry || expiry <= state.upgradedAt || Version.isTombstone(version) ? expiry :
            Math.max(expiry + state.ttlOffset, Version.timestamp(version) + 1);
    }
}
