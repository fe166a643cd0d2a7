package io.belay.kv.state;

import static io.belay.kv.state.TestCommand.putting;
import static io.belay.sbe.kv.RangeStep.ACQUIRE;
import static io.belay.sbe.kv.RangeStep.CANCEL;
import static io.belay.sbe.kv.RangeStep.FENCE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.belay.kv.state.TestShardFrames.CommandId;
import io.belay.kv.state.TestShardFrames.Row;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.Operation;
import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;

/** Tests that keys expire neither early nor while they are locked or moving, and that they do expire afterwards. */
class ShardedExpiryTest
{
    private static final long HOUR_MS = 3_600_000;

    private final ShardFixture fixture = new ShardFixture();
    private final TestShard shard = fixture.shard;
    private final ShardState state = fixture.state;

    @Test
    void shouldPostponeOnlyTheExpiryOfLockedKeys()
    {
        final long written =
            shard.apply(new TestCommand().put("a", "1", 10).put("b", "1", 10).put("c", "1", 10).put("d", "1", 20)).timestamp();
        final CommandId writer = fixture.lock(new TestCommand().increment("a", 1));
        final CommandId reader = fixture.lock(new TestCommand().expect("b", written).add(OpKind.READ_RANGE, "c", "d", 0));
        fixture.tickAfter(15);
        fixture.tickAfter(15);
        assertEquals(List.of("d EXPIRE"), shard.changesAfter(written));

        fixture.resolveCommitted(writer);
        fixture.resolveAborted(reader);
        fixture.tickAfter(0);

        assertEquals(List.of("d EXPIRE", "a=2", "a EXPIRE", "b EXPIRE", "c EXPIRE"), shard.changesAfter(written));
    }

    @Test
    void shouldStartTheTtlOfAPreparedPutWhenItIsWritten()
    {
        final CommandId id = fixture.lock(new TestCommand().put("a", "1", 100));
        final long timestamp = state.clock + 1;
        fixture.tickAfter(500);
        fixture.require(TestShardFrames.resolve(id, timestamp));

        fixture.tickAfter(99);
        assertEquals("1", shard.get("a"));
        fixture.tickAfter(2);
        assertNull(shard.get("a"));
    }

    @Test
    void shouldWriteAPreparedPutWhoseAbsoluteExpiryAClockHasJumpedOver()
    {
        final CommandId id = fixture.lock(new TestCommand().add(Operation.PUT_UNTIL, "a", "1", fixture.wallClock(10_000)));
        final long timestamp = state.clock + 1;
        shard.passMs(HOUR_MS);
        fixture.require(TestCommand.time(timestamp, state.clock, fixture.wallClock(0)));

        fixture.require(TestShardFrames.resolve(id, timestamp));
        fixture.tickAfter(1);

        assertEquals("1", shard.get("a", timestamp));
        assertEquals(List.of("a=1", "a EXPIRE"), shard.changesAfter(0));
    }

    @Test
    void shouldMeasureTtlsByItsOwnTimeWhenAnotherShardRaisesTheClock()
    {
        shard.apply(new TestCommand().put("before", "1", 500));
        fixture.require(TestShardFrames.advance(fixture.wallClock(20_000), 0));
        fixture.require(TestShardFrames.commit(fixture.newId(), new TestCommand().put("after", "1", 500),
            fixture.wallClock(40_000)));
        fixture.require(TestShardFrames.resolve(fixture.lock(putting("z", "1")), fixture.wallClock(100_000)));
        fixture.release(1, "z", "");
        fixture.begin(2, "z", "");
        fixture.require(TestShardFrames.step(ACQUIRE, 2, "z", "", fixture.wallClock(HOUR_MS)));

        fixture.tickAfter(499);
        final long raised = state.clock;
        assertEquals(List.of("1", "1"), Arrays.asList(shard.get("before"), shard.get("after")));
        fixture.tickAfter(2);
        assertEquals(List.of("after EXPIRE", "before EXPIRE"), shard.changesAfter(raised));
    }

    /** A client states the highest timestamp that it has seen as the time of sending. */
    @Test
    void shouldNotLetARaisedClockHideAJumpOfTheWallClock()
    {
        shard.apply(new TestCommand().put("a", "1", 10_000));
        fixture.require(TestShardFrames.advance(fixture.wallClock(50_000), 0));
        shard.passMs(30_000);

        fixture.require(putting("b", "1").transaction(1, state.clock, state.clock));

        assertEquals("1", shard.get("a"));
    }

    @Test
    void shouldExpireNothingAtAJumpOfTheWallClockBeforeAFrameWithoutASendTime()
    {
        final CommandId id = fixture.newId();
        shard.apply(new TestCommand().put("a", "1", 10_000));
        shard.passMs(HOUR_MS);
        for (final byte[] frame : List.of(TestShardFrames.resolve(id, 0), TestShardFrames.abort(id),
            TestShardFrames.forget(id.bytes()), TestShardFrames.step(CANCEL, 1, "", "", 0), TestShardFrames.imports(1, 1),
            TestShardFrames.map(1, false, ""), TestCommand.pin(1, id.start(), 1)))
        {
            final TestShard copy = shard.restored();
            copy.apply(frame);
            assertEquals("1", copy.get("a"));
        }
    }

    @Test
    void shouldExpireNoKeyOfAFencedRangeUntilTheTransferIsCancelled()
    {
        final long written = shard.apply(new TestCommand().put("a", "1", 20).put("m", "1", 10)).timestamp();
        fixture.step(FENCE, 1, "m", "");
        fixture.tickAfter(30);
        assertEquals(List.of("a EXPIRE"), shard.changesAfter(written));

        final long cancelled = fixture.step(CANCEL, 1, "m", "").timestamp();
        fixture.tickAfter(0);

        assertEquals(List.of("m EXPIRE"), shard.changesAfter(cancelled));
    }

    @Test
    void shouldLeaveTheExpiryOfAReleasedRangeToItsSuccessor()
    {
        final long written = shard.apply(new TestCommand().put("m", "1", 10)).timestamp();
        final long released = fixture.release(1, "m", "");
        fixture.tickAfter(30);
        assertEquals(List.of(), shard.changesAfter(written));

        fixture.purge(released);

        assertFalse(shard.store.expiryIndex().hasTtl());
    }

    /** As in https://github.com/redis/redis/pull/5154, a key may become due while it moves. */
    @Test
    void shouldExpireAnImportedKeyOnlyAfterTheRangeIsAcquired()
    {
        fixture.begin(1, "", "");
        fixture.require(TestShardFrames.imports(1, 1, new Row("a", "1", 5, 10, 0)));
        fixture.tickAfter(30);
        assertEquals(List.of(), shard.changesAfter(0));

        final long acquired = fixture.step(ACQUIRE, 1, "", "").timestamp();
        fixture.tickAfter(0);

        assertEquals(List.of("a EXPIRE"), shard.changesAfter(acquired));
    }

    /** As in https://github.com/redis/redis/issues/3655, a key must not inherit the TTL of the key before it. */
    @Test
    void shouldImportEachKeyWithItsOwnRemainingTtl()
    {
        fixture.receive(1, "", "", new Row("a", "1", 5, 100, 0), new Row("b", "1", 5), new Row("c", "1", 5, 200, 0));

        fixture.tickAfter(99);
        assertEquals(List.of(), shard.changesAfter(0));
        fixture.tickAfter(2);
        assertEquals(List.of("a EXPIRE"), shard.changesAfter(0));
        fixture.tickAfter(HOUR_MS);
        assertEquals(List.of("a EXPIRE", "c EXPIRE"), shard.changesAfter(0));
    }
}
