package io.belay.system;

import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Cluster.TIMEOUT_NS;
import static io.belay.fixture.Failures.assertFails;
import static io.belay.fixture.StoreCalls.bytes;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.fixture.Cluster;
import io.belay.fixture.StoreCalls;
import io.belay.journal.SnapshotFiles;
import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Change;
import io.belay.kv.KeyOwner;
import io.belay.kv.Range;
import io.belay.kv.Result;
import io.belay.kv.ShardPlan;
import io.belay.kv.ShardPlanner;
import io.belay.kv.View;
import io.belay.kv.Watch;
import io.belay.transport.Await;
import io.belay.wire.MarketId;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** One store on three markets, from its first split until it is merged again, with real nodes and replicas. */
@Timeout(value = 180, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ShardedStoreTest
{
    @TempDir
    private Path directory;
    private Cluster cluster;
    private BelayStore store;

    @BeforeEach
    void start()
    {
        cluster = Cluster.withDriver(directory).withStore(STORE, "second", "third").startAll();
        store = cluster.stores().connect(STORE);
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private void change(final Function<ShardPlanner, ShardPlan> plan)
    {
        StoreCalls.change(store, plan);
    }

    private static List<String> text(final List<?> items)
    {
        return items.stream().map(Object::toString).toList();
    }

    @Test
    void shouldServeEveryOperationAcrossShardsToClientsThatDoNotKnowOfTheSplit()
    {
        final long before = store.commit(new Batch().put("a", "1").put("m", "2").put("x", "3")).timestamp();
        store.put(bytes("y"), new byte[300_000], Duration.ofHours(1));
        final BelayStore reader = cluster.stores().connect(STORE);
        final BelayStore writer = cluster.stores().connect(STORE);
        final Watch watch = cluster.stores().connect(STORE).watch(Range.all().keysOnly());
        change((planner) -> planner.split(bytes("t"), null));
        change((planner) -> planner.split(bytes("g"), null));
        assertEquals(List.of(STORE, "third", "second"), store.shards().map().shards());

        final Answer answer = writer.commit(new Batch().add(bytes("x"), 10).add(bytes("a"), 10).delete(bytes("m")).put("n", "4"));

        assertEquals(List.of(13L, 11L, 4L), List.of(answer.sum(0), answer.sum(1), answer.count()));
        assertEquals(List.of("a=11", "n=4", "x=13"), text(reader.scan(Range.of("", "y"))));
        assertEquals(List.of("x=13", "n=4", "a=11"), text(reader.reverseScan(Range.of("", "y"))));
        assertEquals(List.of("a=1", "m=2", "x=3"), text(reader.at(before).scan(Range.all())));
        assertEquals(300_000, reader.get("y").value().length);
        assertTrue(reader.get("y").expiry() > answer.timestamp());
        assertEquals(new KeyOwner("second", Cluster.ALPHA), reader.ownerOf(bytes("x")));
        assertEquals(List.of("PUT a=", "DELETE m", "PUT n=", "PUT x="), text(StoreCalls.take(watch, 4)));
        store.transaction((transaction) -> transaction.put("b", transaction.get("x").text() + transaction.get("n").text()));
        assertEquals("13411", store.compute((transaction) -> transaction.get("b").text() + transaction.get("a").text()));
        assertEquals(List.of("PUT b="), text(watch.poll(TIMEOUT_NS)));

        change((planner) -> planner.merge(bytes("g")));
        change((planner) -> planner.merge(bytes("t")));

        assertEquals(List.of(STORE), store.shards().map().shards());
        assertFails(Result.COMPACTED, "upgrade --format 5", () -> reader.at(before).get("x"));
        assertEquals(5, writer.deletePrefix(new byte[0], null));
        assertEquals(5, StoreCalls.take(watch, 5).size());
    }

    @Test
    @Tag("slow")
    void shouldKeepTheHistoryOfARangeThatReturnsInFormat5()
    {
        StoreCalls.awaitEqual(store);
        store.upgrade(5, Set.of());
        final List<Long> timestamps = new ArrayList<>(List.of(store.put("zoe", "0")));
        store.put("old", "1");
        store.delete("old");
        final View pinned = store.current();
        pinned.pin(Duration.ofMinutes(5));
        for (final String shard : List.of("third", "second", STORE, "second", STORE))
        {
            change((planner) -> STORE.equals(shard) ? planner.merge(bytes("m")) : planner.split(bytes("m"), shard));
            timestamps.add(store.put("zoe", Integer.toString(timestamps.size())));
        }

        for (final BelayStore reader : List.of(store, cluster.stores().connect(STORE)))
        {
            for (int i = 0; i < timestamps.size(); i++)
            {
                assertEquals(List.of("zoe=" + i), text(reader.at(timestamps.get(i)).scan(Range.all())));
            }

            final List<Change> writes = new ArrayList<>();
            reader.current().history(bytes("zoe"), writes::add);
            reader.current().history(bytes("old"), writes::add);
            reader.current().history(bytes("never written"), writes::add);
            assertEquals("[PUT zoe=5, PUT zoe=4, PUT zoe=3, PUT zoe=2, PUT zoe=1, PUT zoe=0, DELETE old, PUT old=1]",
                writes.toString());
            assertEquals("[PUT old=1, DELETE old, PUT zoe=1, PUT zoe=2, PUT zoe=3, PUT zoe=4, PUT zoe=5]",
                StoreCalls.take(reader.watch(Range.all(), timestamps.get(0)), 7).toString());
        }

        assertEquals("0", pinned.get("zoe").text());
    }

    @Test
    @Tag("slow")
    void shouldRejectKeysOfUnknownPartitions()
    {
        store.put("orders/old", "1");
        assertFails(Result.CONFLICT, "'orders/old'", () -> change((planner) -> planner.addRule("orders/", '/')));
        store.delete("orders/old");
        change((planner) -> planner.addRule("orders/", '/'));
        change((planner) -> planner.assignPartition("orders/", "BTC", "second"));

        assertFails(Result.UNROUTABLE, "'orders/ETH/1'", () -> store.put("orders/ETH/1", "1"));
        assertFails(Result.UNROUTABLE, "'orders/BTC'", () -> store.get("orders/BTC"));
        store.commit(new Batch().put("orders/BTC/1", "1").put("z", "2"));
        assertEquals("second", store.ownerOf(bytes("orders/BTC/1")).shard());
        assertEquals(List.of("orders/BTC/1=1", "z=2"), text(store.scan(Range.all())));
    }

    @Test
    @Tag("slow")
    void shouldExpireDeleteAndCompactInEveryShard()
    {
        change((planner) -> planner.split(bytes("k/m"), "second"));
        final List<String> keys = List.of("k/a", "k/x");
        store.put("k/a", "1");
        final long written = store.put("k/x", "1");
        assertEquals(written,
            cluster.stores().connect(STORE).current().newestTimestampAmong(List.of(bytes("k/x"), bytes("k/a"), bytes("none"))));
        assertTrue(store.expire(bytes("k/x"), Duration.ofHours(1)));
        assertTrue(store.get("k/x").expiry() < Long.MAX_VALUE);

        assertEquals(2, store.deletePrefix(bytes("k/"), null));

        final long deleted = store.current().newestTimestamp(bytes("k/a"));
        assertEquals(deleted, store.current().newestTimestamp(bytes("k/x")));
        assertTrue(keys.stream().allMatch(store.at(deleted - 1)::exists));
        assertTrue(keys.stream().noneMatch(store::exists));
        Await.until("both shards are compacted", () -> store.compact(Long.MAX_VALUE).timestamp() > written);
        keys.forEach((key) -> assertFails(Result.COMPACTED, "is compacted", () -> store.at(written).get(key)));
    }

    @Test
    @Tag("slow")
    void shouldRestoreALaterShardFromItsSnapshotAndEndAllThreadsWithTheProcess() throws InterruptedException
    {
        cluster.with("belay.kv." + STORE + ".snapshot.interval", "1s");
        cluster.stores().stop(Cluster.ALPHA);
        cluster.stores().serve(Cluster.ALPHA);
        store.put("x", "1");
        change((planner) -> planner.split(bytes("m"), "second"));
        final long txid = store.commit(new Batch().put("y", "2")).txid();
        final SnapshotFiles snapshots = new SnapshotFiles(cluster.directoryOf(Cluster.BETA).resolve(SnapshotFiles.FOLDER));
        Await.until("the standby has a snapshot of the shard", () -> Stream.ofNullable(
            assertDoesNotThrow(() -> snapshots.newest(MarketId.of("second")))).anyMatch((newest) -> newest.txid() >= txid));
        cluster.stores().stop(Cluster.BETA);
        IoUtil.delete(cluster.stores().directoryOf(Cluster.BETA, STORE).getParent().toFile(), false);

        final ThreadGroup group = new ThreadGroup("store process");
        final Thread starter = new Thread(group, () -> cluster.stores().serve(Cluster.BETA));
        starter.start();
        starter.join();
        cluster.awaitLog("beta: store limits, shard second: restored the snapshot");
        assertEquals(List.of("x=1", "y=2"),
            text(cluster.stores().connect(cluster.stores().context(STORE).copy(Cluster.BETA)).scan(Range.all())));

        final Supplier<List<String>> threads = () -> Thread.getAllStackTraces().keySet().stream()
            .filter((thread) -> group.equals(thread.getThreadGroup())).map(Thread::getName)
            .filter((name) -> name.startsWith("belay-kv")).toList();
        assertTrue(threads.get().containsAll(List.of("belay-kv lock resolver", "belay-kv limits")), threads.get()::toString);
        cluster.stores().stop(Cluster.BETA);
        Await.until("the threads have ended", () -> threads.get().isEmpty(), threads::get);
    }

    @Test
    @Tag("slow")
    void shouldKeepTheTotalAndTheOrderOfWritesWhileRangesMove() throws Exception
    {
        final List<String> accounts = List.of("a", "h", "p", "w");
        accounts.forEach((account) -> store.put(account, "100"));
        final AtomicBoolean isDone = new AtomicBoolean();
        final List<Long> tickets = new ArrayList<>();
        final List<Answer> answers = new ArrayList<>();
        final BelayStore counter =
            cluster.stores().connect(cluster.stores().context(STORE).answerHandler((answer) -> answers.add(answer.copy())));
        final BelayStore bank = cluster.stores().connect(STORE);
        final BelayStore auditor = cluster.stores().connect(STORE);
        final Random random = new Random(1);
        final Batch increment = new Batch().add(bytes("zz"), 1);
        final List<CompletableFuture<Void>> clients = Stream.<Runnable>of(
            () ->
            {
                // The transfers set the pace, because a counter at full speed would leave this small store no history.
                IntStream.range(0, 16).forEach((i) -> tickets.add(StoreCalls.submit(counter, () -> counter.submit(increment))));
                counter.await(0);
                bank.transaction((transaction) -> List.of(-1, 1).forEach((amount) ->
                {
                    final String account = accounts.get(random.nextInt(accounts.size()));
                    transaction.put(account, Long.toString(Long.parseLong(transaction.get(account).text()) + amount));
                }));
            },
            () -> assertEquals(400,
                auditor.scan(Range.of("", "z")).stream().mapToLong((item) -> Long.parseLong(item.text())).sum()))
            .map((step) -> CompletableFuture.runAsync(() -> repeat(step, isDone), (task) -> new Thread(task).start())).toList();

        change((planner) -> planner.split(bytes("t"), null));
        change((planner) -> planner.split(bytes("g"), null));
        change((planner) -> planner.drain("second", "third"));
        change((planner) -> planner.split(bytes("p"), STORE));
        isDone.set(true);

        clients.forEach(CompletableFuture::join);
        StoreCalls.awaitResponses(counter);
        assertAppliedOnceAndInOrder(tickets, answers);
        assertEquals(Integer.toString(tickets.size()), store.get("zz").text());
        Await.until("no lock is left",
            () -> Stream.of(STORE, "third").allMatch((shard) -> store.shards().locks(shard).isEmpty()));
    }

    /** Responses can arrive in any order, so only the sums show the order in which the increments took effect. */
    private static void assertAppliedOnceAndInOrder(final List<Long> tickets, final List<Answer> answers)
    {
        assertEquals(tickets.size(), answers.size(), "the number of responses");
        final List<Answer> sorted = answers.stream().sorted(Comparator.comparingLong(Answer::ticket)).toList();
        for (int i = 0; i < sorted.size(); i++)
        {
            final Answer answer = sorted.get(i);
            final String increment = "increment " + (i + 1) + " of " + tickets.size() + " (" + answer + ")";
            assertEquals(tickets.get(i), answer.ticket(), "the ticket of " + increment);
            assertEquals(Result.DONE, answer.result(), "the result of " + increment);
            assertEquals(i + 1, answer.sum(), "the sum of " + increment);
        }
    }

    private static void repeat(final Runnable step, final AtomicBoolean isDone)
    {
        do
        {
            step.run();
        }
        while (!isDone.get());
    }
}
