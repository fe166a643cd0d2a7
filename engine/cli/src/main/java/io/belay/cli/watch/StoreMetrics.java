package io.belay.cli.watch;

import io.belay.kv.CopyStatus;
import io.belay.kv.ShardMap;
import io.belay.kv.Statistic;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Writes the metrics of the key-value stores. A replica that does not respond has only its four flags, all 0. The role is a
 * metric rather than a label, so that a failover starts no new series. Only a store with several markets has the label
 * {@code shard}.
 */
final class StoreMetrics
{
    private final List<StoreReport> stores;
    private final MetricWriter out;

    private StoreMetrics(final List<StoreReport> stores, final MetricWriter out)
    {
        this.stores = stores;
        this.out = out;
    }

    /** Writes the metrics, or nothing if the machine has no store. */
    static void write(final MonitoredStores.Sample sample, final MetricWriter out)
    {
        if (sample.stores().isEmpty())
        {
            return;
        }

        out.begin("belay_expected_store", "gauge",
            "always 1: a key-value store that is configured, or was observed on this machine");
        sample.stores().forEach((store) -> out.sample(MetricWriter.labels("store", store.name()), 1));
        final StoreMetrics metrics = new StoreMetrics(sample.stores(), out);
        metrics.state();
        metrics.contents();
        metrics.requests();
        metrics.transactions();
        if (sample.stores().stream().anyMatch(StoreReport::hasSeveralMarkets))
        {
            metrics.shards();
        }
    }

    private void state()
    {
        flag("belay_kv_up", "the store's replica responds", ReplicaReport::isUp);
        flag("belay_kv_ready", "the replica serves clients; if its node is down, only stale reads", ReplicaReport::isReady);
        flag("belay_kv_healthy", "the replica is ready, and 'belay kv status' shows no problem for it", ReplicaReport::isHealthy);
        flag("belay_kv_owner", "the replica is ready, and its node owns the market",
            (replica) -> replica.isReady() && replica.status().isOwner());
        statistic("belay_kv_format", "format of the store, as far as the replica has applied its log", Statistic.FORMAT);
        statistic("belay_kv_newest_format", "newest store format that the replica's version supports; 3 for version 0.2",
            Statistic.NEWEST_FORMAT);
        status("belay_kv_applied_txid", "txid of the last frame that the replica has applied", CopyStatus::txid);
        status("belay_kv_snapshot_txid", "txid of the store's newest snapshot at the replica's node; 0 if there is none",
            CopyStatus::snapshotTxid);
        statistic("belay_kv_lag_seconds", "how long the replica has been behind the end of its node's log", Statistic.LAG_MS);
        statistic("belay_kv_clock_ahead_seconds", "how far the store's timestamps are ahead of the machine's wall clock",
            Statistic.CLOCK_AHEAD_MS);
    }

    private void contents()
    {
        status("belay_kv_keys", "keys that have a value", CopyStatus::keys);
        status("belay_kv_old_versions", "old versions that are retained for reads of the past", CopyStatus::oldVersions);
        status("belay_kv_capacity_bytes", "live data at which the store is full", CopyStatus::capacity);
        statistic("belay_kv_live_bytes", "data that counts towards a full store: keys that have a value, and in format 3 the " +
            "history too", Statistic.LIVE_BYTES);
        status("belay_kv_used_bytes", "live data and history; near the capacity even in a store that is not full",
            CopyStatus::usedBytes);
        statistic("belay_kv_history_seconds", "configured length of the history", Statistic.HISTORY_MS);
        statistic("belay_kv_effective_history_seconds", "length of the history; below the configured one if the store has " +
            "shortened it for lack of space", Statistic.EFFECTIVE_HISTORY_MS);
        statistic("belay_kv_pins", "pins that hold back compaction", Statistic.PINS);
        statistic("belay_kv_oldest_pin_age_seconds", "age of the oldest pinned timestamp; 0 if there is no pin",
            Statistic.OLDEST_PIN_AGE_MS);
        status("belay_kv_skipped_frames_total", "frames in the store's market that are not store commands, since the store was " +
            "created", CopyStatus::foreignCount);
    }

    private void requests()
    {
        statistic("belay_kv_clients", "clients that are connected to the replica, including exporters", Statistic.CLIENTS);
        statistic("belay_kv_released_clients", "connected clients of version 0.2, which cannot use a sharded store",
            Statistic.RELEASED_CLIENTS);
        statistic("belay_kv_watches", "watches that are waiting at the replica for a change", Statistic.WATCHES);
        statistic("belay_kv_commands_total", "commands that the store has applied or rejected", Statistic.COMMANDS);
        statistic("belay_kv_resent_commands_total", "commands that a client had to append again, after a failed append or a " +
            "lost response", Statistic.RESENT_COMMANDS);
        statistic("belay_kv_failed_appends_total", "appends of the replica's own frames that were refused or had an unknown " +
            "outcome", Statistic.FAILED_APPENDS);
        statistic("belay_kv_lease_hits_total", "linearizable reads that were served under a read lease", Statistic.LEASE_HITS);
        statistic("belay_kv_lease_misses_total", "linearizable reads that needed a read barrier in the log",
            Statistic.LEASE_MISSES);
        counters("belay_kv_refusals_total", "commands that the store has rejected, by reason; conflicts are counted separately",
            "reason", ReplicaReport.refusalReasons());
        counters("belay_kv_conflicts_total", "commands that conflicted, by kind: at a single key, or in a scanned range", "kind",
            new EnumMap<>(Map.of(Statistic.KEY_CONFLICTS, "key", Statistic.RANGE_CONFLICTS, "range")));
        begin("belay_kv_prefix_conflicts_total", "commands that conflicted, for the first 64 key prefixes that had a conflict; " +
            "the rest count as 'other'");
        forEachReplica((labels, replica) -> replica.conflictsByPrefix().forEach((prefix, count) ->
            out.sample(labels + ',' + MetricWriter.labels("prefix", prefix), count)));
    }

    private void transactions()
    {
        statistic("belay_kv_locks", "transactions across shards that hold locks in the shard", Statistic.LOCKS);
        statistic("belay_kv_oldest_lock_age_seconds", "age of the oldest lock in the shard; 0 if there is none",
            Statistic.OLDEST_LOCK_AGE_MS);
        statistic("belay_kv_cross_shard_commits_total", "transactions across shards that the shard has committed as their " +
            "primary", Statistic.CROSS_SHARD_COMMITS);
        statistic("belay_kv_aborted_transactions_total", "transactions across shards that the shard has aborted as their " +
            "primary, because their client had not finished them", Statistic.ABORTED_TRANSACTIONS);
        statistic("belay_kv_redirected_commands_total", "commands for keys that another shard holds; clients send them there",
            Statistic.REDIRECTED_COMMANDS);
    }

    private void shards()
    {
        begin("belay_expected_shard", "always 1: the first shard of a store, or one that holds or is receiving a range");
        stores.forEach((store) -> store.neededShards()
            .forEach((shard) -> out.sample(MetricWriter.labels("store", store.name(), "shard", shard), 1)));
        begin("belay_kv_absent", "always 1: the node does not store the shard, because it is a spare market or is on other " +
            "nodes");
        stores.forEach((store) -> store.shards()
            .forEach((shard) -> shard.absentNodes().forEach((node) -> out.sample(labels(node, store, shard), 1))));
        map("belay_kv_shards", "shards that hold a range", (map) -> map.shards().size());
        map("belay_kv_shards_changing", "a split, a merge or a change of the partition rules is in progress",
            (map) -> map.isChanging() ? 1 : 0);
        map("belay_kv_pending_moves", "moves of ranges that remain of the change, including the one in progress",
            (map) -> map.pendingMoves().size());
        map("belay_kv_move_copied_keys", "keys and changes that the move in progress has copied; 0 if there is none",
            ShardMap::copiedKeys);
    }

    private static String labels(final String node, final StoreReport store, final StoreReport.Shard shard)
    {
        return MetricWriter.labels("node", node, "store", store.name()) +
            (store.hasSeveralMarkets() ? ',' + MetricWriter.labels("shard", shard.name()) : "");
    }

    /** Passes each replica to an action, with its labels. */
    private void forEachReplica(final BiConsumer<String, ReplicaReport> action)
    {
        stores.forEach((store) -> store.shards().forEach((shard) -> shard.replicas()
            .forEach((replica) -> action.accept(labels(replica.node(), store, shard), replica))));
    }

    private void map(final String name, final String help, final ToLongFunction<ShardMap> value)
    {
        begin(name, help);
        stores.stream().filter(StoreReport::hasSeveralMarkets).forEach((store) -> store.currentMap()
            .ifPresent((map) -> out.sample(MetricWriter.labels("store", store.name()), value.applyAsLong(map))));
    }

    private void begin(final String name, final String help)
    {
        out.begin(name, name.endsWith("_total") ? "counter" : "gauge", help);
    }

    private void flag(final String name, final String help, final Predicate<ReplicaReport> isSet)
    {
        begin(name, help);
        forEachReplica((labels, replica) -> out.sample(labels, isSet.test(replica) ? 1 : 0));
    }

    private void status(final String name, final String help, final ToLongFunction<CopyStatus> value)
    {
        begin(name, help);
        forEachReplica((labels, replica) ->
        {
            if (replica.hasData())
            {
                out.sample(labels, value.applyAsLong(replica.status()));
            }
        });
    }

    /** Writes a statistic, which must be in milliseconds if the metric's name denotes a duration. */
    private void statistic(final String name, final String help, final Statistic statistic)
    {
        begin(name, help);
        forEachReplica((labels, replica) -> replica.get(statistic).ifPresent((value) ->
        {
            if (name.endsWith("_seconds"))
            {
                out.seconds(labels, TimeUnit.MILLISECONDS.toNanos(value));
            }
            else
            {
                out.sample(labels, value);
            }
        }));
    }

    private void counters(final String name, final String help, final String label, final Map<Statistic, String> labelValues)
    {
        begin(name, help);
        forEachReplica((labels, replica) -> labelValues.forEach((statistic, labelValue) -> replica.get(statistic)
            .ifPresent((count) -> out.sample(labels + ',' + MetricWriter.labels(label, labelValue), count))));
    }
}
