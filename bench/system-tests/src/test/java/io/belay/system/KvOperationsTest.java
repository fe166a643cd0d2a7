package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Failures.assertFails;
import static io.belay.fixture.Failures.throwUnchecked;
import static io.belay.fixture.StoreCalls.awaitResponses;
import static io.belay.fixture.StoreCalls.bytes;
import static io.belay.fixture.StoreCalls.statistic;
import static io.belay.fixture.StoreCalls.submit;
import static io.belay.fixture.StoreCalls.take;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.belay.fixture.SharedCluster;
import io.belay.fixture.Stores;
import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Range;
import io.belay.kv.ReplicaStatistics;
import io.belay.kv.Result;
import io.belay.kv.Statistic;
import io.belay.kv.Timestamps;
import io.belay.kv.View;
import io.belay.kv.Watch;
import io.belay.kv.wire.StoreStreams;
import io.belay.transport.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Adds, expiries, locks, pipelining and statistics. All tests share one store, and each has keys of its own. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class KvOperationsTest
{
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster();

    private Stores stores;
    private final List<Answer> answers = new ArrayList<>();
    private BelayStore store;

    @BeforeEach
    void connect()
    {
        stores = SHARED.cluster().stores();
        store = stores.connect(stores.context(SHARED.store()).answerHandler((answer) -> answers.add(answer.copy())));
    }

    @AfterEach
    void disconnect()
    {
        stores.closeClients();
    }

    @Test
    void shouldLetManyClientsReserveExactlyALimit() throws ExecutionException, InterruptedException
    {
        final byte[] limit = bytes("limit");
        assertEquals(1000, store.add(limit, 1000));
        final List<FutureTask<List<Answer>>> clients =
            Stream.generate(() -> stores.connect(SHARED.store())).limit(6).map((client) ->
            new FutureTask<>(() -> Stream.generate(() -> client.add(limit, -7, 0, Long.MAX_VALUE)).limit(30).toList())).toList();
        clients.forEach((client) -> new Thread(client).start());

        final List<Answer> all = new ArrayList<>();
        for (final FutureTask<List<Answer>> client : clients)
        {
            all.addAll(client.get());
        }

        assertEquals(LongStream.range(0, 142).map((i) -> 6 + 7 * i).boxed().toList(),
            all.stream().filter(Answer::isDone).map(Answer::sum).sorted().toList());
        assertEquals(Collections.nCopies(38, "OUT_OF_BOUNDS 6"),
            all.stream().filter((answer) -> !answer.isDone()).map((answer) -> answer.result() + " " + answer.sum()).toList());
        assertEquals("6", store.get(limit).text());
    }

    @Test
    void shouldChangeNothingIfOneAddIsRejected()
    {
        final byte[] first = bytes("rejected/a");
        final byte[] second = bytes("rejected/b");
        store.put("rejected/b", "many");
        assertFails(Result.NOT_A_NUMBER, "key 'rejected/b'", () -> store.commit(new Batch().add(first, 1).add(second, 1)));
        store.put("rejected/b", Long.toString(Long.MAX_VALUE));
        assertFails(Result.OVERFLOW, "64-bit", () -> store.add(second, 1));
        assertFails(Result.OUT_OF_BOUNDS, "whose value is 0", () -> store.transaction((writes) -> writes.add(first, -1, 0, 9)));
        assertNull(store.get(first));

        final Answer answer = store.commit(new Batch().add(first, 2).add(second, -1).add(first, 3));

        assertEquals(List.of(2L, Long.MAX_VALUE - 1, 5L), IntStream.range(0, answer.sumCount()).mapToObj(answer::sum).toList());
    }

    @Test
    void shouldShowATransactionItsOwnAddsAsTheStoreComputesThem()
    {
        final Range range = Range.prefix("own/");
        store.commit(new Batch().put("own/a", "10").put("own/b", "20").put("own/c", "30").put("own/d/1", "40"));

        final String seen = store.compute((transaction) ->
        {
            Stream.of("own/a", "own/b", "own/c", "own/d/1", "own/e").forEach((key) -> transaction.add(bytes(key), 1));
            assertEquals("11", transaction.get("own/a").text());
            transaction.put("own/b", "-5");
            transaction.delete("own/c");
            transaction.deletePrefix(bytes("own/d/"), null);
            Stream.of("own/a", "own/b", "own/c", "own/d/2").forEach((key) -> transaction.add(bytes(key), 2));

            return transaction.scan(range).toString();
        });

        assertEquals("[own/a=13, own/b=-3, own/c=2, own/d/2=2, own/e=1]", seen);
        assertEquals(seen, store.scan(range).toString());
        store.put("own/a", "007");
        assertFails(Result.NOT_A_NUMBER, "own/a", () -> store.transaction((transaction) ->
        {
            transaction.add(bytes("own/a"), 1);
            assertEquals("007", transaction.get("own/a").text());
        }));
    }

    @Test
    void shouldValidateTheReadsOfABodyThatThrowsAnErrorOrACheckedException()
    {
        final BelayStore other = stores.connect(SHARED.store());
        for (final Throwable thrown : List.of(new LinkageError("closed"), new IOException("closed")))
        {
            store.put("gate", "closed");
            assertSame(thrown, assertThrows(Throwable.class, () -> store.transaction((transaction) ->
            {
                transaction.get("gate");
                throwUnchecked(thrown);
            })));

            store.transaction((transaction) ->
            {
                if ("closed".equals(transaction.get("gate").text()))
                {
                    other.put("gate", "open");
                    throwUnchecked(thrown);
                }
            });
        }
    }

    @Test
    void shouldSetAnAbsoluteExpiryAndKeepItThroughLaterWrites()
    {
        final byte[] key = bytes("until");
        final long expiry = Timestamps.of(Instant.now().plusSeconds(3600));
        store.commit(new Batch().putUntil(key, bytes("1"), expiry));
        store.add(key, 1);
        store.transaction((transaction) -> transaction.putKeepingTtl(key, bytes(transaction.get(key).text() + "0")));
        assertEquals("20 " + expiry, store.get(key).text() + " " + store.get(key).expiry());

        final long soon = Timestamps.of(Instant.now().plusMillis(200));
        store.commit(new Batch().expireAt(key, soon));
        assertNull(store.at(soon + 1).get(key));

        store.commit(new Batch().putKeepingTtl(key, bytes("3")));
        assertEquals(0, store.get(key).expiry());
        store.commit(new Batch().putUntil(key, bytes("4"), soon));
        assertNull(store.get(key), "an expiry in the past deletes the key");
    }

    @Test
    void shouldListTheHistoryOfAKeyAndCountKeys()
    {
        final byte[] key = bytes("history/key");
        final String longValue = "x".repeat(2 * StoreStreams.PAGE_BYTES);
        store.put("history/key", "1");
        final long second = store.put("history/key", longValue);
        store.delete(key);
        store.put(key, bytes("3"), Duration.ofMillis(1));
        Await.until("the key has expired", () -> !store.exists(key));
        final Batch others = new Batch();
        IntStream.range(0, 3000).forEach((i) -> others.put("history/" + i, ""));
        store.commit(others);

        final List<String> writes =
            List.of("PUT history/key=3", "DELETE history/key", "PUT history/key=" + longValue, "PUT history/key=1");
        assertEquals(writes, history(store.current(), key));
        assertEquals(writes.subList(2, 4), history(store.at(second), key));
        assertEquals(List.of(), history(store.current(), bytes("history/none")));
        final Range range = Range.prefix("history/");
        assertEquals(List.of(3000L, 10L, 1L),
            List.of(store.count(range), store.count(range.limit(10)), store.at(second).count(range)));

        store.compact(second);
        assertEquals(writes.subList(0, 3), history(store.current(), key));
    }

    static List<String> history(final View view, final byte[] key)
    {
        final List<String> writes = new ArrayList<>();
        view.history(key, (change) -> writes.add(change.toString()));

        return writes;
    }

    @Test
    void shouldGiveEachPipelinedGetTheWritesThatWereSubmittedBeforeIt()
    {
        final byte[] key = bytes("pipelined");
        final Map<Long, Long> leastByTicket = new HashMap<>();
        final Batch add = new Batch().add(key, 1);
        for (long count = 1; count <= 1500; count++)
        {
            submit(store, () -> store.submit(add));
            leastByTicket.put(submit(store, () -> store.submitGet(key)), count);
        }

        awaitResponses(store);

        for (final Answer answer : answers)
        {
            assertTrue(answer.isDone(), answer::toString);
            if (null != answer.item())
            {
                assertTrue(Long.parseLong(answer.item().text()) >= leastByTicket.remove(answer.ticket()));
            }
        }

        assertEquals(Map.of(), leastByTicket);
        assertEquals(3000, answers.size());
    }

    @Test
    void shouldPipelineGetsOfLongAndOfMissingValues()
    {
        final byte[] value = new byte[200_000];
        new Random(1).nextBytes(value);
        store.put(bytes("get/long"), value);
        final long ticket = store.submitGet(bytes("get/long"));
        store.submitGet(bytes("get/none"));

        awaitResponses(store);

        assertEquals(List.of(Result.DONE, Result.DONE), answers.stream().map(Answer::result).toList());
        answers.forEach((answer) ->
            assertArrayEquals(ticket == answer.ticket() ? value : null, null == answer.item() ? null : answer.item().value()));
    }

    @Test
    void shouldSendWhatAnIdleClientSubmitsJustBeforeItCloses()
    {
        // On a busy machine, the replica may respond too late for one attempt.
        Await.until("the command is sent", () ->
        {
            try (BelayStore idle = stores.connect(
                stores.context(SHARED.store()).answerHandler((answer) -> answers.add(0, answer.copy()))))
            {
                idle.put("idle", "1");
                final long oldNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(600);
                Await.until("the client's timestamp is old", () -> System.nanoTime() - oldNs > 0);
                idle.submit(new Batch().put("idle", "2"));
            }

            return Result.UNKNOWN == answers.get(0).result();
        }, () -> answers);

        Await.until("it is applied", () -> "2".equals(store.get("idle").text()));
    }

    @Test
    void shouldReturnTheResultOfABlockingWriteAlthoughTheHandlerThrows()
    {
        final BelayStore failing = connectWithThrowingHandler();
        failing.submit(new Batch().put("thrown/a", "1"));

        assertEquals(5, failing.add(bytes("thrown/sum"), 5));

        assertEquals(1, answers.size());
        assertEquals("mine", assertThrows(IllegalStateException.class, () -> failing.await(0)).getMessage());
        assertEquals(1, failing.await(0));
    }

    @Test
    void shouldThrowTheExceptionOfTheHandlerFromTheBlockingReadThatDeliveredTheResponse()
    {
        final BelayStore failing = connectWithThrowingHandler();
        failing.submit(new Batch().put("thrown/read", "1"));

        final IllegalStateException thrown = assertThrows(IllegalStateException.class,
            () -> Await.until("a read delivers the response", () -> null != failing.get("thrown/read") && !answers.isEmpty()));

        assertEquals("mine", thrown.getMessage());
        assertEquals("1", failing.get("thrown/read").text());
    }

    @Test
    void shouldKeepTheExceptionOfTheHandlerWhileATransactionConflicts()
    {
        final BelayStore failing = connectWithThrowingHandler();
        failing.submit(new Batch().put("thrown/pipelined", "1"));
        failing.put("thrown/contended", "1"); // Its response follows the pipelined one, so the handler has thrown by now.
        final AtomicInteger attempts = new AtomicInteger();

        failing.transaction((transaction) ->
        {
            transaction.get("thrown/contended");
            if (1 == attempts.incrementAndGet())
            {
                store.put("thrown/contended", "changed");
            }

            transaction.put("thrown/written", "1");
        });

        assertEquals(2, attempts.get());
        assertEquals("mine", assertThrows(IllegalStateException.class, () -> failing.await(0)).getMessage());
    }

    @Test
    void shouldDeliverEveryResponseOnCloseAndLogTheFurtherExceptionsOfTheHandler()
    {
        final BelayStore failing = connectWithThrowingHandler();
        final List<Long> tickets = Stream.of("b", "c", "d").map((key) -> failing.submit(new Batch().put("thrown/" + key, "1")))
            .toList();
        final List<LogRecord> logged = new CopyOnWriteArrayList<>();
        final Logger logger = Logger.getLogger(BelayStore.class.getName());
        logger.setFilter(logged::add);
        try
        {
            assertEquals("mine", assertThrows(IllegalStateException.class, failing::close).getMessage());

            Await.until("a warning is logged", () -> logged.stream().anyMatch(
                (each) -> Level.WARNING.equals(each.getLevel()) && each.getThrown() instanceof IllegalStateException));
        }
        finally
        {
            logger.setFilter(null);
        }

        assertEquals(tickets, answers.stream().map(Answer::ticket).sorted().toList());
    }

    private BelayStore connectWithThrowingHandler()
    {
        return stores.connect(stores.context(SHARED.store()).answerHandler((answer) ->
        {
            answers.add(answer.copy());
            throw new IllegalStateException("mine");
        }));
    }

    @Test
    void shouldCountRefusalsConflictsAndReads()
    {
        final BelayStore owner = stores.connect(stores.context(SHARED.store()).copy(ALPHA));
        final List<Statistic> counters = List.of(Statistic.COMMANDS, Statistic.KEY_CONFLICTS, Statistic.REFUSED_OUT_OF_BOUNDS);
        owner.put("counted/a", "1");
        final List<Long> before = counters.stream().map((counter) -> statistic(owner, ALPHA, counter)).toList();

        owner.commit(new Batch().expect(bytes("counted/a"), 0));
        owner.add(bytes("counted/a"), 1, 0, 1);
        owner.get("counted/a");

        assertEquals(List.of(2L, 1L, 1L),
            IntStream.range(0, 3).mapToObj((i) -> statistic(owner, ALPHA, counters.get(i)) - before.get(i)).toList());
        assertTrue(statistic(owner, ALPHA, Statistic.LEASE_HITS) + statistic(owner, ALPHA, Statistic.LEASE_MISSES) > 0);
        assertEquals(4, statistic(owner, BETA, Statistic.FORMAT));
        Await.until("the prefix is reported", () ->
        {
            final ReplicaStatistics replica = owner.statistics().get(ALPHA);

            return null != replica && 1 == replica.conflictsByPrefix().getOrDefault("counted/", 0L);
        });
    }

    private void runLockRecipe(final byte[] name)
    {
        final byte[] lock = "lock/settlement".getBytes(UTF_8);
        final Answer acquired = store.commit(new Batch().expect(lock, 0).put(lock, name, Duration.ofSeconds(10)));
        if (acquired.isDone())
        {
            long token = acquired.timestamp();
            for (final String step : List.of("netting", "payments", "done"))
            {
                // The write takes effect only while the lock is held, and renews it. Its timestamp is the next token.
                final Answer answer = store.commit(
                    new Batch().expect(lock, token).expire(lock, Duration.ofSeconds(10)).put("settlement/state", step));
                if (!answer.isDone())
                {
                    throw new IllegalStateException("the lock was lost before " + step);
                }

                token = answer.timestamp();
            }

            store.commit(new Batch().expect(lock, token).delete(lock)); // Releases the lock, unless another holder has it by now.
        }
    }

    @Test
    void shouldRunTheLockRecipeOfTheGuide() throws IOException
    {
        final String recipe = Files.readString(Path.of("../../engine/docs/guides/key-value-store.md"))
            .replaceFirst("(?s).*### A lock with a fencing token.*?```java\n(.*?)```.*", "$1");
        final String indented = recipe.replaceAll("(?m)^(?=.)", " ".repeat(8));
        assertTrue(Files.readString(Path.of("src/test/java/io/belay/system/KvOperationsTest.java")).contains(indented),
            "runLockRecipe must have the code of the guide");

        store.put("lock/settlement", "ben");
        runLockRecipe(bytes("anna"));
        assertNull(store.get("settlement/state"));
        store.delete("lock/settlement");

        final Watch watch = store.watch(Range.key("lock/settlement"));
        runLockRecipe(bytes("anna"));
        assertEquals("done", store.get("settlement/state").text());
        assertEquals("[" + "PUT lock/settlement=anna, ".repeat(4) + "DELETE lock/settlement]", take(watch, 5).toString());
    }

    @Test
    void shouldFenceAHolderWhoseLockHasExpired()
    {
        final byte[] lock = bytes("lock/fenced");
        final long oldToken = store.put(lock, bytes("anna"), Duration.ofMillis(200));
        final BelayStore waiter = stores.connect(SHARED.store());
        final Batch acquire = new Batch().expect(lock, 0).put(lock, bytes("ben"), Duration.ofHours(1));
        Answer attempt = waiter.commit(acquire);
        if (!attempt.isDone())
        {
            assertEquals("[EXPIRE lock/fenced]", take(waiter.watch(Range.key(lock), attempt.timestamp()), 1).toString());
            attempt = waiter.commit(acquire);
        }

        assertTrue(attempt.isDone() && attempt.timestamp() > oldToken, attempt::toString);
        assertEquals(Result.CONFLICT, store.commit(new Batch().expect(lock, oldToken).put("fenced", "written")).result());
        final Answer renewed = store.commit(new Batch().expect(lock, oldToken).expire(lock, Duration.ofSeconds(10)));
        assertEquals(Result.CONFLICT, renewed.result());
        assertEquals(Result.CONFLICT, store.commit(new Batch().expect(lock, renewed.timestamp()).delete(lock)).result());
        assertEquals("ben", store.get(lock).text());
        assertNull(store.get("fenced"));
    }
}
