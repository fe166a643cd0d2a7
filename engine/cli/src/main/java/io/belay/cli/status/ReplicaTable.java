package io.belay.cli.status;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

import io.belay.cli.common.CompactNumbers;
import io.belay.node.NodeStatus;
import io.belay.node.status.ObservedReplica;
import io.belay.runner.ReplicaStatus;
import io.belay.support.text.TextTable;

/** Formats the replicas of state machines for {@code belay status}. A value that is unknown or stale is a question mark. */
final class ReplicaTable
{
    private static final int SCREEN_REPLICAS_MAX = 5;

    private ReplicaTable()
    {
    }

    /** Reads a node's replicas, and omits those of the node's markets that are not selected. */
    static List<ObservedReplica> read(final NodeStatus status, final List<NodeStatus.Market> selected)
    {
        final Set<String> all = namesOf(status.markets());
        final Set<String> shown = namesOf(selected);

        return ObservedReplica.of(status).stream()
            .filter((replica) -> shown.contains(replica.status().market()) || !all.contains(replica.status().market())).toList();
    }

    private static Set<String> namesOf(final List<NodeStatus.Market> markets)
    {
        return markets.stream().map(NodeStatus.Market::name).collect(Collectors.toSet());
    }

    /** Returns the full table, whose last column has the problems. */
    static TextTable<ObservedReplica> of(final List<ObservedReplica> replicas)
    {
        final TextTable<ObservedReplica> table = new TextTable<>(replicas);
        table.left("REPLICA", (replica) -> StatusText.oneLine(replica.name()));
        table.left("MARKET", (replica) -> replica.status().market().isEmpty() ? "?" :
            StatusText.oneLine(replica.status().market()));
        addValues(table, StatusText::number);
        table.right("LOG-VERSION", (replica) -> format(replica.last(ReplicaStatus::logVersion), Long::toString));
        table.left("", (replica) -> StatusText.oneLine(replica.problem()));

        return table;
    }

    /** Returns the lines for {@code --watch}: a narrower table with the unhealthy replicas first, and then their problems. */
    static List<String> screenLines(final List<ObservedReplica> replicas)
    {
        if (replicas.isEmpty())
        {
            return new ArrayList<>();
        }

        final List<ObservedReplica> shown =
            replicas.stream().sorted(Comparator.comparing(ObservedReplica::isHealthy)).limit(SCREEN_REPLICAS_MAX).toList();
        final TextTable<ObservedReplica> table = new TextTable<>(shown, 1);
        table.left("REPLICA", (replica) -> StatusScreen.abbreviate(StatusText.oneLine(replica.name()), 20)).width(20);
        addValues(table, Long::toString);
        final List<String> lines = new ArrayList<>(table.lines().toList());
        if (replicas.size() > shown.size())
        {
            lines.add("and " + (replicas.size() - shown.size()) + " more replicas (--market)");
        }

        shown.stream().filter((replica) -> !replica.problem().isEmpty())
            .forEach((replica) -> lines.add(StatusText.oneLine(replica.name() + " " + replica.problem())));

        return lines;
    }

    private static void addValues(final TextTable<ObservedReplica> table, final LongFunction<String> txidFormat)
    {
        table.left("ROLE", (replica) -> replica.state().name());
        table.right("TXID", (replica) -> format(replica.last(ReplicaStatus::txid), txidFormat));
        table.right("LAG", (replica) -> format(replica.current(ReplicaStatus::lagNs), ReplicaTable::time));
        table.right("APPLY", (replica) -> replica.status().hasStarted() && 0 == replica.status().applyCount() ? "-" :
            format(replica.meanApplyNs(), ReplicaTable::time));
        table.right("SNAPSHOT-AGE", (replica) -> replica.isReady() && 0 == replica.status().snapshotTxid() ? "none" :
            format(replica.snapshotAgeMs(), (ms) -> time(TimeUnit.MILLISECONDS.toNanos(ms))));
        table.right("VERSION", (replica) -> format(replica.last(ReplicaStatus::version), Long::toString));
    }

    private static String format(final Long value, final LongFunction<String> format)
    {
        return null == value ? "?" : format.apply(value);
    }

    private static String time(final long ns)
    {
        return 0 == ns ? "0" : CompactNumbers.time(ns);
    }
}
