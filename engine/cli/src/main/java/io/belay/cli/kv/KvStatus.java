package io.belay.cli.kv;

import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

import io.belay.cli.common.CompactNumbers;
import io.belay.cli.common.Terminal;
import io.belay.cli.watch.ReplicaReport;
import io.belay.clock.Hlc;
import io.belay.kv.CopyStatus;
import io.belay.kv.Statistic;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.Paragraph;
import io.belay.support.text.TerminalText;
import io.belay.support.text.TextTable;
import picocli.CommandLine.Command;

/** Prints the status of each replica of a store. */
@Command(
    name = "status",
    description = "Shows the status of each reachable replica (column 'copy'), its statistics, and any condition that it is " +
        "waiting for. Replicas at the same txid must have the same digest.",
    footer = {"Exit status: 0 all replicas are healthy, 1 a replica is unresponsive, waiting or",
        "nearly full, 2 invalid command line, 3 two replicas have diverged,",
        "4 no replica is reachable."},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class KvStatus extends KvAction
{
    @Override
    Action prepare()
    {
        return (store) -> show(ReplicaReport.of(storeName(), store.statistics()));
    }

    private int show(final List<ReplicaReport> all)
    {
        final List<ReplicaReport> responding = all.stream().filter(ReplicaReport::isUp).toList();
        if (isJson())
        {
            all.forEach(this::printJson);
        }
        else
        {
            printTable(all);
            printDetails(responding);
        }

        // An outdated replica is known to differ, and a restart of the same version does not repair it.
        final List<CopyStatus> comparable =
            responding.stream().filter((replica) -> !replica.isOutdated()).map(ReplicaReport::status).toList();
        if (comparable.stream().anyMatch((one) ->
            comparable.stream().anyMatch((other) -> one.timestamp() == other.timestamp() && one.digest() != other.digest())))
        {
            warn("two replicas have different digests at the same frame. Restart each 'belay kv serve', one at a time: a " +
                "corrupt replica is rebuilt at startup. If they still differ, this is a bug: keep both directories " +
                "and report it");
            return ExitCodes.CORRUPTION;
        }

        return all.stream().allMatch(ReplicaReport::isHealthy) ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    private void printTable(final List<ReplicaReport> all)
    {
        final TextTable<ReplicaReport> table = new TextTable<>(all);
        final BiConsumer<String, Function<CopyStatus, String>> column =
            (heading, cell) -> table.right(heading, (replica) -> replica.isUp() ? cell.apply(replica.status()) : "-");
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

        final List<String> problems = responding.stream().filter((replica) -> !replica.problem().isEmpty())
            .map((replica) -> TerminalText.of(replica.node() + " " + replica.problem())).toList();
        if (!problems.isEmpty())
        {
            final int width = Terminal.widthOfStandardOutput();
            println("");
            problems.forEach((problem) -> Paragraph.fold(problem, width).forEach(this::println));
        }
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

    private void printJson(final ReplicaReport report)
    {
        line.text("copy", report.node());
        line.word("state", report.state());
        if (report.isUp())
        {
            final CopyStatus replica = report.status();
            line.text("market", replica.market());
            line.text("trouble", report.problem());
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
            addStatistics(report);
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
