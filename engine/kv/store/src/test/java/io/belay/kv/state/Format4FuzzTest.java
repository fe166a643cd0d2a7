package io.belay.kv.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.Operation;
import io.belay.sbe.kv.ResultCode;
import io.belay.sbe.kv.UpkeepKind;
import io.belay.wire.FuzzRun;
import io.belay.wire.MessageCorruptor;
import org.junit.jupiter.api.Test;

import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.LongSupplier;

/** Applies valid and corrupted frames of every kind, with extreme numbers in them. */
class Format4FuzzTest
{
    private static final long CAPACITY = 1 << 20;

    private static byte[] anyFrame(final Random random, final TestShard shard, final MessageCorruptor damage)
    {
        final long clock = shard.state.clock;
        final LongSupplier timestamps = () -> 0 == random.nextInt(4) ? damage.value() : clock + random.nextInt(1 << 20) - 9;
        final TestCommand command = new TestCommand();
        random.ints(1 + random.nextInt(3), 0, 10).mapToObj((kind) -> Operation.get((short)kind)).forEach((kind) ->
        {
            final String key = "k".repeat(1 + random.nextInt(3));
            switch (kind)
            {
                case ADD -> command.increment(key, damage.value());
                case PUT_UNTIL, EXPIRE_AT -> command.add(kind, key, "1", timestamps.getAsLong());
                default -> command.add(kind, key, "7".repeat(random.nextInt(3)), random.nextInt(3));
            }
        });

        return switch (random.nextInt(10))
        {
            case 0 -> TestCommand.upkeep(UpkeepKind.get((short)random.nextInt(3)), timestamps.getAsLong());
            case 1 -> TestCommand.pin(random.nextInt(2), timestamps.getAsLong(), random.nextInt(3));
            case 2 -> TestCommand.time(timestamps.getAsLong(), timestamps.getAsLong(), timestamps.getAsLong());
            case 3 -> TestCommand.upgrade(random.nextInt(6));
            default -> command.transaction(shard.state.txid, clock, timestamps.getAsLong());
        };
    }

    @Test
    void shouldStayConsistentOnArbitraryFrames()
    {
        final MemoryStore tables = new MemoryStore();
        final TestShard created = new TestShard(tables);
        created.apply(TestCommand.create(StoreFormat.NEWEST, CAPACITY));
        created.store.commit();
        FuzzRun.of("frames of format 4", 200, (random) ->
        {
            tables.crash();
            final TestShard shard = new TestShard(tables);
            final MessageCorruptor damage = new MessageCorruptor(random);
            for (int i = 0; i < 100; i++)
            {
                final byte[] frame = anyFrame(random, shard, damage);
                final byte[] sent = 0 == random.nextInt(4) ? TestCommand.bundle(List.of(frame, frame)) : frame;
                shard.passMs(random.nextInt(2));
                shard.epoch(1 + i / 30);
                apply(shard, random.nextBoolean() ? damage.of(sent) : sent);
            }

            shard.apply(TestCommand.upkeep(UpkeepKind.CAPACITY, CAPACITY));
            assertEquals(ResultCode.DONE, shard.apply(new TestCommand().add(OpKind.DELETE_RANGE, "", "", 0)).code());
            shard.passMs(StoreFormat.PIN_MS_MAX + 1);
            shard.compact(Long.MAX_VALUE);
            final ShardState state = shard.state;
            assertEquals(Collections.nCopies(6, 0L),
                List.of(state.used, state.digest, state.keys, state.oldVersions, state.liveBytes, state.pinCount));

            return state.foreignCount > 0;
        });
    }

    private static void apply(final TestShard shard, final byte[] frame)
    {
        final long txid = shard.state.txid;
        final long digest = shard.state.digest;
        final long ttlClock = shard.store.ttlClock().now();
        try
        {
            assertTrue(null != shard.apply(frame) || digest == shard.state.digest);
        }
        catch (final UnknownFormatException ex)
        {
            assertEquals(List.of(txid, digest), List.of(shard.state.txid, shard.state.digest));
        }

        assertTrue(shard.store.ttlClock().now() >= ttlClock, "the TTL clock has run backwards");
    }
}
