package io.belay.redis;

import static io.belay.fixture.StoreCalls.bytes;
import static io.belay.fixture.StoreCalls.change;
import static io.belay.redis.Gateways.SHARDED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.BelayStore;
import io.belay.redis.command.RedisStatistic;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Clients of two gateways at once. The keys "a", "m" and "x" are in different shards. */
@Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ConcurrencyTest
{
    @RegisterExtension
    final Gateways gateways = new Gateways();

    private final List<Worker> workers = new ArrayList<>();
    private RedisGateway first;
    private RedisGateway second;
    private RespClient client;

    private record Worker(RedisGateway gateway, Consumer<RespClient> step, AtomicInteger steps)
    {
    }

    @BeforeEach
    void start()
    {
        first = gateways.emptied(SHARDED);
        second = gateways.start(gateways.config(SHARDED));
        client = gateways.connect(first);
    }

    /** Adds a worker at each gateway. */
    private void addWorkers(final Consumer<RespClient> step)
    {
        workers.add(new Worker(first, step, new AtomicInteger()));
        workers.add(new Worker(second, step, new AtomicInteger()));
    }

    /** Runs all workers until the slowest has made a number of steps, so that a starving one fails the test. */
    private void runWorkers(final int steps)
    {
        final AtomicBoolean hasFailed = new AtomicBoolean();
        final List<CompletableFuture<Void>> futures = workers.stream().map((worker) -> CompletableFuture.runAsync(() ->
        {
            final RespClient connection = gateways.connect(worker.gateway);
            while (!hasFailed.get() && workers.stream().anyMatch((each) -> each.steps.get() < steps))
            {
                worker.step.accept(connection);
                worker.steps.incrementAndGet();
            }
        }, (task) -> new Thread(task).start())
            .whenComplete((nothing, failure) -> hasFailed.compareAndSet(false, null != failure))).toList();
        futures.forEach(CompletableFuture::join);
    }

    private static List<Long> numbers(final Reply reply)
    {
        assertEquals('*', reply.type(), reply::toString);

        return reply.texts().stream().map(Long::valueOf).toList();
    }

    @Test
    void shouldNeverShowAPartOfAnMset()
    {
        final AtomicLong values = new AtomicLong();
        client.expect("MSET a 0 m 0 x 0", "+OK");
        addWorkers((writer) -> writer.expect("MSET a # m # x #".replace("#", Long.toString(values.incrementAndGet())), "+OK"));
        addWorkers((reader) -> assertEquals(1, Set.copyOf(numbers(reader.run("MGET x a m"))).size()));
        addWorkers((reader) -> assertEquals(1, Set.copyOf(numbers(reader.pipeline("MULTI", "GET m", "GET x", "EXEC"))).size()));

        runWorkers(40);
    }

    @Test
    void shouldReadBusyKeysOfSeveralShardsWhileAnotherGatewayWritesThem()
    {
        client.expect("MSET a 0 m 0 x 0", "+OK");
        for (final String key : List.of("a", "m", "x", "a", "m", "x"))
        {
            final String[] commands = Collections.nCopies(20, "INCR " + key).toArray(new String[0]);
            workers.add(new Worker(second, (writer) -> writer.pipeline(commands), new AtomicInteger()));
        }

        workers.add(new Worker(first, (reader) ->
        {
            final long written = reader.run("INCR m").number();
            assertTrue(numbers(reader.run("MGET a m x")).get(1) >= written);
        }, new AtomicInteger()));

        final long conflictCount = first.get(RedisStatistic.CONFLICTS);
        runWorkers(30);
        assertEquals(conflictCount, first.get(RedisStatistic.CONFLICTS));
    }

    @Test
    void shouldKeepTheTotalOfTransfersWithWatch()
    {
        final List<String> accounts = List.of("a", "b", "m", "n", "x", "y");
        final String readAll = "MGET " + String.join(" ", accounts);
        final Consumer<RespClient> audit =
            (reader) -> assertEquals(600, numbers(reader.run(readAll)).stream().mapToLong(Long::longValue).sum());
        final Random random = new Random(1);
        final AtomicLong committed = new AtomicLong();
        client.expect("MSET " + String.join(" 100 ", accounts) + " 100", "+OK");
        final Consumer<RespClient> transfer = (bank) ->
        {
            final int index = random.nextInt(6);
            final String from = accounts.get(index);
            final String to = accounts.get((index + 1 + random.nextInt(5)) % 6);
            Reply result;
            do
            {
                final List<Long> old = numbers(bank.pipeline("WATCH " + from + " " + to, "MGET " + from + " " + to));
                result = bank.pipeline(
                    "MULTI", "SET " + from + " " + (old.get(0) - 3), "SET " + to + " " + (old.get(1) + 3), "INCR count", "EXEC");
                assertFalse(result.isError(), result::toString);
            }
            while (result.isNull());
            committed.incrementAndGet();
        };
        addWorkers(transfer);
        addWorkers(transfer);
        addWorkers(audit);

        runWorkers(15);

        audit.accept(client);
        client.expect("GET count", "$" + committed.get());
    }

    @Test
    void shouldMakeThePipelinedWritesOfAConnectionVisibleInOrder()
    {
        final AtomicLong values = new AtomicLong();
        client.expect("MSET a 0 m 0 x 0", "+OK");
        workers.add(new Worker(first, (writer) -> assertEquals("+OK", writer.pipeline(IntStream.range(0, 30)
            .mapToObj((i) -> "SET " + "xam".charAt(i % 3) + " " + values.incrementAndGet()).toArray(String[]::new)).toString()),
            new AtomicInteger()));
        addWorkers((reader) ->
        {
            // Any prefix of the writes leaves three consecutive numbers.
            final List<Long> seen = numbers(reader.run("MGET x a m")).stream().sorted().toList();
            assertTrue(seen.get(2) - seen.get(0) <= 2, seen::toString);
        });

        runWorkers(8);
    }

    @Test
    void shouldKeepPipelinesInOrderAndExactWhileShardsAreMergedAndSplit()
    {
        final BelayStore store = gateways.closeLater(gateways.cluster().stores().connect(SHARDED));
        final AtomicInteger rounds = new AtomicInteger();
        final AtomicBoolean isOver = new AtomicBoolean();
        final CompletableFuture<Void> changes = CompletableFuture.runAsync(() ->
        {
            // If two rounds end during a change, the second one ran entirely within it.
            boolean haveOverlapped = false;
            while (!haveOverlapped && !isOver.get())
            {
                final int beforeMerge = rounds.get();
                change(store, (planner) -> planner.merge(bytes("g")));
                final int beforeSplit = rounds.get();
                change(store, (planner) -> planner.split(bytes("g"), null));
                haveOverlapped = beforeSplit - beforeMerge >= 2 && rounds.get() - beforeSplit >= 2;
            }
        }, (task) -> new Thread(task).start());
        gateways.closeLater(changes::join);
        gateways.closeLater(() -> isOver.set(true));

        for (int round = 1; !changes.isDone(); round++)
        {
            client.send("SET m 0", "INCR m", "INCR a", "INCR m", "APPEND m 5", "INCR b", "INCR m", "MGET a b m", "GET m");
            client.expectReplies(
                "+OK", ":1", ":" + round, ":2", ":2", ":" + round, ":26", "*[$" + round + ", $" + round + ", $26]", "$26");
            rounds.set(round);
        }

        changes.join();
        client.expect("MGET a b m", "*[$" + rounds + ", $" + rounds + ", $26]");
    }

    @Test
    void shouldAnswerEveryWriteThatItHasStartedWhenAGatewayIsClosed()
    {
        final RespClient counter = gateways.connect(second);
        counter.write(RespClient.request("INCR", "a").repeat(3000));
        counter.expectReplies(":1");

        second.close();

        long count = 1;
        for (Reply reply = counter.readUnlessClosed(); null != reply; reply = counter.readUnlessClosed())
        {
            assertEquals(++count, reply.number());
        }

        client.expect("GET a", "$" + count);
    }

    @Test
    void shouldRejectTheScanCursorOfAnotherGateway()
    {
        final String cursor = client.pipeline("MSET a 1 m 1 x 1", "SCAN 0 COUNT 1").item(0).text();

        gateways.connect(second).expectError("SCAN " + cursor, "ERR invalid cursor");
    }

    @Test
    void shouldShowAnAcknowledgedWriteAtAnotherGatewayAndToJavaClients()
    {
        final RespClient other = gateways.connect(second);
        final BelayStore store = gateways.closeLater(gateways.cluster().stores().connect(SHARDED));
        for (int i = 0; i < 60; i++)
        {
            final String key = Character.toString("amx".charAt(i % 3));
            client.expect("SET " + key + " " + i, "+OK");
            other.expect("GET " + key, "$" + i);
            assertEquals(Integer.toString(i), store.get(key).text());
            store.put(key, "java" + i);
            client.expect("GET " + key, "$java" + i);
        }
    }

    @Test
    void shouldStarveNoKindOfCommandOnAHotKey()
    {
        final Set<Long> counts = ConcurrentHashMap.newKeySet();
        client.expect("SET hot 1", "+OK");
        final Consumer<RespClient> increment = (counter) -> assertTrue(counts.add(counter.run("INCR hot").number()));
        addWorkers(increment);
        addWorkers(increment);
        // Appending nothing reads and writes the key, and leaves it a number.
        addWorkers((appender) -> assertTrue(appender.call("APPEND", "hot", "").number() > 0));
        addWorkers((counter) ->
        {
            final List<Long> values = numbers(counter.pipeline("MULTI", "GET hot", "INCR hot", "EXEC"));
            assertEquals(values.get(0) + 1, values.get(1));
            assertTrue(counts.add(values.get(1)));
        });

        runWorkers(15);

        client.expect("GET hot", "$" + (1 + counts.size()));
    }

    @Test
    void shouldLoseNoConcurrentAppend()
    {
        final Set<Long> lengths = ConcurrentHashMap.newKeySet();
        final Consumer<RespClient> append = (appender) -> assertTrue(lengths.add(appender.run("APPEND log x").number()));
        addWorkers(append);
        addWorkers(append);

        runWorkers(20);

        client.expect("STRLEN log", ":" + lengths.size());
    }

    @Test
    void shouldGiveALockToOneClientAtATime()
    {
        final AtomicInteger holders = new AtomicInteger();
        final Consumer<RespClient> lock = (locker) ->
        {
            final Reply reply = locker.run("SET lock mine NX EX 1000");
            if (!reply.isNull())
            {
                assertEquals("+OK", reply.toString());
                assertEquals(1, holders.incrementAndGet());
                locker.expect("EXISTS lock", ":1");
                holders.decrementAndGet();
                locker.expect("DEL lock", ":1");
            }
        };
        addWorkers(lock);
        addWorkers(lock);

        runWorkers(40);
    }

    @Test
    void shouldAbortWhenAWatchedKeyHasChangedAndChangedBack()
    {
        final RespClient other = gateways.connect(second);
        client.expect("SET m 1", "+OK");
        for (final List<String> changes : List.of(
            List.of("SET x 1", "DEL x"), List.of("INCR m", "DECR m"), List.of("DEL m", "SET m 1"),
            List.of("EXPIRE m 1000", "PERSIST m")))
        {
            for (final String queued : List.of("SET a 1", "GET a", "PING"))
            {
                client.expect("WATCH m x", "+OK");
                changes.forEach((change) -> assertFalse(other.run(change).isError()));
                assertEquals("*nil", client.pipeline("MULTI", queued, "EXEC").toString(), changes + " " + queued);
            }
        }

        client.expect("WATCH m x", "+OK");
        other.expect("MSET l 1 m0 1 w 1 x0 1", "+OK");
        assertEquals("*[:1]", client.pipeline("MULTI", "INCR a", "EXEC").toString(), "only neighbouring keys have changed");
    }
}
