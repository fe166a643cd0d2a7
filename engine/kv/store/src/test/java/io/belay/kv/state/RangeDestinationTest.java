package io.belay.kv.state;

import static io.belay.kv.state.TestCommand.putting;
import static io.belay.sbe.kv.RangeStep.ACQUIRE;
import static io.belay.sbe.kv.RangeStep.BEGIN;
import static io.belay.sbe.kv.RangeStep.CANCEL;
import static io.belay.sbe.kv.RangeStep.DISCARD;
import static io.belay.sbe.kv.RangeStep.RELEASE;
import static io.belay.sbe.kv.ResultCode.ABORTED;
import static io.belay.sbe.kv.ResultCode.CONFLICT;
import static io.belay.sbe.kv.ResultCode.DONE;
import static io.belay.sbe.kv.ResultCode.FULL;
import static io.belay.sbe.kv.ResultCode.FUTURE;
import static io.belay.sbe.kv.ResultCode.WRONG_SHARD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.kv.state.TestShardFrames.CommandId;
import io.belay.kv.state.TestShardFrames.Row;
import io.belay.kv.wire.Holding;
import io.belay.kv.wire.Holding.Status;
import io.belay.kv.wire.Keys;
import io.belay.kv.wire.RangeTable;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.RangeStep;
import io.belay.sbe.kv.ResultCode;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Tests the shard to which a range moves. */
class RangeDestinationTest
{
    private static final long WRITTEN = TestShard.FIRST_HLC - 1_000;

    private final ShardFixture fixture = new ShardFixture();
    private final TestShard shard = fixture.shard;
    private final ShardState state = fixture.state;

    private ResultCode step(final RangeStep step, final long transfer)
    {
        return fixture.step(step, transfer, "m", "t").code();
    }

    private ResultCode imports(final long transfer, final long number, final Row... rows)
    {
        return fixture.code(TestShardFrames.imports(transfer, number, rows));
    }

    private static Row row(final String key, final String value)
    {
        return new Row(key, value, WRITTEN);
    }

    @Test
    void shouldSkipInvalidImports()
    {
        fixture.begin(1, "", "");

        List.of(row("", "1"), row("k".repeat(Keys.LENGTH_MAX + 1), "1"), new Row("a", "1", -1), new Row("a", "1", Long.MAX_VALUE),
            new Row("a", "1", WRITTEN, 1L << 46, 0), new Row("a", "1", WRITTEN, 0, 1 << 20))
            .forEach((row) -> assertNull(shard.apply(TestShardFrames.imports(1, 1, row)), row::toString));
    }

    @Test
    void shouldRefuseToBecomeAShardIfItIsAnotherStore()
    {
        final ShardFixture withKey = new ShardFixture();
        withKey.shard.put("a", "1");
        final ShardFixture withMap = new ShardFixture();
        withMap.require(TestShardFrames.map(1, false, ""));
        final ShardFixture withLock = new ShardFixture();
        withLock.lock(new TestCommand().increment("m", 1));

        for (final ShardFixture used : List.of(withKey, withMap, withLock))
        {
            assertEquals(CONFLICT, used.step(BEGIN, 1, "m", "t").code());
            used.step(DISCARD, 1, "m", "t");
            assertEquals(RangeTable.ORIGINAL, used.shard.store.routing().table());
        }
    }

    @Test
    void shouldRefuseARangeThatOverlapsOneItHolds()
    {
        fixture.receive(1, "s", "", row("s", "1"));

        assertEquals(CONFLICT, step(BEGIN, 2));
        assertEquals(ABORTED, imports(2, 1, row("s", "2")));
        assertEquals("1", shard.get("s"));
    }

    @Test
    void shouldRefuseASourceWhoseClockIsFarAhead()
    {
        assertEquals(FUTURE,
            fixture.code(TestShardFrames.step(BEGIN, 1, "m", "t", fixture.wallClock(StoreFormat.SKEW_MS_MAX + 1))));

        fixture.begin(2, "m", "t");
        assertEquals(FUTURE, imports(2, 1, new Row("m", "1", fixture.wallClock(2 * StoreFormat.SKEW_MS_MAX + 1))));
        assertEquals(shard.nowMs(), Hlc.millis(state.clock));
    }

    @Test
    void shouldKeepItsClockAboveEveryImportedVersion()
    {
        final long ahead = fixture.wallClock(5_000);
        fixture.receive(1, "m", "t", new Row("m", "1", ahead, 10, 0));

        fixture.tickAfter(11);

        assertEquals(List.of("m EXPIRE"), shard.changesAfter(ahead));
    }

    @Test
    void shouldApplyEachImportOnceInOrderAndWholeOrNotAtAll()
    {
        assertEquals(ABORTED, imports(1, 1, row("m", "before the transfer")));
        fixture.begin(1, "m", "t");

        assertEquals(ABORTED, imports(1, 2, row("m", "after a gap")));
        assertEquals(ABORTED, imports(1, 1, row("n", "beside a foreign key"), row("t", "1")));
        assertEquals(DONE, imports(1, 1, row("m", "1"), row("o", "1")));
        assertEquals(DONE, step(BEGIN, 1));
        assertEquals(DONE, imports(1, 2, new Row("m", "2", WRITTEN + 1), new Row("o", "", 0), new Row("p", "", 0)));
        assertEquals(DONE, imports(1, 1, row("m", "1"), row("o", "1")));
        assertEquals(DONE, step(ACQUIRE, 1));
        assertEquals(ABORTED, imports(1, 3, row("m", "after the transfer")));

        assertEquals("2", shard.get("m"));
        assertEquals(List.of(1L, ShardState.liveCost(1, Version.HEAD_LENGTH + 1, false)), List.of(state.keys, state.liveBytes));
    }

    @Test
    void shouldJoinThePartsOfALongValueOnlyIfTheyFit()
    {
        final String part = "v".repeat(1 << 19);
        fixture.begin(1, "m", "t");
        assertEquals(DONE, imports(1, 1, row("m", part)));

        assertEquals(ABORTED, imports(1, 2, new Row("n", "w", WRITTEN, 0, part.length())));
        assertEquals(ABORTED, imports(1, 2, new Row("m", "w", WRITTEN, 0, part.length() - 1)));
        assertEquals(ABORTED, imports(1, 2, new Row("m", "w", WRITTEN + 1, 0, part.length())));
        assertEquals(ABORTED, imports(1, 2, new Row("m", "", 0), new Row("m", "w", WRITTEN, 0, part.length())));
        assertEquals(DONE, imports(1, 2, new Row("m", part, WRITTEN, 0, part.length()), row("n", "1")));

        assertEquals(part + part, shard.get("m"));
        shard.store.verify(TestCommand.bytes("m"), shard.store.get(TestCommand.bytes("m"), state.clock));
    }

    @Test
    void shouldRefuseAnImportThatDoesNotFitAndRecoverTheSpace()
    {
        final ShardFixture small = new ShardFixture(100_000);
        final String value = "v".repeat(35_000);
        small.receive(1, "a", "b");
        final CommandId id = small.lock(putting("a", value));
        small.begin(2, "m", "t");
        small.require(TestShardFrames.imports(2, 1, row("m", value)));

        assertEquals(FULL, small.code(TestShardFrames.imports(2, 2, row("n", "1"), row("o", value))));
        assertNull(small.shard.get("n"));

        small.resolveCommitted(id);
        small.step(DISCARD, 2, "m", "t");
        small.purge(1);
        assertEquals(DONE, small.code(putting("aa", value)));
    }

    /** As in https://github.com/redis/redis/issues/4937, an interrupted transfer must leave no hidden keys. */
    @Test
    void shouldDeleteTheKeysOfAnInterruptedTransferEvenWithoutADiscard()
    {
        fixture.begin(1, "m", "t");
        imports(1, 1, row("m", "deleted at the source meanwhile"), row("s", "1"));

        fixture.receive(2, "m", "p", row("n", "1"));
        fixture.purge(1);

        assertEquals(List.of(ABORTED, ABORTED, ABORTED), List.of(imports(1, 2, row("m", "1")), step(ACQUIRE, 1), step(BEGIN, 1)));
        assertEquals(1, state.keys);
        assertEquals(List.of(Status.HELD, Status.ELSEWHERE), List.of(fixture.status("m"), fixture.status("s")));
    }

    @Test
    void shouldRefuseATransferThatWasDiscardedButNeverDiscardOneThatIsCompleteOrLater()
    {
        assertEquals(List.of(DONE, ABORTED), List.of(step(DISCARD, 1), step(BEGIN, 1)));
        assertEquals(List.of(DONE, DONE, ABORTED), List.of(step(BEGIN, 2), step(DISCARD, 2), step(ACQUIRE, 2)));

        fixture.begin(3, "m", "t");
        imports(3, 1, row("m", "1"));
        assertEquals(List.of(DONE, DONE, DONE, DONE),
            List.of(step(DISCARD, 2), step(ACQUIRE, 3), step(DISCARD, 3), step(ACQUIRE, 3)));
        assertEquals(0, fixture.purge(state.clock));
        assertEquals("1", shard.get("m"));
    }

    /** As in https://github.com/redis/redis/issues/4627, a restart must not forget that a range is incomplete. */
    @Test
    void shouldAcceptWritesOnlyAfterAcquireAndTimestampThemAfterRelease()
    {
        fixture.begin(1, "m", "t");
        imports(1, 1, row("m", "1"));
        assertEquals(WRONG_SHARD, fixture.code(putting("m", "2")));

        final long released = fixture.wallClock(30_000);
        fixture.require(TestShardFrames.step(ACQUIRE, 1, "m", "t", released));

        assertEquals(new Holding(Status.HELD, 1, released, TestShardFrames.PEER, 0, "", 0), fixture.holding("m"));
        assertEquals(WRONG_SHARD, fixture.code(putting("t", "2")));
        assertTrue(fixture.require(shard.frameOf(putting("m", "2").expect("m", WRITTEN))).timestamp() > released);
        assertEquals("1", shard.get("m", released + 1));
        assertEquals(List.of("m=2"), shard.changesAfter(0));
    }

    @Test
    void shouldReportAConflictForAScanFromBeforeTheMove()
    {
        fixture.receive(1, "m", "t", row("m", "1"));
        final long since = fixture.holding("m").since();
        final TestCommand scan = new TestCommand().add(OpKind.READ_RANGE, "m", "t", 0);

        assertEquals(CONFLICT, fixture.code(scan.transaction(1, since - 1, 0)));
        assertEquals(DONE, fixture.code(scan.transaction(2, since, 0)));
    }

    @Test
    void shouldNotReviveTheOldKeysOfARangeThatReturns()
    {
        shard.apply(putting("m", "old").put("n", "deleted elsewhere").put("o", "unchanged").put("p", "", 60_000));
        final long unchanged = shard.put("o", "unchanged");
        final long released = fixture.release(1, "m", "t");

        fixture.receive(2, "m", "t", new Row("m", "new", released + 1), new Row("o", "unchanged", unchanged));
        final long acquired = state.clock;
        IntStream.range(0, 30).forEach((i) -> shard.put("o", "v" + i));

        assertEquals(Arrays.asList("new", null, "unchanged", null),
            Stream.of("m", "n", "o", "p").map((key) -> shard.get(key, acquired)).toList());
        assertEquals(released, fixture.holding("m").lostUpTo());
        assertEquals(List.of(ABORTED, DONE), List.of(step(RELEASE, 1), step(CANCEL, 1)));
        assertEquals(Status.HELD, fixture.status("m"));
        shard.compact(Long.MAX_VALUE);
        assertEquals(List.of(2L, 0L), List.of(state.keys, state.oldVersions));
    }
}
