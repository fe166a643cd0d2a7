package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.StoreCalls.awaitEqual;
import static io.belay.fixture.StoreCalls.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.kv.BelayStore;
import io.belay.kv.CopyStatus;
import io.belay.kv.Item;
import io.belay.kv.Range;
import io.belay.kv.Reads;
import io.belay.kv.Transaction;
import io.belay.kv.View;
import io.belay.node.NodeStatus;
import io.belay.transport.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients write at random while processes are killed. Each has a model of its own keys, and all increment shared counters. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class KvKillTest
{
    private static final int CLIENTS = 3;
    private static final int COUNTERS = 2;
    private static final int STEPS_BETWEEN = 30;

    private final long seed = Long.getLong("belay.test.seed", 1);
    private final Map<String, Child> nodes = new HashMap<>();
    private final Map<String, Child> stores = new HashMap<>();
    private final List<Writer> writers = new ArrayList<>();
    /** The counter value that each transaction has written. */
    private final Queue<String> counts = new ConcurrentLinkedQueue<>();
    @TempDir
    private Path directory;
    private Cluster cluster;
    private volatile boolean isOver;

    /** A client on a thread of its own. */
    private final class Writer
    {
        private final NavigableMap<String, String> model = new TreeMap<>();
        private final AtomicInteger steps = new AtomicInteger();
        private final String prefix;
        private final Random random;
        private final CompletableFuture<Void> end;
        private long timestamp;

        Writer(final int number)
        {
            prefix = "own" + number + "/";
            random = new Random(seed + number);
            end = CompletableFuture.runAsync(this::run, (task) -> new Thread(task, prefix).start());
        }

        private void run()
        {
            try (BelayStore store = BelayStore.connect(cluster.stores().context(STORE)))
            {
                for (; !isOver; steps.incrementAndGet())
                {
                    step(store, prefix + random.nextInt(20));
                }
            }
        }

        /** A delete that was applied twice would find nothing, and a put would have another timestamp. */
        private void step(final BelayStore store, final String key)
        {
            switch (random.nextInt(10))
            {
                case 0, 1 -> assertEquals(null != model.remove(key), store.delete(key), key);
                case 2 ->
                {
                    final Map<String, String> gone = model.subMap(key, key + Character.MAX_VALUE);
                    assertEquals(gone.size(), store.deletePrefix(bytes(key), null), key);
                    gone.clear();
                }
                case 3 -> assertHolds(random.nextBoolean() ? store.applied() : store.current());
                case 4, 5 -> counts.add(store.compute((transaction) -> count(transaction, "count" + key.length() % COUNTERS)));
                default ->
                {
                    final long before = timestamp;
                    timestamp = store.put(key, "v" + steps);
                    assertTrue(timestamp > before, key);
                    model.put(key, key + "=v" + steps + "@" + timestamp);
                }
            }
        }

        void assertHolds(final Reads reads)
        {
            assertEquals(
                List.copyOf(model.values()),
                reads.scan(Range.prefix(prefix)).stream().map((item) -> item + "@" + item.timestamp()).toList());
        }
    }

    private static String count(final Transaction transaction, final String key)
    {
        final Item item = transaction.get(key);
        transaction.put(key, Integer.toString(null == item ? 1 : Integer.parseInt(item.text()) + 1));

        return transaction.get(key).toString();
    }

    private static Stream<String> countsUpTo(final Item counter)
    {
        return IntStream.rangeClosed(1, Integer.parseInt(counter.text())).mapToObj((i) -> counter.keyText() + "=" + i);
    }

    private void startWhatIsDead(final String node)
    {
        nodes.computeIfAbsent(node, (name) -> cluster.children().belay("node", cluster.file(name).toString()));
        stores.computeIfAbsent(node, cluster.stores()::serveInChild);
    }

    private void awaitProgress()
    {
        for (final Writer writer : writers)
        {
            final int wanted = writer.steps.get() + STEPS_BETWEEN;
            Await.until("the writer makes progress", () -> writer.end.isDone() || writer.steps.get() >= wanted, cluster::log);
            writer.end.getNow(null);
        }
    }

    /** Waits until the owner has its standby and both store replicas are ready, and returns the owner. */
    private String awaitHealthy(final BelayStore store)
    {
        final List<String> owners = new ArrayList<>();
        Await.until("the cluster is healthy", () ->
        {
            final Collection<CopyStatus> copies = store.status().values();

            return 2 == copies.stream().filter((copy) -> null != copy && copy.isReady()).count() &&
                owners.addAll(Stream.of(ALPHA, BETA).filter(this::ownsOnTwoDisks).toList());
        }, () -> store.status() + cluster.log());
        awaitProgress();

        return owners.get(0);
    }

    private boolean ownsOnTwoDisks(final String node)
    {
        return nodes.get(node).output().contains("READY") && NodeStatus.read(cluster.directoryOf(node)).markets().stream()
            .filter((market) -> STORE.equals(market.name()))
            .anyMatch((market) -> market.isOwner() && 2 == market.w() && "LIVE".equals(market.state()));
    }

    @Test
    void shouldNeitherLoseNorDuplicateWhenOwnerStoreOrNodeOrBothAreKilled()
    {
        System.out.println("-Dbelay.test.seed=" + seed);
        cluster = Cluster.withDriver(directory).withStore(STORE)
            .with("belay.market.failover.after", "500ms");
        List.of(ALPHA, BETA).forEach(this::startWhatIsDead);
        final BelayStore store = cluster.stores().connect(STORE);
        IntStream.range(0, CLIENTS).mapToObj(Writer::new).forEach(writers::add);

        for (final List<Map<String, Child>> victims : List.of(List.of(stores), List.of(nodes), List.of(nodes, stores)))
        {
            final String owner = awaitHealthy(store);
            victims.forEach((processes) -> processes.remove(owner).kill());
            awaitProgress();
            startWhatIsDead(owner);
        }

        awaitHealthy(store);
        isOver = true;
        writers.forEach((writer) -> writer.end.join());

        awaitEqual(store);
        for (final String node : List.of(ALPHA, BETA))
        {
            final View copy = cluster.stores().connect(cluster.stores().context(STORE).copy(node)).current();
            writers.forEach((writer) -> writer.assertHolds(copy));
            assertEquals(
                copy.scan(Range.prefix("count")).stream().flatMap(KvKillTest::countsUpTo).sorted().toList(),
                counts.stream().sorted().toList());
        }
    }

    @AfterEach
    void stop()
    {
        isOver = true;
        writers.forEach((writer) -> writer.end.exceptionally((failure) -> null).join());
        cluster.close();
    }
}
