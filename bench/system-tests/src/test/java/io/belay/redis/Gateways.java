package io.belay.redis;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.StoreCalls.bytes;
import static io.belay.fixture.StoreCalls.change;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.belay.fixture.Cluster;
import io.belay.fixture.Reusable;
import io.belay.kv.BelayStore;
import io.belay.redis.command.RedisStatistic;
import io.belay.transport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Starts gateways and clients for a test, and closes them after it. All tests of a JVM share one cluster and one gateway for
 * each of its stores, which are started on first use. After a failed test, the next one gets new ones.
 */
final class Gateways implements AfterEachCallback
{
    /** A store with one shard. */
    static final String PLAIN = "plain";
    /** A store with three shards, which is split at the keys "g" and "t". */
    static final String SHARDED = "sharded";
    /** A store with a capacity of 16 MiB. */
    static final String SMALL = "small";

    /** Markets that all tests may append to. */
    static final String TICKS = "ticks";
    static final String ORDERS = "orders";
    /** A market that stays empty. */
    static final String EMPTY = "empty";

    private static final Reusable<Shared> REUSABLE = new Reusable<>(Shared::new);

    private final Deque<AutoCloseable> closeables = new ConcurrentLinkedDeque<>();
    private final List<RedisGateway> used = new ArrayList<>();
    private Shared shared;

    @Override
    public void afterEach(final ExtensionContext context)
    {
        final List<Throwable> failures = used.stream().map(RedisGateway::failure).toList();
        try
        {
            CloseHelper.closeAll(closeables);
            failures.forEach((failure) -> assertNull(failure, "a thread of the gateway has failed"));
            if (null != shared && context.getExecutionException().isEmpty())
            {
                REUSABLE.release(shared);
                shared = null;
            }
        }
        finally
        {
            CloseHelper.close(shared);
        }
    }

    private synchronized Shared shared()
    {
        if (null == shared)
        {
            shared = REUSABLE.take();
        }

        return shared;
    }

    Cluster cluster()
    {
        return shared().cluster;
    }

    /** Returns the shared gateway of a store, after deleting all keys. It also exposes the three markets. */
    RedisGateway emptied(final String store)
    {
        final RedisGateway gateway = shared().gateways.computeIfAbsent(store, (name) -> launch(config(name)));
        used.add(gateway);
        try (RespClient client = connect(gateway))
        {
            client.expect("FLUSHALL", "+OK");
        }

        return gateway;
    }

    /** Returns the settings of the shared gateway of a store. */
    RedisConfig config(final String store)
    {
        return GatewayConfigs.ofStore(cluster(), store, TICKS, ORDERS, EMPTY).allowFlush(true);
    }

    /** Starts a gateway for this test only. */
    RedisGateway start(final RedisConfig config)
    {
        final RedisGateway gateway = closeLater(launch(config));
        used.add(gateway);

        return gateway;
    }

    private static RedisGateway launch(final RedisConfig config)
    {
        try
        {
            return RedisGateway.start(config);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    Socket socket(final RedisGateway gateway) throws IOException
    {
        return closeLater(new Socket(InetAddress.getLoopbackAddress(), gateway.address().getPort()));
    }

    RespClient connect(final RedisGateway gateway)
    {
        try
        {
            return RespClient.of(socket(gateway));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Closes a resource after the test, before those that were registered earlier. */
    <T extends AutoCloseable> T closeLater(final T resource)
    {
        closeables.push(resource);

        return resource;
    }

    /** Configures a cluster whose owner waits a minute for its standby, so that writes pause instead of failing. */
    static Cluster newCluster(final Path directory, final String... markets)
    {
        return Cluster.withDriver(directory)
            .with("belay.replica.timeout", "60s").with("belay.markets", String.join(",", markets));
    }

    /** Starts both nodes, and the replicas of the stores on the owner only. */
    static void startWithStores(final Cluster cluster)
    {
        cluster.startNodes().markets().forEach((market) -> cluster.alpha().awaitOwner(market, 2));
        cluster.stores().serve(ALPHA);
    }

    static void await(final RedisGateway gateway, final RedisStatistic statistic, final long value)
    {
        Await.until(statistic + " is " + value, () -> value == gateway.get(statistic), () -> gateway.get(statistic));
    }

    /** The cluster, and the gateways of its stores. */
    private static final class Shared implements AutoCloseable
    {
        private final Map<String, RedisGateway> gateways = new HashMap<>();
        private final Path directory;
        private final Cluster cluster;

        Shared()
        {
            try
            {
                directory = Files.createTempDirectory("belay-redis");
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException(ex);
            }

            cluster = newCluster(directory, TICKS, ORDERS, EMPTY)
                .withStore(PLAIN).with("belay.kv.plain.size", "256m").withStore(SHARDED, "second", "third").withStore(SMALL);
            startWithStores(cluster);
            try (BelayStore store = cluster.stores().connect(SHARDED))
            {
                change(store, (planner) -> planner.split(bytes("t"), null));
                change(store, (planner) -> planner.split(bytes("g"), null));
            }
        }

        @Override
        public void close()
        {
            CloseHelper.closeAll(gateways.values());
            cluster.close();
            IoUtil.delete(directory.toFile(), true);
        }
    }
}
