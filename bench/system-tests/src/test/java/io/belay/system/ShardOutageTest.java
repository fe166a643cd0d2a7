package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.StoreCalls.bytes;
import static io.belay.fixture.StoreCalls.change;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.fixture.Cluster;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Range;
import io.belay.kv.Result;
import io.belay.kv.StoreException;
import io.belay.kv.UnusualClients;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/** The first shard of a store stalls, and then loses its replicas. The second one, with the keys from 'm', must keep working. */
@Timeout(value = 180, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ShardOutageTest
{
    private static final int WINDOW = 1024;
    private static final long WAIT_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final Map<Long, Result> results = new HashMap<>();
    private BelayStore store;

    @Test
    void shouldNotTakeASpareMarketForTheStoreWhileTheFirstShardIsDown(@TempDir final Path directory)
    {
        try (Cluster cluster = Cluster.withDriver(directory).withStore(STORE, "second").withGamma()
            .with("belay.market.second.owner", GAMMA).with("belay.market.second.standby", ALPHA))
        {
            List.of(BETA, GAMMA, ALPHA).forEach(cluster::start);
            List.of(ALPHA, GAMMA).forEach(cluster.stores()::serve);
            store = cluster.stores().connect(STORE);
            store.put("a", "1");
            UnusualClients.abandonDestination(store, "second");
            cluster.stores().stop(ALPHA);

            final BelayStore newcomer =
                cluster.stores().connect(cluster.stores().context(STORE).timeoutNs(TimeUnit.SECONDS.toNanos(2)));
            assertEquals(Result.NO_STORE, assertThrows(StoreException.class, () -> newcomer.get("a")).result());
            assertThrows(StoreException.class, () -> newcomer.put("b", "2"));

            cluster.stores().serve(ALPHA);
            change(store, (planner) -> planner.split(bytes("m"), "second"));
            assertEquals("[a=1]", store.scan(Range.all()).toString());
        }
    }

    @Test
    void shouldServeTheHealthyShardToConnectedAndNewClients(@TempDir final Path directory)
    {
        try (Cluster cluster = Cluster.withDriver(directory).withStore(STORE, "second").withGamma()
            .with("belay.market.second.owner", GAMMA).with("belay.market.second.standby", ALPHA)
            .with("belay.replica.timeout", "5m"))
        {
            final RunningNode beta = cluster.start(BETA);
            cluster.start(GAMMA);
            cluster.start(ALPHA);
            List.of(ALPHA, GAMMA).forEach(cluster.stores()::serve);
            store = cluster.stores().connect(cluster.stores().context(STORE).timeoutNs(TimeUnit.MINUTES.toNanos(5))
                .answerHandler((answer) -> results.put(answer.ticket(), answer.result())));
            store.put("a", "0");
            change(store, (planner) -> planner.split(bytes("m"), "second"));
            store.commit(new Batch().put("a", "0").put("y", "0"));

            beta.crash();
            useHealthyShardBehindFullWindows();

            cluster.start(BETA);
            Await.until("the stalled requests are complete", () -> store.await(WAIT_NS) >= 0 && 0 == store.inFlight());
            assertEquals(List.of(Result.DONE), results.values().stream().distinct().toList());
            assertEquals(List.of("last", "last"), List.of(store.get("a").text(), store.get("y").text()));

            cluster.stores().stop(ALPHA);
            final BelayStore newcomer = cluster.stores().connect(STORE);
            assertEquals("last", newcomer.get("y").text());
            assertEquals(1, cluster.stores().connect(STORE).add(bytes("z"), 1));
            assertEquals("[y=last, z=1]", newcomer.scan(Range.of("y", "")).toString());
            assertTrue(newcomer.commandLengthMax() > 0);
        }
    }

    private void useHealthyShardBehindFullWindows()
    {
        IntStream.range(1, WINDOW).forEach((i) -> submit(() -> store.submit(new Batch().put("a", "" + i))));
        submit(() -> store.submit(new Batch().put("a", "last").put("y", "last")));
        IntStream.range(0, WINDOW).forEach((i) -> submit(() -> store.submitGet(bytes("a"))));

        // More commands, gets, bytes and frames than any window or buffer has.
        IntStream.range(0, 2 * WINDOW).forEach((i) -> submit(() -> store.submit(new Batch().put("n" + i, "1"))));
        IntStream.range(0, 2 * WINDOW).forEach((i) -> submit(() -> store.submitGet(bytes("n" + i))));
        IntStream.range(0, 6).forEach((i) -> store.put(bytes("o"), new byte[900_000]));
        Await.until("only the stalled requests are left", () -> store.await(WAIT_NS) >= 0 && 2 * WINDOW == store.inFlight());

        assertEquals(BelayStore.TRY_LATER, store.submit(new Batch().put("b", "1")));
        assertEquals(BelayStore.TRY_LATER, store.submitGet(bytes("b")));
    }

    private void submit(final LongSupplier submission)
    {
        while (BelayStore.TRY_LATER == submission.getAsLong())
        {
            store.await(WAIT_NS);
        }
    }
}
