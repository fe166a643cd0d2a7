package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.kv.wire.Keys;
import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.StoreFormat;
import io.belay.support.api.PublicApi;
import org.agrona.collections.MutableLong;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Makes {@linkplain ShardPlan plans} for one version of the shard map. Create it with {@link Shards#planner}. Its methods change
 * nothing, and throw {@link IllegalArgumentException} for a request that cannot be carried out.
 * <p>
 * A <i>spare</i> market is one in {@code belay.kv.NAME.markets} that holds no range. Splits and merges leave out the keys that
 * partition rules cover, which only {@link #assignPartition} and {@link #drain} move.
 */
@PublicApi
public final class ShardPlanner
{
    /** Stands for a shard in the ranges that partition rules cover. It is not a valid market name. */
    private static final String RULE = "";
    private static final int SAMPLES_MAX = 1024;

    private final String store;
    private final KeyReader keys;
    private final ShardMap map;
    private final List<String> markets;
    private final long releasedClients;
    private final RangeMap<String> plainRanges;

    /** Reads the keys of the store. */
    @FunctionalInterface
    interface KeyReader
    {
        /** Passes the keys of a range to a handler, in ascending order. */
        void read(Range range, Consumer<byte[]> handler);
    }

    ShardPlanner(
        final String store, final KeyReader keys, final ShardMap map, final List<String> markets, final long releasedClients)
    {
        this.store = store;
        this.keys = keys;
        this.map = map;
        this.markets = markets;
        this.releasedClients = releasedClients;
        RangeMap<String> ranges = map.shardsByRange;
        for (final PartitionRule rule : map.rules())
        {
            ranges = ranges.update(rule.range().from, rule.range().to, (shard) -> RULE);
        }

        plainRanges = ranges;
    }

    /**
     * Returns the map that the plans are for.
     *
     * @return the map.
     */
    public ShardMap map()
    {
        return map;
    }

    /**
     * Returns the markets that can become new shards.
     *
     * @return the spare markets, in the order of the configuration.
     */
    public List<String> spareMarkets()
    {
        return markets.stream().filter((market) -> !map.shards().contains(market)).toList();
    }

    /**
     * Plans to move the keys from a given one to the end of its range. The range may be empty.
     *
     * @param key         the first key to move.
     * @param destination the market of the shard that gets the keys, or null for a spare one. It must be given if the key
     *                    already begins a range, which then moves as a whole.
     * @return the plan.
     */
    public ShardPlan split(final byte[] key, final String destination)
    {
        final int index = plainIndexOf(key);
        if (null == destination && isBoundary(key, index))
        {
            throw new IllegalArgumentException("key " + text(key) + " already begins a range of shard '" +
                plainRanges.value(index) + "'. Choose a key inside a range, or name a destination to move the whole range");
        }

        return plan(movesFrom(key, index, destination, false), null);
    }

    /**
     * Like {@link #split(byte[], String)}, but only if the key lies in the expected shard.
     *
     * @param shard       the market of the shard that must hold the key.
     * @param key         the first key to move.
     * @param destination the market of the shard that gets the keys, or null for a spare one.
     * @return the plan.
     */
    public ShardPlan splitWithin(final String shard, final byte[] key, final String destination)
    {
        requireShard(shard);
        final String holder = map.shardOf(Keys.checked(key));
        if (!holder.equals(shard))
        {
            throw new IllegalArgumentException("key " + text(key) + " lies outside shard '" + shard + "', in shard '" + holder +
                "'. 'belay kv shards' lists the ranges");
        }

        return split(key, destination);
    }

    /**
     * Plans to move the upper half of a shard's keys. Reads all of its keys to find the middle.
     *
     * @param shard       the market of the shard.
     * @param destination the market of the shard that gets the keys, or null for a spare one.
     * @return the plan.
     * @throws StoreException if the keys cannot be read.
     */
    public ShardPlan splitInHalf(final String shard, final String destination)
    {
        requireShard(shard);
        final String target = destinationFor(shard, destination);
        final List<byte[]> samples = new ArrayList<>();
        final MutableLong count = new MutableLong();
        final MutableLong stride = new MutableLong(1);
        rangesOf(plainRanges, shard).forEach((range) -> keys.read(range, (key) ->
        {
            if (0 == count.getAndIncrement() % stride.get())
            {
                samples.add(key);
            }

            if (SAMPLES_MAX == samples.size())
            {
                IntStream.rangeClosed(1, SAMPLES_MAX / 2).forEach(samples::remove); // Removes every second one.
                stride.set(2 * stride.get());
            }
        }));
        if (samples.size() < 2)
        {
            throw new IllegalArgumentException("shard '" + shard + "' has " + (samples.isEmpty() ? "no key" : "only one key") +
                (map.rules().isEmpty() ? "" : " outside partitions") + ", so it has no middle. Name the key at which to split");
        }

        final byte[] middle = samples.get(samples.size() / 2);

        return plan(movesFrom(middle, plainRanges.indexOf(middle), target, true), null);
    }

    /**
     * Plans to give a range to the shard that holds the keys before it, which undoes a split.
     *
     * @param key the first key of the range.
     * @return the plan.
     */
    public ShardPlan merge(final byte[] key)
    {
        final int index = plainIndexOf(key);
        if (!isBoundary(key, index) || null == shardBefore(index))
        {
            throw new IllegalArgumentException("key " + text(key) + " is not a boundary between two shards: it lies in shard '" +
                plainRanges.value(index) + "'. 'belay kv shards' lists the ranges");
        }

        return plan(movesFrom(key, index, shardBefore(index), false), null);
    }

    /**
     * Plans to move all ranges and partitions of a shard, which becomes a spare one.
     *
     * @param shard       the market of the shard.
     * @param destination the market of the shard that gets the keys, or null for a spare one.
     * @return the plan.
     */
    public ShardPlan drain(final String shard, final String destination)
    {
        requireShard(shard);
        final String target = destinationFor(shard, destination);

        return plan(
            rangesOf(map.shardsByRange, shard).stream().map((range) -> new RangeMove(range, shard, target)).toList(), null);
    }

    /**
     * Plans a partition rule that has no partitions yet. No key may have its prefix when the plan is carried out.
     *
     * @param prefix    the prefix of the keys that the rule covers. It must lie within one shard.
     * @param separator the character that ends the name of a partition.
     * @return the plan.
     */
    public ShardPlan addRule(final String prefix, final char separator)
    {
        final PartitionRule rule = new PartitionRule(prefix, separator, List.of());
        final List<String> holders = plainRanges.valuesIn(rule.range().from, rule.range().to);
        if (holders.size() > 1 || holders.contains(RULE))
        {
            throw new IllegalArgumentException("the prefix '" + prefix + "' " + (holders.contains(RULE) ?
                "overlaps that of another partition rule" : "spans several shards: merge them first"));
        }

        return plan(List.of(), new ShardOperation.RuleChange(rule.range(), replace(null, rule)));
    }

    /**
     * Plans to remove a partition rule. Its partitions stay where they are, as ordinary ranges.
     *
     * @param prefix the prefix of the rule.
     * @return the plan.
     */
    public ShardPlan removeRule(final String prefix)
    {
        return plan(List.of(), new ShardOperation.RuleChange(rule(prefix).range(), replace(rule(prefix), null)));
    }

    /**
     * Plans to add a partition, or to move an existing one.
     *
     * @param prefix    the prefix of its rule.
     * @param partition the name of the partition.
     * @param shard     the market of the shard that will hold it; null to leave a new partition in the shard of its range.
     * @return the plan.
     */
    public ShardPlan assignPartition(final String prefix, final String partition, final String shard)
    {
        final PartitionRule rule = rule(prefix);
        final PartitionRule extended = new PartitionRule(
            prefix, rule.separator(), Stream.concat(rule.partitions().stream(), Stream.of(partition)).toList());
        final Range range = rule.rangeOf(partition);
        final String source = map.shardOf(range.from);
        final boolean staysInPlace = null == shard || shard.equals(source);
        if (staysInPlace && extended.equals(rule))
        {
            throw new IllegalArgumentException("partition '" + partition + "' exists already, in shard '" + source + "'");
        }

        final List<PartitionRule> rules = replace(rule, extended);
        if (rules.stream().mapToInt((each) -> each.partitions().size()).sum() > PartitionRule.PARTITIONS_MAX)
        {
            throw new IllegalArgumentException("the store has " + PartitionRule.PARTITIONS_MAX + " partitions already");
        }

        return plan(staysInPlace ? List.of() : List.of(new RangeMove(range, source, destinationFor(source, shard))),
            extended.equals(rule) ? null : new ShardOperation.RuleChange(range, rules));
    }

    /**
     * Plans to remove a partition. It must have no keys when the plan is carried out.
     *
     * @param prefix    the prefix of its rule.
     * @param partition the name of the partition.
     * @return the plan.
     */
    public ShardPlan removePartition(final String prefix, final String partition)
    {
        final PartitionRule rule = rule(prefix);
        if (!rule.partitions().contains(partition))
        {
            throw new IllegalArgumentException("the rule for '" + prefix + "' has no partition '" + partition + "'");
        }

        final PartitionRule reduced = new PartitionRule(
            prefix, rule.separator(), rule.partitions().stream().filter((name) -> !name.equals(partition)).toList());

        return plan(List.of(), new ShardOperation.RuleChange(rule.rangeOf(partition), replace(rule, reduced)));
    }

    private PartitionRule rule(final String prefix)
    {
        return map.rules().stream().filter((rule) -> rule.prefix().equals(prefix)).findFirst().orElseThrow(() ->
            new IllegalArgumentException("there is no partition rule for the prefix '" + prefix + "'; the store has " +
            (map.rules().isEmpty() ? "none" : map.rules().stream().map(PartitionRule::prefix).toList())));
    }

    /** Returns the rules with one of them replaced. The old rule is null to add one, and the new rule is null to remove one. */
    private List<PartitionRule> replace(final PartitionRule old, final PartitionRule replacement)
    {
        return Stream.concat(map.rules().stream().map((rule) -> rule.equals(old) ? replacement : rule),
            Stream.of(null == old ? replacement : null)).filter(Objects::nonNull).toList();
    }

    private int plainIndexOf(final byte[] key)
    {
        final int index = plainRanges.indexOf(Keys.checked(key));
        if (RULE.equals(plainRanges.value(index)))
        {
            throw new IllegalArgumentException("key " + text(key) + " is covered by a partition rule. A partition moves as a " +
                "whole: assign it to another shard with 'belay kv partition add'");
        }

        return index;
    }

    /** Returns the shard of the last range before the given one that no rule covers, or null. */
    private String shardBefore(final int index)
    {
        return IntStream.iterate(index - 1, (i) -> i >= 0, (i) -> i - 1).mapToObj(plainRanges::value)
            .filter((shard) -> !RULE.equals(shard)).findFirst().orElse(null);
    }

    private boolean isBoundary(final byte[] key, final int index)
    {
        return Arrays.equals(key, plainRanges.from(index)) && !plainRanges.value(index).equals(shardBefore(index));
    }

    /** @param isToLastKey whether the moves continue beyond the ranges of other shards. */
    private List<RangeMove> movesFrom(final byte[] key, final int index, final String destination, final boolean isToLastKey)
    {
        final String source = plainRanges.value(index);
        final String target = destinationFor(source, destination);
        final Range rest = Range.of(key, new byte[0]);

        return IntStream.range(index, plainRanges.size())
            .takeWhile((i) -> isToLastKey || source.equals(plainRanges.value(i)) || RULE.equals(plainRanges.value(i)))
            .filter((i) -> source.equals(plainRanges.value(i)))
            .mapToObj((i) -> new RangeMove(rest.within(plainRanges, i), source, target)).toList();
    }

    private static List<Range> rangesOf(final RangeMap<String> ranges, final String shard)
    {
        return IntStream.range(0, ranges.size()).filter((i) -> shard.equals(ranges.value(i)))
            .mapToObj((i) -> Range.all().within(ranges, i)).toList();
    }

    private void requireShard(final String shard)
    {
        if (!map.shards().contains(shard))
        {
            throw new IllegalArgumentException("market '" + shard + "' holds no range; the shards are " + map.shards());
        }
    }

    private String destinationFor(final String source, final String destination)
    {
        final String setting = "belay.kv." + store + ".markets";
        if (null == destination)
        {
            return spareMarkets().stream().findFirst().orElseThrow(() -> new IllegalArgumentException("the store has no spare " +
                "market for a new shard. Add one to belay.markets and " + setting + " on all nodes, and run " +
                "'belay config reload' on each; or name an existing shard as the destination"));
        }

        if (destination.equals(source) || !markets.contains(destination))
        {
            throw new IllegalArgumentException(destination.equals(source) ? "shard '" + source + "' holds these keys already" :
                "market '" + destination + "' is not in " + setting + ", which has " + markets);
        }

        return destination;
    }

    private ShardPlan plan(final List<RangeMove> moves, final ShardOperation.RuleChange ruleChange)
    {
        // The rest is for the boundaries that the moves add, and for the outcomes.
        if (map.with(new ShardOperation(0, moves, ruleChange, ShardOperation.Progress.NONE)).encode().length >
            StoreFormat.ROUTING_BYTES_MAX * 7 / 8)
        {
            throw new IllegalArgumentException("the shard map would exceed " + StoreFormat.ROUTING_BYTES_MAX * 7 / 8 / 1024 +
                " KiB: merge some ranges, remove some partitions, or split at shorter keys");
        }

        return new ShardPlan(map, moves, ruleChange, releasedClients, false);
    }

    private static String text(final byte[] key)
    {
        return "'" + new String(key, UTF_8) + "'";
    }
}
