package io.belay.kv.state;

import static io.belay.sbe.kv.RangeStep.ACQUIRE;
import static io.belay.sbe.kv.RangeStep.BEGIN;
import static io.belay.sbe.kv.RangeStep.FENCE;
import static io.belay.sbe.kv.RangeStep.RELEASE;
import static io.belay.sbe.kv.RangeStep.RULES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.state.TestShard.Response;
import io.belay.kv.state.TestShardFrames.CommandId;
import io.belay.kv.state.TestShardFrames.Row;
import io.belay.kv.wire.Holding;
import io.belay.kv.wire.Keys;
import io.belay.kv.wire.RangeMap;
import io.belay.kv.wire.RangeTable;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.Operation;
import io.belay.sbe.kv.RangeStep;
import io.belay.sbe.kv.UpkeepKind;
import io.belay.wire.FuzzRun;
import io.belay.wire.MessageCorruptor;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableLong;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;

/** Applies the frames of sharding in any order, valid and corrupted. No frame may stop a replica or make replicas differ. */
class ShardingFuzzTest
{
    private static final List<String> BOUNDS = List.of("", "b", "d", "");
    private static final int FRAMES = 400;

    /** Generates frames that mostly fit the state of a shard, so that transfers and transactions get far. */
    private record Generator(Random random, MessageCorruptor corruptor, TestShard shard)
    {
        long timestamp()
        {
            return 0 == random.nextInt(20) ? corruptor.value() : shard.state.clock + random.nextInt(1 << 19) - (1 << 17);
        }

        String key()
        {
            return String.valueOf((char)('a' + random.nextInt(6)));
        }

        TestCommand command()
        {
            final TestCommand command = new TestCommand();
            random.ints(1 + random.nextInt(3), 0, 10).mapToObj((kind) -> Operation.get((short)kind)).forEach((kind) ->
            {
                switch (kind)
                {
                    case ADD -> command.increment(key(), random.nextInt(9));
                    case READ_RANGE, DELETE_RANGE -> command.add(kind, key(), key(), 0);
                    case PUT_UNTIL, EXPIRE_AT -> command.add(kind, key(), "1", timestamp());
                    default -> command.add(kind, key(), "7".repeat(random.nextInt(3)), random.nextInt(5));
                }
            });

            return command;
        }

        CommandId id()
        {
            final List<DirectBuffer> prepared = List.copyOf(shard.store.locks().intents().keySet());
            if (prepared.isEmpty() || 0 == random.nextInt(5))
            {
                return new CommandId(shard.state.clock - random.nextInt(2), random.nextInt(3));
            }

            final ByteBuffer id = ByteBuffer.wrap(Keys.copy(prepared.get(random.nextInt(prepared.size()))));

            return new CommandId(id.getLong(0), id.getLong(2 * Long.BYTES));
        }

        byte[] step()
        {
            final RangeTable table = shard.store.routing().table();
            final int index = random.nextInt(BOUNDS.size() - 1);
            final String from = BOUNDS.get(index);
            final Holding holding = table.holdings().value(table.holdings().indexOf(TestShardFrames.key(from)));
            final RangeStep step = 0 == random.nextInt(4) ? RangeStep.get((short)random.nextInt(RULES.value() + 1)) :
                switch (holding.status())
                {
                    case HELD -> FENCE;
                    case FENCED -> RELEASE;
                    case INCOMING -> ACQUIRE;
                    case RELEASED, PURGING, ELSEWHERE -> BEGIN;
                };
            final boolean isNew = FENCE == step || BEGIN == step || RULES == step;

            return TestShardFrames.step(step, isNew ? table.lastTransfer() + 1 : Math.max(1, holding.transfer()), from,
                BOUNDS.get(index + 1), timestamp(), TestShardFrames.unroutable("f", random.nextBoolean() ? "f" : "g"));
        }

        byte[] frame()
        {
            final long clock = shard.state.clock;

            return switch (random.nextInt(20))
            {
                case 0, 1, 2 -> step();
                case 3, 4, 5, 6 -> TestShardFrames.imports(shard.store.routing().table().lastTransfer(),
                    shard.state.importCount + 1, new Row(key(), "x", timestamp(), random.nextInt(3), random.nextInt(5) / 4));
                case 7, 8 -> TestShardFrames.prepare(new CommandId(clock, shard.state.txid), command(), clock);
                case 9, 10 -> TestShardFrames.resolve(id(), timestamp());
                case 11 -> TestShardFrames.commit(id(), command(), timestamp());
                case 12 -> random.nextBoolean() ? TestShardFrames.abort(id()) : TestShardFrames.forget(id().bytes());
                case 13 -> random.nextBoolean() ?
                    TestShardFrames.advance(timestamp(), timestamp()) : TestShardFrames.map(random.nextInt(3), true, "");
                case 14 -> random.nextBoolean() ?
                    TestCommand.upkeep(UpkeepKind.COMPACT, timestamp()) : TestCommand.pin(1, timestamp(), random.nextInt(3));
                case 15 -> TestCommand.time(shard.store.ttlClock().now() + random.nextInt(1 << 18), clock, timestamp());
                default -> shard.frameOf(command());
            };
        }
    }

    @Test
    void shouldStayConsistentWhateverTheFramesAndTheirOrder()
    {
        FuzzRun.of("frames of sharding", 40, (random) ->
        {
            final TestShard shard = new TestShard(new MemoryStore());
            shard.apply(TestCommand.create(
                random.nextBoolean() ? StoreFormat.DEFAULT : StoreFormat.NEWEST, random.nextBoolean() ? 4_000 : 1 << 20));
            final Generator generator = new Generator(random, new MessageCorruptor(random), shard);
            TestShard copy = shard.restored();
            for (int i = 1; i <= FRAMES; i++)
            {
                final byte[] frame = 0 == random.nextInt(8) ? generator.corruptor.of(generator.frame()) : generator.frame();
                final long ms = 0 == random.nextInt(100) ? 5_000 : random.nextInt(2);
                shard.passMs(ms);
                copy.passMs(ms);
                final long ttlClock = shard.store.ttlClock().now();

                assertEquals(applyUnlessNewerFormat(shard, frame), applyUnlessNewerFormat(copy, frame));
                assertEquals(shard.state.digest, copy.state.digest);
                assertTrue(shard.store.ttlClock().now() >= ttlClock, "the TTL clock has run backwards");
                if (0 == i % 100)
                {
                    assertEquals(shard.summary(), copy.summary());
                    requireReadable(shard);
                    copy = shard.restored();
                }
            }

            return shard.state.foreignCount > 0;
        });
    }

    private static Response applyUnlessNewerFormat(final TestShard shard, final byte[] frame)
    {
        try
        {
            return shard.apply(frame);
        }
        catch (final UnknownFormatException ex)
        {
            return null;
        }
    }

    /** Checks the accounting, and reads each change that a watch may ask for. */
    private static void requireReadable(final TestShard shard)
    {
        final MutableLong liveBytes = new MutableLong();
        shard.store.scan(ScratchBuffer.EMPTY, ScratchBuffer.EMPTY, false, Version.NEVER, (key, version) ->
        {
            assertTrue(Version.timestamp(version) <= shard.state.clock, "a version is ahead of the clock");
            liveBytes.addAndGet(shard.store.liveCost(key, version));
            return true;
        });
        assertEquals(liveBytes.get(), shard.state.liveBytes);

        final RangeMap<Holding> holdings = shard.store.routing().table().holdings();
        final ChangeCursor changes = new ChangeCursor(shard.store);
        for (boolean isAtChange = changes.seekAfter(shard.state.changesAfter); isAtChange; isAtChange = changes.next())
        {
            final Holding holding = holdings.value(holdings.indexOf(changes.key()));
            if (changes.timestamp() >= holding.historyAfter() && !holding.isArchiving() && null != changes.version())
            {
                shard.store.verify(changes.key(), changes.version());
            }
        }
    }
}
