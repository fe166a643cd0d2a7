package io.belay.kv.state;

import static io.belay.kv.state.TestCommand.putting;
import static io.belay.sbe.kv.RangeStep.ACQUIRE;
import static io.belay.sbe.kv.RangeStep.BEGIN;
import static io.belay.sbe.kv.RangeStep.CANCEL;
import static io.belay.sbe.kv.RangeStep.FENCE;
import static io.belay.sbe.kv.RangeStep.RELEASE;
import static io.belay.sbe.kv.RangeStep.RULES;
import static io.belay.sbe.kv.ResultCode.ABORTED;
import static io.belay.sbe.kv.ResultCode.COMPACTED;
import static io.belay.sbe.kv.ResultCode.CONFLICT;
import static io.belay.sbe.kv.ResultCode.DONE;
import static io.belay.sbe.kv.ResultCode.LOCKED;
import static io.belay.sbe.kv.ResultCode.TOO_LARGE;
import static io.belay.sbe.kv.ResultCode.WRONG_SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.state.TestShard.Response;
import io.belay.kv.state.TestShardFrames.CommandId;
import io.belay.kv.wire.Holding;
import io.belay.kv.wire.Holding.Status;
import io.belay.kv.wire.Keys;
import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.RangeTable;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.KvCommandEncoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.RangeStep;
import io.belay.sbe.kv.ResultCode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Tests the shard from which a range moves away. */
class RangeSourceTest
{
    private final ShardFixture fixture = new ShardFixture();
    private final TestShard shard = fixture.shard;
    private final ShardState state = fixture.state;

    private ResultCode step(final RangeStep step, final long transfer)
    {
        return fixture.step(step, transfer, "m", "t").code();
    }

    @Test
    void shouldSkipInvalidSteps()
    {
        final List<byte[]> frames = List.of(
            TestShardFrames.step(FENCE, 0, "a", "b", 0),
            TestShardFrames.step(FENCE, 1, "b", "a", 0),
            TestShardFrames.step(FENCE, 1, "a", "a", 0),
            TestShardFrames.step(FENCE, 1, "a".repeat(Keys.BOUND_LENGTH_MAX + 1), "", 0),
            TestShardFrames.step(ACQUIRE, 1, "a", "b", -1),
            TestShardFrames.step(ACQUIRE, 1, "a", "b", StoreFormat.TIMESTAMP_MAX + 1),
            TestShardFrames.step(BEGIN, 1, "a", "b", 0, new byte[0]),
            TestShardFrames.step(RULES, 1, "a", "b", 0, new byte[7]),
            TestCommand.bundle(List.of(TestShardFrames.step(FENCE, 1, "a", "b", 0))));

        frames.forEach((frame) -> assertNull(shard.apply(frame)));

        assertEquals(RangeTable.ORIGINAL, shard.store.routing().table());
    }

    @Test
    void shouldRefuseToReleaseARangeThatThisTransferHasNotFenced()
    {
        assertEquals(ABORTED, step(RELEASE, 1));
        assertEquals(DONE, fixture.step(FENCE, 1, "m", "p").code());

        assertEquals(ABORTED, step(RELEASE, 1));
        assertEquals(ABORTED, fixture.step(RELEASE, 2, "m", "p").code());
    }

    @Test
    void shouldRefuseToFenceARangeThatItDoesNotWhollyHold()
    {
        fixture.release(1, "s", "u");
        assertEquals(CONFLICT, step(FENCE, 2));

        assertEquals(DONE, fixture.step(FENCE, 3, "a", "c").code());
        assertEquals(CONFLICT, fixture.step(FENCE, 4, "b", "d").code());
    }

    @Test
    void shouldHoldBackOnlyTheCommandsWithinAFenceUntilItIsCancelled()
    {
        final byte[] put = shard.frameOf(putting("m", "1"));
        assertEquals(DONE, step(FENCE, 1));

        assertEquals(LOCKED, fixture.code(put));
        assertEquals(LOCKED, fixture.code(new TestCommand().add(OpKind.DELETE_RANGE, "", "", 0)));
        assertEquals(LOCKED, fixture.prepare(fixture.newId(), putting("s", "1")).code());
        assertEquals(LOCKED, fixture.code(TestShardFrames.commit(fixture.newId(), putting("s", "1"), state.clock)));
        assertEquals(DONE, fixture.code(putting("t", "1").add(OpKind.DELETE_RANGE, "", "m", 0)));

        assertEquals(DONE, step(CANCEL, 1));
        assertEquals(DONE, fixture.code(put));
        assertFalse(shard.store.routing().isSharded(), "released clients can use the store again");
    }

    /** As in https://github.com/yugabyte/yugabyte-db/issues/30555, a move must not lose a transaction in progress. */
    @Test
    void shouldNotReleaseARangeBeforeItsLocksAreResolved()
    {
        final CommandId writer = fixture.lock(putting("m", "1"));
        final CommandId reader = fixture.lock(new TestCommand().add(OpKind.READ_RANGE, "s", "", 0));
        fixture.lock(putting("a", "1"));
        assertEquals(List.of(LOCKED, ABORTED), List.of(step(FENCE, 1), step(RELEASE, 1)));

        final long committed = fixture.require(TestShardFrames.resolve(writer, fixture.wallClock(9_000))).timestamp();
        assertEquals(LOCKED, step(FENCE, 1));
        fixture.resolveAborted(reader);

        assertTrue(fixture.release(1, "m", "t") > committed);
        assertEquals("1", shard.get("m"));
    }

    /** As in https://github.com/tikv/tikv/issues/15682, a transfer must not be both completed and cancelled. */
    @Test
    void shouldLetTheFirstOfReleaseAndCancelWin()
    {
        assertEquals(List.of(DONE, DONE, ABORTED, ABORTED, DONE),
            List.of(step(FENCE, 1), step(CANCEL, 1), step(RELEASE, 1), step(FENCE, 1), step(CANCEL, 1)));
        assertEquals(List.of(DONE, ABORTED), List.of(step(CANCEL, 2), step(FENCE, 2)));
        assertEquals(Status.HELD, fixture.status("m"));

        final long released = fixture.release(3, "m", "t");
        for (final long purgeLimit : List.of(released - 1, released))
        {
            fixture.purge(purgeLimit);
            assertEquals(new Response(CONFLICT, released, 0, ""), fixture.step(CANCEL, 3, "m", "t"));
            assertEquals(new Response(DONE, released, 0, ""), fixture.step(RELEASE, 3, "m", "t"));
            assertEquals(ABORTED, step(FENCE, 3));
        }
    }

    /** As in https://github.com/tikv/tikv/issues/6460, the steps of a failed transfer must not affect the next one. */
    @Test
    void shouldIgnoreTheDelayedStepsOfAnEarlierTransfer()
    {
        assertEquals(List.of(DONE, DONE, DONE), List.of(step(FENCE, 1), step(CANCEL, 1), step(FENCE, 2)));
        final RangeTable table = shard.store.routing().table();

        assertEquals(List.of(ABORTED, ABORTED, DONE), List.of(step(FENCE, 1), step(RELEASE, 1), step(CANCEL, 1)));

        assertEquals(table, shard.store.routing().table());
        assertEquals(DONE, step(RELEASE, 2));
    }

    /** As in https://github.com/tikv/tikv/pull/6584, the source must accept no write after the move. */
    @Test
    void shouldRedirectEveryCommandThatTouchesAReleasedRange()
    {
        fixture.lock(putting("a", "1"));
        fixture.release(1, "m", "t");

        assertEquals(new Response(WRONG_SHARD, state.clock + 1, 0, "m"),
            fixture.apply(shard.frameOf(putting("a", "2").put("b", "2").put("m", "2"))));
        assertEquals(WRONG_SHARD, fixture.code(putting("b", "2").expect("s\377", 0)));
        assertEquals(WRONG_SHARD, fixture.code(new TestCommand().add(OpKind.READ_RANGE, "b", "", 0)));
        assertEquals(WRONG_SHARD, fixture.code(new TestCommand().add(OpKind.DELETE_RANGE, "b", "m\0", 0)));
        assertEquals(WRONG_SHARD, fixture.prepare(fixture.newId(), putting("m", "2")).code());
        assertEquals(WRONG_SHARD, fixture.code(TestShardFrames.commit(fixture.newId(), putting("m", "2"), state.clock)));
        assertEquals(List.of(), shard.changesAfter(0));
        assertEquals(TestShardFrames.PEER, fixture.holding("m").successor());
        assertEquals(DONE, fixture.code(putting("t", "2").add(OpKind.DELETE_RANGE, "b", "m", 0)));
    }

    @Test
    void shouldReportAMovedKeyToAReleasedClientAsAConflict()
    {
        fixture.release(1, "m", "t");
        final byte[] ofCurrentClient = putting("m", "1").frame(2, state.clock);
        new KvCommandEncoder().wrapAndApplyHeader(new UnsafeBuffer(ofCurrentClient), 0, new MessageHeaderEncoder())
            .client(StoreFormat.sessionOf(0));

        assertEquals(CONFLICT, fixture.code(putting("m", "1").frame(1, state.clock)));
        assertEquals(WRONG_SHARD, fixture.code(ofCurrentClient));
        assertEquals(DONE, fixture.code(putting("a", "1").frame(3, state.clock)));
    }

    /**
     * As in https://github.com/yugabyte/yugabyte-db/issues/14005, and after a restart as in
     * https://github.com/yugabyte/yugabyte-db/issues/32697, a redirection would make the client apply the command twice.
     */
    @Test
    void shouldRespondToARetryWithItsResultAfterItsKeyHasMoved()
    {
        final byte[] add = shard.frameOf(new TestCommand().increment("m", 1));
        final Response first = fixture.require(add);
        fixture.purge(fixture.release(1, "m", "t"));
        assertEquals(first, fixture.apply(add));

        shard.compact(Long.MAX_VALUE);

        assertEquals(COMPACTED, fixture.code(add));
    }

    @Test
    void shouldNeverApplyARedirectedCommandOrItsSuccessorsEvenIfTheRangeReturns()
    {
        fixture.release(1, "m", "t");
        final long start = state.clock;
        final byte[] redirected = putting("m", "1").transaction(1, start, start);
        final byte[] second = putting("a", "1").after(1, start).transaction(2, start, start);
        assertEquals(List.of(WRONG_SHARD, WRONG_SHARD), List.of(fixture.code(redirected), fixture.code(second)));

        fixture.receive(2, "m", "t");
        shard.put("b", "1");

        assertEquals(WRONG_SHARD, fixture.code(redirected));
        assertEquals(WRONG_SHARD, fixture.code(putting("m", "2").after(2, start).transaction(3, start, start)));
        assertEquals(List.of("b=1"), shard.changesAfter(0));
    }

    @Test
    void shouldKeepAReleasedRangeWhileAPinNeedsIt()
    {
        final long written = shard.put("m", "1");
        fixture.require(TestCommand.pin(1, written, 60_000));
        final long released = fixture.release(1, "m", "t");
        fixture.require(TestCommand.pin(2, state.clock + 1, 60_000));

        assertEquals(0, fixture.purge(released));
        assertEquals(LOCKED, step(BEGIN, 2));
        assertEquals("1", shard.get("m", written));

        fixture.require(TestCommand.pin(1, written, 0));
        assertEquals(1, fixture.purge(released));
        assertEquals(new Holding(Status.ELSEWHERE, 1, 0, "", released, TestShardFrames.PEER, released), fixture.holding("m"));
    }

    /** As in https://github.com/redis/redis/issues/7153, no key may be left behind. */
    @Test
    void shouldFreeAllSpaceOfAReleasedRangeInBoundedSteps()
    {
        fixture.withoutRestores();
        shard.apply(putting("l", "1").put("t", "1"));
        shard.compact(Long.MAX_VALUE);
        final long liveBytes = state.liveBytes;
        final TestCommand keys = new TestCommand();
        IntStream.range(0, 2 * RangeSteps.PURGE_KEYS_MAX).forEach((i) -> keys.put("m" + i, "1", i % 2 * 60_000L));
        shard.apply(keys);
        shard.apply(new TestCommand().delete("m1").put("m2", "2"));
        IntStream.range(0, 4).forEach((i) -> shard.put("s" + i, "v".repeat(1_000_000)));

        assertEquals(4, fixture.purge(fixture.release(1, "m", "t")));
        shard.compact(Long.MAX_VALUE);

        final long tableBytes = ShardState.cost(1, shard.store.routing().table().encode().length);
        assertEquals(List.of(2L, 0L, liveBytes, liveBytes + tableBytes),
            List.of(state.keys, state.oldVersions, state.liveBytes, state.used));
    }

    @Test
    void shouldRefuseTransfersWhileItsRangeTableIsFullOfRecentOnes()
    {
        fixture.withoutRestores();
        final IntFunction<String> bound = (i) -> "k".repeat(Keys.LENGTH_MAX - 4) + (1_000 + i);
        RangeMap<Holding> holdings = RangeMap.of(Holding.ORIGINAL);
        for (int i = 1; i <= 750; i++)
        {
            final Holding acquired = new Holding(Status.HELD, i, state.clock, TestShardFrames.PEER, 0, "", 0);
            holdings = holdings.update(TestShardFrames.key(bound.apply(i)), new byte[0], (holding) -> acquired);
        }

        shard.store.routing().setTable(750, holdings);
        assertEquals(TOO_LARGE, step(FENCE, 751));

        shard.compact(Long.MAX_VALUE);

        assertEquals(DONE, step(FENCE, 752));
        assertEquals(3, shard.store.routing().table().holdings().size());
        assertTrue(fixture.holding(bound.apply(9)).serves(state.compacted));
    }
}
