package io.belay.kv;

import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.Records;
import io.belay.kv.wire.UnroutableRanges;
import io.belay.support.api.PublicApi;

import java.io.DataInput;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * One version of the map that assigns ranges of keys to shards, as returned by {@link Shards#map}. It is stored in the first
 * shard. A shard is named by its market. Immutable.
 */
@PublicApi
public final class ShardMap
{
    /** The number of operations whose outcomes are kept for the clients that wait for them. */
    private static final int OUTCOMES_MAX = 8;

    final RangeMap<String> shardsByRange;
    /** Null unless an operation is in progress. */
    final ShardOperation operation;
    final List<ShardOperation.Outcome> outcomes;
    private final long version;
    private final List<PartitionRule> rules;
    /** Derived from the rules on first use. Threads may race, because the value is immutable. */
    private UnroutableRanges unroutable;

    private ShardMap(
        final long version,
        final ShardOperation operation,
        final RangeMap<String> shardsByRange,
        final List<PartitionRule> rules,
        final List<ShardOperation.Outcome> outcomes)
    {
        this.version = version;
        this.operation = operation;
        this.shardsByRange = shardsByRange;
        this.rules = rules;
        this.outcomes = outcomes;
    }

    /** Returns the map of a store whose shards were never changed. */
    static ShardMap original(final String firstMarket)
    {
        return new ShardMap(0, null, RangeMap.of(firstMarket), List.of(), List.of());
    }

    /**
     * Returns the version, which grows with each change, including the progress of a move.
     *
     * @return the version; 0 for a store whose shards were never changed.
     */
    public long version()
    {
        return version;
    }

    /**
     * Returns the ranges, which together cover all keys. Neighbours belong to different shards.
     *
     * @return the ranges in ascending order.
     */
    public List<ShardRange> ranges()
    {
        return IntStream.range(0, shardsByRange.size())
            .mapToObj((i) -> new ShardRange(Range.all().within(shardsByRange, i), shardsByRange.value(i))).toList();
    }

    /**
     * Returns the shards that hold a range.
     *
     * @return their markets, in the order of their first ranges.
     */
    public List<String> shards()
    {
        return shardsByRange.values().stream().distinct().toList();
    }

    /**
     * Returns the shard that holds a key, or the first key of a partition.
     *
     * @param key the key; this method does not check whether a partition rule rejects it.
     * @return the market of the shard.
     */
    public String shardOf(final byte[] key)
    {
        return shardsByRange.value(shardsByRange.indexOf(key));
    }

    /**
     * Returns whether the partition rules accept a key.
     *
     * @param key the key.
     * @return false if reads and writes of the key fail with {@link Result#UNROUTABLE}.
     */
    public boolean isRoutable(final byte[] key)
    {
        final UnroutableRanges known = unroutable;
        final UnroutableRanges rejected = null != known ? known : PartitionRule.unroutable(rules);
        unroutable = rejected;

        return !rejected.ranges().value(rejected.ranges().indexOf(key));
    }

    /**
     * Returns the partition rules.
     *
     * @return the rules in the order of their creation.
     */
    public List<PartitionRule> rules()
    {
        return rules;
    }

    /**
     * Returns whether a {@link ShardPlan} is being carried out. Only one can be at a time.
     *
     * @return true until it has completed or was cancelled.
     */
    public boolean isChanging()
    {
        return null != operation;
    }

    /**
     * Returns the moves that remain of the plan that is being carried out.
     *
     * @return the moves, of which the first is in progress; empty if there is none.
     */
    public List<RangeMove> pendingMoves()
    {
        return null == operation ? List.of() : operation.moves();
    }

    /**
     * Returns the progress of the first pending move. It is updated twice a second.
     *
     * @return the number of keys and changes that have been copied.
     */
    public long copiedKeys()
    {
        return null == operation ? 0 : operation.progress().copiedKeys();
    }

    /**
     * Returns why the last plan that has ended was cancelled.
     *
     * @return the message; empty if that plan has completed, or there was none.
     */
    public String lastFailure()
    {
        return outcomes.isEmpty() ? "" : outcomes.get(0).message();
    }

    /** Returns the next version. */
    ShardMap with(final ShardOperation newOperation)
    {
        return new ShardMap(version + 1, newOperation, shardsByRange, rules, outcomes);
    }

    /** Returns the next version, in which a shard holds a range. */
    ShardMap with(final Range range, final String shard)
    {
        return new ShardMap(version + 1, operation, shardsByRange.update(range.from, range.to, (old) -> shard), rules, outcomes);
    }

    /** Returns the next version, in which the first move is complete. */
    ShardMap afterMove()
    {
        final RangeMove move = operation.moves().get(0);
        final ShardOperation rest = new ShardOperation(operation.requestId(), operation.moves().stream().skip(1).toList(),
            operation.ruleChange(), new ShardOperation.Progress(operation.progress().mover(), 0, 0, 0));

        return new ShardMap(version + 1, rest,
            shardsByRange.update(move.range().from, move.range().to, (shard) -> move.destination()), rules, outcomes);
    }

    /** Returns the next version, in which the operation has ended. */
    ShardMap afterOperation(final Result result, final String message)
    {
        final boolean hasNewRules = Result.DONE == result && null != operation.ruleChange();
        final ShardOperation.Outcome outcome = new ShardOperation.Outcome(operation.requestId(), result, message);

        return new ShardMap(version + 1, null, shardsByRange, hasNewRules ? operation.ruleChange().rules() : rules,
            Stream.concat(Stream.of(outcome), outcomes.stream()).limit(OUTCOMES_MAX).toList());
    }

    byte[] encode()
    {
        return Records.encode(this, (map, out) ->
        {
            out.writeLong(version);
            out.writeBoolean(null != operation);
            if (null != operation)
            {
                operation.write(out);
            }

            shardsByRange.write(out, Records::writeText);
            Records.writeList(rules, out, PartitionRule::write);
            Records.writeList(outcomes, out, ShardOperation.Outcome::write);
        });
    }

    /** Returns null if the bytes are malformed. No bytes stand for the original map. */
    static ShardMap decode(final byte[] bytes, final String firstMarket)
    {
        return 0 == bytes.length ? original(firstMarket) : Records.decode(bytes, (in) -> new ShardMap(
            in.readLong(), in.readBoolean() ? ShardOperation.read(in) : null, RangeMap.read(in, ShardMap::readMarket),
            Records.readList(in, PartitionRule::read), Records.readList(in, ShardOperation.Outcome::read)));
    }

    static String readMarket(final DataInput in) throws IOException
    {
        final String market = Records.readShard(in);
        Records.require(!market.isEmpty());

        return market;
    }

    @Override
    public String toString()
    {
        return "version " + version + " " + shardsByRange;
    }
}
