package io.belay.kv.state;

import static io.belay.sbe.kv.RangeStep.ACQUIRE;
import static io.belay.sbe.kv.RangeStep.BEGIN;
import static io.belay.sbe.kv.RangeStep.FENCE;
import static io.belay.sbe.kv.RangeStep.PURGE;
import static io.belay.sbe.kv.RangeStep.RELEASE;
import static io.belay.sbe.kv.ResultCode.DONE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.kv.state.TestShard.Response;
import io.belay.kv.state.TestShardFrames.CommandId;
import io.belay.kv.state.TestShardFrames.Row;
import io.belay.kv.wire.Holding;
import io.belay.kv.wire.Holding.Status;
import io.belay.kv.wire.RangeMap;
import io.belay.sbe.kv.RangeStep;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;

/**
 * One shard of a sharded store. Each frame is also applied by a replica that has just been restored from a snapshot, and both
 * must agree. Every test thus also covers a restart in each state that it passes through.
 */
final class ShardFixture
{
    final TestShard shard;
    final ShardState state;
    private boolean restores = true;
    private long sequence = 1L << 62;

    ShardFixture()
    {
        this(16 << 20);
    }

    ShardFixture(final long capacity)
    {
        shard = TestShard.created(capacity);
        state = shard.state;
    }

    /** For tests with many frames or keys. */
    ShardFixture withoutRestores()
    {
        restores = false;
        return this;
    }

    /** Returns the timestamp of the shard's wall clock, plus some milliseconds. */
    long wallClock(final long aheadMs)
    {
        return Hlc.of(shard.nowMs() + aheadMs, 0);
    }

    /** Returns null if the frame is skipped. */
    Response apply(final byte[] frame)
    {
        final TestShard copy = restores ? shard.restored() : null;
        final Response response = shard.apply(frame);
        if (null != copy)
        {
            assertEquals(response, copy.apply(frame), "the result at a restored replica");
            assertEquals(shard.summary(), copy.summary(), "the state of a restored replica");
        }

        return response;
    }

    ResultCode code(final byte[] frame)
    {
        return apply(frame).code();
    }

    ResultCode code(final TestCommand command)
    {
        return code(shard.frameOf(command));
    }

    Response require(final byte[] frame)
    {
        final Response response = apply(frame);
        assertEquals(DONE, response.code());

        return response;
    }

    /** Lets time pass, and applies a frame that expires the keys that are due. */
    void tickAfter(final long ms)
    {
        shard.passMs(ms);
        require(TestCommand.upkeep(UpkeepKind.TICK, wallClock(0)));
    }

    CommandId newId()
    {
        return new CommandId(state.clock, ++sequence);
    }

    Response prepare(final CommandId id, final TestCommand part)
    {
        return apply(TestShardFrames.prepare(id, part, state.clock));
    }

    /** Prepares a new transaction, which must succeed. */
    CommandId lock(final TestCommand part)
    {
        final CommandId id = newId();
        assertEquals(DONE, prepare(id, part).code());

        return id;
    }

    /** Resolves a transaction as having committed just now. */
    Response resolveCommitted(final CommandId id)
    {
        return require(TestShardFrames.resolve(id, state.clock + 1));
    }

    void resolveAborted(final CommandId id)
    {
        require(TestShardFrames.resolve(id, 0));
    }

    int lockCount()
    {
        return shard.store.locks().intents().size();
    }

    /** Applies a step whose timestamp is the shard's clock. */
    Response step(final RangeStep step, final long transfer, final String from, final String to)
    {
        return apply(TestShardFrames.step(step, transfer, from, to, state.clock));
    }

    /** Fences and releases a range, and returns the timestamp of the release. */
    long release(final long transfer, final String from, final String to)
    {
        require(TestShardFrames.step(FENCE, transfer, from, to, 0));

        return require(TestShardFrames.step(RELEASE, transfer, from, to, 0)).timestamp();
    }

    void begin(final long transfer, final String from, final String to)
    {
        repeat(TestShardFrames.step(BEGIN, transfer, from, to, state.clock));
    }

    /** Runs the destination's side of a transfer. */
    void receive(final long transfer, final String from, final String to, final Row... rows)
    {
        begin(transfer, from, to);
        require(TestShardFrames.imports(transfer, 1, rows));
        assertEquals(DONE, step(ACQUIRE, transfer, from, to).code());
    }

    /** Deletes the ranges that were released up to a timestamp, and returns the number of frames that have done work. */
    int purge(final long limit)
    {
        return repeat(TestShardFrames.step(PURGE, 0, "", "", limit));
    }

    private int repeat(final byte[] step)
    {
        int count = 0;
        while (require(step).count() > 0)
        {
            assertTrue(++count < 100, "the step never completes");
        }

        return count;
    }

    Holding holding(final String key)
    {
        final RangeMap<Holding> holdings = shard.store.routing().table().holdings();

        return holdings.value(holdings.indexOf(TestShardFrames.key(key)));
    }

    Status status(final String key)
    {
        return holding(key).status();
    }
}
