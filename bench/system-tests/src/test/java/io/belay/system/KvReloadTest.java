package io.belay.system;

import io.belay.cli.common.KvSettings;
import io.belay.client.ReloadReport;
import io.belay.fixture.Cluster;
import io.belay.fixture.StoreCalls;
import io.belay.kv.BelayStore;
import io.belay.kv.serve.ProcessConfig;
import io.belay.kv.serve.StoreProcess;
import io.belay.node.Settings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.StoreCalls.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class KvReloadTest
{
    private static final String SHARDS = "belay.kv.limits.markets";

    private static ProcessConfig config(final Cluster cluster, final String... overrides)
    {
        return new KvSettings(Settings.of(cluster.properties(ALPHA, overrides))).process();
    }

    @Test
    void shouldSplitIntoAShardThatWasAddedBeforeTheNodeHadItsMarket(@TempDir final Path directory)
    {
        try (Cluster cluster = Cluster.withDriver(directory))
        {
            cluster.withStore(STORE).with("belay.market.w", "1").with("belay.market.standby", "none");
            cluster.start(ALPHA).awaitLive(STORE);
            final StoreProcess process = cluster.stores().serve(ALPHA);
            final BelayStore store = cluster.stores().connect(STORE);
            store.put(bytes("z"), bytes("1"));
            cluster.with("belay.markets", cluster.get("belay.markets") + ",spare");

            for (final ProcessConfig refused : List.of(config(cluster, SHARDS, "spare,limits"), config(cluster, SHARDS, "spare"),
                config(cluster, "belay.kv.other.markets", "spare")))
            {
                assertThrows(IllegalArgumentException.class, () -> process.reload(refused));
            }

            cluster.with(SHARDS, "limits,spare");
            process.reload(config(cluster));
            process.reload(config(cluster));
            assertEquals(Map.of(ALPHA, List.of(STORE, "spare")), store.shards().marketsByNode());

            final ReloadReport report = cluster.alpha().node().reload(false);
            assertTrue(report.isDone() && report.needsRestart().isEmpty(), report::toString);
            cluster.alpha().awaitLive("spare");
            store.put(bytes("a"), bytes("2"));
            StoreCalls.change(store, (planner) -> planner.split(bytes("m"), null));

            assertTrue(store.shards().isSharded());
            assertArrayEquals(bytes("1"), store.get(bytes("z")).value());
        }
    }
}
