package io.belay.kv.state;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;
import io.belay.wire.FuzzRun;
import io.belay.wire.MessageCorruptor;
import io.belay.wire.SampleMessages;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class ApplierTest
{
    private static final byte[] FOREIGN = "buy 100 at 42".getBytes(UTF_8);

    private final MemoryStore tables = new MemoryStore();
    private final TestShard shard = new TestShard(tables);

    private static TestCommand reading(final String from, final String to)
    {
        return new TestCommand().add(OpKind.READ_RANGE, from, to, 0);
    }

    private void fill(final int count)
    {
        for (int first = 0; first < count; first += 10_000)
        {
            final TestCommand command = new TestCommand();
            IntStream.range(first, Math.min(count, first + 10_000)).forEach((i) -> command.put("k" + (1_000_000 + i), "v"));
            assertEquals(ResultCode.DONE, shard.apply(command).code());
        }
    }

    @Test
    void shouldRejectMarketWhoseFirstFrameIsNotAStoreCommand()
    {
        assertTrue(assertThrows(UnusableLogException.class, () -> shard.apply(FOREIGN)).isForeign());
        assertEquals(0, shard.state.txid());
    }

    @ParameterizedTest
    @ValueSource(longs = { 1, 3 })
    void shouldRejectOutOfOrderFrame(final long txid)
    {
        shard.put("a", "1");
        final String before = shard.summary();
        final UnsafeBuffer frame = new UnsafeBuffer(TestCommand.putting("a", "2").frame(2, 0));

        assertFalse(assertThrows(UnusableLogException.class,
            () -> shard.applier.apply(1, 9, txid, TestShard.FIRST_HLC, frame, 0, frame.capacity())).isForeign());
        assertEquals(before, shard.summary());
    }

    @Test
    void shouldDecideEachCommandOfBatchIndependently()
    {
        final long clock = shard.put("a", "0");
        final byte[] first = new TestCommand().expect("a", clock).put("a", "1").frame(7, clock);
        final List<String> answers = new ArrayList<>();
        shard.setListener((result) -> answers.add(result.code() + "+" + (result.timestamp() - clock)));

        shard.apply(TestCommand.bundle(List.of(first, new TestCommand().expect("a", clock).put("a", "2").frame(8, clock),
            FOREIGN, new byte[0], first, TestCommand.putting("b", "3").frame(9, clock))));

        assertEquals(List.of("DONE+1", "CONFLICT+2", "DONE+1", "DONE+4"), answers);
        assertEquals(Arrays.asList("1", null, "3"), Arrays.asList(shard.get("a"), shard.get("b", clock + 3), shard.get("b")));
        assertEquals(List.of(2L, 2L), List.of(shard.state.txid(), shard.state.foreignCount()));
    }

    @Test
    void shouldReportAFrameThatAnExceptionHasInterrupted()
    {
        final byte[] frame = TestCommand.putting("a", "2").frame(9, shard.put("a", "1"));
        assertFalse(shard.applier.hasIncompleteFrame());
        shard.setListener((result) ->
        {
            throw new IllegalStateException("a listener has failed");
        });

        assertThrows(IllegalStateException.class, () -> shard.apply(TestCommand.bundle(List.of(frame, frame))));

        assertTrue(shard.applier.hasIncompleteFrame());
    }

    @Test
    void shouldSkipMalformedFrameEntirely()
    {
        final long clock = shard.put("a", "1");
        final long digest = shard.state.digest();
        final byte[] sound = TestCommand.putting("a", "2").frame(9, clock);
        final byte[] newer = sound.clone();
        newer[6]++;
        final List<byte[]> frames = new ArrayList<>(List.of(FOREIGN, new byte[0], newer, Arrays.copyOf(sound, sound.length - 1),
            SampleMessages.of("kv/KvRead"), TestCommand.putting("a", "2").frame(9, -1),
            TestCommand.putting("a", "2").frame(9, clock + 1)));
        final byte[] overlong = TestCommand.bundle(List.of(sound));
        overlong[12]++;
        frames.addAll(List.of(overlong, TestCommand.bundle(List.of()), TestCommand.bundle(Collections.nCopies(65, sound)),
            TestCommand.bundle(List.of(TestCommand.putting("a", "v".repeat(16 << 10)).frame(9, clock))),
            TestCommand.bundle(List.of(TestCommand.bundle(List.of(sound))))));
        Stream.of(
            TestCommand.putting("a", "2").put("", "empty"),
            TestCommand.putting("a", "2").delete("k".repeat(501)),
            TestCommand.putting("a", "2").expect("\1".repeat(501), 0),
            TestCommand.putting("a", "2").add(OpKind.DELETE_RANGE, "a", "k".repeat(502), 0),
            TestCommand.putting("a", "2").add(OpKind.PUT, "b", "", -1),
            TestCommand.putting("a", "2").add(OpKind.EXPIRE, "b", "", Duration.ofDays(36_500).toMillis() + 1))
            .forEach((command) -> frames.add(command.frame(9, clock)));

        frames.forEach((frame) -> assertNull(shard.apply(frame)));

        assertEquals(frames.size(), shard.state.foreignCount());
        assertEquals(frames.size() + 1, shard.state.foreignTxid);
        assertEquals(List.of(clock, digest), List.of(shard.state.clock(), shard.state.digest()));
        assertEquals(ResultCode.DONE, shard.apply(sound).code());
    }

    @Test
    void shouldWriteNothingAndReportFirstConflictingKey()
    {
        final long first = shard.put("a", "1");
        shard.put("b", "1");
        shard.put("c", "1");

        final TestShard.Response response =
            shard.apply(TestCommand.putting("a", "2").expect("a", first).expect("c", 0).expect("b", 0));

        assertEquals(new TestShard.Response(ResultCode.CONFLICT, shard.state.clock(), 0, "c"), response);
        assertEquals("1", shard.get("a"));
        assertEquals(1, shard.applier.conflictCount());
    }

    @Test
    void shouldCommitOnlyOneOfTransactionsThatReadSameVersion()
    {
        final long read = shard.put("a", "0");

        assertEquals(List.of(ResultCode.DONE, ResultCode.CONFLICT, ResultCode.CONFLICT), IntStream.rangeClosed(1, 3)
            .mapToObj((i) -> shard.apply(TestCommand.putting("a", "v" + i).expect("a", read).frame(10 + i, read)).code())
            .toList());
        assertEquals(ResultCode.DONE, shard.apply(TestCommand.putting("a", "blind").frame(20, read)).code());
    }

    @Test
    void shouldConflictWhenKeyInReadRangeIsAddedDeletedOrExpired()
    {
        final long start = shard.apply(TestCommand.putting("b", "").add(OpKind.PUT, "c", "", 5)).timestamp();
        shard.apply(TestCommand.putting("a", "").delete("b"));
        shard.passMs(5);

        for (final String key : List.of("a", "b", "c"))
        {
            assertEquals(key, shard.apply(reading(key, "").frame(key.charAt(0), start)).key());
        }

        assertEquals(ResultCode.DONE, shard.apply(reading("a\0", "b").frame(9, start)).code());
    }

    @Test
    void shouldHideAKeyFromItsExpiryOn()
    {
        shard.put("a", "old");
        final long expiry = shard.apply(new TestCommand().add(OpKind.PUT, "a", "new", 5)).timestamp() + Hlc.of(5, 0);

        assertEquals(expiry, shard.store.expiryIndex().next());
        assertEquals("new", shard.get("a", expiry - 1));
        assertNull(shard.get("a", expiry));
        assertEquals(0, shard.apply(new TestCommand().add(OpKind.EXPIRE, "a", "", 0).frame(9, 0), expiry).count());
        assertEquals(Version.NEVER, shard.store.expiryIndex().next());
    }

    @Test
    void shouldReturnSameResultForRetryUntilCompactionPassesItsStart()
    {
        final long start = shard.put("a", "0");
        final byte[] done = TestCommand.putting("a", "1").frame(8, start);
        final byte[] refused = TestCommand.putting("b", "1").expect("a", 0).frame(9, start);
        final List<TestShard.Response> first = List.of(shard.apply(done), shard.apply(refused));
        shard.apply(new TestCommand().delete("a"));
        shard.upkeep(UpkeepKind.COMPACT, start);

        assertEquals(first, List.of(shard.apply(done), shard.apply(refused)));
        assertEquals(1, shard.applier.conflictCount());

        shard.upkeep(UpkeepKind.COMPACT, start + 1);
        assertEquals(ResultCode.COMPACTED, shard.apply(done).code());
        assertNull(shard.get("a"));
    }

    @Test
    void shouldOnlyAdvanceCompactionLimitAndNeverBeyondClock()
    {
        assertEquals(TestShard.FIRST_HLC, shard.upkeep(UpkeepKind.COMPACT, Long.MAX_VALUE).timestamp());
        assertEquals(TestShard.FIRST_HLC, shard.upkeep(UpkeepKind.COMPACT, -1).timestamp());
    }

    @Test
    void shouldCompactIncrementallyBetweenReadsAndWrites()
    {
        fill(1_200);
        fill(1_200);
        final long limit = shard.apply(new TestCommand().add(OpKind.DELETE_RANGE, "k1000001", "", 0)).timestamp();
        final List<Integer> counts = new ArrayList<>();
        while (shard.applier.compactor().firstCompactable() <= limit)
        {
            counts.add(shard.upkeep(UpkeepKind.COMPACT, limit).count());
            shard.put("k1001199", "again");
            assertEquals("v", shard.get("k1000000", limit));
            IntStream.range(1, 1_200).forEach((i) -> assertNull(shard.get("k" + (1_000_000 + i), limit)));
        }

        // Three answers, the versions of both fills but one, and the tombstones but the one that was replaced.
        assertEquals(List.of(1000, 1000, 1000, 3 + 2_399 + 1_198 - 3000), counts);
        assertEquals(2, shard.state.keys);
    }

    @Test
    void shouldRefuseRangesOfTooManyKeys()
    {
        fill(TransactionValidator.KEYS_MAX / 10);
        final TestCommand command = new TestCommand();
        IntStream.range(0, 10).forEach((i) -> command.add(OpKind.READ_RANGE, "", "", 0));
        assertEquals(ResultCode.DONE, shard.apply(command).code());

        final TestShard.Response response = shard.apply(command.add(OpKind.DELETE_RANGE, "k1000005", "", 0));

        assertEquals(new TestShard.Response(ResultCode.TOO_LARGE, shard.state.clock(), 0, "k1000005"), response);
        assertEquals("v", shard.get("k1000005"));
    }

    @Test
    void shouldRefuseToReplaceTooManyBytesAtOnce()
    {
        final String large = "v".repeat(1_000_000);
        List.of("a", "b", "c").forEach((key) -> shard.put(key, large));

        assertEquals(ResultCode.TOO_LARGE, shard.apply(new TestCommand().add(OpKind.DELETE_RANGE, "", "", 0)).code());
        assertEquals("c", shard.apply(TestCommand.putting("a", "").delete("b").add(OpKind.EXPIRE, "c", "", 1)).key());
        assertEquals(2, shard.apply(new TestCommand().delete("a").delete("b")).count());
    }

    @Test
    void shouldReplaceTheLongestValueAloneButNotTwoOfThem()
    {
        List.of("a", "b").forEach((key) -> shard.put(key, "v".repeat((1 << 20) - 100)));

        assertEquals(ResultCode.TOO_LARGE, shard.apply(TestCommand.putting("a", "").put("b", "")).code());
        assertEquals(ResultCode.DONE, shard.apply(TestCommand.putting("a", "")).code());
    }

    private int fillUp(final long capacity)
    {
        shard.upkeep(UpkeepKind.CAPACITY, capacity);
        int count = 0;
        while (ResultCode.DONE == shard.apply(TestCommand.putting("k" + count, "v".repeat(20))).code())
        {
            assertTrue(shard.state.used() <= capacity);
            count++;
        }

        return count;
    }

    @Test
    void shouldRefusePutsWhenFullUntilDeletesAreCompacted()
    {
        fillUp(20_000);

        assertEquals(ResultCode.FULL, shard.apply(TestCommand.putting("new", "v".repeat(20)).delete("k0")).code());
        assertNotNull(shard.get("k0"));
        assertEquals(ResultCode.DONE, shard.apply(new TestCommand().add(OpKind.DELETE_RANGE, "k", "k2", 0)).code());
        shard.upkeep(UpkeepKind.COMPACT, Long.MAX_VALUE);
        shard.put("new", "v");
    }

    @Test
    void shouldDiscardHistoryWhenRejectionsAndDeletesWouldFillFile()
    {
        final int count = fillUp(20_000);
        for (int i = 0; i < count; i++)
        {
            shard.apply(new TestCommand().expect("x".repeat(500), 1));
            assertEquals(1, shard.apply(new TestCommand().delete("k" + i)).count());
            assertTrue(shard.state.used() <= 22_500, shard::summary);
        }

        assertTrue(shard.state.compacted() > 0);
    }

    @Test
    void shouldAcknowledgeBufferedPutAndShowItToNextRead()
    {
        shard.upkeep(UpkeepKind.CAPACITY, 1 << 20);
        final long first = shard.applyWithoutFlush(TestCommand.putting("a", "1").frame(8, 0), TestShard.FIRST_HLC).timestamp();
        shard.applyWithoutFlush(TestCommand.putting("a", "2").frame(9, 0), TestShard.FIRST_HLC);

        assertNull(tables.get(Table.CURRENT, TestCommand.bytes("a")));
        assertEquals(List.of("1", "2"), List.of(shard.get("a", first), shard.get("a")));
    }

    @Test
    void shouldDecideIdenticallyUpToCapacityRegardlessOfFlushTiming()
    {
        FuzzRun.of("puts that wait", 10, (random) ->
        {
            final TestShard early = new TestShard(new MemoryStore());
            final TestShard late = new TestShard(new MemoryStore());
            final long capacity = 200_000 + random.nextLong(200_000);
            List.of(early, late).forEach((each) -> each.upkeep(UpkeepKind.CAPACITY, capacity));
            for (int i = 1; 0 == early.state.compacted(); i++) // Until refusals have made the store discard history.
            {
                final int length = List.of(0, 1_960, 2_000, 4_060, 33_000).get(random.nextInt(random.nextInt(5) + 1));
                final byte[] frame = new TestCommand().add(OpKind.PUT, "k".repeat(1 + random.nextInt(20)),
                    "v".repeat(length + random.nextInt(20)), random.nextInt(2)).frame(i, early.state.clock());
                assertEquals(early.apply(frame), late.applyWithoutFlush(frame, TestShard.FIRST_HLC));
                late.store.flushSome(random.nextInt(2));
            }

            late.store.flush();
            assertEquals(early.summary(), late.summary());

            return false;
        });
    }

    @Test
    void shouldStayConsistentOnArbitraryFrames()
    {
        shard.upkeep(UpkeepKind.CAPACITY, 1 << 20);
        shard.store.commit();
        FuzzRun.of("frames of a store", 300, (random) ->
        {
            tables.crash();
            final TestShard fuzzed = new TestShard(tables);
            final MessageCorruptor damage = new MessageCorruptor(random);
            for (int i = 0; i < 30; i++)
            {
                final TestCommand command = new TestCommand();
                random.ints(1 + random.nextInt(3), 0, 6).forEach((kind) -> command.add(
                    OpKind.get((short)kind), "k\0".repeat(1 + random.nextInt(3)), "v".repeat(kind), random.nextInt(2)));
                final byte[] frame = 0 == i % 10 ?
                    TestCommand.upkeep(UpkeepKind.get((short)random.nextInt(3)), damage.value()) :
                    command.frame(i, fuzzed.state.clock());
                final long digest = fuzzed.state.digest();
                fuzzed.passMs(random.nextInt(2));
                final byte[] sent = random.nextBoolean() ? frame : TestCommand.bundle(List.of(frame, frame));
                assertTrue(null != fuzzed.apply(damage.of(sent)) || digest == fuzzed.state.digest());
                assertNotNull(fuzzed.apply(frame));
            }

            fuzzed.upkeep(UpkeepKind.CAPACITY, 1 << 20);
            fuzzed.upkeep(UpkeepKind.COMPACT, Long.MAX_VALUE);
            assertEquals(ResultCode.DONE, fuzzed.apply(new TestCommand().add(OpKind.DELETE_RANGE, "", "", 0)).code());
            fuzzed.upkeep(UpkeepKind.COMPACT, Long.MAX_VALUE);
            assertEquals(List.of(0L, 0L, 0L), List.of(fuzzed.state.used(), fuzzed.state.digest(), fuzzed.state.keys));

            return fuzzed.state.foreignCount() > 0;
        });
    }
}
