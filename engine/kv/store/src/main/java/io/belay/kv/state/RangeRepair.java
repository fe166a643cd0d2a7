package io.belay.kv.state;

import static io.belay.kv.wire.StoreFormat.FIRST_SHARD;

import io.belay.kv.wire.Holding;
import io.belay.kv.wire.Holding.Status;
import io.belay.sbe.kv.KvRangeStepDecoder;
import io.belay.sbe.kv.ResultCode;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Applies one of the steps with which a repair corrects the range table after markets have lost frames. Like the steps of a
 * transfer, each is numbered by a version of the shard map, is idempotent, and is rejected with ABORTED once a later one has
 * begun. The result is CONFLICT if the range is not in the state that the repair has found.
 */
final class RangeRepair
{
    private final VersionedStore store;
    private final ShardRouting routing;
    private final long transfer;
    private final byte[] from;
    private final byte[] to;
    private final List<Holding> holdings;

    RangeRepair(final VersionedStore store, final long transfer, final byte[] from, final byte[] to)
    {
        this.store = store;
        this.transfer = transfer;
        this.from = from;
        this.to = to;
        routing = store.routing();
        holdings = routing.table().holdings().valuesIn(from, to);
    }

    ResultCode apply(final KvRangeStepDecoder frame, final String peer)
    {
        if (transfer < routing.table().lastTransfer())
        {
            return ResultCode.ABORTED;
        }

        return switch (frame.step())
        {
            case RECLAIM -> reclaim();
            case ADOPT -> adopt(frame.timestamp());
            case ABANDON -> abandon(peer);
            default -> redirect(peer);
        };
    }

    private boolean isAll(final Status status)
    {
        return holdings.stream().allMatch((holding) -> status == holding.status() && transfer == holding.transfer());
    }

    private ResultCode update(final Predicate<Holding> isExpected, final UnaryOperator<Holding> change)
    {
        if (!holdings.stream().allMatch(isExpected))
        {
            return ResultCode.CONFLICT;
        }

        routing.setTable(transfer,
            routing.table().holdings().update(from, to, (holding) -> change.apply(holding).replacing(holding)));

        return ResultCode.DONE;
    }

    private ResultCode reclaim()
    {
        return isAll(Status.HELD) ? ResultCode.DONE : update((holding) -> Status.RELEASED == holding.status(), (holding) ->
            new Holding(Status.HELD, transfer, holding.since(), holding.predecessor(), 0, FIRST_SHARD, holding.lostUpTo()));
    }

    /**
     * The range gets no history. The result is LOCKED while its old keys are being deleted.
     *
     * @param floor a timestamp that no imported version exceeds.
     */
    private ResultCode adopt(final long floor)
    {
        final long clock = store.state().clock;
        if (isAll(Status.HELD) || floor >= clock)
        {
            return isAll(Status.HELD) ? ResultCode.DONE : ResultCode.FUTURE;
        }

        return holdings.stream().anyMatch((holding) -> Status.PURGING == holding.status()) ? ResultCode.LOCKED : update(
            (holding) -> Status.INCOMING == holding.status() || Status.ELSEWHERE == holding.status(),
            (holding) -> new Holding(Status.HELD, transfer, 0, FIRST_SHARD, 0, FIRST_SHARD, clock - 1));
    }

    /** Only a range that this repair has fenced can be abandoned, so that it has not changed since the repair has read it. */
    private ResultCode abandon(final String holder)
    {
        if (holdings.stream().allMatch((holding) -> !holding.isHeld() && transfer == holding.transfer()))
        {
            return ResultCode.DONE;
        }

        if (null != store.locks().oldestInRange(new UnsafeBuffer(from), new UnsafeBuffer(to), true))
        {
            return ResultCode.LOCKED;
        }

        return update((holding) -> Status.FENCED == holding.status() && transfer == holding.transfer(),
            (holding) -> new Holding(Status.PURGING, transfer, 0, FIRST_SHARD, 0, holder, store.state().clock - 1));
    }

    private ResultCode redirect(final String holder)
    {
        return update((holding) -> !holding.isHeld() && Status.INCOMING != holding.status(), (holding) -> new Holding(
            holding.status(), holding.transfer(), holding.since(), holding.predecessor(), holding.until(), holder,
            holding.lostUpTo()));
    }
}
