package io.belay.kv.serve;

import io.belay.kv.state.Lock;
import io.belay.kv.state.LockTable;
import io.belay.kv.state.ShardRouting;
import io.belay.kv.state.ShardState;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.Holding;
import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvReadDecoder;
import io.belay.sbe.kv.KvRefusalEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.ReadKind;
import io.belay.sbe.kv.ReadMode;
import io.belay.sbe.kv.ReadSubject;
import io.belay.sbe.kv.ResultCode;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import java.util.stream.IntStream;

/** Decides whether a shard may serve a read or a watch, given its ranges and its locks, and encodes the refusals. */
final class ShardReadGuard
{
    /** Returned instead of the length of a response if the request may be served. */
    static final int PERMITTED = -1;

    /** A read that has waited this long is told about the lock, so that its client can report it. The client asks again. */
    private static final long LOCK_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ShardState state;
    private final ShardRouting routing;
    private final LockTable locks;
    private final LockWaiters waiters;
    private final PageWriter pages;
    private final LongUnaryOperator ageMs;
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final KvRefusalEncoder refusal = new KvRefusalEncoder();

    /** @param ageMs converts a timestamp to its age. */
    ShardReadGuard(final VersionedStore store, final LockWaiters waiters, final PageWriter pages, final LongUnaryOperator ageMs)
    {
        this.waiters = waiters;
        this.pages = pages;
        this.ageMs = ageMs;
        state = store.state();
        routing = store.routing();
        locks = store.locks();
    }

    /** Returns whether a client's knowledge of the ranges is outdated. A plain request presumes that there is only one shard. */
    private boolean isOutdated(final PendingRead request)
    {
        return !request.isRouted ? routing.isSharded() :
            StoreFormat.ANY_VERSION != request.rangesVersion && request.rangesVersion != routing.table().version();
    }

    /**
     * Chooses the timestamp of a read, unless the read must wait for a lock or is refused.
     *
     * @return {@link #PERMITTED}, {@link ReadService#NOT_YET} or the length of a response.
     */
    int checkRead(final MutableDirectBuffer out, final PendingRead read, final KvReadDecoder request, final long nowNs)
    {
        if (isOutdated(read))
        {
            return refuse(out, read, ResultCode.WRONG_SHARD);
        }

        final boolean isRange = ReadKind.SCAN == request.kind() || ReadKind.REVERSE_SCAN == request.kind();
        if (ReadMode.CURRENT != request.mode() && ReadSubject.KEYS == read.subject &&
            nowNs - read.receivedNs < LockWaiters.HOLD_NS_MAX &&
            waiters.holdsBack(request.session(), read.from, isRange ? read.to : null, nowNs))
        {
            return ReadService.NOT_YET;
        }

        final Lock lock = locks.oldestPendingWrite(read.from, isRange ? read.to : null);
        final long lockedAfter = null == lock ? Long.MAX_VALUE : lock.intent().timestamp();
        // A transaction that was acknowledged before the read arrived may have a commit timestamp above this shard's clock.
        read.arrivalClock = 0 == read.arrivalClock && ReadMode.CURRENT == request.mode() ? state.clock() : read.arrivalClock;
        read.chosenTimestamp = read.chosenTimestamp < state.compacted() ? 0 : read.chosenTimestamp;
        if (0 == read.chosenTimestamp && lockedAfter > read.arrivalClock)
        {
            read.chosenTimestamp =
                ReadMode.AT == request.mode() ? request.timestamp() : Math.min(state.clock(), read.timestampMax);
        }

        final boolean hasTimestamp = lockedAfter > read.arrivalClock || 0 != read.chosenTimestamp;
        if (ReadSubject.CLOCK == read.subject ? !hasTimestamp : !hasTimestamp || lockedAfter < read.chosenTimestamp)
        {
            return nowNs - read.receivedNs < LOCK_WAIT_NS ? ReadService.NOT_YET : describe(out, read.ticket, true, lock);
        }

        return ReadSubject.CLOCK == read.subject || !routing.isSharded() || readsCopy(read, request, isRange) ? PERMITTED :
            checkRanges(out, read, isRange, ReadMode.AT == request.mode());
    }

    /** A range mover reads the copy at a destination as a current export. Its exports from a source always have a timestamp. */
    private boolean readsCopy(final PendingRead read, final KvReadDecoder request, final boolean isRange)
    {
        if (ReadSubject.EXPORT != read.subject || ReadMode.CURRENT != request.mode())
        {
            return false;
        }

        final RangeMap<Holding> holdings = routing.table().holdings();
        final int first = holdings.indexOf(read.from);

        return IntStream.rangeClosed(first, isRange ? Math.max(first, holdings.indexBefore(read.to)) : first)
            .allMatch((i) -> Holding.Status.INCOMING == holdings.value(i).status());
    }

    private int checkRanges(final MutableDirectBuffer out, final PendingRead read, final boolean isRange, final boolean isAt)
    {
        final RangeMap<Holding> holdings = routing.table().holdings();
        // The successor of a released range may have newer values, even if the release is this shard's last frame.
        final long newestWanted = isAt ? read.chosenTimestamp : read.timestampMax;
        final int first = holdings.indexOf(read.from);
        final int last = isRange ? Math.max(first, holdings.indexBefore(read.to)) : first;
        for (int i = first; i <= last; i++)
        {
            final Holding current = holdings.value(i);
            final boolean isInEarlier = read.supportsEarlierHoldings && current.isInEarlier(read.chosenTimestamp);
            final Holding holding = isInEarlier ? current.at(read.chosenTimestamp) : current;
            if (read.chosenTimestamp <= holding.lostUpTo())
            {
                return pages.refuse(out, read.ticket, KvCode.COMPACTED, holding.lostUpTo() + 1);
            }

            // Each earlier holding is archived separately. A client that has the range table asks for one at a time.
            if (!holding.serves(read.chosenTimestamp) || !holding.serves(newestWanted) || (isInEarlier && first != last))
            {
                return refuse(out, read, ResultCode.WRONG_SHARD);
            }

            if (isInEarlier && current.isArchiving())
            {
                return ReadService.NOT_YET;
            }
        }

        return !isRange && routing.unroutable().contains(read.from) ? refuse(out, read, ResultCode.UNROUTABLE) : PERMITTED;
    }

    /** Returns a verdict like {@link #checkRead}. A watch gets the changes that this shard has made in its range. */
    int checkWatch(final MutableDirectBuffer out, final PendingRead watch)
    {
        if (isOutdated(watch))
        {
            return refuse(out, watch, ResultCode.WRONG_SHARD);
        }

        final RangeMap<Holding> holdings = routing.table().holdings();
        for (int i = holdings.indexOf(watch.from); routing.isSharded() && i <= holdings.indexBefore(watch.to); i++)
        {
            final Holding holding = holdings.value(i);
            final long historyAfter = watch.supportsEarlierHoldings ? holding.historyAfter() : holding.lostUpTo();
            if (watch.timestamp < historyAfter)
            {
                return pages.refuse(out, watch.ticket, KvCode.COMPACTED, historyAfter);
            }

            if (watch.timestamp < holding.lostUpTo() && holding.isArchiving())
            {
                return ReadService.NOT_YET;
            }
        }

        return PERMITTED;
    }

    /** Returns the timestamp up to which a watch's range can no longer change. */
    long finalUpTo(final PendingRead watch)
    {
        final Lock lock = locks.oldestPendingWrite(watch.from, watch.to);

        return null == lock ? state.clock() : lock.intent().timestamp();
    }

    boolean isBehindLock(final PendingRead watch)
    {
        return null != locks.oldestPendingWrite(watch.from, watch.to);
    }

    private int refuse(final MutableDirectBuffer out, final PendingRead read, final ResultCode code)
    {
        return refusal.wrapAndApplyHeader(out, 0, header).ticket(read.ticket).timestamp(state.clock()).ageMs(0).code(code)
            .read(BooleanType.T).putKey(read.from, 0, read.from.capacity()).primary("").limit();
    }

    /** Encodes a notice of {@link LockWaiters}, and returns its length. */
    int notice(final MutableDirectBuffer out, final long ticket, final DirectBuffer key)
    {
        return refusal.wrapAndApplyHeader(out, 0, header).ticket(ticket).timestamp(state.clock()).ageMs(0).code(ResultCode.DONE)
            .read(BooleanType.F).putKey(key, 0, key.capacity()).primary("").limit();
    }

    /** Encodes the refusal that describes a lock, and returns its length. */
    int describe(final MutableDirectBuffer out, final long ticket, final boolean isRead, final Lock lock)
    {
        return refusal.wrapAndApplyHeader(out, 0, header).ticket(ticket).timestamp(state.clock())
            .ageMs(ageMs.applyAsLong(lock.intent().timestamp())).code(ResultCode.LOCKED)
            .read(isRead ? BooleanType.T : BooleanType.F).putKey(lock.key(), 0, lock.key().capacity())
            .primary(lock.intent().primary()).limit();
    }
}
