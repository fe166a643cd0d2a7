package io.belay.redis;

import static io.belay.node.Cluster.ALPHA;
import static io.belay.node.Cluster.BETA;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.belay.client.BelayClient;
import io.belay.fanout.BelayReader;
import io.belay.kv.BelayStore;
import io.belay.kv.serve.ProcessConfig;
import io.belay.kv.serve.StoreConfig;
import io.belay.kv.serve.StoreProcess;
import io.belay.node.Cluster;
import io.belay.node.RunningNode;
import io.belay.node.Settings;
import io.belay.node.config.KvKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.agrona.CloseHelper;

/** Two nodes in this process, with markets and with stores whose replicas run at the owner. */
final class Site implements AutoCloseable
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

    final Cluster cluster;
    RunningNode alpha;
    RunningNode beta;
    private final List<String> markets = new ArrayList<>();
    private final String driverDirectory;
    private StoreProcess stores;

    Site(final Path directory, final String... markets)
    {
        cluster = Cluster.withDriver(directory).with("belay.replica.timeout", "60s");
        driverDirectory = cluster.aeronDirectory();
        this.markets.addAll(List.of(markets));
    }

    /** Adds a store, whose first market has its name. */
    Site withStore(final String name, final String size, final String... spareMarkets)
    {
        final List<String> all = new ArrayList<>(List.of(name));
        all.addAll(List.of(spareMarkets));
        markets.addAll(all);
        cluster.with("belay.kv." + name + ".markets", String.join(",", all)).with("belay.kv." + name + ".size", size);

        return this;
    }

    Site startNodes()
    {
        cluster.with("belay.markets", String.join(",", markets));
        alpha = cluster.start(ALPHA);
        beta = cluster.start(BETA);
        markets.forEach((market) -> alpha.awaitOwner(market, 2));

        return this;
    }

    Site startStores()
    {
        final KvKeys keys = new KvKeys(Settings.of(cluster.properties(ALPHA)));
        final List<StoreConfig> shards = keys.stores().stream().flatMap((store) -> store.markets().stream().map((market) ->
            new StoreConfig(store.name(), market, store.sizeBytes(), store.historyNs(), store.snapshotIntervalNs(),
                store.format(), store.markets(), store.heat()))).toList();
        final Path directory = cluster.directoryOf(ALPHA);
        try
        {
            stores = new StoreProcess(
                new ProcessConfig(ALPHA, directory, cluster.aeronDirectory(), directory.resolve("kv"), keys.nodes(), shards),
                (line) -> { });
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        return this;
    }

    void stopStores()
    {
        CloseHelper.close(stores);
        stores = null;
    }

    /** Moves the keys from the given one on to a spare market. */
    static void split(final BelayStore store, final String key)
    {
        store.shards().execute(store.shards().planner().split(key.getBytes(UTF_8), null), (map) -> { });
    }

    BelayStore connect(final String store)
    {
        return BelayStore.connect(storeContext(store).timeoutNs(TIMEOUT_NS).connectTimeoutNs(TIMEOUT_NS));
    }

    private BelayStore.Context storeContext(final String store)
    {
        return new BelayStore.Context(store).aeronDirectoryName(driverDirectory);
    }

    BelayReader.Context readerContext(final String node)
    {
        return new BelayReader.Context().aeronDirectoryName(driverDirectory).node(node);
    }

    /** Returns the settings of a gateway on a free port of the loopback address, without a store or markets. */
    RedisConfig config()
    {
        return new RedisConfig().address(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .reader(() -> readerContext(ALPHA));
    }

    RedisConfig config(final String store)
    {
        return config().store(() -> storeContext(store));
    }

    /** Exposes markets for both reading and writing. */
    RedisConfig withStreams(final RedisConfig config, final String... names)
    {
        return config.readableMarkets(Set.of(names)).writableMarkets(Set.of(names),
            () -> new BelayClient.Context().aeronDirectoryName(driverDirectory).node(ALPHA));
    }

    @Override
    public void close()
    {
        stopStores();
        cluster.close();
    }
}
