package io.belay.kv.backup;

import io.belay.kv.internal.MapProgress;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvMapDecoder;
import io.belay.sbe.kv.KvRangeStepDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.RangeStep;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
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

    private final Function<String, ShardCursor> shards;
    private final Set<Step> seen = new HashSet<>();
    private final List<Release> releases = new ArrayList<>();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final KvRangeStepDecoder stepFrame = new KvRangeStepDecoder();
    private final KvMapDecoder mapFrame = new KvMapDecoder();
    private MapProgress map = MapProgress.NONE;
    /** The timestamp of the frame that has first named the map's transfer. */
    private long transferHlc;

    private record Step(ShardCursor shard, RangeStep step, long transfer)
    {
    }

    /** A RELEASE in the cut. */
    record Release(ShardCursor source, long txid, long hlc, ShardCursor destination, long transfer)
    {
    }

    /** @param shards returns a shard by its market or its name in frames, or null if its log is unknown. */
    MoveOrder(final Function<String, ShardCursor> shards)
    {
        this.shards = shards;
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
        return releases.stream().filter((release) -> !has(release.destination, RangeStep.ACQUIRE, release.transfer) &&
            !has(release.destination, RangeStep.CANCEL, StoreFormat.copiedMark(release.transfer)) &&
            !release.destination.mayOmit(release.hlc) && !release.source.hasLost(release.hlc)).toList();
    }

    private boolean has(final ShardCursor shard, final RangeStep step, final long transfer)
    {
        return seen.contains(new Step(shard, step, transfer));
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
            !has(shard, RangeStep.CANCEL, transfer))
        {
            releases.add(new Release(shard, shard.txid() + 1, shard.nextHlc(), peer, transfer));
        }

        if (RangeStep.RECLAIM == step)
        {
            releases.removeIf((release) -> shard == release.source);
        }

        return null;
    }

    private ShardCursor awaitedByStep(final ShardCursor shard, final RangeStep step, final ShardCursor peer)
    {
        final long transfer = stepFrame.transfer();
        final long timestamp = stepFrame.timestamp();
        final boolean marksCopy = RangeStep.CANCEL == step && 0 != timestamp && StoreFormat.copiedMark(timestamp) == transfer;
        final ShardCursor first = shards.apply(StoreFormat.FIRST_SHARD);
        if (null != first && !marksCopy && map.version() < transfer && !first.mayOmit(shard.nextHlc()))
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
        if (null == next || next.version() <= map.version() || shard != shards.apply(StoreFormat.FIRST_SHARD))
        {
            return null; // The compare-and-set has failed.
        }

        if (next.transfer() != map.transfer())
        {
            final ShardCursor awaited =
                isForced || 0 == map.transfer() || shard.hasLost(transferHlc) ? null : awaitedByMap(next, shard.nextHlc());
            if (null != awaited)
            {
                return new Wait(awaited, SUBJECT);
            }

            transferHlc = shard.nextHlc();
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
        final boolean isEnded = null == shard || has(shard, hasMoved ? RangeStep.ACQUIRE : RangeStep.CANCEL, map.transfer());
        final boolean isLost = Stream.of(source, destination).anyMatch((each) -> null != each && each.hasLost(transferHlc));

        return isEnded || isLost || shard.mayOmit(hlc) ? null : shard;
    }
}
