package io.belay.node.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.kv.RangeMover;
import io.belay.kv.wire.HeatConfig;
import io.belay.kv.wire.NodeAddresses;
import io.belay.kv.wire.StoreFormat;
import io.belay.kv.wire.StoreStreams;
import io.belay.node.Settings;
import io.belay.wire.MarketId;

/**
 * Reads and validates the {@code belay.kv.*} settings. A node also validates them, because it shares its configuration file with
 * {@code belay kv}.
 */
public final class KvKeys
{
    private static final String PREFIX = "belay.kv.";
    private static final String MARKETS = ".markets";
    private static final String LEASE_READS = ".lease.reads";
    private static final String HEAT = ".heat";
    private static final String SPLIT_LOAD = ".split.load";
    private static final String SPLIT_MINUTES = ".split.load.minutes";
    private static final String SPLIT_FULL = ".split.full.percent";
    private static final String SPLIT_COOLDOWN = ".split.cooldown";
    private static final String MOVE_PACE = ".move.pace.percent";
    public static final String DIRECTORY = PREFIX + "dir";
    private static final String NODES = "belay.node.";
    private static final String ADDRESS = ".kv";
    private static final long SIZE_MIN = 64L << 20;
    private static final long SIZE_MAX = 16L << 40;
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long YEAR_NS = TimeUnit.DAYS.toNanos(366);

    private final Settings settings;
    private final List<Store> stores = new ArrayList<>();
    private final List<NodeAddresses> nodes = new ArrayList<>();
    private final Map<String, Boolean> leaseReads = new HashMap<>();

    /** The settings of one store. */
    public record Store(
        String name, List<String> markets, long sizeBytes, long historyNs, long snapshotIntervalNs, int format, HeatConfig heat,
        int movePacePercent)
    {
        /** Configures a store whose moves have the default pace. */
        public Store(
            final String name, final List<String> markets, final long sizeBytes, final long historyNs,
            final long snapshotIntervalNs, final int format, final HeatConfig heat)
        {
            this(name, markets, sizeBytes, historyNs, snapshotIntervalNs, format, heat, RangeMover.DEFAULT_PACE_PERCENT);
        }
    }

    /** Reads the settings without opening any file or connection that they name. */
    public KvKeys(final Settings settings)
    {
        this.settings = settings;
        settings.text(DIRECTORY, "");
        Stream.of(MARKETS, ".size", ".history", ".snapshot.interval", ".format", LEASE_READS, HEAT, SPLIT_LOAD, SPLIT_MINUTES,
            SPLIT_FULL, SPLIT_COOLDOWN, MOVE_PACE)
            .flatMap((key) -> settings.between(PREFIX, key).stream()).distinct().sorted().forEach(this::readStore);
        Stream.of(".id", ".clients", ADDRESS).flatMap((key) -> settings.between(NODES, key).stream()).distinct().sorted()
            .forEach(this::readNode);
    }

    private void readStore(final String name)
    {
        final String key = PREFIX + name + MARKETS;
        final String value = settings.text(key, null).strip();
        if (!StoreStreams.isName(name))
        {
            throw settings.wrong(key, value, "is invalid: " + StoreStreams.NAME_RULE);
        }

        final List<String> markets = List.of(value.split("\\s*,\\s*", -1));
        if (markets.size() > StoreFormat.SHARDS_MAX)
        {
            throw settings.wrong(key, value, "names " + markets.size() + " markets, but the limit is " + StoreFormat.SHARDS_MAX);
        }

        for (final String market : markets)
        {
            if (!MarketId.isName(market))
            {
                throw settings.wrong(key, value, "has the invalid market name '" + market + "': separate the names with commas");
            }

            settings.requireMarket(key, market);
            if (market.equals(settings.text(FilesKeys.MARKET, "")) || leaseReads.containsKey(market))
            {
                throw settings.wrong(
                    key, market, "is already used for files or by another store or shard: give each its own market");
            }

            leaseReads.put(market, settings.flag(PREFIX + name + LEASE_READS, true));
        }

        stores.add(new Store(name, markets,
            settings.sizeBytes(PREFIX + name + ".size", "1g", SIZE_MIN, SIZE_MAX),
            settings.durationNs(PREFIX + name + ".history", "30m", SECOND_NS, YEAR_NS),
            settings.durationNs(PREFIX + name + ".snapshot.interval", "10m", SECOND_NS, YEAR_NS),
            settings.count(
                PREFIX + name + ".format", Integer.toString(StoreFormat.DEFAULT), StoreFormat.OLDEST, StoreFormat.NEWEST),
            readHeat(PREFIX + name),
            settings.count(PREFIX + name + MOVE_PACE, Integer.toString(RangeMover.DEFAULT_PACE_PERCENT), 1, 100)));
    }

    private HeatConfig readHeat(final String store)
    {
        final HeatConfig heat = new HeatConfig(
            settings.flag(store + HEAT, true),
            settings.count(store + SPLIT_LOAD, "0", 0, 100_000_000),
            settings.count(store + SPLIT_MINUTES, "3", 2, 30),
            settings.count(store + SPLIT_FULL, "0", 0, 95),
            settings.durationNs(store + SPLIT_COOLDOWN, "10m", SECOND_NS, YEAR_NS));
        if (heat.splitLoad() > 0 && !heat.isSampled())
        {
            throw settings.wrong(store + SPLIT_LOAD, Integer.toString(heat.splitLoad()),
                "needs the load sampler, which is disabled: remove " + store + HEAT + "=false");
        }

        return heat;
    }

    private void readNode(final String node)
    {
        final String key = NODES + node + ADDRESS;
        final String address = settings.text(key, "");
        if (!address.isEmpty() && (!Endpoint.isHostAndPort(address) || Stream.of(".endpoint", ".clients", ".files", ADDRESS)
            .flatMap((suffix) -> settings.between(NODES, suffix).stream().map((other) -> NODES + other + suffix))
            .anyMatch((other) -> !other.equals(key) && address.equals(settings.text(other, "")))))
        {
            throw settings.wrong(key, address, "is not host:port, or is already used by another setting");
        }

        nodes.add(new NodeAddresses(node, settings.text(NODES + node + ".clients", ""), address));
    }

    public List<Store> stores()
    {
        return stores;
    }

    /** Returns the market of the first shard for each market of the stores that have several. */
    public Map<String, String> firstShards()
    {
        final Map<String, String> firstShards = new HashMap<>();
        stores.stream().filter((store) -> store.markets().size() > 1)
            .forEach((store) -> store.markets().forEach((market) -> firstShards.put(market, store.markets().get(0))));

        return Map.copyOf(firstShards);
    }

    public List<NodeAddresses> nodes()
    {
        return nodes;
    }

    /** Returns, for each market of a store, whether read leases are enabled. */
    public Map<String, Boolean> leaseReads()
    {
        return Map.copyOf(leaseReads);
    }
}
