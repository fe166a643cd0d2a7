package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Cluster.TIMEOUT_NS;
import static io.belay.fixture.Failures.assertFails;
import static io.belay.fixture.Failures.awaitFailure;
import static io.belay.fixture.Failures.throwUnchecked;
import static io.belay.fixture.StoreCalls.awaitEqual;
import static io.belay.fixture.StoreCalls.awaitResponses;
import static io.belay.fixture.StoreCalls.bytes;
import static io.belay.fixture.StoreCalls.submit;
import static io.belay.fixture.StoreCalls.take;
import static io.belay.fixture.Threads.startAndAwaitMethod;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.belay.fixture.Cluster;
import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Pin;
import io.belay.kv.Range;
import io.belay.kv.Result;
import io.belay.kv.StoreException;
import io.belay.kv.View;
import io.belay.kv.Watch;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients that continue while nodes and replicas fail. All tests share one pair of nodes, which is repaired before each. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class KvFailoverTest
{
    private static final long BRIEF_NS = TimeUnit.MILLISECONDS.toNanos(400);
    private static final Map<String, RunningNode> NODES = new HashMap<>();

    @TempDir
    private static Path directory;
    private static Cluster cluster;
    private final List<Answer> answers = new ArrayList<>();
    private String owner;
    private String standby;
    private BelayStore store;

    @BeforeAll
    static void start()
    {
        cluster = Cluster.withDriver(directory).withStore(STORE)
            .with("belay.market.failover.after", "500ms");
        cluster.startAll();
        NODES.putAll(Map.of(ALPHA, cluster.alpha(), BETA, cluster.beta()));
    }

    @AfterAll
    static void stop()
    {
        cluster.close();
    }

    @BeforeEach
    void connect()
    {
        startNodes();
        store = cluster.stores().connect(cluster.stores().context(STORE).answerHandler((answer) -> answers.add(answer.copy())));
        awaitEqual(store);
    }

    @AfterEach
    void disconnect()
    {
        cluster.stores().closeClients();
    }

    /** Starts the nodes that have crashed, and waits until one of them owns the market at W=2. */
    private void startNodes()
    {
        List.of(ALPHA, BETA).forEach((node) -> NODES.computeIfAbsent(node, cluster::start));
        Await.until("the market has two nodes", () -> isOwnerAtW2(ALPHA) || isOwnerAtW2(BETA));
        owner = isOwnerAtW2(ALPHA) ? ALPHA : BETA;
        standby = ALPHA.equals(owner) ? BETA : ALPHA;
    }

    private static boolean isOwnerAtW2(final String node)
    {
        final var market = NODES.get(node).market(STORE);

        return market.isOwner() && 2 == market.w() && "LIVE".equals(market.state());
    }

    private static void crash(final String node)
    {
        NODES.remove(node).crash();
    }

    private void submitAdds(final String key, final int count)
    {
        final Batch add = new Batch().add(bytes(key), 1);
        IntStream.range(0, count).forEach((i) -> submit(store, () -> store.submit(add)));
    }

    private static void assertCounts(final Watch watch, final int first, final int last)
    {
        assertEquals(IntStream.rangeClosed(first, last).mapToObj(Integer::toString).toList(),
            take(watch, last - first + 1).stream().map((change) -> change.item().text()).toList());
    }

    @Test
    void shouldApplyPipelinedWritesInOrderAndLetAWatchAndAPinContinue() throws ExecutionException, InterruptedException
    {
        final Watch watch = cluster.stores().connect(STORE).watch(Range.key("ordered"));
        final FutureTask<Void> watching = new FutureTask<>(() -> assertCounts(watch, 1, 3000), null);
        startAndAwaitMethod(watching, "idle");
        final View view = store.current();
        try (Pin pin = view.pin(Duration.ofHours(1)))
        {
            submitAdds("ordered", 1500);
            crash(owner);
            submitAdds("ordered", 1500);
            awaitResponses(store);
            watching.get();

            assertTrue(store.compact(Long.MAX_VALUE).timestamp() < pin.timestamp());
            assertNull(view.get("ordered"));
        }

        // Each add has counted exactly those that were submitted before it.
        final List<Answer> ordered = answers.stream().sorted(Comparator.comparingLong(Answer::ticket)).toList();
        assertEquals(LongStream.rangeClosed(1, 3000).boxed().toList(), ordered.stream().map(Answer::sum).toList());
        assertTrue(ordered.stream().anyMatch((answer) -> 2 == answer.w()));
        assertTrue(ordered.stream().skip(1500).allMatch((answer) -> 1 == answer.w()));
    }

    @Test
    void shouldResumeAWatchAfterItsReplicaHasRestartedOrWasRebuilt()
    {
        final BelayStore watcher = cluster.stores().connect(cluster.stores().context(STORE).copy(standby).timeoutNs(BRIEF_NS));
        final Watch watch = cluster.stores().connect(cluster.stores().context(STORE).copy(standby)).watch(Range.key("restart"));
        final Watch hasty = watcher.watch(Range.key("unused"), watch.timestamp());
        for (int round = 0; round < 2; round++)
        {
            cluster.stores().stop(standby);
            store.add(bytes("restart"), 1);
            store.add(bytes("restart"), 1);
            if (1 == round)
            {
                assertFails(Result.NO_STORE, "replica", () -> hasty.poll(TIMEOUT_NS));
                IoUtil.delete(cluster.stores().directoryOf(standby, STORE).toFile(), false);
            }

            cluster.stores().serve(standby);
            assertCounts(watch, 2 * round + 1, 2 * round + 2);
        }
    }

    @Test
    void shouldNotLetALockExpireEarly()
    {
        final byte[] lock = bytes("lock");
        final Duration ttl = Duration.ofSeconds(2);
        final Batch acquire = new Batch().expect(lock, 0).put(lock, bytes("holder"), ttl);
        final BelayStore other = cluster.stores().connect(STORE);
        List.of(store, other).forEach((client) -> client.put("connected", ""));
        final long sinceNs = System.nanoTime();
        assertTrue(store.commit(acquire).isDone());

        crash(owner);
        Await.until("another client has the lock", () -> other.commit(acquire).isDone());

        final long heldMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNs);
        assertTrue(heldMs >= ttl.toMillis() - 1, () -> "the lock was held for " + heldMs + " ms");
    }

    @Test
    void shouldNotServeStaleDataOfPartitionedReplicaAsCurrent()
    {
        final BelayStore cutOff = cluster.stores().connect(cluster.stores().context(STORE).copy(owner).timeoutNs(BRIEF_NS));
        final long opened = store.put("trading", "open");
        awaitEqual(store);
        crash(owner);
        store.put("trading", "halted");

        for (final Throwable thrown : List.of(new ArithmeticException("open"), new LinkageError("open"), new IOException("open")))
        {
            // With a short timeout, the read itself may fail on a busy machine.
            Await.until("the body has read old data", () -> List.of(assertThrows(StoreException.class, () ->
                cutOff.transaction((transaction) ->
                {
                    assertEquals("open", transaction.get("trading").text());
                    throwUnchecked(thrown);
                })).getSuppressed()).contains(thrown));
        }

        awaitFailure(Result.NO_OWNER, "could not confirm", () -> cutOff.current().timestamp());
        try (Watch watch = cutOff.watch(Range.key("trading"), opened))
        {
            awaitFailure(Result.NO_STORE, "is waiting for its node", () -> watch.poll(Cluster.TIMEOUT_NS));
        }
    }

    /** Interrupts a put once its thread is in a method, and returns the failure. */
    private StoreException interruptPut(final String method)
    {
        final FutureTask<StoreException> put = new FutureTask<>(() ->
        {
            final StoreException failure = assertThrows(StoreException.class, () -> store.put("interrupted", "1"));
            assertTrue(Thread.interrupted());

            return failure;
        });
        startAndAwaitMethod(put, method).interrupt();

        return assertDoesNotThrow(() -> put.get());
    }

    @Test
    void shouldFailOnlyTheCallThatIsInterruptedWhileItConnectsOrReconnects()
    {
        List.of(standby, owner).forEach(KvFailoverTest::crash);
        assertEquals(Result.INTERRUPTED, interruptPut("connect").result());
        startNodes();
        store.put("interrupted", "2");

        List.of(standby, owner).forEach(KvFailoverTest::crash);
        final StoreException failure = interruptPut("awaitResponse");
        assertTrue(Set.of(Result.INTERRUPTED, Result.UNKNOWN).contains(failure.result()), failure::toString);
        store.submit(new Batch().put("reconnected", "1"));
        startNodes();
        Await.until("the client has reconnected on an interrupted thread", () ->
        {
            Thread.currentThread().interrupt();
            final int count = store.await(0);
            assertTrue(Thread.interrupted());

            return count > 0;
        });

        assertEquals(Result.DONE, answers.get(0).result());
        assertEquals("1", store.get("reconnected").text());
    }
}
