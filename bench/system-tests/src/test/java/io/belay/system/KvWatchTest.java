package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.TIMEOUT_NS;
import static io.belay.fixture.Failures.assertFails;
import static io.belay.fixture.Failures.assertRefused;
import static io.belay.fixture.StoreCalls.bytes;
import static io.belay.fixture.StoreCalls.statistic;
import static io.belay.fixture.StoreCalls.take;
import static io.belay.fixture.Threads.startAndAwaitMethod;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.belay.fixture.SharedCluster;
import io.belay.fixture.Stores;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Change;
import io.belay.kv.Range;
import io.belay.kv.Result;
import io.belay.kv.Statistic;
import io.belay.kv.StoreException;
import io.belay.kv.Timestamps;
import io.belay.kv.Watch;
import io.belay.kv.wire.StoreFormat;
import io.belay.kv.wire.StoreStreams;
import io.belay.transport.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Watches on a healthy store. All tests share one store, and each has keys of its own. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class KvWatchTest
{
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster();

    private Stores stores;
    private BelayStore store;
    private BelayStore watcher;

    @BeforeEach
    void connect()
    {
        stores = SHARED.cluster().stores();
        store = stores.connect(SHARED.store());
        watcher = stores.connect(SHARED.store());
    }

    @AfterEach
    void disconnect()
    {
        stores.closeClients();
    }

    private static void assertChanges(final Watch watch, final String... expected)
    {
        assertEquals(List.of(expected), take(watch, expected.length).stream().map(Change::toString).toList());
    }

    private static void awaitQuietUpTo(final Watch watch, final long timestamp)
    {
        Await.until("the watch has advanced", () ->
        {
            assertEquals(List.of(), watch.poll(0));

            return watch.timestamp() >= timestamp;
        });
    }

    @Test
    void shouldReturnOnlyTheChangesOfItsKeyPrefixOrRange()
    {
        store.put("select/a", "before");
        final Watch key = watcher.watch(Range.key("select/a"));
        final Watch prefix = watcher.watch(Range.prefix("select/a"));
        final Watch range = watcher.watch(Range.of("select/ab", "select/c").keysOnly());

        Stream.of("select/", "select/ab", "select/c", "select/a", "select/b").forEach((each) -> store.put(each, "1"));
        store.delete("select/a");
        store.delete("select/a");
        store.put("select/a", "");
        store.deletePrefix(bytes("select/"), null);

        assertChanges(key, "PUT select/a=1", "DELETE select/a", "PUT select/a=", "DELETE select/a");
        assertChanges(prefix,
            "PUT select/ab=1", "PUT select/a=1", "DELETE select/a", "PUT select/a=", "DELETE select/a", "DELETE select/ab");
        assertChanges(range, "PUT select/ab=", "PUT select/b=", "DELETE select/ab", "DELETE select/b");
        assertRefused(IllegalArgumentException.class, "must not have a limit", () -> watcher.watch(Range.all().limit(1)));
        assertRefused(IllegalArgumentException.class, "is not a valid timestamp", () -> watcher.watch(Range.all(), 0));
    }

    @Test
    void shouldReturnValuesThatAreLongerThanAPage()
    {
        final int page = StoreStreams.PAGE_BYTES;
        final List<Integer> lengths = List.of(1, page - 40, page, 7, 900_000, 2 * page, 0);
        final Watch watch = watcher.watch(Range.key("long"));
        final Random random = new Random(1);
        final List<byte[]> values = lengths.stream().map(byte[]::new).toList();
        values.forEach(random::nextBytes);
        final List<Long> timestamps = values.stream().map((value) -> store.put(bytes("long"), value)).toList();

        final List<Change> changes = take(watch, values.size());

        assertEquals(timestamps, changes.stream().map(Change::timestamp).toList());
        IntStream.range(0, values.size()).forEach((i) -> assertArrayEquals(values.get(i), changes.get(i).item().value()));
    }

    @Test
    void shouldReturnWholeCommandsSoThatItCanBeResumedAfterEachPoll()
    {
        final int count = 1500;
        final List<String> keys = IntStream.range(0, count).mapToObj((i) -> "whole/" + (10_000 + i)).toList();
        final Batch batch = new Batch().put(keys.get(0), "overwritten within the command");
        keys.forEach((key) -> batch.put(bytes(key), new byte[100]));
        long position = store.put("whole", "");
        final List<Long> timestamps = Stream.generate(() -> store.commit(batch).timestamp()).limit(3).toList();

        final List<Change> changes = new ArrayList<>();
        while (changes.size() < 3 * count)
        {
            try (Watch watch = watcher.watch(Range.prefix("whole/"), position))
            {
                changes.addAll(take(watch, 1));
                assertEquals(0, changes.size() % count);
                position = watch.timestamp();
            }
        }

        assertEquals(timestamps.stream().flatMap((timestamp) -> keys.stream().map((key) -> key + "@" + timestamp)).toList(),
            changes.stream().map((change) -> change.item().keyText() + "@" + change.timestamp()).toList());
    }

    @Test
    void shouldReportExpiryInIdleStore()
    {
        final Watch watch = watcher.watch(Range.key("expiring"));
        final Watch keysOnly = watcher.watch(Range.key("expiring").keysOnly());
        store.put(bytes("expiring"), bytes("1"), Duration.ofMillis(100));

        final List<Change> changes = take(watch, 2);

        assertEquals("[PUT expiring=1, EXPIRE expiring]", changes.toString());
        assertTrue(changes.get(1).timestamp() >= changes.get(0).item().expiry());
        assertNull(watcher.applied().get("expiring"));
        assertChanges(keysOnly, "PUT expiring=", "EXPIRE expiring");
    }

    @Test
    void shouldFailRatherThanSkipCompactedDelete()
    {
        final long written = store.put("late", "1");
        final long deleted = store.commit(new Batch().delete(bytes("late"))).timestamp();
        store.put("late", "2");
        store.compact(deleted);

        final Watch late = watcher.watch(Range.key("late"), written);
        assertFails(Result.COMPACTED, "the watch is too late", () -> late.poll(TIMEOUT_NS));
        assertFails(Result.COMPACTED, "Read the keys again", () -> late.poll(0));
        assertEquals(written, late.timestamp());
        assertChanges(watcher.watch(Range.key("late"), deleted), "PUT late=2");
    }

    @Test
    void shouldSurviveCompactionByAdvancingWhileRangeIsIdle()
    {
        final Watch watch = watcher.watch(Range.key("quiet"));
        store.put("busy", "1");
        final long last = store.put("busy", "2");
        awaitQuietUpTo(watch, last);
        store.compact(last);

        store.put("quiet", "1");

        assertChanges(watcher.watch(Range.key("quiet"), watch.timestamp()), "PUT quiet=1");
        assertChanges(watch, "PUT quiet=1");
    }

    @Test
    void shouldReturnNothingFromBeforeAFutureTimestamp()
    {
        final Instant now = Timestamps.instant(store.put("future", "old"));
        final long soon = Timestamps.of(now.plusMillis(500));
        final Watch watch = watcher.watch(Range.key("future"), soon);
        final List<Long> later = new ArrayList<>();
        Await.until("a write is after that timestamp", () ->
            LongStream.of(store.put("future", "new")).filter((timestamp) -> timestamp > soon).anyMatch(later::add));

        assertEquals(later, take(watch, 1).stream().map(Change::timestamp).toList());
        assertFails(Result.FUTURE, "in the future",
            () -> watcher.watch(Range.all(), Timestamps.of(now.plusSeconds(3600))).poll(TIMEOUT_NS));
    }

    @Test
    void shouldLetOneThreadWatchWhileAnotherWritesThroughTheSameClient() throws ExecutionException, InterruptedException
    {
        final Watch watch = store.watch(Range.key("shared"));
        final FutureTask<List<Change>> changes = new FutureTask<>(() -> take(watch, 200));
        startAndAwaitMethod(changes, "idle");

        final List<Long> timestamps = Stream.generate(() -> store.put("shared", "1")).limit(200).toList();

        assertEquals(timestamps, changes.get().stream().map(Change::timestamp).toList());
    }

    @Test
    void shouldEndAPollWhenTheThreadIsInterruptedOrTheWatchOrTheStoreIsClosed()
    {
        final Watch first = watcher.watch(Range.key("ended"));
        final Watch second = watcher.watch(Range.key("ended"));

        final Throwable interrupted = endPoll(first, Thread::interrupt);
        assertEquals(Result.INTERRUPTED, assertInstanceOf(StoreException.class, interrupted).result());
        store.put("ended", "1");
        assertChanges(first, "PUT ended=1");

        assertEquals("this watch is closed", endPoll(first, (thread) -> first.close()).getMessage());
        first.close();
        assertChanges(second, "PUT ended=1");

        assertEquals("this store is closed", endPoll(second, (thread) -> watcher.close()).getMessage());
        second.close();
    }

    /** Returns what a poll without a time limit throws. */
    private static Throwable endPoll(final Watch watch, final Consumer<Thread> action)
    {
        final FutureTask<List<Change>> poll = new FutureTask<>(() -> watch.poll(Long.MAX_VALUE));
        action.accept(startAndAwaitMethod(poll, "idle"));

        return assertThrows(ExecutionException.class, poll::get).getCause();
    }

    @Test
    void shouldServeOthersWhileAWatcherNeverReads()
    {
        final long start = store.put("unread", "");
        final List<Watch> watches = Stream.generate(() -> watcher.watch(Range.prefix("unread/"), start)).limit(200).toList();

        // The first page of each watch is more than the watcher's stream can hold.
        final List<Long> timestamps = Stream.generate(() -> store.put(bytes("unread/a"), new byte[20_000])).limit(50).toList();

        assertEquals(50, take(store.watch(Range.prefix("unread/"), start), 50).size());
        assertEquals(timestamps, take(watches.get(199), 50).stream().map(Change::timestamp).toList());
        store.compact(Long.MAX_VALUE);
        assertFails(Result.COMPACTED, "the watch is too late", () -> take(watches.get(0), 50));
    }

    @Test
    void shouldServeTenThousandWatchesAndOtherClientsAndForgetClosedWatches()
    {
        final long start = store.put("many", "");
        final List<Watch> watches =
            IntStream.range(0, 10_000).mapToObj((i) -> watcher.watch(Range.key("many/" + i), start)).toList();
        Await.until("the replica holds most of them", () ->
        {
            watcher.await(TimeUnit.MILLISECONDS.toNanos(100));

            return statistic(store, ALPHA, Statistic.WATCHES) > 5_000;
        });

        for (int i = 0; i < watches.size(); i += 100)
        {
            assertEquals(store.put("many/" + i, "1"), store.get("many/" + i).timestamp());
        }

        final long startNs = System.nanoTime();
        watcher.await(TIMEOUT_NS);
        assertTrue(System.nanoTime() - startNs < TIMEOUT_NS, "a change ends the wait");
        for (int i = 0; i < watches.size(); i += 100)
        {
            assertChanges(watches.get(i), "PUT many/" + i + "=1");
        }

        watches.forEach((watch) -> assertEquals(List.of(), watch.poll(0)));
        final List<Watch> more = Stream.generate(() -> watcher.watch(Range.key("many"), start))
            .limit(StoreFormat.WATCHES_MAX - watches.size()).toList();
        assertFails(Result.TOO_LARGE, "16384 open watches", () -> watcher.watch(Range.all(), start));
        Stream.concat(watches.stream(), more.stream()).forEach(Watch::close);
        watcher.watch(Range.all(), start).close();
        Await.until("the replica holds none", () -> 0 == watcher.await(0) && 0 == statistic(store, ALPHA, Statistic.WATCHES));
    }
}
