package io.belay.kv;

import io.belay.kv.wire.Records;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;

/**
 * A change of the shards that is in progress. It is stored in the shard map, so that any range mover can finish it.
 *
 * @param requestId  identifies the operation to the client that has requested it.
 * @param moves      the moves that remain, of which the first may be in progress.
 * @param ruleChange follows the moves; null if there is none.
 * @param progress   the state of the first move.
 */
record ShardOperation(long requestId, List<RangeMove> moves, RuleChange ruleChange, Progress progress)
{
    /**
     * New partition rules.
     *
     * @param range the keys whose routing changes. Those that become unroutable must have no value.
     */
    record RuleChange(Range range, List<PartitionRule> rules)
    {
    }

    /**
     * What the range mover has done so far.
     *
     * @param mover      the session of the range mover that has claimed the operation, or 0.
     * @param transfer   the transfer that may have begun at the shards, or 0.
     * @param attempts   the number of transfers that were begun for the move.
     * @param copiedKeys the number of keys and changes that the transfer has copied.
     */
    record Progress(long mover, long transfer, int attempts, long copiedKeys)
    {
        static final Progress NONE = new Progress(0, 0, 0, 0);
    }

    /** How an operation has ended. */
    record Outcome(long requestId, Result result, String message)
    {
        void write(final DataOutput out) throws IOException
        {
            out.writeLong(requestId);
            Records.writeText(result.name(), out);
            Records.writeText(message, out);
        }

        static Outcome read(final DataInput in) throws IOException
        {
            return new Outcome(in.readLong(), Result.valueOf(Records.readText(in)), Records.readText(in));
        }
    }

    ShardOperation with(final Progress newProgress)
    {
        return new ShardOperation(requestId, moves, ruleChange, newProgress);
    }

    void write(final DataOutput out) throws IOException
    {
        out.writeLong(requestId);
        Records.writeList(moves, out, RangeMove::write);
        out.writeBoolean(null != ruleChange);
        if (null != ruleChange)
        {
            Records.writeKey(ruleChange.range.from, out);
            Records.writeKey(ruleChange.range.to, out);
            Records.writeList(ruleChange.rules, out, PartitionRule::write);
        }

        out.writeLong(progress.mover);
        out.writeLong(progress.transfer);
        out.writeInt(progress.attempts);
        out.writeLong(progress.copiedKeys);
    }

    static ShardOperation read(final DataInput in) throws IOException
    {
        return new ShardOperation(in.readLong(), Records.readList(in, RangeMove::read), !in.readBoolean() ? null :
            new RuleChange(Range.of(Records.readKey(in), Records.readKey(in)), Records.readList(in, PartitionRule::read)),
            new Progress(in.readLong(), in.readLong(), in.readInt(), in.readLong()));
    }
}
