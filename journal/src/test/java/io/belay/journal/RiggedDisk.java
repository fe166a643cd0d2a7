package io.belay.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

import io.belay.journal.cycle.CycleName;
import io.belay.journal.cycle.Envelope;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.disk.Disk;
import io.belay.journal.disk.KernelDisk;
import io.belay.journal.disk.WriteThroughFile;
import org.agrona.concurrent.EpochClock;

/** The real disk, with a hook before each fsync and the option to omit some fsyncs. */
public final class RiggedDisk implements Disk
{
    /** The length of the header page and the queue's first index, which precede a file's first entry. */
    private static final int HEAD_BYTES = CycleName.INDEX_BYTES & -4096;

    private final KernelDisk kernel = new KernelDisk();
    private final Omission omission;
    private final Runnable beforeFsync;

    private RiggedDisk(final Omission omission, final Runnable beforeFsync)
    {
        this.omission = omission;
        this.beforeFsync = beforeFsync;
    }

    /** The fsyncs to omit. Durability depends on each of them. */
    public enum Omission
    {
        /** No fsync is omitted. */
        NOTHING,
        /** All fsyncs. */
        EVERY_FSYNC,
        /** The start of each file: header page and first index. */
        FILE_START,
        /** The last bytes and the end mark of the file that a roll ends. */
        ROLLED_FILE,
        /** The entries of each directory. */
        DIRECTORY,
        /** The copy that recovery makes of a file without an end mark. */
        RECOVERED_COPY
    }

    /** Opens a journal on this disk. The hook runs on the calling thread before each fsync, even an omitted one. */
    public static ChronicleJournal open(
        final JournalConfig config,
        final EpochClock clock,
        final JournalListener listener,
        final Omission omission,
        final Runnable beforeFsync)
    {
        return ChronicleJournal.open(config, clock, listener, new RiggedDisk(omission, beforeFsync));
    }

    /** Returns the number of bytes that an entry of this length occupies in a cycle file. */
    public static int bytesInCycle(final int length)
    {
        return Integer.BYTES + Envelope.alignedLength(length);
    }

    @Override
    public void fsyncRange(final Path file, final MappedByteBuffer map, final int offset, final int length)
        throws IOException
    {
        beforeFsync.run();
        if (Omission.EVERY_FSYNC == omission || (Omission.ROLLED_FILE == omission && isRolled(file)))
        {
            return;
        }

        final int omittedBytes = Omission.FILE_START == omission && 0 == offset ? Math.min(length - 1, HEAD_BYTES) : 0;
        kernel.fsyncRange(file, map, offset + omittedBytes, length - omittedBytes);
    }

    @Override
    public void writeThrough(final WriteThroughFile file, final ByteBuffer bytes, final long offset) throws IOException
    {
        beforeFsync.run();
        final int length = bytes.limit();
        final int omittedBytes = Omission.EVERY_FSYNC == omission ||
            (Omission.ROLLED_FILE == omission && isRolled(file.path())) ? length :
            Omission.FILE_START == omission && 0 == offset ? Math.min(length, HEAD_BYTES) : 0;
        if (omittedBytes > 0)
        {
            // These bytes only reach the page cache.
            try (FileChannel channel = FileChannel.open(file.path(), StandardOpenOption.WRITE))
            {
                kernel.write(file.path(), channel, bytes.limit(omittedBytes), offset);
            }
        }

        if (omittedBytes < length)
        {
            kernel.writeThrough(file, bytes.limit(length), offset + omittedBytes);
        }
    }

    /** Returns whether a later cycle file exists. */
    private boolean isRolled(final Path file) throws IOException
    {
        final List<Path> files = JournalPaths.cycleFilesIn(file.toAbsolutePath().getParent());

        return !files.get(files.size() - 1).getFileName().equals(file.getFileName());
    }

    @Override
    public void fsyncFile(final Path file, final FileChannel channel) throws IOException
    {
        beforeFsync.run();
        if (!isOmitted(file))
        {
            kernel.fsyncFile(file, channel);
        }
    }

    private boolean isOmitted(final Path file)
    {
        return switch (omission)
        {
            case NOTHING, FILE_START, DIRECTORY -> false;
            case EVERY_FSYNC -> true;
            // A whole cycle file is fsynced when it is sealed, after a roll.
            case ROLLED_FILE -> CycleName.parse(file, CycleName.SUFFIX) >= 0;
            case RECOVERED_COPY -> String.valueOf(file).endsWith(".recovering");
        };
    }

    @Override
    public void fsyncDirectory(final Path directory) throws IOException
    {
        beforeFsync.run();
        if (Omission.EVERY_FSYNC != omission && Omission.DIRECTORY != omission)
        {
            kernel.fsyncDirectory(directory);
        }
    }

    @Override
    public void write(final Path file, final FileChannel channel, final ByteBuffer bytes, final long offset)
        throws IOException
    {
        kernel.write(file, channel, bytes, offset);
    }

    @Override
    public boolean allocate(final Path file, final long length)
    {
        return kernel.allocate(file, length);
    }

    @Override
    public int directBytes(final Path file)
    {
        return kernel.directBytes(file);
    }

    @Override
    public long usableBytes(final Path directory) throws IOException
    {
        return kernel.usableBytes(directory);
    }
}
