package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.Statistic;
import io.belay.kv.state.TestCommand;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvReadEncoder;
import io.belay.sbe.kv.KvWatchEncoder;
import io.belay.sbe.kv.ReadKind;
import io.belay.wire.FuzzRun;
import io.belay.wire.MessageCorruptor;
import io.belay.wire.SampleMessages;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongBiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A client that sends too much, reads nothing or disappears costs bounded memory and does not harm others. */
class RequestLimitsTest
{
    private final TestReplica replica = new TestReplica();
    private final TestClient other = replica.connect();
    private final long start = replica.put("a", "1");

    private TestClient watching(final int count)
    {
        final TestClient client = replica.connect();
        IntStream.range(0, count).forEach((i) -> client.watchKey("w" + i, start));
        replica.settle();

        return client;
    }

    private void assertOtherIsServed()
    {
        other.get("a");
        assertEquals(List.of("a"), other.takePage().keys());
    }

    @Test
    void shouldLimitTheRequestsOfEachClientAndOfAllTogether()
    {
        watching(20_000);
        assertEquals(StoreFormat.WATCHES_MAX + 2_048, other.statistic(Statistic.WATCHES));

        IntStream.range(0, 3).forEach((i) -> watching(StoreFormat.WATCHES_MAX));
        assertEquals(65_536, other.statistic(Statistic.WATCHES));

        watching(100);
        assertEquals(65_536 + 16, other.statistic(Statistic.WATCHES));
        assertOtherIsServed();
    }

    @Test
    void shouldLimitTheRequestsOfAClientInAllShardsUntilItsOthersHaveEnded()
    {
        final int block = RequestQuotas.BLOCK_REQUESTS;
        final RequestQuotas quotas = new RequestQuotas(4);
        final List<TestReplica> shards = Stream.generate(TestReplica::new).limit(4).toList();
        shards.forEach((shard) -> shard.cycle.share(quotas));
        final ToLongBiFunction<TestReplica, TestClient> leak = (shard, client) ->
        {
            IntStream.range(0, 2_000).forEach((i) -> client.watchKey("w" + i, shard.state.clock()));
            return client.statistic(Statistic.WATCHES);
        };
        final List<TestClient> leaking = shards.stream().map(TestReplica::connect).toList();
        assertEquals(5 * block, leak.applyAsLong(shards.get(0), leaking.get(0)));
        assertEquals(block, leak.applyAsLong(shards.get(1), leaking.get(1)));
        assertEquals(block + 5 * block, leak.applyAsLong(shards.get(1), shards.get(1).connect()));
        leaking.get(1).get("a");
        assertEquals(List.of(), leaking.get(1).takePage().keys());

        shards.get(0).run(4_500);
        assertEquals(5 * block, leak.applyAsLong(shards.get(2), leaking.get(2)));
        shards.get(2).cycle.close();
        assertEquals(5 * block, leak.applyAsLong(shards.get(3), leaking.get(3)));
    }

    @Test
    void shouldTellAClientThatTheReplicaIsFullAndAdmitItOnceAnotherHasLeft()
    {
        for (int source = 2; source <= StoreServer.SESSIONS_MAX; source++)
        {
            replica.useSource(source);
            assertTrue(replica.connect().isReplicaReady);
        }

        final TestClient late = replica.connect();
        assertFalse(late.isReplicaReady);
        assertTrue(late.trouble.contains("limit of 512 clients"), late.trouble);
        late.get("a");
        assertEquals(List.of(), late.takePages());

        other.isConnected = false;
        for (int i = 0; i < 8; i++)
        {
            replica.run(1_000);
            late.isConnected = true; // The same object stands for the refusal's stream, which is closed, and for the session's.
            late.refresh();
        }

        assertTrue(late.isReplicaReady);
        late.get("a");
        assertEquals(List.of("a"), late.takePage().keys());
    }

    @Test
    void shouldBackOffFromAClientThatDoesNotReadAndLoseNothingOnceItDoes()
    {
        final TestClient stalled = watching(100);
        stalled.isReading = false;
        IntStream.range(0, 100).forEach((i) -> replica.put("w" + i, "v"));
        stalled.offerCount = 0;
        replica.run(1_000);
        assertOtherIsServed();
        assertTrue(stalled.offerCount <= 20, stalled.offerCount + " offers");

        stalled.isReading = true;
        replica.run(100);
        assertEquals(100, stalled.takePages().stream().flatMap((page) -> page.keys().stream()).distinct().count());
    }

    @Test
    void shouldDiscardRequestsOfUnresponsiveClientButKeepSession()
    {
        final TestClient silent = watching(100);
        silent.isReading = false;
        replica.run(6_100);
        silent.isReading = true;
        replica.run(100);
        assertEquals(List.of(), silent.takePages());

        silent.get("a");
        assertEquals(List.of("a"), silent.takePage().keys());
    }

    @Test
    void shouldCloseTheSessionOfAClientThatHasGoneWhileItsWatchesWait()
    {
        watching(100).isConnected = false;
        replica.passMs(5_000);
        replica.settle();
        replica.put("w1", "");

        assertEquals(List.of(1L, 0L), List.of(other.statistic(Statistic.CLIENTS), other.statistic(Statistic.WATCHES)));
        assertOtherIsServed();
    }

    @Test
    void shouldKeepServingAfterArbitraryWatchAndStatisticsRequests()
    {
        final TestClient client = replica.connect();
        final List<String> keys = List.of("", "a", "a\0", "k".repeat(500), "k".repeat(501), "k".repeat(502));
        FuzzRun.of("watch requests", 3_000, (random) ->
        {
            final MessageCorruptor damage = new MessageCorruptor(random);
            final Supplier<String> anyKey = () -> keys.get(random.nextInt(keys.size()));
            final long timestamp = 0 == random.nextInt(4) ? damage.value() : replica.state.clock() - random.nextInt(3);
            final KvWatchEncoder watch = TestPage.watch(anyKey.get(), anyKey.get(), timestamp, anyKey.get())
                .session(client.session).ticket(random.nextInt(20)).keysOnly(BooleanType.get((short)random.nextInt(2)));
            final KvReadEncoder read = TestPage.read(ReadKind.SCAN, "", "").session(client.session).ticket(random.nextInt(20));
            final byte[] valid = switch (random.nextInt(8))
            {
                case 0 -> SampleMessages.of("kv/KvStatisticsRequest");
                case 1 -> Arrays.copyOf(read.buffer().byteArray(), read.limit());
                default -> Arrays.copyOf(watch.buffer().byteArray(), watch.limit());
            };
            final byte[] request = random.nextBoolean() ? valid : damage.of(valid);
            replica.send(new UnsafeBuffer(request), request.length);
            replica.passMs(random.nextInt(100));
            replica.append(new TestCommand().put(random.nextBoolean() ? "a\0" : "k".repeat(500), "v", random.nextInt(200)));

            return client.takePages().isEmpty();
        });

        assertOtherIsServed();
    }
}
