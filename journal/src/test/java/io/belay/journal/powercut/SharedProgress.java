package io.belay.journal.powercut;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.LockSupport;

import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Memory that a process under test shares with the one that cuts its power, in a file on another file system.
 */
final class SharedProgress implements AutoCloseable
{
    static final int OPENING = 1;
    static final int OPEN = 2;
    static final int NO_STEP = -1;

    private static final int LENGTH = 128;
    private static final int ACKED = 0;
    private static final int ROLL_SEQUENCE = 8;
    private static final int ROLLS = 16;
    private static final int CYCLE_OFFSET = 24;
    private static final int PHASE = 32;
    private static final int HOLD_STEP = 40;
    private static final int HELD = 48;
    private static final int SYNCING = 56;
    private static final int FIRST = 64;

    private final Path path;
    private final MappedByteBuffer map;
    private final UnsafeBuffer buffer;

    private SharedProgress(final Path path, final MappedByteBuffer map)
    {
        this.path = path;
        this.map = map;
        this.buffer = new UnsafeBuffer(map);
    }

    static SharedProgress open(final Path path) throws IOException
    {
        try (FileChannel channel = FileChannel.open(
            path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE))
        {
            return new SharedProgress(path, channel.map(FileChannel.MapMode.READ_WRITE, 0, LENGTH));
        }
    }

    /** Creates a new file, in /dev/shm if possible. */
    static SharedProgress create(final Path fallback) throws IOException
    {
        final Path memory = Path.of("/dev/shm");
        final SharedProgress sharedProgress = open(Files.isWritable(memory) ?
            Files.createTempFile(memory, "belay-cut", ".witness") : Files.createTempFile(fallback, "cut", ".witness"));
        sharedProgress.path.toFile().deleteOnExit();
        sharedProgress.holdStep(NO_STEP);

        return sharedProgress;
    }

    Path path()
    {
        return path;
    }

    /** Records that the journal is open, and the first sequence that the process will append. */
    void opened(final long firstSequence)
    {
        buffer.putLong(FIRST, firstSequence);
        buffer.putLong(ACKED, firstSequence - 1);
        buffer.putLongVolatile(PHASE, OPEN);
    }

    void opening()
    {
        buffer.putLongVolatile(PHASE, OPENING);
    }

    int phase()
    {
        return (int)buffer.getLongVolatile(PHASE);
    }

    void acked(final long sequence)
    {
        buffer.putLongVolatile(SYNCING, 0);
        buffer.putLongVolatile(ACKED, sequence);
    }

    void syncing()
    {
        buffer.putLongVolatile(SYNCING, 1);
    }

    boolean isSyncing()
    {
        return 1 == buffer.getLongVolatile(SYNCING);
    }

    void rolled(final long firstSequence)
    {
        buffer.putLong(ROLL_SEQUENCE, firstSequence);
        buffer.putLongVolatile(ROLLS, buffer.getLong(ROLLS) + 1);
    }

    long rolls()
    {
        return buffer.getLongVolatile(ROLLS);
    }

    /** Records the approximate write offset in the current cycle file. */
    void cycleOffset(final long offset)
    {
        buffer.putLongOrdered(CYCLE_OFFSET, offset);
    }

    long cycleOffset()
    {
        return buffer.getLongVolatile(CYCLE_OFFSET);
    }

    /** Makes the process pause this many steps after the next roll, or after it begins to open the journal. */
    void holdStep(final int step)
    {
        buffer.putLongVolatile(HOLD_STEP, step);
    }

    int holdStep()
    {
        return (int)buffer.getLongVolatile(HOLD_STEP);
    }

    boolean isHeld()
    {
        return 1 == buffer.getLongVolatile(HELD);
    }

    /** Reports that the requested step has been reached, and pauses until the process is killed. */
    void hold()
    {
        buffer.putLongVolatile(HELD, 1);
        parkForever();
    }

    static void parkForever()
    {
        while (true)
        {
            LockSupport.park();
        }
    }

    @Override
    public void close() throws IOException
    {
        IoUtil.unmap(map);
        Files.deleteIfExists(path);
    }

    /** The progress at one moment. */
    record Snapshot(long firstSequence, long acked, long rollSequence, long rolls, int phase)
    {
        /** The progress of a journal that has never been open. */
        static final Snapshot NOTHING = new Snapshot(1, 0, 0, 0, OPENING);

        static Snapshot of(final byte[] bytes)
        {
            final ByteBuffer fields = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());

            return new Snapshot(
                fields.getLong(FIRST), fields.getLong(ACKED), fields.getLong(ROLL_SEQUENCE), fields.getLong(ROLLS),
                (int)fields.getLong(PHASE));
        }

        boolean isInRoll()
        {
            return rollSequence > acked;
        }
    }
}
