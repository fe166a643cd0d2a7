package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Failures.assertFails;
import static io.belay.fixture.Failures.assertRefused;
import static io.belay.fixture.StoreCalls.awaitEqual;
import static io.belay.fixture.StoreCalls.awaitResponses;
import static io.belay.fixture.StoreCalls.bytes;
import static io.belay.fixture.StoreCalls.statistic;
import static io.belay.fixture.StoreCalls.submit;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.belay.fixture.Cluster;
import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.CopyStatus;
import io.belay.kv.Pin;
import io.belay.kv.Range;
import io.belay.kv.Result;
import io.belay.kv.Statistic;
import io.belay.kv.StoreException;
import io.belay.kv.Timestamps;
import io.belay.kv.View;
import io.belay.kv.wire.StoreStreams;
import io.belay.transport.Await;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Pins, and what a store's history may and may not cost. All tests share one pair of nodes. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class KvCompactionTest
{
    private static final String ORDERS = "orders";
    private static final String POSITIONS = "positions";
    private static final String QUIET = "quiet";
    private static final Duration QUIET_HISTORY = Duration.ofSeconds(3);

    @TempDir
    private static Path directory;
    private static Cluster cluster;

    @BeforeAll
    static void start()
    {
        cluster = Cluster.withDriver(directory).withStores(STORE, ORDERS, POSITIONS, QUIET)
            .with("belay.kv.orders.size", "256m").with("belay.kv.quiet.history", QUIET_HISTORY.toSeconds() + "s")
            .with("belay.replica.timeout", "30s");
        cluster.startAll();
    }

    @AfterAll
    static void stop()
    {
        cluster.close();
    }

    @AfterEach
    void disconnect()
    {
        cluster.stores().closeClients();
    }

    private static void awaitElapsed(final long sinceNs, final long ms)
    {
        Await.until(ms + " ms have passed", () -> System.nanoTime() - sinceNs > TimeUnit.MILLISECONDS.toNanos(ms));
    }

    private static void awaitNoPins(final BelayStore store)
    {
        Await.until("no pin is left", () -> 0 == statistic(store, ALPHA, Statistic.PINS));
    }

    @Test
    void shouldKeepAViewReadableUntilItsPinIsClosed()
    {
        final BelayStore store = cluster.stores().connect(STORE);
        final View view = store.at(store.put("pinned", "1"));
        store.put("pinned", "2");
        assertRefused(IllegalArgumentException.class, "1 s to 1 day", () -> view.pin(Duration.ofDays(2)));

        final Pin pin = view.pin(Duration.ofHours(1));
        assertTrue(cluster.stores().connect(STORE).compact(Long.MAX_VALUE).timestamp() < pin.timestamp());
        assertEquals("1", view.get("pinned").text());
        assertEquals("1",
            cluster.stores().connect(cluster.stores().context(STORE).copy(BETA)).at(pin.timestamp()).get("pinned").text());

        pin.close();
        pin.close();
        store.compact(Long.MAX_VALUE);
        assertFails(Result.COMPACTED, "is compacted", () -> view.get("pinned"));
        assertFails(Result.COMPACTED, "is compacted", () -> view.pin(Duration.ofHours(1)));
        assertRefused(IllegalStateException.class, "is closed", pin::renew);
    }

    @Test
    void shouldReleaseAPinOnAnInterruptedThread()
    {
        final BelayStore store = cluster.stores().connect(STORE);
        final Pin pin = store.current().pin(Duration.ofDays(1));

        Thread.currentThread().interrupt();
        pin.close();

        assertTrue(Thread.interrupted());
        awaitNoPins(store);
    }

    @Test
    void shouldRenewAPinWhileItsViewIsReadAndThenLetItExpire()
    {
        final BelayStore store = cluster.stores().connect(STORE);
        final View view = store.at(store.put("renewed", "1"));
        store.put("renewed", "2");
        final Pin pin = view.pin(Duration.ofSeconds(3));
        final long sinceNs = System.nanoTime();

        Await.until("the first duration has passed", () -> "1".equals(view.get("renewed").text()) &&
            System.nanoTime() - sinceNs > TimeUnit.MILLISECONDS.toNanos(3100));
        assertTrue(store.compact(Long.MAX_VALUE).timestamp() < pin.timestamp());
        assertEquals(0, store.inFlight());

        awaitNoPins(store);
        store.compact(Long.MAX_VALUE);
        assertFails(Result.COMPACTED, "cannot be pinned", pin::renew);
    }

    @Test
    void shouldPinALongScanUntilItEnds()
    {
        final BelayStore store = cluster.stores().connect(STORE);
        final BelayStore other = cluster.stores().connect(STORE);
        final Batch batch = new Batch();
        IntStream.range(0, 4).forEach((i) -> batch.put(bytes("scan/" + i), new byte[StoreStreams.PAGE_BYTES * 2 / 3]));
        store.commit(batch);
        final List<String> keys = new ArrayList<>();

        store.scan(Range.prefix("scan/"), (item) ->
        {
            if (keys.isEmpty())
            {
                awaitElapsed(System.nanoTime(), 1000);
            }
            else if (1 == keys.size())
            {
                Await.until("the scan has a pin", () -> 1 == statistic(other, ALPHA, Statistic.PINS));
                other.deletePrefix(bytes("scan/"), null);
                other.compact(Long.MAX_VALUE);
            }

            return keys.add(item.keyText());
        });

        assertEquals(List.of("scan/0", "scan/1", "scan/2", "scan/3"), keys);
        final long endNs = System.nanoTime();
        awaitNoPins(other);
        assertTrue(System.nanoTime() - endNs < TimeUnit.SECONDS.toNanos(50), "the pin was released, and has not just expired");
    }

    @Test
    void shouldShortenItsHistoryAndOverrideAPinRatherThanRefuseOverwrites()
    {
        final Map<Result, Integer> results = new TreeMap<>();
        final BelayStore store =
            cluster.stores().connect(
                cluster.stores().context(POSITIONS).answerHandler((answer) -> results.merge(answer.result(), 1, Integer::sum)));
        final View view = store.current();
        final Batch batch = new Batch();
        final byte[] value = new byte[1000];

        try (Pin pin = view.pin(Duration.ofDays(1)))
        {
            // These are twice the capacity.
            IntStream.range(0, 30_000)
                .forEach((i) -> submit(store, () -> store.submit(batch.clear().put(bytes("position/" + i % 1000), value))));
            awaitResponses(store);

            assertEquals(Map.of(Result.DONE, 30_000), results);
            assertFails(Result.COMPACTED, "is compacted", () -> view.get("position/0"));
            assertFails(Result.COMPACTED, "cannot be pinned", pin::renew);
        }

        final CopyStatus status = awaitEqual(store);
        assertTrue(1000 == status.keys() && status.usedBytes() <= status.capacity(), status::toString);
        assertTrue(statistic(store, ALPHA, Statistic.EFFECTIVE_HISTORY_MS) < statistic(store, ALPHA, Statistic.HISTORY_MS));
        cluster.awaitLog("store positions: has shortened its history");
    }

    @Test
    void shouldLetATransactionScanARangeOfManyDeletedKeys()
    {
        final BelayStore store = cluster.stores().connect(ORDERS);
        final long first = store.put("order/2000000", "1");
        for (int round = 0; round < 11; round++)
        {
            final Batch opened = new Batch();
            final Batch filled = new Batch();
            IntStream.range(round * 10_000, (round + 1) * 10_000).mapToObj((i) -> bytes("order/" + (1_000_000 + i)))
                .forEach((key) ->
                {
                    opened.put(key, new byte[1]);
                    filled.delete(key);
                });
            store.commit(opened);
            store.commit(filled);
        }

        store.transaction((transaction) -> transaction.delete(transaction.scan(Range.prefix("order/").limit(1)).get(0).key()));

        assertNull(store.get("order/2000000"));
        assertTrue(store.at(first).exists("order/2000000"), "the tombstones were not compacted");
    }

    @Test
    void shouldResolveWriteToIdleStoreThroughoutHistoryWindow()
    {
        final List<Answer> answers = new ArrayList<>();
        final BelayStore writer =
            cluster.stores().connect(cluster.stores().context(QUIET).answerHandler((answer) -> answers.add(answer.copy())));
        final BelayStore store = cluster.stores().connect(QUIET);
        Await.until("the store has been quiet for longer than its history", () ->
            Timestamps.instant(store.applied().timestamp()).plus(QUIET_HISTORY).plusSeconds(1).isBefore(Instant.now()));
        final long sinceNs = System.nanoTime();
        writer.submit(new Batch().add(bytes("limit"), 100));
        writer.close();
        assertEquals(Result.UNKNOWN, answers.get(0).result());

        awaitElapsed(sinceNs, QUIET_HISTORY.toMillis() / 2);
        try
        {
            assertEquals(100, store.resend(answers.get(0).command()).sum());
        }
        catch (final StoreException ex)
        {
            assertTrue(System.nanoTime() - sinceNs >= QUIET_HISTORY.toNanos(), ex::toString);
        }

        assertEquals("100", store.get("limit").text());
    }
}
