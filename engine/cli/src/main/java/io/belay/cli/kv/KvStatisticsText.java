package io.belay.cli.kv;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;

import io.belay.cli.common.CompactNumbers;
import io.belay.cli.watch.ReplicaReport;
import io.belay.kv.Statistic;
import io.belay.kv.wire.StoreFormat;
import io.belay.node.config.Durations;
import io.belay.support.text.Paragraph;
import io.belay.support.text.TerminalText;
import io.belay.support.text.TextTable;

/**
 * Prints the statistics of {@code belay kv status} within 80 columns. The table has a column per replica rather than a row, so
 * that a script which selects a replica's row by its name still finds only one.
 */
final class KvStatisticsText
{
    private static final String UNKNOWN = "-";
    private static final int PREFIXES_MAX = 5;
    private static final int PREFIX_COLUMNS_MAX = 40;

    private final List<ReplicaReport> replicas;
    private final PrintWriter out;
    private final List<Row> rows = new ArrayList<>();

    private record Row(String label, Function<ReplicaReport, String> cell)
    {
    }

    /** @param replicas the replicas that have responded. */
    KvStatisticsText(final List<ReplicaReport> replicas, final PrintWriter out)
    {
        this.replicas = replicas;
        this.out = out;
    }

    /** Prints the format, the fill level and the history of the store, as the given replica knows them. */
    void printStore(final ReplicaReport replica)
    {
        final long format = replica.get(Statistic.FORMAT).orElse(0);
        final OptionalLong historyMs = replica.get(Statistic.HISTORY_MS);
        print("format " + format + ", " + text(replica.get(Statistic.LIVE_BYTES), CompactNumbers::count) + " of " +
            CompactNumbers.count(replica.status().capacity()) + " bytes " +
            (StoreFormat.OLDEST == format ? "used, including the history" : "used by live data"));
        if (replica.isHistoryShortened())
        {
            print("history shortened to " + text(replica.get(Statistic.EFFECTIVE_HISTORY_MS), KvStatisticsText::time) + " of " +
                "the configured " + text(historyMs, KvStatisticsText::setting) + ", to free space for writes. Reads of the " +
                "past, watches, pins and resends reach back only that far: raise belay.kv." + replica.store() + ".size if they " +
                "need more");
        }
        else if (historyMs.isPresent())
        {
            print("history " + setting(historyMs.getAsLong()) + ", as configured");
        }

        if (StoreFormat.OLDEST == replica.storeFormat())
        {
            printUpgradeHint();
        }
    }

    private void printUpgradeHint()
    {
        print("format " + StoreFormat.OLDEST + " has no watches, pins or adds: install this version on all machines, and then " +
            "run 'belay kv upgrade'");
        if (replicas.stream().anyMatch((replica) ->
            StoreFormat.OLDEST == replica.get(Statistic.NEWEST_FORMAT).orElse(0) && replica.status().foreignCount() > 0))
        {
            print("a replica of version 0.2 has skipped frames: if the store was upgraded already, that replica's data is wrong");
        }
    }

    private void print(final String sentence)
    {
        Paragraph.fold(sentence, Paragraph.COLUMNS).forEach(out::println);
    }

    void printTable()
    {
        rows.add(new Row("frames behind the owner", (replica) -> text(replica.lagFrames(), CompactNumbers::count)));
        add("behind its node for", Statistic.LAG_MS, KvStatisticsText::time);
        addCount("pins", Statistic.PINS);
        if (replicas.stream().anyMatch((replica) -> replica.get(Statistic.PINS).orElse(0) > 0))
        {
            add("  age of the oldest", Statistic.OLDEST_PIN_AGE_MS, KvStatisticsText::time);
        }

        addCount("watches", Statistic.WATCHES);
        rows.add(new Row("reads served by lease", KvStatisticsText::leaseShare));
        addCount("failed appends", Statistic.FAILED_APPENDS);
        addCount("commands", Statistic.COMMANDS);
        addCount("  resent", Statistic.RESENT_COMMANDS);
        ReplicaReport.refusalReasons().forEach((statistic, reason) ->
        {
            if (Statistic.REFUSED_FULL == statistic || replicas.stream().anyMatch((each) -> each.get(statistic).orElse(0) > 0))
            {
                addCount("  refused: " + reason, statistic);
            }
        });
        addCount("  conflicts at a key", Statistic.KEY_CONFLICTS);
        addCount("  conflicts in a range", Statistic.RANGE_CONFLICTS);
        addPrefixes();

        final TextTable<Row> table = new TextTable<>(rows);
        table.left("replica", Row::label);
        replicas.forEach((replica) -> table.right(TerminalText.of(replica.node()), (row) -> row.cell.apply(replica)));
        out.println();
        table.print(Paragraph.COLUMNS, out);
    }

    private void addPrefixes()
    {
        final List<String> top = topPrefixes(highestConflicts(replicas));
        if (!top.isEmpty())
        {
            rows.add(new Row("conflicts by key prefix", (replica) -> ""));
        }

        top.forEach((prefix) -> rows.add(new Row("  " + abbreviate(prefix), (replica) ->
        {
            final Map<String, Long> conflicts = replica.conflictsByPrefix();

            return conflicts.isEmpty() ? UNKNOWN : CompactNumbers.count(conflicts.getOrDefault(prefix, 0L).longValue());
        })));
    }

    /** Returns, for each prefix, the highest number of conflicts that any replica of one shard has counted. */
    static Map<String, Long> highestConflicts(final List<ReplicaReport> replicas)
    {
        final Map<String, Long> highest = new TreeMap<>();
        replicas.forEach((replica) ->
            replica.conflictsByPrefix().forEach((prefix, count) -> highest.merge(prefix, count, Math::max)));

        return highest;
    }

    /** Returns the prefixes that have the most conflicts. */
    static List<String> topPrefixes(final Map<String, Long> conflicts)
    {
        return conflicts.entrySet().stream().filter((prefix) -> prefix.getValue() > 0)
            .sorted(Map.Entry.<String, Long>comparingByValue().reversed()).limit(PREFIXES_MAX).map(Map.Entry::getKey).toList();
    }

    static String abbreviate(final String prefix)
    {
        return prefix.codePointCount(0, prefix.length()) <= PREFIX_COLUMNS_MAX ? prefix :
            prefix.substring(0, prefix.offsetByCodePoints(0, PREFIX_COLUMNS_MAX - 3)) + "...";
    }

    private static String leaseShare(final ReplicaReport replica)
    {
        final long hits = replica.get(Statistic.LEASE_HITS).orElse(0);
        final long reads = hits + replica.get(Statistic.LEASE_MISSES).orElse(0);

        return 0 == reads ? UNKNOWN : 100 * hits / reads + "% of " + CompactNumbers.count(reads);
    }

    private void addCount(final String label, final Statistic statistic)
    {
        add(label, statistic, CompactNumbers::count);
    }

    private void add(final String label, final Statistic statistic, final LongFunction<String> format)
    {
        rows.add(new Row(label, (replica) -> text(replica.get(statistic), format)));
    }

    /** Formats a value, or returns a dash if it is unknown. */
    static String text(final OptionalLong value, final LongFunction<String> format)
    {
        return value.isPresent() ? format.apply(value.getAsLong()) : UNKNOWN;
    }

    static String time(final long ms)
    {
        return 0 == ms ? "0s" : CompactNumbers.time(TimeUnit.MILLISECONDS.toNanos(ms));
    }

    private static String setting(final long ms)
    {
        return Durations.text(TimeUnit.MILLISECONDS.toNanos(ms));
    }
}
