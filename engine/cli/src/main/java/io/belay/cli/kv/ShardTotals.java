package io.belay.cli.kv;

import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.LongBinaryOperator;
import java.util.stream.Stream;

import io.belay.cli.common.CompactNumbers;
import io.belay.cli.common.Terminal;
import io.belay.kv.Statistic;
import io.belay.support.text.Line;
import io.belay.support.text.TextTable;

/** The statistics that {@code belay kv status} sums over the shards. A sum is unknown if any of its parts is. */
final class ShardTotals
{
    private static final List<Column> COLUMNS = List.of(
        new Column("commands", "commands", List.of(Statistic.COMMANDS)),
        new Column("conflicts", "conflicts", List.of(Statistic.KEY_CONFLICTS, Statistic.RANGE_CONFLICTS)),
        new Column("cross-shard", "crossShardCommits", List.of(Statistic.CROSS_SHARD_COMMITS)),
        new Column("aborted", "abortedTransactions", List.of(Statistic.ABORTED_TRANSACTIONS)),
        new Column("locks", "locks", List.of(Statistic.LOCKS)));

    private final List<ShardSummary> shards;
    /** False if further shards may exist. */
    private final boolean isComplete;

    private record Column(String heading, String jsonKey, List<Statistic> parts)
    {
    }

    private record Row(String name, List<ShardSummary> shards, boolean isComplete)
    {
        OptionalLong sum(final Column column)
        {
            return combine(column.parts, Long::sum);
        }

        OptionalLong oldestLockAgeMs()
        {
            return combine(List.of(Statistic.OLDEST_LOCK_AGE_MS), Math::max);
        }

        private OptionalLong combine(final List<Statistic> statistics, final LongBinaryOperator operator)
        {
            final List<OptionalLong> values = shards.stream().flatMap((shard) -> statistics.stream().map(shard::get)).toList();

            return isComplete && values.stream().allMatch(OptionalLong::isPresent) ?
                values.stream().mapToLong(OptionalLong::getAsLong).reduce(operator) : OptionalLong.empty();
        }
    }

    ShardTotals(final ShardOverview overview)
    {
        shards = overview.shards();
        isComplete = null != overview.map();
    }

    private Row total()
    {
        return new Row("(total)", shards, isComplete);
    }

    /** Every replica of a shard counts all of its conflicts, so only the highest count of each shard is added. */
    private Map<String, Long> conflictsByPrefix()
    {
        final Map<String, Long> sums = new TreeMap<>();
        shards.forEach((shard) -> KvStatisticsText.highestConflicts(shard.replicas())
            .forEach((prefix, count) -> sums.merge(prefix, count, Long::sum)));

        return sums;
    }

    void print(final PrintWriter out)
    {
        final TextTable<Row> table = new TextTable<>(Stream.concat(
            shards.stream().map((shard) -> new Row(shard.market(), List.of(shard), true)), Stream.of(total())).toList());
        table.left("shard", Row::name);
        COLUMNS.forEach(
            (column) -> table.right(column.heading, (row) -> KvStatisticsText.text(row.sum(column), CompactNumbers::count)));
        table.right("oldest lock", (row) -> KvStatisticsText.text(row.oldestLockAgeMs(), KvStatisticsText::time));
        table.print(Terminal.widthOfStandardOutput(), out);

        final Map<String, Long> conflicts = conflictsByPrefix();
        final List<String> top = KvStatisticsText.topPrefixes(conflicts);
        if (!top.isEmpty())
        {
            final TextTable<String> prefixes = new TextTable<>(top);
            prefixes.left("key prefix", KvStatisticsText::abbreviate);
            prefixes.right("conflicts", (prefix) -> CompactNumbers.count(conflicts.get(prefix).longValue()));
            out.println();
            prefixes.print(out);
        }
    }

    /** Adds the totals to a JSON object, and omits those that are unknown. */
    void addTo(final Line line)
    {
        COLUMNS.forEach((column) -> total().sum(column).ifPresent((sum) -> line.number(column.jsonKey, sum)));
        total().oldestLockAgeMs().ifPresent((ageMs) -> line.number("oldestLockAgeMs", ageMs));
        line.objects("conflictsByPrefix", List.copyOf(conflictsByPrefix().entrySet()), (prefix) ->
        {
            line.text("prefix", prefix.getKey());
            line.number("conflicts", prefix.getValue());
        });
    }
}
