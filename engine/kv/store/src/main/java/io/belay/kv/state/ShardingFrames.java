package io.belay.kv.state;

import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvAbortDecoder;
import io.belay.sbe.kv.KvAdvanceDecoder;
import io.belay.sbe.kv.KvForgetDecoder;
import io.belay.sbe.kv.KvImportDecoder;
import io.belay.sbe.kv.KvMapDecoder;
import io.belay.sbe.kv.KvRangeStepDecoder;
import io.belay.sbe.kv.KvResolveDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.ResultCode;
import org.agrona.DirectBuffer;

import java.util.Arrays;

/** Decodes the frames that only sharded stores have, and applies those that are not commands. None of them may be bundled. */
final class ShardingFrames
{
    final TwoPhaseCommit twoPhaseCommit;
    private final ShardState state;
    private final ShardRouting routing;
    private final CommandResult result;
    private final RangeSteps rangeSteps;
    private final RangeImporter importer;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final KvAdvanceDecoder advance = new KvAdvanceDecoder();
    private final KvMapDecoder map = new KvMapDecoder();

    ShardingFrames(
        final VersionedStore store, final CommandResult result, final PinTable pins, final TwoPhaseCommit twoPhaseCommit)
    {
        this.result = result;
        this.twoPhaseCommit = twoPhaseCommit;
        state = store.state();
        routing = store.routing();
        rangeSteps = new RangeSteps(store, pins, result);
        importer = new RangeImporter(store, result);
    }

    /** Wraps a frame whose encoding has been checked, and returns whether it is a valid frame of sharding. */
    boolean decode(final int template, final DirectBuffer buffer, final int offset, final int length)
    {
        return switch (template)
        {
            case KvAdvanceDecoder.TEMPLATE_ID -> advance.wrapAndApplyHeader(buffer, offset, header).floor() >= 0;
            case KvMapDecoder.TEMPLATE_ID ->
                map.wrapAndApplyHeader(buffer, offset, header).shardMapLength() >= ShardRouting.MAP_HEAD_LENGTH &&
                map.shardMapLength() <= StoreFormat.ROUTING_BYTES_MAX;
            case KvRangeStepDecoder.TEMPLATE_ID -> rangeSteps.decode(buffer, offset);
            case KvImportDecoder.TEMPLATE_ID -> importer.decode(buffer, offset);
            default -> twoPhaseCommit.decode(template, buffer, offset, length);
        };
    }

    /** Returns the timestamp above which the decoded frame must be applied; 0 for none, and for the frames of other classes. */
    long floor(final int template)
    {
        return switch (template)
        {
            case KvAdvanceDecoder.TEMPLATE_ID ->
                twoPhaseCommit.isReachable(advance.floor(), TwoPhaseCommit.SKEW_MAX) ? advance.floor() : 0;
            case KvImportDecoder.TEMPLATE_ID ->
                twoPhaseCommit.isReachable(importer.highestTimestamp(), 2 * TwoPhaseCommit.SKEW_MAX) ?
                    importer.highestTimestamp() : 0;
            case KvRangeStepDecoder.TEMPLATE_ID -> rangeSteps.floor();
            default -> twoPhaseCommit.floor(template);
        };
    }

    /** Returns the send time of the decoded KvAdvance. */
    long advanceSent()
    {
        return advance.sent();
    }

    void apply(final int template)
    {
        switch (template)
        {
            case KvAbortDecoder.TEMPLATE_ID -> twoPhaseCommit.abort();
            case KvResolveDecoder.TEMPLATE_ID -> twoPhaseCommit.resolve();
            case KvForgetDecoder.TEMPLATE_ID -> twoPhaseCommit.forget();
            case KvRangeStepDecoder.TEMPLATE_ID -> rangeSteps.apply();
            case KvImportDecoder.TEMPLATE_ID -> importer.apply();
            case KvMapDecoder.TEMPLATE_ID -> replaceMap();
            default -> result.resetForSharding(advance.session(), advance.ticket(), state.clock);
        }
    }

    private void replaceMap()
    {
        final byte[] bytes = new byte[map.shardMapLength()];
        map.getShardMap(bytes, 0, bytes.length);
        result.resetForSharding(map.session(), map.ticket(), state.clock);
        if (ShardRouting.versionOf(bytes) == routing.mapVersion() + 1)
        {
            routing.setMap(bytes);
        }
        else if (!Arrays.equals(bytes, routing.map()))
        {
            result.code = ResultCode.CONFLICT;
        }
    }
}
