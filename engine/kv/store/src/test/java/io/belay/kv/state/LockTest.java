package io.belay.kv.state;

import static io.belay.kv.state.TestCommand.putting;
import static io.belay.sbe.kv.ResultCode.CONFLICT;
import static io.belay.sbe.kv.ResultCode.DONE;
import static io.belay.sbe.kv.ResultCode.LOCKED;
import static io.belay.sbe.kv.ResultCode.OUT_OF_ORDER;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.state.TestShard.Response;
import io.belay.kv.state.TestShardFrames.CommandId;
import io.belay.kv.wire.Keys;
import io.belay.sbe.kv.OpKind;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class LockTest
{
    private static final String KEYS = "abcdefgh";

    private final ShardFixture fixture = new ShardFixture();
    private final TestShard shard = fixture.shard;

    /** An operation on the keys from one index of {@link #KEYS} to before another. None of them changes the empty store. */
    private record Access(int from, int to, boolean isWrite)
    {
        static Access random(final Random random)
        {
            final int from = random.nextInt(KEYS.length());

            return new Access(from, 0 == random.nextInt(3) ? random.nextInt(from, KEYS.length()) + 1 : from + 1,
                0 == random.nextInt(3));
        }

        boolean conflictsWith(final Access other)
        {
            return (isWrite || other.isWrite) && from < other.to && other.from < to;
        }

        void addTo(final TestCommand command)
        {
            final String key = KEYS.substring(from, from + 1);
            if (from + 1 == to)
            {
                command.add(isWrite ? OpKind.DELETE : OpKind.EXPECT, key, "", 0);
            }
            else
            {
                command.add(isWrite ? OpKind.DELETE_RANGE : OpKind.READ_RANGE, 0 == from ? "" : key,
                    KEYS.length() == to ? "" : KEYS.substring(to, to + 1), 0);
            }
        }
    }

    @Test
    void shouldRefuseExactlyTheAccessesThatOverlapALockUnlessBothOnlyRead()
    {
        fixture.withoutRestores();
        final Map<CommandId, List<Access>> held = new LinkedHashMap<>();
        final Random random = new Random(1);
        int refusedCount = 0;
        for (int i = 0; i < 3_000; i++)
        {
            final List<Access> accesses = Stream.generate(() -> Access.random(random)).limit(1 + random.nextInt(2)).toList();
            final TestCommand command = new TestCommand();
            accesses.forEach((access) -> access.addTo(command));
            final boolean conflicts = held.values().stream().flatMap(List::stream)
                .anyMatch((lock) -> accesses.stream().anyMatch(lock::conflictsWith));
            final CommandId id = fixture.newId();
            final boolean isPrepare = random.nextBoolean();
            final byte[] frame = isPrepare ? TestShardFrames.prepare(id, command, id.start()) :
                random.nextBoolean() ? TestShardFrames.commit(id, command, id.start()) : shard.frameOf(command);

            assertEquals(conflicts ? LOCKED : DONE, fixture.code(frame), () -> accesses + " against " + held);
            refusedCount += conflicts ? 1 : 0;
            if (isPrepare && !conflicts)
            {
                held.put(id, accesses);
            }
            else if (!held.isEmpty() && 0 == random.nextInt(3))
            {
                final CommandId ended = List.copyOf(held.keySet()).get(random.nextInt(held.size()));
                held.remove(ended);
                fixture.require(TestShardFrames.resolve(ended, random.nextBoolean() ? 0 : fixture.state.clock));
            }
        }

        assertTrue(refusedCount > 500 && refusedCount < 2_500, "refused: " + refusedCount);
    }

    @Test
    void shouldNameTheFirstLockedKeyOfACommandAndItsOldestLock()
    {
        fixture.lock(putting("a", "1"));
        final CommandId oldest = fixture.lock(new TestCommand().add(OpKind.READ_RANGE, "b", "d", 0));
        fixture.lock(new TestCommand().expect("c", 0));
        final List<Lock> met = new ArrayList<>();
        shard.setListener((result) -> met.add(result.lock()));

        final Response response = fixture.apply(shard.frameOf(putting("d", "2").put("c", "2").put("a", "2")));

        assertEquals(new Response(LOCKED, fixture.state.clock, 0, "c"), response);
        assertArrayEquals(oldest.bytes(), Keys.copy(met.get(0).intent().id()));
        assertEquals(TestShardFrames.PEER, met.get(0).intent().primary());
        assertNull(shard.get("d"));
    }

    @Test
    void shouldLetALockedCommandKeepItsIdAndItsPlaceInItsClientsOrder()
    {
        final CommandId id = fixture.lock(putting("a", "1"));
        final long start = fixture.state.clock;
        final byte[] first = new TestCommand().increment("a", 1).transaction(1, start, start);
        final byte[] second = putting("b", "1").after(1, start).transaction(2, start, start);
        assertEquals(List.of(LOCKED, OUT_OF_ORDER), List.of(fixture.code(first), fixture.code(second)));

        fixture.resolveCommitted(id);

        assertEquals(List.of(DONE, DONE), List.of(fixture.code(first), fixture.code(second)));
        assertEquals("2", shard.get("a"));
    }

    @Test
    void shouldNeverApplyAPrepareOrCommitThatHasMetALock()
    {
        final CommandId id = fixture.lock(putting("a", "1"));
        final List<byte[]> frames = List.of(TestShardFrames.prepare(fixture.newId(), putting("a", "2"), fixture.state.clock),
            TestShardFrames.commit(fixture.newId(), putting("a", "3"), fixture.state.clock));
        frames.forEach((frame) -> assertEquals(LOCKED, fixture.code(frame)));

        fixture.resolveAborted(id);

        frames.forEach((frame) -> assertEquals(LOCKED, fixture.code(frame)));
    }

    @Test
    void shouldReportALockToAReleasedClientAsAFinalConflict()
    {
        final CommandId id = fixture.lock(putting("a", "1"));
        final byte[] command = putting("a", "2").frame(1, fixture.state.clock);
        assertEquals(CONFLICT, fixture.code(command));

        fixture.resolveAborted(id);

        assertEquals(CONFLICT, fixture.code(command));
    }

    @Test
    void shouldRefuseFurtherPreparesAtEachLimitButNoOtherCommands()
    {
        requireLimit(LockTable.INTENTS_MAX, (i) -> putting("k" + i, ""));
        requireLimit(4, (i) -> repeated(OpKind.EXPECT, "k" + i + "/", LockTable.KEY_LOCKS_MAX / 4));
        requireLimit(1, (i) -> repeated(OpKind.READ_RANGE, "k", LockTable.RANGE_LOCKS_MAX));
        requireLimit(17, (i) -> putting("k" + i, "v".repeat(1_000_000)));
    }

    private static TestCommand repeated(final OpKind kind, final String prefix, final int count)
    {
        final TestCommand command = new TestCommand();
        IntStream.range(0, count).forEach((i) -> command.add(kind, prefix + i, "", 0));

        return command;
    }

    private static void requireLimit(final int count, final IntFunction<TestCommand> parts)
    {
        final ShardFixture large = new ShardFixture(1 << 30).withoutRestores();
        final List<CommandId> ids = IntStream.range(0, count).mapToObj((i) -> large.lock(parts.apply(i))).toList();
        assertEquals(LOCKED, large.prepare(large.newId(), putting("a", "1")).code());
        assertEquals(DONE, large.code(putting("a", "1")));

        large.resolveAborted(ids.get(0));

        assertEquals(DONE, large.prepare(large.newId(), putting("a", "1")).code());
    }

    /** As in https://github.com/cockroachdb/cockroach/issues/36876, abandoned locks must not need a frame each. */
    @Test
    void shouldReleaseAllLocksOfATransactionWithOneFrame()
    {
        final TestCommand deletes = repeated(OpKind.DELETE, "k", 1_000);

        fixture.resolveAborted(fixture.lock(deletes));

        assertEquals(DONE, fixture.code(deletes));
    }
}
