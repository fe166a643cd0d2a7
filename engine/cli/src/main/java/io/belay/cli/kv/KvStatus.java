package io.belay.cli.kv;

import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.belay.cli.common.CompactNumbers;
import io.belay.cli.common.Terminal;
import io.belay.cli.watch.ReplicaReport;
import io.belay.clock.Hlc;
import io.belay.kv.BelayStore;
import io.belay.kv.CopyStatus;
import io.belay.kv.Statistic;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.TerminalText;
import io.belay.support.text.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Prints the status of each replica of a store. */
@Command(
    name = "status",
    description = "Shows the status of each reachable replica (column 'copy'), its statistics, and any condition that it is " +
        "waiting for. Replicas at the same txid must have the same digest. If the store has several markets, shows the " +
        "replicas of each shard, and then its commands, conflicts and locks.",
    footer = {"Exit status: 0 all replicas are healthy, 1 a replica is unresponsive, waiting or",
        "nearly full, a shard is unknown, or the nodes list different markets,",
        "2 invalid command line, 3 two replicas have diverged, 4 no replica is reachable."},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class KvStatus extends KvShardAction
{
    @Option(names = "--shard", paramLabel = "MARKET", order = 1, description = "Shows all statistics of this shard only.")
    private String market;

    @Override
    Action prepare()
    {
        return this::show;
    }

    private int show(final BelayStore store)
    {
        final Map<String, List<String>> markets = store.shards().marketsByNode();
        if (null == market && !store.shards().isSharded() && markets.values().stream().allMatch((list) -> 1 == list.size()))
        {
            final List<ReplicaReport> replicas = ReplicaReport.of(storeName(), store.statistics());
            printReplicas(replicas, null);

            return exitStatus(hasDiverged(replicas), replicas.stream().allMatch(ReplicaReport::isHealthy));
        }

        final ShardOverview overview = ShardOverview.of(storeName(), store.shards(), markets);

        return null == market ? showShards(overview) : showShard(overview);
    }

    private int showShard(final ShardOverview overview)
    {
        final ShardSummary shard = overview.shard(market);
        if (null == shard && null == overview.map())
        {
            overview.problems().forEach(this::warn);
            return ExitCodes.UNREACHABLE;
        }

        if (null == shard)
        {
            throw new IllegalArgumentException("market '" + market + "' is not a shard of store '" + storeName() + "', which " +
                "has " + overview.shards().stream().map(ShardSummary::market).collect(Collectors.joining(", ")));
        }

        printReplicas(shard.replicas(), market);
        shard.ownerProblem().ifPresent(this::warn);

        return exitStatus(hasDiverged(shard.replicas()), shard.isHealthy());
    }

    private int showShards(final ShardOverview overview)
    {
        final ShardTotals totals = new ShardTotals(overview);
        if (isJson())
        {
            overview.shards().forEach((shard) -> printReplicas(shard.replicas(), shard.market()));
            printSummary(overview, totals);
        }
        else
        {
            for (final ShardSummary shard : overview.shards())
            {
                println("shard " + shard.market() + ": " + shard.state());
                printTable(shard.replicas());
                println("");
            }

            totals.print(spec.commandLine().getOut());
            printNotes(overview.problems());
        }

        return exitStatus(overview.shards().stream().anyMatch((shard) -> hasDiverged(shard.replicas())), overview.isHealthy());
    }

    private void printSummary(final ShardOverview overview, final ShardTotals totals)
    {
        line.text("store", storeName());
        line.objects("shards", overview.shards(), (shard) ->
        {
            line.text("shard", shard.market());
            line.word("state", shard.state());
        });
        totals.addTo(line);
        line.texts("problems", overview.problems());
        printLine();
    }

    /** @param shard the market of the replicas, or null for a store that has only one. */
    private void printReplicas(final List<ReplicaReport> all, final String shard)
    {
        if (isJson())
        {
            all.forEach((replica) -> printJson(replica, shard));
        }
        else
        {
            printTable(all);
            printDetails(all.stream().filter(ReplicaReport::isUp).toList());
        }
    }

    private static boolean hasDiverged(final List<ReplicaReport> replicas)
    {
        // An outdated replica is known to differ, and a restart of the same version does not repair it.
        final List<CopyStatus> comparable = replicas.stream().filter((replica) -> hasFigures(replica) && !replica.isOutdated())
            .map(ReplicaReport::status).toList();

        return comparable.stream().anyMatch((one) ->
            comparable.stream().anyMatch((other) -> one.timestamp() == other.timestamp() && one.digest() != other.digest()));
    }

    private int exitStatus(final boolean hasDiverged, final boolean isHealthy)
    {
        if (hasDiverged)
        {
            warn("two replicas have different digests at the same frame. Restart each 'belay kv serve', one at a time: a " +
                "corrupt replica is rebuilt at startup. If they still differ, this is a bug: keep both directories " +
                "and report it");
            return ExitCodes.CORRUPTION;
        }

        return isHealthy ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    /** Returns false for a replica that is silent or cannot read its data. The zeros in its status are not figures. */
    private static boolean hasFigures(final ReplicaReport replica)
    {
        return replica.isUp() && replica.statistics().get(Statistic.FORMAT).isPresent();
    }

    private void printTable(final List<ReplicaReport> all)
    {
        final TextTable<ReplicaReport> table = new TextTable<>(all);
        final BiConsumer<String, Function<CopyStatus, String>> column =
            (heading, cell) -> table.right(heading, (replica) -> hasFigures(replica) ? cell.apply(replica.status()) : "-");
        table.left("copy", (replica) -> TerminalText.of(replica.node()));
        table.left("state", ReplicaReport::state);
        column.accept("txid", (replica) -> Long.toString(replica.txid()));
        column.accept("snapshot", (replica) -> Long.toString(replica.snapshotTxid()));
        column.accept("keys", (replica) -> CompactNumbers.count(replica.keys()));
        column.accept("old", (replica) -> CompactNumbers.count(replica.oldVersions()));
        column.accept("bytes", (replica) -> CompactNumbers.count(replica.usedBytes()));
        table.right("full", (replica) -> KvStatisticsText.text(replica.fullPercent(), (percent) -> percent + "%"));
        column.accept("digest", (replica) -> HexFormat.of().toHexDigits(replica.digest()));
        table.print(Terminal.widthOfStandardOutput(), spec.commandLine().getOut());
    }

    private void printDetails(final List<ReplicaReport> responding)
    {
        final KvStatisticsText statistics = new KvStatisticsText(responding, spec.commandLine().getOut());
        // Among replicas at the same txid, the one of the newest version reports the most.
        responding.stream().filter((replica) -> replica.hasData() && !replica.isOutdated())
            .max(Comparator.<ReplicaReport>comparingLong((replica) -> replica.status().txid())
                .thenComparingLong((replica) -> replica.get(Statistic.NEWEST_FORMAT).orElse(0)))
            .ifPresent((newest) ->
            {
                printShard(newest.status());
                statistics.printStore(newest);
                statistics.printTable();
            });

        printNotes(responding.stream().filter((replica) -> !replica.problem().isEmpty())
            .map((replica) -> replica.node() + " " + replica.problem()).toList());
    }

    private void printShard(final CopyStatus replica)
    {
        println("market " + TerminalText.of(replica.market()) + ", applied up to " + Hlc.toString(replica.timestamp()));
        println(0 == replica.compacted() ? "nothing is compacted" : "compacted below " + Hlc.toString(replica.compacted()));
        if (replica.foreignCount() > 0)
        {
            println("skipped frames that are not store commands: " + replica.foreignCount() + ", the last at txid " +
                replica.foreignTxid());
        }
    }

    private void printJson(final ReplicaReport report, final String shard)
    {
        if (null != shard)
        {
            line.text("shard", shard);
        }

        line.text("copy", report.node());
        line.word("state", report.state());
        if (report.isUp())
        {
            line.text("market", report.status().market());
            line.text("trouble", report.problem());
        }

        if (hasFigures(report))
        {
            final CopyStatus replica = report.status();
            line.number("txid", replica.txid());
            line.number("snapshotTxid", replica.snapshotTxid());
            timestamp("timestamp", replica.timestamp());
            timestamp("compacted", replica.compacted());
            line.number("keys", replica.keys());
            line.number("oldVersions", replica.oldVersions());
            line.number("usedBytes", replica.usedBytes());
            line.number("capacity", replica.capacity());
            line.number("conflicts", replica.conflicts());
            line.number("foreignFrames", replica.foreignCount());
            line.number("foreignTxid", replica.foreignTxid());
            line.word("digest", HexFormat.of().toHexDigits(replica.digest()));
        }

        addStatistics(report);
        if (null != shard)
        {
            report.get(Statistic.LOCKS).ifPresent((count) -> line.number("locks", count));
            report.get(Statistic.OLDEST_LOCK_AGE_MS).ifPresent((ageMs) -> line.number("oldestLockAgeMs", ageMs));
        }

        printLine();
    }

    /** Adds the statistics to the JSON object, and omits those that are unknown. */
    private void addStatistics(final ReplicaReport replica)
    {
        final BiConsumer<String, Statistic> add =
            (name, statistic) -> replica.get(statistic).ifPresent((value) -> line.number(name, value));
        add.accept("format", Statistic.FORMAT);
        add.accept("newestFormat", Statistic.NEWEST_FORMAT);
        add.accept("liveBytes", Statistic.LIVE_BYTES);
        add.accept("historyMs", Statistic.HISTORY_MS);
        add.accept("effectiveHistoryMs", Statistic.EFFECTIVE_HISTORY_MS);
        replica.lagFrames().ifPresent((frames) -> line.number("lagFrames", frames));
        add.accept("lagMs", Statistic.LAG_MS);
        add.accept("clockAheadMs", Statistic.CLOCK_AHEAD_MS);
        add.accept("pins", Statistic.PINS);
        add.accept("oldestPinAgeMs", Statistic.OLDEST_PIN_AGE_MS);
        add.accept("clients", Statistic.CLIENTS);
        add.accept("watches", Statistic.WATCHES);
        add.accept("leaseHits", Statistic.LEASE_HITS);
        add.accept("leaseMisses", Statistic.LEASE_MISSES);
        add.accept("failedAppends", Statistic.FAILED_APPENDS);
        add.accept("commands", Statistic.COMMANDS);
        add.accept("resentCommands", Statistic.RESENT_COMMANDS);
        add.accept("keyConflicts", Statistic.KEY_CONFLICTS);
        add.accept("rangeConflicts", Statistic.RANGE_CONFLICTS);
        if (replica.get(Statistic.COMMANDS).isPresent())
        {
            line.beginObject("refusals");
            ReplicaReport.refusalReasons().forEach((statistic, reason) -> add.accept(reason, statistic));
            line.endObject();
            line.objects("conflictsByPrefix", List.copyOf(replica.conflictsByPrefix().entrySet()), (prefix) ->
            {
                line.text("prefix", prefix.getKey());
                line.number("conflicts", prefix.getValue());
            });
        }
    }
}
