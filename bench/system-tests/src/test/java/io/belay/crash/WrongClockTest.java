package io.belay.crash;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.StoreCalls.bytes;
import static io.belay.fixture.StoreCalls.change;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.fixture.Cluster;
import io.belay.fixture.Service;
import io.belay.fixture.Services;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Range;
import io.belay.kv.Timestamps;
import io.belay.node.config.ClusterConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The clock of one machine is an hour ahead, and reaches the timestamps of its shard before another node can contradict it. */
@Tag("slow")
class WrongClockTest
{
    private static final String SECOND = "second";

    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void shouldWorkAcrossShardsThatAreAnHourApart(@TempDir(cleanup = CleanupMode.ON_SUCCESS) final Path directory)
        throws IOException
    {
        try (Cluster cluster = Cluster.ofProcesses(directory).withStore(STORE, SECOND)
            .with("belay.markets", STORE + "," + SECOND)
            .with("belay.market.second.owner", BETA)
            .with("belay.market.second.standby", "none").with("belay.market.second.w", "1"))
        {
            final Services services = cluster.services();
            final List<Service> ahead = addMachine(cluster, BETA);
            final SystemCallFaults faults = new SystemCallFaults(cluster);
            addMachine(cluster, ALPHA);
            faults.startWithShiftedClock(ahead, Duration.ofHours(1));
            services.await("the second market has not begun", () -> services.get(BETA).isReady() &&
                services.runAt(BETA, "status", services.filesOf(BETA).toString()).out().contains("LIVE"));
            services.startAll();
            services.await("a process is not ready", services::areAllReady);

            final BelayStore store = cluster.closeLater(BelayStore.connect(
                new BelayStore.Context(STORE).aeronDirectoryName(startClientDriver(cluster))
                .remote(cluster.get("belay.node.alpha.kv")).remote(cluster.get("belay.node.beta.kv"))
                .connectTimeoutNs(Cluster.TIMEOUT_NS).timeoutNs(Cluster.TIMEOUT_NS)));
            store.put("anna", "100");
            change(store, (planner) -> planner.split(bytes("m"), SECOND));
            assertTrue(lead(store.put("zoe", "100")).toMinutes() > 50);

            store.commit(new Batch().put("anna", "99").put("zoe", "101"));
            assertEquals("[anna=99, zoe=101]", store.scan(Range.all()).toString());
            change(store, (planner) -> planner.merge(bytes("m")));
            assertEquals("101", store.get("zoe").text());
        }
    }

    private static List<Service> addMachine(final Cluster cluster, final String node)
    {
        cluster.with("belay.node." + node + ".clients", ClusterConfig.freeEndpoint())
            .with("belay.node." + node + ".kv", ClusterConfig.freeEndpoint());

        return List.of(
            cluster.services().addDriver(node), cluster.services().addNode(node, node), cluster.services().addStore(node));
    }

    private static String startClientDriver(final Cluster cluster)
    {
        cluster.machine().startDriver();

        return cluster.aeronDirectory();
    }

    private static Duration lead(final long timestamp)
    {
        return Duration.between(Instant.now(), Timestamps.instant(timestamp));
    }
}
