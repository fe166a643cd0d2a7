package io.belay.cli.web;

import io.belay.cli.watch.MonitoredStores;
import io.belay.cli.watch.ReplicaReport;
import io.belay.cli.watch.StoreReport;
import io.belay.kv.ShardMap;
import io.belay.kv.Statistic;
import io.belay.support.text.JsonLine;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * One row of the dashboard's table of stores.
 *
 * @param replica null if the node does not store the shard.
 */
record StoreRow(StoreReport store, String shard, String node, ReplicaReport replica)
{
    /** Returns the rows of all replicas, followed by those of the nodes that do not store a shard. */
    static List<StoreRow> of(final MonitoredStores.Sample sample)
    {
        final List<StoreRow> replicas = new ArrayList<>();
        final List<StoreRow> absent = new ArrayList<>();
        for (final StoreReport store : sample.stores())
        {
            for (final StoreReport.Shard shard : store.shards())
            {
                shard.replicas().forEach((replica) -> replicas.add(new StoreRow(store, shard.name(), replica.node(), replica)));
                shard.absentNodes().forEach((node) -> absent.add(new StoreRow(store, shard.name(), node, null)));
            }
        }

        return Stream.concat(replicas.stream(), absent.stream()).toList();
    }

    void addTo(final JsonLine line)
    {
        line.text("store", store.name());
        line.text("node", node);
        if (store.hasSeveralMarkets())
        {
            line.text("shard", shard);
        }

        line.word("state", null == replica ? "absent" : replica.state());
        if (null != replica)
        {
            addReplica(line);
            store.currentMap().ifPresent((map) -> addMove(line, map));
        }
    }

    private void addReplica(final JsonLine line)
    {
        line.flag("healthy", replica.isHealthy());
        line.text("problem", replica.isUp() ? replica.problem() : "is not running, or does not respond");
        replica.get(Statistic.FORMAT).ifPresent((format) -> line.number("format", format));
        replica.fullPercent().ifPresent((percent) -> line.number("fullPercent", percent));
        replica.get(Statistic.EFFECTIVE_HISTORY_MS).ifPresent((ms) -> line.number("effectiveHistoryMs", ms));
        line.flag("historyShortened", replica.isHistoryShortened());
        replica.get(Statistic.LAG_MS).ifPresent((ms) -> line.number("lagMs", ms));
        replica.get(Statistic.REFUSED_FULL).ifPresent((count) -> line.number("refusedFull", count));
        replica.get(Statistic.LOCKS).ifPresent((count) -> line.number("locks", count));
        replica.get(Statistic.OLDEST_LOCK_AGE_MS).ifPresent((ms) -> line.number("oldestLockAgeMs", ms));
    }

    private void addMove(final JsonLine line, final ShardMap map)
    {
        if (!map.pendingMoves().isEmpty() && shard.equals(map.pendingMoves().get(0).source()))
        {
            line.text("movingTo", map.pendingMoves().get(0).destination());
            line.number("copiedKeys", map.copiedKeys());
        }
    }
}
