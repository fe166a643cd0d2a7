package io.belay.kv.state;

import io.belay.clock.Hlc;
import io.belay.sbe.kv.OpKind;
import io.belay.sbe.kv.Operation;
import io.belay.sbe.kv.UpkeepKind;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** Random frames that release 4599dc31 can apply. The tests rely on the same seed always yielding the same frames. */
final class Format3Workload
{
    static final long CAPACITY = 60_000;

    private final Random random;
    private final List<byte[]> commands = new ArrayList<>();
    private long hlc = TestShard.FIRST_HLC;

    Format3Workload(final long seed)
    {
        random = new Random(seed);
    }

    /** Returns the timestamp of the next frame. It sometimes repeats, and sometimes jumps as at a failover. */
    long nextHlc()
    {
        hlc += Hlc.of(0 == random.nextInt(100) ? 3_000 : random.nextInt(3), 0);
        return hlc;
    }

    byte[] nextFrame(final long clock)
    {
        return switch (0 == clock ? -1 : random.nextInt(100))
        {
            case -1 -> TestCommand.upkeep(UpkeepKind.CAPACITY, CAPACITY);
            case 0 -> TestCommand.upkeep(UpkeepKind.COMPACT, clock - Hlc.of(random.nextInt(5_000), 0));
            case 1, 2 -> TestCommand.upkeep(UpkeepKind.TICK, 0);
            case 3, 4, 5 -> commands.isEmpty() ? new byte[3] : commands.get(random.nextInt(commands.size()));
            case 6, 7 -> TestCommand.bundle(List.of(command(clock), new byte[3], command(clock)));
            default -> command(clock);
        };
    }

    private byte[] command(final long clock)
    {
        final TestCommand command = new TestCommand();
        for (int i = random.nextInt(4); i >= 0; i--)
        {
            final String key = "k" + random.nextInt(60);
            final long ttlMs = random.nextBoolean() ? 0 : 1 + random.nextInt(0 == random.nextInt(4) ? 20_000 : 50);
            switch (random.nextInt(20))
            {
                case 0 -> command.expect(key, 0);
                case 1 -> command.add(OpKind.READ_RANGE, key, key + "9", 0);
                case 2 -> command.add(OpKind.DELETE_RANGE, key, key + "5", 0);
                case 3, 4, 5 -> command.delete(key);
                case 6, 7 -> command.add(OpKind.EXPIRE, key, "", ttlMs);
                default -> command.put(key, "v".repeat(random.nextInt(0 == random.nextInt(20) ? 5_000 : 100)), ttlMs);
            }
        }

        commands.add(command.frame(commands.size(), clock - Hlc.of(random.nextInt(10), 0)));

        return commands.get(commands.size() - 1);
    }

    /** Returns a frame of each kind that format 3 must skip. */
    static List<byte[]> newFrames(final long clock)
    {
        final byte[] transaction = TestCommand.putting("k1", "new").transaction(1, clock, clock);
        final byte[] newOperation = TestCommand.putting("k1", "").frame(1, clock);
        newOperation[newOperation.length - "k1".length() - Integer.BYTES - 1] = (byte)Operation.PUT_KEEPING_TTL.value();

        return List.of(transaction, newOperation, TestCommand.pin(1, clock, 1_000), TestCommand.time(clock + 9, clock, clock),
            TestCommand.create(4, 1), TestCommand.create(5, 1), TestCommand.upgrade(3),
            TestCommand.bundle(List.of(TestCommand.upgrade(4), transaction)));
    }
}
