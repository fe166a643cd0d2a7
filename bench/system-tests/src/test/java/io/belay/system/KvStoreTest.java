package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.GAMMA;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Failures.assertFails;
import static io.belay.fixture.Failures.assertRefused;
import static io.belay.fixture.Failures.awaitFailure;
import static io.belay.fixture.StoreCalls.awaitEqual;
import static io.belay.fixture.StoreCalls.bytes;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.ExecutionException;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.fanout.AgentReader;
import io.belay.fanout.BelayReader;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.Commands;
import io.belay.fixture.Threads;
import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.CopyStatus;
import io.belay.kv.Item;
import io.belay.kv.Range;
import io.belay.kv.Result;
import io.belay.kv.Timestamps;
import io.belay.kv.Transaction;
import io.belay.kv.View;
import io.belay.kv.wire.StoreStreams;
import io.belay.transport.Await;
import io.belay.wake.Sleeper;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The client API of the store. All tests share one pair of nodes, and each has its own keys. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class KvStoreTest
{
    private static final String BRIEF = "brief";
    private static final String SMALL = "small";

    @TempDir
    private static Path directory;
    private static Cluster cluster;
    private final List<Answer> answers = new ArrayList<>();
    private BelayStore store;

    @BeforeAll
    static void start()
    {
        cluster = Cluster.withDriver(directory).withStores(STORE, BRIEF, SMALL)
            .with("belay.kv.brief.history", "1s").with("belay.replica.timeout", "30s");
        cluster.startAll();
    }

    @AfterAll
    static void stop()
    {
        cluster.close();
    }

    @BeforeEach
    void connect()
    {
        store = cluster.stores().connect(cluster.stores().context(STORE).answerHandler((answer) -> answers.add(answer.copy())));
    }

    @AfterEach
    void disconnect()
    {
        cluster.stores().closeClients();
    }

    private static List<String> texts(final List<Item> items)
    {
        return items.stream().map(Item::toString).toList();
    }

    private static byte[] random(final int length)
    {
        final byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);

        return bytes;
    }

    /** Writes keys, and returns them in order. */
    private List<String> fill(final String prefix, final int count, final int valueLength)
    {
        final List<String> keys = IntStream.range(0, count).mapToObj((i) -> prefix + (100_000 + i)).toList();
        final Batch batch = new Batch();
        keys.forEach((key) -> batch.put(bytes(key), Arrays.copyOf(bytes(key), valueLength)));
        assertEquals(count, store.commit(batch).count());

        return keys;
    }

    @Test
    void shouldRejectInvalidKeyOrOversizedWriteWithoutSending()
    {
        final Class<IllegalArgumentException> wrong = IllegalArgumentException.class;
        final long before = store.put("x".repeat(500), "fits");

        assertRefused(wrong, "cannot be empty", () -> store.put("", "value"));
        assertRefused(wrong, "cannot be empty", () -> store.get(""));
        assertRefused(wrong, "501 bytes is too long: the limit is 500", () -> store.delete("x".repeat(501)));
        assertRefused(wrong, "502 bytes is too long: the limit is 500", () -> store.exists(new byte[502]));
        assertRefused(wrong, "the limit is 1048576, set by belay.frame.length.max",
            () -> store.put(bytes("long"), new byte[Cluster.FRAME_LENGTH_MAX]));
        assertRefused(wrong, "1 ms to 100 years", () -> store.put(bytes("brief"), new byte[1], Duration.ZERO));
        assertRefused(wrong, "are not a valid store command", () -> store.resend(bytes("put a 1")));
        assertRefused(wrong, "are not a valid store command", () -> store.resend(new byte[0]));
        assertRefused(wrong, "is not a valid timestamp", () -> store.at(-1));
        assertRefused(wrong, "pass an Instant", () -> store.at(System.currentTimeMillis()));

        assertEquals(0, store.inFlight());
        assertNull(store.get("long"));
        assertEquals(before, store.get("x".repeat(500)).timestamp());
        store.close();
        assertRefused(IllegalStateException.class, "is closed", () -> store.get("a"));
        assertRefused(IllegalStateException.class, "is closed", () -> store.put("a", "1"));
    }

    @Test
    void shouldReportMissingDriverOrStore()
    {
        final long briefNs = TimeUnit.MILLISECONDS.toNanos(200);

        assertFails(Result.NO_DRIVER, "belay driver", () -> cluster.stores().connect(
            cluster.stores().context(STORE).aeronDirectoryName(directory.resolve("nowhere").toString())
                .connectTimeoutNs(briefNs)));
        awaitFailure(Result.NO_STORE, "with belay.kv.limit.markets in its configuration; stores here: brief, limits, small",
            () -> cluster.stores().connect(cluster.stores().context("limit").connectTimeoutNs(5 * briefNs)));
        awaitFailure(Result.NO_STORE, "no usable replica of store 'limits' at node 'gamma'",
            () -> cluster.stores().connect(cluster.stores().context(STORE).copy(GAMMA).timeoutNs(briefNs)).get("a"));
    }

    @Test
    void shouldPutGetAndDeleteAndKeepHistory()
    {
        final long first = store.put("one/a", "1");
        final long second = store.put("one/a", "");
        // This view includes the whole millisecond, so the delete must not be sent before the read has ended.
        assertEquals("", store.at(Timestamps.instant(second)).get("one/a").text());
        assertTrue(store.exists("one/a"));
        assertTrue(store.delete("one/a"));
        assertFalse(store.delete("one/a"));

        assertFalse(store.exists("one/a"));
        assertNull(store.at(first - 1).get("one/a"));
        assertEquals("1", store.at(second - 1).get("one/a").text());
        assertEquals(first, store.at(first).get("one/a").timestamp());
        assertEquals("", store.at(second).get("one/a").text());
        assertEquals(second, store.at(second).newestTimestamp(bytes("one/a")));
        assertTrue(store.current().newestTimestamp(bytes("one/a")) > second);
        assertEquals(0, store.current().newestTimestamp(bytes("one/never")));
        assertEquals(-1, store.applied().get(bytes("one/a"), new ExpandableArrayBuffer()));
    }

    @Test
    void shouldScanManyPagesInBothDirectionsAsOfOneTimestamp()
    {
        final List<String> keys = fill("scan/", 5000, 100);
        final List<String> falling = keys.stream().sorted(Comparator.reverseOrder()).toList();
        final Range all = Range.prefix("scan/");
        final Function<List<Item>, List<String>> keysOf = (items) -> items.stream().map(Item::keyText).toList();

        assertEquals(falling, keysOf.apply(store.reverseScan(all)));
        assertEquals(keys.subList(0, 1234), keysOf.apply(store.scan(all.limit(1234))));
        assertEquals(falling.subList(0, 2049), keysOf.apply(store.reverseScan(all.limit(2049).keysOnly())));
        assertEquals(List.of("scan/100007=", "scan/100008="), texts(store.scan(Range.of(keys.get(7), keys.get(9)).keysOnly())));
        assertEquals(List.of(), store.scan(all.limit(0)));
        assertEquals(List.of(), store.scan(Range.of(keys.get(9), keys.get(7))));
        assertEquals(List.of(), store.reverseScan(Range.of(keys.get(9), keys.get(7))));

        final List<Item> seen = new ArrayList<>();
        store.scan(all, (item) -> seen.add(item) &&
            (seen.size() > 1 || 4999 == store.deletePrefix(bytes("scan/"), bytes("scan/102500"))));
        assertEquals(keys, keysOf.apply(seen));
        seen.forEach((item) -> assertArrayEquals(Arrays.copyOf(item.key(), 100), item.value()));
        assertEquals(List.of("scan/102500"), keysOf.apply(store.scan(all)), "behind pages without a value");
        assertEquals(List.of("scan/102500"), keysOf.apply(store.reverseScan(all.limit(1))));
    }

    @Test
    void shouldCarryValuesOfEachLength()
    {
        final int page = StoreStreams.PAGE_BYTES;
        final List<Integer> lengths = List.of(0, 1, page - 60, page - 30, page, 2 * page, 7, Cluster.FRAME_LENGTH_MAX - 200, 9);
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        for (int i = 0; i < lengths.size(); i++)
        {
            final byte[] value = random(lengths.get(i));
            store.put(bytes("length/" + i), value);

            assertArrayEquals(value, store.get("length/" + i).value());
            assertEquals(value.length, store.applied().get(bytes("length/" + i), buffer));
            assertArrayEquals(value, Arrays.copyOf(buffer.byteArray(), value.length));
        }

        final List<Item> rising = store.scan(Range.prefix("length/"));
        final List<Item> falling = store.reverseScan(Range.prefix("length/"));
        for (int i = 0; i < lengths.size(); i++)
        {
            assertArrayEquals(random(lengths.get(i)), rising.get(i).value());
            assertArrayEquals(random(lengths.get(i)), falling.get(lengths.size() - 1 - i).value());
        }
    }

    @Test
    void shouldExpireKeyInIdleStore()
    {
        store.put(bytes("ttl/kept"), bytes("1"), Duration.ofHours(1));
        store.put("ttl/later", "2");
        assertTrue(store.expire(bytes("ttl/kept"), null));
        assertTrue(store.expire(bytes("ttl/later"), Duration.ofMillis(200)));
        assertFalse(store.expire(bytes("ttl/none"), Duration.ofMillis(200)));
        final long written = store.put(bytes("ttl/soon"), bytes("3"), Duration.ofMillis(300));
        final long expiry = store.at(written).get("ttl/soon").expiry();
        assertEquals(Timestamps.instant(written).plusMillis(300), Timestamps.instant(expiry));

        Await.until("it has expired", () -> !store.applied().exists("ttl/soon"));

        assertEquals(List.of("ttl/kept=1"), texts(store.applied().scan(Range.prefix("ttl/"))));
        assertEquals(0, store.get("ttl/kept").expiry());
        assertTrue(store.at(expiry - 1).exists("ttl/soon"));
        assertFalse(store.at(expiry).exists("ttl/soon"));
        assertFalse(store.expire(bytes("ttl/soon"), null));
    }

    @Test
    void shouldDeleteLargePrefixInSeveralCommands()
    {
        IntStream.range(0, 6).forEach((i) -> fill("pieces/" + i + "/", 8, 100_000));
        assertFails(Result.TOO_LARGE, "Split the command", () -> store.commit(new Batch().deletePrefix(bytes("pieces/"), null)));

        assertEquals(40, store.deletePrefix(bytes("pieces/"), bytes("pieces/4/")));

        assertEquals(8, store.scan(Range.prefix("pieces/4/").keysOnly()).size());
        assertEquals(0, store.deletePrefix(bytes("pieces/4/1"), bytes("pieces/")));
        assertRefused(IllegalArgumentException.class, "must begin with", () -> store.deletePrefix(bytes("pieces/"), bytes("4/")));
        assertEquals(8, store.deletePrefix(bytes("pieces/"), null));
        store.compact(Long.MAX_VALUE);
    }

    @Test
    void shouldApplyBatchAtomically()
    {
        final long version = store.put("batch/a", "1");

        final Answer refused = store.commit(new Batch().put("batch/b", "2").expect(bytes("batch/a"), 0));
        assertEquals(Result.CONFLICT, refused.result());
        assertArrayEquals(bytes("batch/a"), refused.key());
        assertFalse(store.exists("batch/b"));

        final Answer done = store.commit(new Batch().expect(bytes("batch/a"), version).expect(bytes("batch/b"), 0)
            .put("batch/b", "2").put("batch/b", "3").delete(bytes("batch/a")).delete(bytes("batch/none")));
        assertEquals(3, done.count());
        assertEquals(List.of("batch/b=3"), texts(store.at(done.timestamp()).scan(Range.prefix("batch/"))));
        assertEquals(List.of("batch/a=1"), texts(store.at(done.timestamp() - 1).scan(Range.prefix("batch/"))));
        assertTrue(store.commit(new Batch()).isDone());
    }

    @Test
    void shouldAnswerEachSubmittedBatchOnce()
    {
        final List<Long> tickets = new ArrayList<>();
        final Batch batch = new Batch();
        while (answers.size() < 3000)
        {
            final long ticket = tickets.size() < 3000 ?
                store.submit(batch.clear().put("submit/" + tickets.size(), "1")) : BelayStore.TRY_LATER;
            if (BelayStore.TRY_LATER == ticket)
            {
                assertTrue(store.await(Cluster.TIMEOUT_NS) > 0);
            }
            else
            {
                tickets.add(ticket);
            }
        }

        assertEquals(tickets, answers.stream().filter(Answer::isDone).map(Answer::ticket).sorted().toList());
        assertEquals(0, store.inFlight());
        assertEquals(3000, store.scan(Range.prefix("submit/")).size());
    }

    @Test
    void shouldEndAWaitOnceWhenWokenAndExplainASubmittedFailure()
    {
        store.wakeUp();
        assertEquals(0, store.await(Long.MAX_VALUE));

        store.put("woken/text", "no number");
        store.submit(new Batch().add(bytes("woken/text"), 1));
        assertEquals(1, store.await(Long.MAX_VALUE));
        assertTrue(store.explain(answers.get(0)).contains("adds to key 'woken/text'"));
    }

    @Test
    void shouldRouteResponsesToEachThreadSharingClient()
    {
        final ExecutorService threads = Executors.newCachedThreadPool();
        try
        {
            IntStream.range(0, 4).mapToObj((i) -> CompletableFuture.runAsync(() -> writeAndRead("shared/" + i), threads)).toList()
                .forEach(CompletableFuture::join);
        }
        finally
        {
            threads.shutdown();
        }

        assertEquals(4 * 40, store.get("shared/count").value().length);
    }

    @Test
    void shouldLetOtherThreadsSubmitAndCloseWhileOneAwaitsForEver() throws ExecutionException, InterruptedException
    {
        final BelayStore shared = cluster.stores().connect(STORE);
        final FutureTask<Integer> first = awaitForEver(shared);
        shared.put("awaited", "0");
        assertFalse(first.isDone(), "the answer to a blocking call ends no other thread's wait");
        shared.submit(new Batch().put("awaited", "1"));
        Await.until("it has the answer", first::isDone);
        assertEquals(1, first.get());
        assertEquals("1", shared.get("awaited").text());

        final FutureTask<Integer> second = awaitForEver(shared);
        shared.put("awaited", "2");
        assertFalse(second.isDone(), "the answer to a blocking call ends no other thread's wait");
        shared.close();
        Await.until("the close ends its wait", second::isDone);
        assertEquals(0, second.get());
    }

    /** Returns once the thread idles inside {@code await}: a call that begins after a close would throw. */
    private static FutureTask<Integer> awaitForEver(final BelayStore shared)
    {
        final FutureTask<Integer> task = new FutureTask<>(() -> shared.await(Long.MAX_VALUE));
        Threads.startAndAwaitMethod(task, "idle");

        return task;
    }

    private void writeAndRead(final String key)
    {
        for (int i = 0; i < 40; i++)
        {
            final long written = store.put(key, key + i);
            assertEquals(List.of(key + '=' + key + i), texts(store.applied().scan(Range.prefix(key))));
            assertEquals(written, store.get(key).timestamp());
            store.transaction((writes) -> writes.put(bytes("shared/count"),
                new byte[writes.exists("shared/count") ? writes.get("shared/count").value().length + 1 : 1]));
        }
    }

    @Test
    void shouldSendWhatWasSubmittedInItsOrderAlsoWhenItIsClosed()
    {
        final List<String> keys = List.of("closed/a", "closed/b", "closed/c");
        try (BelayStore leaving = cluster.stores().connect(STORE))
        {
            keys.forEach((key) -> leaving.submit(new Batch().put(key, "1")));
        }

        Await.until("they are applied", () -> store.exists("closed/c"));
        final long first = store.get("closed/a").timestamp();
        assertEquals(List.of(first, first + 1, first + 2), keys.stream().map((key) -> store.get(key).timestamp()).toList());
    }

    @Test
    void shouldShowOwnAndOtherClientsWritesToReaderAtStandby()
    {
        final BelayStore standby = cluster.stores().connect(cluster.stores().context(STORE).copy(BETA));
        for (int i = 0; i < 3; i++)
        {
            store.put("standby", "current " + i);
            assertEquals("current " + i, standby.get("standby").text());
            assertEquals("at " + i, standby.at(store.put("standby", "at " + i)).get("standby").text());
            standby.put("standby", "own " + i);
            assertEquals("own " + i, standby.applied().get("standby").text());
        }
    }

    @Test
    void shouldWaitForNearFutureTimestampAndRejectDistantOrCompactedOne()
    {
        final long old = store.put("time", "old");
        final long now = store.put("time", "new");
        final View pinned = store.at(old);
        final Instant time = Timestamps.instant(now);

        assertFails(Result.FUTURE, "in the future: its clock is at", () ->
            store.at(Timestamps.of(time.plusSeconds(3600))).get("time"));
        assertFails(Result.FUTURE, "in the future: its clock is at", () -> store.at(Long.MAX_VALUE).get("time"));
        final long soon = Timestamps.of(Instant.now().plusMillis(300));
        assertEquals("new", store.at(soon).get("time").text());
        assertTrue(store.put("time", "later") > soon);

        assertEquals("old", pinned.get("time").text());
        assertEquals(now, store.compact(now).timestamp());
        assertFails(Result.COMPACTED, "belay.kv.NAME.history", () -> pinned.get("time"));
        assertFails(Result.COMPACTED, "is compacted", () -> store.at(now - 1).scan(Range.all()));
        assertEquals("new", store.at(now).get("time").text());
        assertEquals(now, store.compact(old).timestamp());
    }

    @Test
    void shouldCompactIdleStoreAutomaticallyAfterHistoryWindow()
    {
        final BelayStore brief = cluster.stores().connect(BRIEF);
        final long first = brief.put("a", "1");
        brief.put("a", "2");
        brief.put("b", "3");
        brief.delete("b");

        Await.until("old versions are gone", () -> 0 == awaitEqual(brief).oldVersions(), brief::status);

        final CopyStatus status = awaitEqual(brief);
        assertFalse(Timestamps.instant(status.compacted()).plusSeconds(1).isAfter(Timestamps.instant(status.timestamp())));
        assertFails(Result.COMPACTED, "is compacted", () -> brief.at(first).get("a"));
        assertEquals(List.of("a=2"), texts(brief.scan(Range.all())));
    }

    @Test
    void shouldMergeOwnWritesIntoTheReadsOfATransaction()
    {
        final long seed = Long.getLong("belay.test.seed", 1);
        final Random random = new Random(seed);
        final NavigableMap<String, String> model = new TreeMap<>();
        for (int round = 0; round < 60; round++)
        {
            final long steps = random.nextLong();
            final NavigableMap<String, String> after = store.compute((transaction) ->
            {
                final NavigableMap<String, String> own = new TreeMap<>(model);
                final Random again = new Random(steps);
                IntStream.range(0, 20).forEach((i) -> step(transaction, own, again, "seed " + seed));

                return own;
            });
            model.clear();
            model.putAll(after);

            assertEquals(model.entrySet().toString(), store.scan(Range.prefix("model/")).toString(), "seed " + seed);
        }
    }

    private static void step(
        final Transaction transaction, final NavigableMap<String, String> model, final Random random, final String seed)
    {
        final String group = "model/" + random.nextInt(4);
        final String key = group + random.nextInt(6);
        switch (random.nextInt(16))
        {
            case 0 ->
            {
                transaction.deletePrefix(bytes(group), bytes(key));
                model.keySet().removeIf((each) -> each.startsWith(group) && !each.equals(key));
            }
            case 1, 2 ->
            {
                transaction.delete(key);
                model.remove(key);
            }
            case 3, 4 -> assertEquals(model.get(key), transaction.exists(key) ? transaction.get(key).text() : null, seed);
            case 5, 6, 7, 8, 9 ->
            {
                final String end = "model/" + random.nextInt(5);
                final int limit = random.nextInt(12);
                final boolean isReverse = random.nextBoolean();
                final Range range = Range.of(key, end).limit(limit);
                assertEquals(
                    (isReverse ? model.descendingMap() : model).entrySet().stream()
                        .filter((each) -> each.getKey().compareTo(key) >= 0 && each.getKey().compareTo(end) < 0)
                        .limit(limit).map(Object::toString).toList(),
                    texts(isReverse ? transaction.reverseScan(range) : transaction.scan(range)), seed);
            }
            default ->
            {
                model.put(key, "v" + random.nextInt(1000));
                transaction.put(key, model.get(key));
            }
        }
    }

    /** Returns how often a body runs if another client writes at the end of its first attempt. */
    private int attempts(final Consumer<Transaction> body, final Consumer<BelayStore> rival)
    {
        final BelayStore other = cluster.stores().connect(STORE);
        final AtomicInteger count = new AtomicInteger();
        store.transaction((transaction) ->
        {
            body.accept(transaction);
            if (1 == count.incrementAndGet())
            {
                rival.accept(other);
            }
        });

        return count.get();
    }

    @Test
    void shouldRetryOnPhantomButNotOnKeyOutsideReadRange()
    {
        store.commit(new Batch().put("phantom/2", "").put("phantom/4", "").put("phantom/6", ""));
        final Range range = Range.prefix("phantom/");
        final Consumer<Transaction> count = (transaction) -> transaction.put("phantoms", "" + transaction.scan(range).size());

        assertEquals(2, attempts(count, (other) -> other.put("phantom/9", "")));
        assertEquals("4", store.get("phantoms").text());
        assertEquals(2, attempts(count, (other) -> other.delete("phantom/9")));
        assertEquals("3", store.get("phantoms").text());
        assertEquals(1, attempts((reads) -> reads.scan(range.limit(2)), (other) -> other.put("phantom/5", "")));
        assertEquals(2, attempts((reads) -> reads.scan(range.limit(2)), (other) -> other.put("phantom/4", "")));
        assertEquals(1, attempts((reads) -> reads.reverseScan(range.limit(1)), (other) -> other.delete("phantom/5")));
        assertEquals(2, attempts((reads) -> reads.reverseScan(range.limit(1)), (other) -> other.put("phantom/7", "")));
        assertEquals(1, attempts((transaction) -> transaction.put("phantom/2", "blind"), (other) -> other.put("phantom/2", "")));
        assertEquals(2, attempts(count, (other) -> other.compact(Long.MAX_VALUE)));
    }

    @Test
    void shouldPreventWriteSkew()
    {
        store.commit(new Batch().put("duty/ann", "").put("duty/bob", ""));
        final Function<String, Consumer<Transaction>> leave = (who) -> (transaction) ->
        {
            if (transaction.exists("duty/ann") && transaction.exists("duty/bob"))
            {
                transaction.delete(who);
            }
        };

        assertEquals(2, attempts(leave.apply("duty/ann"), (other) -> other.transaction(leave.apply("duty/bob"))));
        assertEquals(List.of("duty/ann="), texts(store.scan(Range.prefix("duty/"))));
    }

    @Test
    void shouldPropagateTransactionExceptionUnlessReadsWereStale()
    {
        final BelayStore other = cluster.stores().connect(STORE);
        final List<Transaction> attempts = new ArrayList<>();
        final Consumer<Transaction> withdraw = (transaction) ->
        {
            attempts.add(transaction);
            transaction.put("funds/taken", "by attempt " + attempts.size());
            if (!transaction.exists("funds/free"))
            {
                if (2 == attempts.size())
                {
                    other.put("funds/free", "5");
                }

                throw new ArithmeticException("no funds");
            }
        };

        assertRefused(ArithmeticException.class, "no funds", () -> store.transaction(withdraw));
        assertFalse(store.exists("funds/taken"));
        store.transaction(withdraw);
        assertEquals("by attempt 3", store.get("funds/taken").text());
        assertRefused(IllegalStateException.class, "has ended", () -> attempts.get(2).put("funds/late", ""));
    }

    @Test
    void shouldShowEarlierWritesToReadOnlyTransaction()
    {
        final BelayStore standby = cluster.stores().connect(cluster.stores().context(STORE).copy(BETA));
        for (int i = 0; i < 3; i++)
        {
            final long written = store.put("only/read", "" + i);

            assertEquals(List.of("only/read=" + i), texts(standby.compute((reads) -> reads.scan(Range.prefix("only/")))));
            assertTrue(standby.transaction((reads) -> reads.get("only/read")) >= written);
        }
    }

    @Test
    void shouldRefuseOnlyGrowthWhenFullAndAcceptPutsAfterDelete()
    {
        final BelayStore small = cluster.stores().connect(SMALL);
        final byte[] value = random(500_000);

        assertFails(Result.FULL, "raise belay.kv.small.size",
            () -> IntStream.range(0, 40).forEach((i) -> small.put(bytes("key" + i), value)));
        final long keys = awaitEqual(small).keys();
        assertTrue(keys >= 30, () -> keys + " keys");
        cluster.awaitLog("% full. At 100 % it rejects writes");
        Await.until("people are shown it", () -> String.valueOf(small.status()).contains("% full"), small::status);
        assertFails(Result.FULL, "accepts only deletes", () -> small.transaction((writes) -> writes.put(bytes("more"), value)));

        small.put(bytes("key1"), random(499_999));
        assertTrue(small.delete("key0"));
        small.put(bytes("more"), value);
        assertEquals(keys, awaitEqual(small).keys());

        assertEquals(keys, small.deletePrefix(new byte[0], null));
        // A client that switches replicas on a busy machine repeats a step, and the repetition finds nothing to count.
        assertTrue(cluster.stores().connect(cluster.stores().context(SMALL).copy(ALPHA)).compact(Long.MAX_VALUE).count() > 0);
        final CopyStatus emptied = awaitEqual(small);
        assertEquals(List.of(0L, 0L), List.of(emptied.keys(), emptied.oldVersions()));
    }

    @Test
    void shouldSkipAndReportNonStoreFrame()
    {
        store.put("foreign", "before");
        final Outcome order = cluster.connect(ALPHA).market(STORE).appendAndAwait(new UnsafeBuffer(bytes("buy 5")), 0, 5);
        store.put("foreign", "after");

        final CopyStatus status = awaitEqual(store);
        assertEquals(List.of(1L, order.txid()), List.of(status.foreignCount(), status.foreignTxid()));
        cluster.awaitLog("beta: store limits: skipping frames that are not store commands, 1 so far");
        Await.until("people are shown it", () -> Commands.belay("kv", "status", "--store", STORE, "--config", cluster.file(ALPHA))
            .out().contains("skipped frames that are not store commands: 1, the last at txid " + order.txid()));
    }

    /** Starts {@link KvProgram} with only the client's modules and the given third-party jars. */
    private static Child program(final String jars) throws URISyntaxException
    {
        final String ofClient = ".*[/-](client|transport|wake|support|sbe-schemas|media-driver)" +
            "(/target/classes/?|-[0-9][^/]*\\.jar)|.*/(" + jars + ")-[^/]*\\.jar";
        final String classPath = Stream.of(Child.classPath().split(File.pathSeparator))
            .filter((place) -> place.matches(ofClient)).collect(Collectors.joining(File.pathSeparator)) +
            File.pathSeparator + Path.of(KvProgram.class.getProtectionDomain().getCodeSource().getLocation().toURI());

        return Child.start(
            Child.javaOn(classPath, KvProgram.class.getName(), cluster.aeronDirectory(), STORE).redirectErrorStream(true));
    }

    @Test
    void shouldNeedNeitherLmdbNorChronicleAndAllocateNothingForAWriteOrARead() throws URISyntaxException
    {
        try (Child lacking = program("aeron-all"); Child program = program("aeron-all|commons-codec"))
        {
            assertEquals(1, lacking.awaitExit(), lacking::output);
            assertTrue(lacking.output().contains("NoClassDefFoundError"), lacking::output);
            assertEquals(0, program.awaitExit(), program::output);
            assertEquals("put 0\nget 0\nadd 0\nsubmit 0\nprogram=keys 1", program.output());
        }
    }

    /** After an idle period, each sleep lasts 20 ms. */
    @Test
    void shouldReportTheTimestampsOfViewsAndTransactions()
    {
        final long written = store.put("clock/a", "1");
        assertTrue(store.applied().timestamp() >= written);
        assertTrue(cluster.stores().connect(cluster.stores().context(STORE).copy(BETA)).current().timestamp() >= written);

        final List<Long> starts = new ArrayList<>();
        final long committed = store.transaction((transaction) ->
        {
            starts.add(transaction.timestamp());
            transaction.put("clock/a", "2");
        });

        assertTrue(written <= starts.get(0) && starts.get(0) < committed, starts::toString);
    }

    @Test
    void shouldReportTheTxidOfAWriteButNotOfARejection()
    {
        final long before = store.status().get(ALPHA).txid();
        final Answer answer = store.commit(new Batch().put("txid/a", "1"));

        assertTrue(before < answer.txid() && answer.txid() <= store.status().get(ALPHA).txid(), () -> "txid " + answer.txid());
        assertEquals(0, store.commit(new Batch().expect(bytes("txid/a"), 0).put("txid/a", "2")).txid());
    }

    @Test
    void shouldWakeAgentReaderOnlyForItsMarketDespiteOtherReaders()
    {
        final BelayStore small = cluster.stores().connect(SMALL);
        final BelayReader.Context context = new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).node(ALPHA);
        final Market orders = cluster.connect(ALPHA).market(BTC);
        try (Sleeper sleeper = Sleeper.ofAgent(Path.of(cluster.aeronDirectory()));
            BelayReader other = BelayReader.connect(context.markets(BTC));
            AgentReader reader = new AgentReader(context.markets(BTC), sleeper))
        {
            Await.until("it is woken", () -> isWoken(sleeper, () -> orders.appendAndAwait(new UnsafeBuffer(new byte[8]), 0, 8)));
            Await.until("it reads", () -> reader.poll((frame) -> {}, 10) > 0);
            Await.until("the other one reads", () -> other.poll((frame) -> {}, 10) > 0);
            // Routes are hashed, so in about one run in a thousand a market shares its route with a stream of that write.
            Await.until("the thread stays asleep", () -> Stream.of(BTC, STORE).anyMatch(
                (market) -> !isReaderWoken(context.markets(market), () -> small.delete("absent"))));
        }
    }

    private static boolean isReaderWoken(final BelayReader.Context context, final Runnable write)
    {
        try (Sleeper sleeper = Sleeper.ofAgent(Path.of(cluster.aeronDirectory()));
            AgentReader reader = new AgentReader(context, sleeper))
        {
            assertEquals(ALPHA, reader.nodeName());

            return isWoken(sleeper, write);
        }
    }

    private static boolean isWoken(final Sleeper sleeper, final Runnable write)
    {
        Await.until("it sleeps", () -> IntStream.range(0, 3).allMatch((i) -> isAsleep(sleeper)));
        write.run();

        return !isAsleep(sleeper);
    }

    private static boolean isAsleep(final Sleeper sleeper)
    {
        final long startNs = System.nanoTime();
        sleeper.idle();

        return System.nanoTime() - startNs > TimeUnit.MILLISECONDS.toNanos(15);
    }
}
