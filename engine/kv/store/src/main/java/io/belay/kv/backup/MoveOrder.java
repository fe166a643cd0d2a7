package io.belay.kv.backup;

import io.belay.kv.internal.MapProgress;
import io.belay.kv.wire.Holding;
import io.belay.kv.wire.RangeTable;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvMapDecoder;
import io.belay.sbe.kv.KvRangeStepDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.RangeStep;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The order that a cut must keep among the frames of a move: the map that numbers the transfer, the complete copy, the release,
 * the acquisition or the cancellation, and the map that records it. A range mover finishes or cancels the rest.
 * <p>
 * A mover of release 0.3.0 does not mark a copy as complete, so the only proof is the ACQUIRE, which follows the RELEASE. A
 * RELEASE therefore never waits, and is verified once the cut is known.
 */
final class MoveOrder
{
    static final String SUBJECT = "a move";

    private final Collection<ShardCursor> all;
    private final Function<String, ShardCursor> shards;
    private final ShardCursor first;
    /** The highest number of a step in each shard's cut. */
    private final Map<ShardCursor, Long> lastTransfers = new HashMap<>();
    private final Set<Step> seen = new HashSet<>();
    private final List<Release> releases = new ArrayList<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final KvRangeStepDecoder stepFrame = new KvRangeStepDecoder();
    private final KvMapDecoder mapFrame = new KvMapDecoder();
    private MapProgress map = MapProgress.NONE;
    /** The time of the frame that has first named the map's transfer. */
    private ShardCursor.Time transferTime;
    /** The number of the last step with which a repair has given a range a holder. Earlier transfers are over. */
    private long lastRepair;

    private record Step(ShardCursor shard, RangeStep step, long transfer)
    {
    }

    /** A RELEASE in the cut. */
    record Release(ShardCursor source, long txid, ShardCursor.Time time, ShardCursor destination, long transfer)
    {
    }

    /** @param shards returns a shard by its market or its name in frames, or null if its log is unknown. */
    MoveOrder(final Collection<ShardCursor> all, final Function<String, ShardCursor> shards)
    {
        this.all = all;
        this.shards = shards;
        first = shards.apply(StoreFormat.FIRST_SHARD);
        if (null != first)
        {
            map = first.snapshot.map;
            transferTime = first.time();
        }

        for (final ShardCursor shard : all)
        {
            lastTransfers.put(shard, shard.snapshot.table.lastTransfer());
            shard.snapshot.table.holdings().values().stream().filter((holding) -> Holding.Status.FENCED == holding.status())
                .forEach((holding) -> seen.add(new Step(shard, RangeStep.FENCE, holding.transfer())));
        }
    }

    /** Like {@link TransactionOrder#admit}. */
    Wait admit(final ShardCursor shard, final boolean isForced)
    {
        return switch (shard.template())
        {
            case KvRangeStepDecoder.TEMPLATE_ID -> onStep(shard, isForced);
            case KvMapDecoder.TEMPLATE_ID -> onMap(shard, isForced);
            default -> null;
        };
    }

    /** Returns the releases in the cut whose destinations are not known to have all keys. */
    List<Release> releasesWithoutCopy()
    {
        return releases.stream().filter((release) -> !hasCopy(release.destination, release.transfer) &&
            !release.destination.mayLack(release.time) && !release.source.hasLost(release.time)).toList();
    }

    /** The mark of a complete copy has the next number, and any other step with a higher number follows the transfer's end. */
    private boolean hasCopy(final ShardCursor destination, final long transfer)
    {
        return lastTransfers.get(destination) > transfer || hasEnded(destination, RangeStep.ACQUIRE, transfer);
    }

    private boolean hasEnded(final ShardCursor shard, final RangeStep lastStep, final long transfer)
    {
        return has(shard, lastStep, transfer) || lastRepair > transfer || shard.snapshot.hasEnded(transfer);
    }

    private boolean has(final ShardCursor shard, final RangeStep step, final long transfer)
    {
        return seen.contains(new Step(shard, step, transfer));
    }

    /** Returns whether the cut has the causes of the steps and of the map in the snapshots, which cannot be left out. */
    boolean coversSnapshots()
    {
        return all.stream().allMatch(this::coversSnapshot) && seen.stream().noneMatch((step) -> null != first &&
            RangeStep.FENCE == step.step && step.transfer <= first.snapshot.map.version() && step.transfer != map.transfer() &&
            !has(step.shard, RangeStep.RELEASE, step.transfer) && !hasEnded(step.shard, RangeStep.CANCEL, step.transfer) &&
            lastTransfers.get(step.shard) == step.transfer);
    }

    private boolean coversSnapshot(final ShardCursor shard)
    {
        final RangeTable table = shard.snapshot.table;

        return (null == first || table.lastTransfer() <= StoreFormat.copiedMark(map.version())) &&
            table.holdings().values().stream().filter((holding) -> 0 != holding.until()).allMatch((holding) ->
            null == shards.apply(holding.successor()) || hasCopy(shards.apply(holding.successor()), holding.transfer()));
    }

    private Wait onStep(final ShardCursor shard, final boolean isForced)
    {
        final RangeStep step = stepFrame.wrapAndApplyHeader(shard.payload, 0, header).step();
        final long transfer = stepFrame.transfer();
        stepFrame.skipFrom();
        stepFrame.skipTo();
        final ShardCursor peer = shards.apply(stepFrame.peer());
        final ShardCursor awaited = isForced || RangeStep.PURGE == step ? null : awaitedByStep(shard, step, peer);
        if (null != awaited)
        {
            return new Wait(awaited, SUBJECT);
        }

        // A source rejects the RELEASE of a transfer that it has cancelled.
        if (seen.add(new Step(shard, step, transfer)) && RangeStep.RELEASE == step && null != peer &&
            !hasEnded(shard, RangeStep.CANCEL, transfer))
        {
            releases.add(new Release(shard, shard.txid() + 1, shard.nextTime(), peer, transfer));
        }

        lastTransfers.merge(shard, transfer, Math::max);
        if (RangeStep.RECLAIM == step || RangeStep.ADOPT == step)
        {
            lastRepair = Math.max(lastRepair, transfer);
        }

        return null;
    }

    private ShardCursor awaitedByStep(final ShardCursor shard, final RangeStep step, final ShardCursor peer)
    {
        final long transfer = stepFrame.transfer();
        final long timestamp = stepFrame.timestamp();
        final boolean marksCopy = RangeStep.CANCEL == step && 0 != timestamp && StoreFormat.copiedMark(timestamp) == transfer;
        if (null != first && !marksCopy && map.version() < transfer && !first.mayLack(shard.nextTime()))
        {
            return first;
        }

        return RangeStep.ACQUIRE == step && null != peer && !has(peer, RangeStep.RELEASE, transfer) &&
            !peer.isPast(timestamp) && !peer.mayOmit(timestamp) ? peer : null;
    }

    private Wait onMap(final ShardCursor shard, final boolean isForced)
    {
        final byte[] bytes = new byte[mapFrame.wrapAndApplyHeader(shard.payload, 0, header).shardMapLength()];
        mapFrame.getShardMap(bytes, 0, bytes.length);
        final MapProgress next = MapProgress.decode(bytes);
        if (null == next || next.version() <= map.version() || shard != first)
        {
            return null; // The compare-and-set has failed.
        }

        if (next.transfer() != map.transfer())
        {
            final ShardCursor awaited =
                isForced || 0 == map.transfer() || shard.hasLost(transferTime) ? null : awaitedByMap(next, shard.nextHlc());
            if (null != awaited)
            {
                return new Wait(awaited, SUBJECT);
            }

            transferTime = shard.nextTime();
        }

        map = next;

        return null;
    }

    /** Returns the shard that has yet to end the transfer which the next version of the map no longer names, or null. */
    private ShardCursor awaitedByMap(final MapProgress next, final long hlc)
    {
        final boolean hasMoved = next.isChanging() && 0 == next.transfer();
        final ShardCursor source = shards.apply(map.source());
        final ShardCursor destination = shards.apply(map.destination());
        final ShardCursor shard = hasMoved ? destination : source;
        final boolean isEnded =
            null == shard || hasEnded(shard, hasMoved ? RangeStep.ACQUIRE : RangeStep.CANCEL, map.transfer());
        final boolean isLost = Stream.of(source, destination).anyMatch((each) -> null != each && each.hasLost(transferTime));

        return isEnded || isLost || shard.mayOmit(hlc) ? null : shard;
    }
}
