package io.belay.kv;

import io.belay.kv.wire.Holding;
import io.belay.kv.wire.Keys;
import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;
import io.belay.sbe.kv.ResultCode;

import java.util.Arrays;

/**
 * One read at a time, which is sent to the shard that serves its key at its timestamp and follows redirections. A scan is cut to
 * the first part of its range that one shard serves. It reads no clock, and allocates nothing unless it is refused.
 */
final class RoutedRead
{
    private static final byte[] NONE = {};
    private static final int PREDECESSORS_MAX = 64;

    final PageReader page;
    /** The shard of the last request, and the range that it was asked for. */
    ShardConnection shard;
    byte[] partFrom;
    byte[] partTo;
    /** The last lock that the read has waited for, or null. */
    StoreLock lock;
    private final ShardRouter router;
    private final Runnable onDone;
    private final Runnable onRoutesCorrected = this::onRoutesCorrected;
    private ReadKind kind;
    private long countMax;
    private boolean isKeysOnly;
    private int valueOffset;
    private ReadSubject subject;
    private Coverage coverage;
    private long timestampMax;
    private ReadMode mode;
    private long timestamp;
    private byte[] from;
    private byte[] to;
    private long routesVersion;
    private State state = State.IDLE;

    /** The keys for which the timestamp that a linearizable read chooses must be current. */
    enum Coverage
    {
        /** Those of the part that is read. */
        PART,
        /** Those of the whole range of the request. */
        RANGE,
        /** All keys of the store. */
        STORE
    }

    /** The progress of a read. It has ended in the last three states. */
    enum State
    {
        IDLE, SENT, REDIRECTED, PAGE, UNROUTABLE,
        /** One shard does not cover enough, or a probed shard's ranges have changed. */
        NOT_COVERED
    }

    /** @param onDone runs within the duty cycle when the read has ended. It may begin the next one. */
    RoutedRead(final ShardRouter router, final Runnable onDone)
    {
        this.router = router;
        this.onDone = onDone;
        shard = router.first;
        page = new PageReader(shard.readRequests, this::onArrival);
    }

    /** Begins to describe a read, which {@link #start} or {@link #probe} completes. */
    RoutedRead begin(final ReadKind newKind, final long newCountMax, final boolean keysOnly, final int newValueOffset)
    {
        kind = newKind;
        countMax = newCountMax;
        isKeysOnly = keysOnly;
        valueOffset = newValueOffset;
        subject = ReadSubject.KEYS;
        coverage = Coverage.PART;
        timestampMax = Long.MAX_VALUE;
        lock = null;

        return this;
    }

    RoutedRead subject(final ReadSubject newSubject)
    {
        subject = newSubject;
        return this;
    }

    RoutedRead coverage(final Coverage newCoverage)
    {
        coverage = newCoverage;
        return this;
    }

    /** Limits the timestamp that the replica chooses. */
    RoutedRead timestampMax(final long limit)
    {
        timestampMax = limit;
        return this;
    }

    /** @param newTimestamp the timestamp to read at; in the other modes, the lowest one that the replica may choose. */
    void start(final ReadMode newMode, final long newTimestamp, final byte[] newFrom, final byte[] newTo)
    {
        mode = newMode;
        timestamp = newTimestamp;
        from = newFrom;
        to = newTo;
        send();
    }

    /** Asks a shard, whose cached range table must be current, for its clock. A scan waits for the locks in its range. */
    void probe(final ShardConnection target, final byte[] newFrom, final byte[] newTo)
    {
        shard = target;
        subject = ReadSubject.CLOCK;
        start(ReadMode.CURRENT, 0, newFrom, newTo);
    }

    /** Like {@link #probe}, but waits until the shard's clock has reached a timestamp. */
    void advance(final ShardConnection target, final long floor)
    {
        shard = target;
        subject = ReadSubject.CLOCK;
        start(ReadMode.AT, floor, NONE, NONE);
    }

    private void send()
    {
        routesVersion = router.routesVersion();
        partFrom = from;
        partTo = to;
        if (ReadSubject.CLOCK != subject)
        {
            locate();
        }

        if (router.isSharded() && (Coverage.STORE == coverage || (Coverage.RANGE == coverage && !isWholeRange())))
        {
            page.cancel();
            end(State.NOT_COVERED);

            return;
        }

        state = State.SENT;
        page.turnTo(shard.readRequests);
        page.begin(kind, countMax, isKeysOnly, valueOffset);
        page.request(mode, timestamp, partFrom, partTo);
        if (router.isSharded() || ReadSubject.KEYS != subject)
        {
            // Only a timestamp that a shard has issued may raise a clock. One from the application could be far in the future.
            final boolean isAhead = timestamp > shard.replicas.highestTimestamp() && timestamp <= router.highestTimestamp();
            page.route(subject, timestampMax, isAhead ? timestamp : 0, ReadSubject.CLOCK != subject ? StoreFormat.ANY_VERSION :
                null == shard.ranges.table() ? 0 : shard.ranges.table().version());
        }
    }

    private void locate()
    {
        shard = router.shard(cut(router.routes()));
        final long at = ReadMode.AT == mode ? timestamp : timestampMax;
        for (int i = 0; Long.MAX_VALUE != at && null != shard.ranges.table() && i < PREDECESSORS_MAX; i++)
        {
            final Holding holding = cut(shard.ranges.table().holdings()).at(at);
            if (!holding.isBeforeAcquisition(at))
            {
                return;
            }

            shard = router.shard(holding.predecessor());
        }
    }

    /** Cuts the part to the range of a map in which the read begins, and returns the value of that range. */
    private <T> T cut(final RangeMap<T> map)
    {
        final boolean isReverse = ReadKind.REVERSE_SCAN == kind && Keys.isBefore(partFrom, partTo);
        final int index = isReverse ? map.indexBefore(partTo) : map.indexOf(partFrom);
        if (isReverse)
        {
            partFrom = Keys.laterStart(partFrom, map.from(index));
        }
        else if (ReadKind.SCAN == kind)
        {
            partTo = Keys.earlierEnd(partTo, map.to(index));
        }

        return map.value(index);
    }

    /** Returns whether the last request was for the whole range. */
    boolean isWholeRange()
    {
        return Arrays.equals(partFrom, from) && Arrays.equals(partTo, to);
    }

    private void onArrival()
    {
        if (null == page.refusal() || ResultCode.UNROUTABLE == page.refusal())
        {
            end(null == page.refusal() ? State.PAGE : State.UNROUTABLE);
        }
        else if (ResultCode.LOCKED == page.refusal())
        {
            lock = page.lock();
            send();
        }
        else
        {
            state = State.REDIRECTED;
            router.onRedirect(shard, onRoutesCorrected);
        }
    }

    private void onRoutesCorrected()
    {
        if (State.REDIRECTED == state && ReadSubject.CLOCK == subject)
        {
            end(State.NOT_COVERED);
        }
        else if (State.REDIRECTED == state)
        {
            send();
        }
    }

    /** Must be called while the read waits. If its shard has no owner, it follows routes that have changed meanwhile. */
    void checkRoutes()
    {
        if (routesVersion != router.routesVersion() && State.IDLE != state && !hasEnded() && !shard.hasOwner())
        {
            state = State.REDIRECTED;
            onRoutesCorrected();
        }
    }

    private void end(final State finalState)
    {
        state = finalState;
        onDone.run();
    }

    State state()
    {
        return state;
    }

    boolean hasEnded()
    {
        return State.PAGE == state || State.UNROUTABLE == state || State.NOT_COVERED == state;
    }

    /** Stops a read that has not ended. */
    void cancel()
    {
        page.cancel();
        state = hasEnded() ? state : State.IDLE;
    }
}
