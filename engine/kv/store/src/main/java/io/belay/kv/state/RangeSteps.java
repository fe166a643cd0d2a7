package io.belay.kv.state;

import io.belay.kv.wire.Holding;
import io.belay.kv.wire.Holding.Status;
import io.belay.kv.wire.Keys;
import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.Records;
import io.belay.kv.wire.StoreFormat;
import io.belay.kv.wire.UnroutableRanges;
import io.belay.sbe.kv.KvRangeStepDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.RangeStep;
import io.belay.sbe.kv.ResultCode;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Applies the steps that move a range between shards: BEGIN at the destination, FENCE and RELEASE at the source, and ACQUIRE at
 * the destination. Until RELEASE, a transfer can be undone by CANCEL at the source and then DISCARD at the destination. Every
 * step is idempotent, and a step of a transfer that is over is rejected with ABORTED.
 */
final class RangeSteps
{
    /** The number of keys that one frame deletes. */
    static final int PURGE_KEYS_MAX = 1000;

    private final VersionedStore store;
    private final ShardState state;
    private final ShardRouting routing;
    private final PinTable pins;
    private final CommandResult result;
    private final KvRangeStepDecoder frame = new KvRangeStepDecoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private long transfer;
    private byte[] from;
    private byte[] to;
    private String peer;
    private UnroutableRanges unroutable;

    RangeSteps(final VersionedStore store, final PinTable pins, final CommandResult result)
    {
        this.store = store;
        this.pins = pins;
        this.result = result;
        state = store.state();
        routing = store.routing();
    }

    /** Wraps a frame whose encoding has been checked, and returns whether it is valid. */
    boolean decode(final DirectBuffer buffer, final int offset)
    {
        final UnsafeBuffer field = new UnsafeBuffer(0, 0);
        transfer = frame.wrapAndApplyHeader(buffer, offset, header).transfer();
        frame.wrapFrom(field);
        from = Keys.copy(field);
        frame.wrapTo(field);
        to = Keys.copy(field);
        peer = frame.peer();
        frame.wrapUnroutable(field);
        unroutable = field.capacity() > StoreFormat.ROUTING_BYTES_MAX ? null : UnroutableRanges.decode(Keys.copy(field));
        final RangeStep step = frame.step();

        return Math.max(from.length, to.length) <= Keys.BOUND_LENGTH_MAX && Records.isShard(peer) &&
            frame.timestamp() >= 0 && frame.timestamp() <= StoreFormat.TIMESTAMP_MAX &&
            (RangeStep.PURGE == step || (transfer > 0 && Keys.isBefore(from, to))) &&
            (null != unroutable || (RangeStep.BEGIN != step && RangeStep.RULES != step));
    }

    /** Returns the timestamp above which the decoded frame must be applied, or 0. */
    long floor()
    {
        if (RangeStep.ADOPT == frame.step())
        {
            return frame.timestamp() <= state.hlc + TwoPhaseCommit.SKEW_MAX ? frame.timestamp() : 0;
        }

        return RangeStep.ACQUIRE == frame.step() && isAll(Status.INCOMING) ? frame.timestamp() : 0;
    }

    void apply()
    {
        result.resetForSharding(frame.session(), frame.ticket(), state.clock);
        result.code = switch (frame.step())
        {
            case BEGIN -> begin();
            case FENCE -> fence();
            case RELEASE -> release();
            case ACQUIRE -> acquire();
            case CANCEL -> cancel();
            case DISCARD -> discard();
            case RULES -> setRules();
            case RECLAIM, ADOPT, ABANDON, REDIRECT -> new RangeRepair(store, transfer, from, to).apply(frame, peer);
            case PURGE, NULL_VAL -> purgeReleased();
        };
    }

    private List<Holding> holdings()
    {
        return routing.table().holdings().valuesIn(from, to);
    }

    /** Returns whether this transfer has given the whole range a status. */
    private boolean isAll(final Status status)
    {
        return holdings().stream().allMatch((holding) -> status == holding.status() && transfer == holding.transfer());
    }

    private void update(final UnaryOperator<Holding> change)
    {
        routing.setTable(Math.max(transfer, routing.table().lastTransfer()),
            routing.table().holdings().update(from, to, (holding) -> change.apply(holding).replacing(holding)));
    }

    private void updateAll(final UnaryOperator<Holding> change)
    {
        routing.setTable(routing.table().lastTransfer(), routing.table().holdings().updateAll(change));
    }

    /** Turns an unused market into a shard that holds nothing, and returns whether this shard can be a destination. */
    private boolean initialize()
    {
        store.flush();
        if (0 == routing.table().version() && 0 == routing.mapVersion() && store.locks().isEmpty() &&
            !store.tables().cursor(Table.CURRENT).first())
        {
            routing.setTable(0, RangeMap.of(Holding.NONE));
        }

        return 0 != routing.table().version();
    }

    /** The result has a count of 1 while old keys of the range are being deleted or archived. The step must then be repeated. */
    private ResultCode begin()
    {
        if (isAll(Status.INCOMING) || transfer <= routing.table().lastTransfer())
        {
            return isAll(Status.INCOMING) ? ResultCode.DONE : ResultCode.ABORTED;
        }

        if (frame.timestamp() > Math.max(state.clock, state.hlc + TwoPhaseCommit.SKEW_MAX))
        {
            return ResultCode.FUTURE;
        }

        if (!initialize() || holdings().stream().anyMatch(Holding::isHeld))
        {
            return ResultCode.CONFLICT;
        }

        pins.removeEnded(false);
        final UnaryOperator<Holding> clear = canKeepHistory() ? this::startArchiving : RangeSteps::startPurge;
        if (holdings().stream().anyMatch((holding) -> losesPinnedHistory(holding, clear.apply(holding))))
        {
            return ResultCode.LOCKED;
        }

        discardImports(transfer - 1);
        routing.setTable(routing.table().lastTransfer(), routing.table().holdings().update(from, to, clear));
        if (purge(from, to) || !makeRoomInTable())
        {
            result.count = 1;
            return isTableFull() ? ResultCode.TOO_LARGE : ResultCode.DONE;
        }

        update((holding) -> new Holding(Status.INCOMING, transfer, 0, StoreFormat.FIRST_SHARD, 0, peer, holding.lostUpTo()));
        routing.setUnroutable(unroutable);
        state.importCount = 0;

        return ResultCode.DONE;
    }

    /** Earlier holdings may double the size of the table, and must not leave it too full for further transfers. */
    private boolean canKeepHistory()
    {
        return state.format >= StoreFormat.EARLIER_HOLDINGS &&
            routing.table().encode().length <= StoreFormat.ROUTING_BYTES_MAX / 4;
    }

    private boolean losesPinnedHistory(final Holding before, final Holding after)
    {
        return after.historyAfter() > before.historyAfter() && pins.oldest() <= after.historyAfter();
    }

    /** Makes a released holding an earlier one, and forgets those that compaction has passed. */
    private Holding startArchiving(final Holding holding)
    {
        return Status.RELEASED != holding.status() ? holding :
            startPurge(holding).withEarlier(Stream.concat(Stream.of(holding), holding.earlierHoldings().stream())
            .takeWhile((each) -> each.until() >= state.compacted).limit(Holding.EARLIER_MAX).toList());
    }

    private static Holding startPurge(final Holding holding)
    {
        return Status.RELEASED != holding.status() ? holding : new Holding(Status.PURGING, holding.transfer(), 0,
            StoreFormat.FIRST_SHARD, holding.until(), holding.successor(), holding.until());
    }

    private boolean isTableFull()
    {
        return routing.table().encode().length > StoreFormat.ROUTING_BYTES_MAX * 3 / 4;
    }

    /** Merges neighbours in a large table by forgetting transfers that are compacted. Returns whether the table may grow. */
    private boolean makeRoomInTable()
    {
        if (isTableFull())
        {
            final long limit = state.compacted;
            updateAll((holding) -> Math.max(holding.since(), Math.max(holding.until(), holding.lostUpTo())) >= limit ||
                (Status.HELD != holding.status() && Status.ELSEWHERE != holding.status()) ? holding :
                new Holding(holding.status(), 0, 0, StoreFormat.FIRST_SHARD, 0, holding.successor(), limit - 1));
        }

        return !isTableFull();
    }

    /** The result is LOCKED while prepared transactions have locks in the range, and the step must then be repeated. */
    private ResultCode fence()
    {
        if (!isAll(Status.FENCED))
        {
            if (transfer <= routing.table().lastTransfer())
            {
                return ResultCode.ABORTED;
            }

            if (!holdings().stream().allMatch((holding) -> Status.HELD == holding.status()))
            {
                return ResultCode.CONFLICT;
            }

            if (!makeRoomInTable())
            {
                return ResultCode.TOO_LARGE;
            }

            update((holding) -> holding.with(Status.FENCED, transfer));
        }

        return hasLocks() ? ResultCode.LOCKED : ResultCode.DONE;
    }

    private boolean hasLocks()
    {
        return null != store.locks().oldestInRange(new UnsafeBuffer(from), new UnsafeBuffer(to), true);
    }

    /** Returns whether this transfer has released the range, and if so puts the timestamp of that into the result. */
    private boolean isReleased()
    {
        final Holding first = holdings().get(0);
        final boolean isReleased = transfer == first.transfer() && 0 != first.until();
        result.timestamp = isReleased ? first.until() : result.timestamp;

        return isReleased;
    }

    private ResultCode release()
    {
        if (isAll(Status.FENCED) && !hasLocks())
        {
            update((holding) -> new Holding(
                Status.RELEASED, transfer, holding.since(), holding.predecessor(), state.clock, peer, holding.lostUpTo()));
        }

        return isReleased() ? ResultCode.DONE : ResultCode.ABORTED;
    }

    private ResultCode acquire()
    {
        if (isAll(Status.INCOMING))
        {
            update((holding) -> new Holding(
                Status.HELD, transfer, frame.timestamp(), holding.successor(), 0, StoreFormat.FIRST_SHARD, holding.lostUpTo()));
        }

        return isAll(Status.HELD) ? ResultCode.DONE : ResultCode.ABORTED;
    }

    /** The result is CONFLICT, with the timestamp of the RELEASE, if it is too late. */
    private ResultCode cancel()
    {
        if (isReleased())
        {
            return ResultCode.CONFLICT;
        }

        update((holding) ->
            Status.FENCED == holding.status() && transfer == holding.transfer() ? holding.with(Status.HELD, 0) : holding);

        return ResultCode.DONE;
    }

    private ResultCode discard()
    {
        if (initialize())
        {
            discardImports(transfer);
            update(UnaryOperator.identity());
        }

        return ResultCode.DONE;
    }

    private void discardImports(final long lastTransfer)
    {
        updateAll((holding) -> Status.INCOMING == holding.status() && holding.transfer() <= lastTransfer ?
            holding.with(Status.PURGING, 0) : holding);
    }

    /** The result is CONFLICT if a key that would become unroutable has a value, and LOCKED if it may be about to get one. */
    private ResultCode setRules()
    {
        if (transfer < routing.table().lastTransfer())
        {
            return ResultCode.ABORTED;
        }

        final RangeMap<Boolean> toCheck = unroutable.ranges().combine(routing.table().holdings(),
            (isClosed, holding) -> isClosed && holding.isHeld());
        for (int i = toCheck.indexOf(from); i <= toCheck.indexBefore(to) && ResultCode.DONE == result.code; i++)
        {
            if (toCheck.value(i))
            {
                refuseIfNotEmpty(Keys.laterStart(from, toCheck.from(i)), Keys.earlierEnd(to, toCheck.to(i)));
            }
        }

        // Even after a rejection, so that a delayed copy of this step cannot succeed.
        routing.setTable(transfer + (ResultCode.DONE == result.code ? 0 : 1), routing.table().holdings());
        if (ResultCode.DONE == result.code)
        {
            routing.setUnroutable(unroutable);
        }

        return result.code;
    }

    private void refuseIfNotEmpty(final byte[] start, final byte[] end)
    {
        if (null != store.locks().oldestInRange(new UnsafeBuffer(start), new UnsafeBuffer(end), false))
        {
            result.code = ResultCode.LOCKED;
            return;
        }

        store.scan(new UnsafeBuffer(start), new UnsafeBuffer(end), false, state.clock, (key, version) ->
        {
            if (store.isAlive(version, state.clock))
            {
                result.refuse(ResultCode.CONFLICT, key);
            }

            return ResultCode.DONE == result.code;
        });
    }

    private ResultCode purgeReleased()
    {
        final long limit = Math.min(frame.timestamp(), pins.oldest() - 1);
        updateAll((holding) -> holding.until() <= limit ? startPurge(holding) : holding);
        result.count = purge(new byte[0], new byte[0]) ? 1 : 0;

        return ResultCode.DONE;
    }

    /** Deletes some keys of the first range within the given one that is being purged, and returns whether there was one. */
    private boolean purge(final byte[] start, final byte[] end)
    {
        final RangeMap<Holding> holdings = routing.table().holdings();
        for (int i = holdings.indexOf(start); i <= holdings.indexBefore(end); i++)
        {
            if (Status.PURGING == holdings.value(i).status())
            {
                if (eraseSome(holdings.from(i), holdings.to(i), holdings.value(i)))
                {
                    routing.setTable(routing.table().lastTransfer(), holdings.update(
                        holdings.from(i), holdings.to(i), (holding) -> holding.with(Status.ELSEWHERE, holding.transfer())));
                }

                return true;
            }
        }

        return false;
    }

    /** Returns whether the range is empty now. */
    private boolean eraseSome(final byte[] start, final byte[] end, final Holding holding)
    {
        final List<DirectBuffer> keys = new ArrayList<>();
        final MutableLong remainingBytes = new MutableLong(TransactionValidator.replacedBytesMax(state));
        store.scan(new UnsafeBuffer(start), new UnsafeBuffer(end), false, Version.NEVER, (key, version) ->
        {
            keys.add(new UnsafeBuffer(Keys.copy(key)));

            return remainingBytes.addAndGet(-version.capacity()) > 0 && keys.size() < PURGE_KEYS_MAX;
        });
        keys.forEach(holding.isArchiving() ? (key) -> store.archive(key, holding.until()) : store::erase);

        return remainingBytes.get() > 0 && keys.size() < PURGE_KEYS_MAX;
    }
}
