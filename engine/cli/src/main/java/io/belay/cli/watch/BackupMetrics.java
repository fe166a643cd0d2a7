package io.belay.cli.watch;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

import io.belay.node.MarketBackup;
import io.belay.node.NodeStatus;

/** Writes the backup metrics. An unknown value has no sample, because 0 would be mistaken for a measurement. */
final class BackupMetrics
{
    private final List<NodeStatus> nodes;
    private final MetricWriter out;

    private BackupMetrics(final List<NodeStatus> nodes, final MetricWriter out)
    {
        this.nodes = nodes;
        this.out = out;
    }

    /** Writes the metrics, or nothing if no node has a cold tier. */
    static void write(final List<NodeStatus> nodes, final MetricWriter out)
    {
        if (nodes.stream().anyMatch((node) -> !node.backups().markets().isEmpty()))
        {
            final BackupMetrics metrics = new BackupMetrics(nodes, out);
            metrics.markets();
            metrics.problems();
        }
    }

    private void markets()
    {
        gauge("belay_market_backup_info", "always 1: the state label is OK, FAILING, OLD, UNKNOWN, BROKEN or CONFLICT",
            (labels, backup) -> out.sample(labels + ',' + MetricWriter.labels("state", backup.state().name()), 1));
        gauge("belay_market_backup_txid", "last txid that a rebuild from the cold tier would reach", (labels, backup) ->
        {
            if (backup.hasRecoveryPoint())
            {
                out.sample(labels, backup.txid());
            }
        });
        gauge("belay_market_backup_time_seconds", "time of the last entry that a rebuild would reach", (labels, backup) ->
        {
            if (0 != backup.timeMs())
            {
                out.seconds(labels, TimeUnit.MILLISECONDS.toNanos(backup.timeMs()));
            }
        });
        gauge("belay_market_backup_pending_seconds", "age of the oldest committed entry that is not yet in the cold tier; 0 if " +
            "there is none",
            (labels, backup) ->
            {
                if (backup.isPendingKnown())
                {
                    out.seconds(labels, TimeUnit.MILLISECONDS.toNanos(backup.pendingMs()));
                }
            });
    }

    private void gauge(final String name, final String help, final BiConsumer<String, MarketBackup> sample)
    {
        out.begin(name, "gauge", help);
        for (final NodeStatus node : nodes)
        {
            node.backups().markets().forEach((market, backup) ->
                sample.accept(MetricWriter.labels("node", node.nodeName(), "market", market), backup));
        }
    }

    /**
     * Writes the reasons for unhealthy backups. Each distinct reason creates a time series, so the reasons are limited per node
     * instead of being exported per market.
     */
    private void problems()
    {
        out.begin("belay_backup_problem_markets", "gauge", "markets whose backup is not OK, for each of the ten worst reasons");
        for (final NodeStatus node : nodes)
        {
            BackupProblem.in(node.backups().markets()).stream().limit(BackupProblem.LISTED_MAX).forEach((problem) -> out.sample(
                MetricWriter.labels("node", node.nodeName(), "state", problem.state().name(), "first_market",
                    problem.markets().get(0), "reason", problem.reason()), problem.markets().size()));
        }
    }
}
