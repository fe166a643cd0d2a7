package io.belay.kv;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.StoreCalls.bytes;
import static io.belay.fixture.StoreCalls.change;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.belay.client.BelayClient;
import io.belay.client.log.LogAppender;
import io.belay.fixture.Cluster;
import io.belay.transport.Await;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

class SharedShardLogsTest
{
    private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(30);

    private final AtomicInteger attempts = new AtomicInteger();

    @Test
    void shouldOpenAMarketThatTakesLongerToReachThanACallMayLast(@TempDir final Path directory)
    {
        try (Cluster cluster = Cluster.withDriver(directory).withStore(STORE, "second"))
        {
            cluster.start(ALPHA);
            cluster.start(BETA);
            cluster.stores().serve(ALPHA);
            final BelayStore store = cluster.stores().connect(STORE);
            store.put("a", "");
            change(store, (planner) -> planner.split(bytes("m"), "second"));
            store.put("z", "");

            try (SharedShardLogs logs = new SharedShardLogs((replicas) -> slowContext(cluster)))
            {
                final LogAppender log = logs.logOf(store.connection.router.shard("second").replicas);

                assertFalse(log.open());
                Await.until("the market is open", log::open);
                assertEquals("", log.lastError());
            }
        }
    }

    /** The first attempt blocks and then fails. The later ones have a timeout that no connection can meet. */
    private BelayClient.Context slowContext(final Cluster cluster)
    {
        final long startNs = System.nanoTime();
        Await.until("the attempt has taken long", () -> System.nanoTime() - startNs >= SLOW_NS);

        return new BelayClient.Context().aeronDirectoryName(cluster.aeronDirectory()).connectTimeoutNs(1)
            .node(0 == attempts.getAndIncrement() ? "absent" : ALPHA);
    }
}
