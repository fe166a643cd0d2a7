package io.belay.bench.kv;

import io.belay.bench.compare.BlockingCallTarget;
import io.belay.bench.floor.DiskSpaceCheck;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.system.BelaySettings;
import io.belay.kv.BelayStore;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Starts the stores of a part that measures sharding. Stores that are compared run in the same processes, so that they share
 * the JIT compiler's work, the journals and the disk.
 */
final class ShardedStores
{
    /** The typical time to split an empty store. */
    static final double SPLIT_SECONDS = 0.4;

    /** The rate for which the files are sized. At a higher rate a store may have to shorten its history. */
    private static final long PUTS_A_SECOND = 50_000;

    /** The nodes that store the shards of a store. */
    enum Placement
    {
        /** The owner alone, with W=1. All stores of the cluster must have this placement. */
        ONE_NODE,
        ONE_PAIR,
        /** The first pair has the first shard, the second pair the next one, and so on. */
        TWO_PAIRS
    }

    /**
     * The layout of one store.
     *
     * @param markets  the number of shards, including spare ones.
     * @param versions the number of versions for which each shard needs space.
     */
    record Layout(String name, int markets, long versions, Placement placement)
    {
        String market(final int index)
        {
            return name + "-" + index;
        }

        List<String> marketNames()
        {
            return IntStream.range(0, markets).mapToObj(this::market).toList();
        }

        long fileBytes()
        {
            return KvFixture.FILE_BYTES_MIN + KvFixture.FILE_BYTES_PER_VERSION * versions;
        }

        String setting(final String key, final String value)
        {
            return "belay.kv." + name + "." + key + "=" + value;
        }
    }

    private ShardedStores()
    {
    }

    /** Returns the number of versions to expect from pipelined puts of the given duration. */
    static long versionsIn(final long loadNs)
    {
        return (long)(PUTS_A_SECOND * (loadNs / 1e9));
    }

    /**
     * Starts the nodes and their store processes in an empty cluster. Each store has one shard until it is {@linkplain #divide
     * divided}.
     *
     * @param lines further lines for the nodes' configuration.
     * @return the settings, for the report.
     */
    static Map<String, String> start(final KvFixture site, final List<Layout> stores, final String... lines)
        throws RunException, IOException, InterruptedException
    {
        final LocalCluster cluster = site.cluster();
        final List<String> markets = stores.stream().flatMap((store) -> store.marketNames().stream()).toList();
        final List<String> own = new ArrayList<>(List.of(lines));
        for (final Layout store : stores)
        {
            own.add(store.setting("markets", String.join(",", store.marketNames())));
            own.add(store.setting("size", (store.fileBytes() >> 20) + "m"));
        }

        final int replicas = Placement.ONE_NODE == stores.get(0).placement() ? 1 : 2;
        DiskSpaceCheck.require(
            site.directory(), replicas * stores.stream().mapToLong((store) -> store.markets() * store.fileBytes()).sum() * 5 / 4);
        final BelaySettings settings =
            new BelaySettings(site.settings().profile(), site.settings().clientIdle(), markets.size(), own)
            .with(site.settings().nodeLines());
        cluster.prepare(settings.profile(), markets, settings.nodeLines());
        final List<String> nodes = place(cluster, stores);
        cluster.start(nodes.toArray(String[]::new));
        cluster.startStores(nodes);

        return settings.describe();
    }

    /** Configures the owner and the standby of each market, and returns the nodes to start. */
    private static List<String> place(final LocalCluster cluster, final List<Layout> stores)
    {
        if (Placement.ONE_NODE == stores.get(0).placement())
        {
            cluster.config().with("belay.market.w", "1").properties().remove("belay.market.standby");

            return List.of(LocalCluster.OWNER);
        }

        final List<String> moved = stores.stream().filter((store) -> Placement.TWO_PAIRS == store.placement())
            .flatMap((store) -> IntStream.range(0, store.markets()).filter((i) -> 1 == i % 2).mapToObj(store::market)).toList();
        if (moved.isEmpty())
        {
            return LocalCluster.NODES;
        }

        cluster.addSecondPair(moved);

        return Stream.concat(LocalCluster.NODES.stream(), LocalCluster.SECOND_PAIR.stream()).toList();
    }

    /** Splits an empty store, so that each of its markets gets an equal share of the keys of a {@link Workload}. */
    static void divide(final KvFixture site, final Layout layout, final int keys)
    {
        try (BelayStore store = site.connect(layout.name()))
        {
            for (int i = 1; i < layout.markets(); i++)
            {
                split(store, (int)((long)keys * i / layout.markets()), layout.market(i));
            }
        }
    }

    /** Moves the keys from the one with the given number on to another market, and returns when that is complete. */
    static void split(final BelayStore store, final int number, final String market)
    {
        BlockingCallTarget.guarded(
            () -> store.shards().execute(store.shards().planner().split(Workload.key(number), market), (map) -> { }));
    }
}
