package io.belay.kv;

import io.belay.kv.wire.HeatConfig;
import io.belay.kv.wire.HeatPoint;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

/** Decides when and where to split a shard automatically, and logs why. It reads no clock, and splits one shard at a time. */
final class SplitPolicy
{
    private static final long SECONDS_PER_MINUTE = 60;

    private final HeatConfig config;
    private final Store store;
    private final System.Logger log;
    /** The obstacle that was last logged for each shard. */
    private final Map<String, String> obstacles = new HashMap<>();
    /** When each shard was last scanned. */
    private final Map<String, Long> scannedNs = new HashMap<>();
    private long mapVersion = -1;
    private long changedNs;

    /** What the policy can ask and do. Any method may throw {@link StoreException}. */
    interface Store
    {
        ShardMap map();

        /** Returns the reads and writes of all shards in each of the last whole minutes. */
        List<List<HeatPoint>> load(int minutes);

        /** Returns the live data of a shard as a percentage of its capacity, or nothing if no replica reports it. */
        OptionalLong fullPercent(String shard);

        /** Returns whether a shard's live data includes keys that it does not hold. */
        boolean retainsMovedKeys(String shard);

        /** Returns the bytes of a shard by key. This reads the whole shard. */
        List<HeatPoint> sizes(ShardMap map, String shard);

        boolean hasSpareMarket();

        /** Returns the number of connected clients of version 0.2, or nothing if a replica does not report it. */
        OptionalLong releasedClients();

        /** Moves the keys from one on to a spare market, unless the map has changed, and returns that market. */
        String split(ShardMap map, byte[] key);
    }

    SplitPolicy(final HeatConfig config, final Store store, final System.Logger log)
    {
        this.config = config;
        this.store = store;
        this.log = log;
    }

    /** Checks all shards once. The cool-down also begins with the first check, because another process may just have split. */
    void check(final long nowNs)
    {
        final ShardMap map = store.map();
        if (map.version() != mapVersion || map.isChanging())
        {
            mapVersion = map.version();
            changedNs = nowNs;
            obstacles.clear();
        }

        if (nowNs - changedNs < config.splitCooldownNs())
        {
            return;
        }

        final List<List<HeatPoint>> load = config.splitLoad() > 0 ? store.load(config.splitMinutes()) : List.of();
        for (final String shard : map.shards())
        {
            final List<List<HeatPoint>> ofShard = load.stream()
                .map((minute) -> minute.stream().filter((point) -> shard.equals(map.shardOf(point.key()))).toList()).toList();
            if (checkShard(map, shard, ofShard, nowNs))
            {
                changedNs = nowNs;
                return;
            }
        }
    }

    /** Returns whether a split was attempted. */
    private boolean checkShard(final ShardMap map, final String shard, final List<List<HeatPoint>> load, final long nowNs)
    {
        final long rate = load.stream().mapToLong(HeatPoint::sum).min().orElse(0) / SECONDS_PER_MINUTE;
        final long percent = config.splitFullPercent() > 0 ? store.fullPercent(shard).orElse(0) : 0;
        final boolean isHot = rate > 0 && rate >= config.splitLoad();
        final boolean isFull = percent > 0 && percent >= config.splitFullPercent();
        if (!isHot && !isFull)
        {
            obstacles.remove(shard);
            return false;
        }

        final String hot = "has had at least " + rate + " reads and writes per second for " + load.size() + " minutes";
        final String full = "is " + percent + "% full";
        final String storeObstacle = storeObstacle(map);
        if (!storeObstacle.isEmpty())
        {
            return decline(shard, isFull ? full : hot, storeObstacle);
        }

        // The data comes first, because a full shard rejects writes.
        final boolean retainsMovedKeys = isFull && store.retainsMovedKeys(shard);
        if (isFull && !retainsMovedKeys && store.fullPercent(shard).orElse(0) < config.splitFullPercent())
        {
            return false; // The shard has just deleted the moved keys.
        }

        final byte[] middleOfData = isFull && !retainsMovedKeys ? findMiddleOfData(map, shard, nowNs) : null;
        final byte[] key = null == middleOfData && isHot ? SplitKeyFinder.find(map, shard, load) : middleOfData;
        if (null != key)
        {
            split(map, shard, key, null == middleOfData ? hot : full);
            return true;
        }

        final String noKey = "no key would leave " + SplitKeyFinder.SHARE_PERCENT_MIN + "% of its ";

        return !isFull ? decline(shard, hot, noKey + "load on each side in each of those minutes. That is the case with one " +
            "hot key, sequential keys or partitions: check 'belay kv heat'") :
            decline(shard, full, retainsMovedKeys ? "that includes keys that have moved to another shard, which it deletes " +
                "once its history and pins no longer need them" : noKey + "data outside partitions on each side");
    }

    /** Returns why no shard may be split, or an empty string. */
    private String storeObstacle(final ShardMap map)
    {
        final OptionalLong releasedClients = store.releasedClients();
        if (releasedClients.orElse(0) > 0)
        {
            return "clients of version 0.2 are connected, which cannot use a sharded store. Upgrade them";
        }

        if (releasedClients.isEmpty() && 1 == map.ranges().size() && map.rules().isEmpty())
        {
            return "a replica has not reported whether clients of version 0.2 are connected: check 'belay kv status'";
        }

        return store.hasSpareMarket() ? "" : "the store has no spare market. Add one to belay.markets and " +
            "belay.kv.NAME.markets on all nodes";
    }

    /** Scans a shard at most once per cool-down. */
    private byte[] findMiddleOfData(final ShardMap map, final String shard, final long nowNs)
    {
        if (scannedNs.containsKey(shard) && nowNs - scannedNs.get(shard) < config.splitCooldownNs())
        {
            return null;
        }

        scannedNs.put(shard, nowNs);

        return SplitKeyFinder.find(map, shard, List.of(store.sizes(map, shard)));
    }

    private boolean decline(final String shard, final String condition, final String obstacle)
    {
        if (!obstacle.equals(obstacles.put(shard, obstacle)))
        {
            log.log(WARNING, "shard '" + shard + "' " + condition + ", but is not split automatically, because " + obstacle);
        }

        return false;
    }

    private void split(final ShardMap map, final String shard, final byte[] key, final String condition)
    {
        log.log(INFO, "splitting shard '" + shard + "' automatically, because it " + condition);
        try
        {
            final String destination = store.split(map, key);
            log.log(INFO, "shard '" + shard + "' was split automatically, and the new shard is '" + destination + "'");
        }
        catch (final StoreException | IllegalArgumentException ex)
        {
            log.log(WARNING, "the automatic split of shard '" + shard + "' has not completed, and is reconsidered after the " +
                "cool-down: " + ex.getMessage());
        }
    }
}
