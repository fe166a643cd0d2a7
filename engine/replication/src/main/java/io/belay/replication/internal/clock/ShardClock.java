package io.belay.replication.internal.clock;

import io.belay.clock.Hlc;
import io.belay.clock.HybridLogicalClock;
import io.belay.sbe.kv.KvTimeDecoder;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;

/**
 * Chooses the clock of a market that is a shard of a store. Shards work together only while the timestamps of their frames are
 * within a minute of each other, so a shard that is left far behind must be raised to the others.
 * <p>
 * A shard normally uses the node's clock. While it is far ahead of the wall clock it has its own, so that it takes no other
 * market along. That clock runs at half speed: real time catches up with it, and yet history, pins and released ranges, which
 * are measured by timestamps, still end. Must be used on the owner agent's thread.
 */
public final class ShardClock
{
    /** Below the minute that shards tolerate, by a margin for the age of reports. */
    static final long FAR_MS = 50_000;

    private final StoreClock store;
    private final HybridLogicalClock nodeClock;
    private final EpochClock wallClock;
    private final NanoClock nanoClock;
    private HybridLogicalClock current;
    /** The point from which the shard's own clock runs. */
    private long originMs;
    private long originNs;

    public ShardClock(
        final StoreClock store, final HybridLogicalClock nodeClock, final EpochClock wallClock, final NanoClock nanoClock)
    {
        this.store = store;
        this.nodeClock = nodeClock;
        this.wallClock = wallClock;
        this.nanoClock = nanoClock;
        current = nodeClock;
    }

    /** Returns the clock to use. It may change in {@link #floor} and {@link #update}. */
    public HybridLogicalClock current()
    {
        return current;
    }

    /** Makes all later timestamps of the shard greater than one. */
    public void floor(final long hlc)
    {
        if (current == nodeClock && isFar(Hlc.millis(hlc)))
        {
            leaveNodeClock();
        }

        current.floor(hlc);
        if (current != nodeClock && Hlc.millis(hlc) > ownMs())
        {
            setOrigin(Hlc.millis(hlc));
        }
    }

    /**
     * Must be called at each heartbeat.
     *
     * @param lastHlc the last timestamp of the shard if this node owns it and it has frames, and otherwise {@link Hlc#NONE}.
     */
    public void update(final long lastHlc)
    {
        store.onIssued(Hlc.millis(lastHlc));
        final boolean isNodeFar = isFar(Hlc.millis(nodeClock.last()));
        if (current == nodeClock && isNodeFar)
        {
            leaveNodeClock();
        }
        else if (current != nodeClock && !isNodeFar && current.nowMs() <= wallClock.time())
        {
            nodeClock.floor(current.last());
            current = nodeClock;
        }
    }

    private boolean isFar(final long timeMs)
    {
        return timeMs - wallClock.time() > FAR_MS;
    }

    private void leaveNodeClock()
    {
        current = new HybridLogicalClock(() -> Math.max(wallClock.time(), ownMs()));
        current.floor(nodeClock.last());
        setOrigin(nodeClock.nowMs());
    }

    private void setOrigin(final long timeMs)
    {
        originMs = timeMs;
        originNs = nanoClock.nanoTime();
    }

    private long ownMs()
    {
        return originMs + TimeUnit.NANOSECONDS.toMillis(nanoClock.nanoTime() - originNs) / 2;
    }

    /** Returns whether another shard of the store is far ahead. */
    public boolean isBehind()
    {
        return store.highestMs() - current.nowMs() > FAR_MS;
    }

    /**
     * Returns the timestamp with which a frame raises the shard to the others, or {@link Hlc#NONE} if it does not. Only a KvTime
     * frame does, because it states the store's TTL clock: at any other frame of format 4, the jump could expire keys early. A
     * replica appends one when the shard has refused another's timestamp.
     */
    public long raisedTimestamp(final DirectBuffer payload, final int offset, final int length)
    {
        final boolean isTime = length >= Entry.HEADER_LENGTH && KvTimeDecoder.TEMPLATE_ID == Entry.templateId(payload, offset) &&
            Defect.NONE == MessageGuard.check(payload, offset, length);

        return isTime && isBehind() ? Hlc.of(Math.min(store.highestMs() + 1, Hlc.MILLIS_MAX), Hlc.AFTER_JUMP) : Hlc.NONE;
    }
}
