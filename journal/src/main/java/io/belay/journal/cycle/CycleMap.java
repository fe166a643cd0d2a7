package io.belay.journal.cycle;

import java.io.IOException;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import io.belay.journal.CycleCursor;
import io.belay.journal.disk.Disk;
import org.agrona.IoUtil;

/**
 * A second mapping of a whole cycle file, used to fsync what Chronicle Queue wrote. Not thread-safe; used by the journal thread.
 * <p>
 * Chronicle Queue maps a file in blocks and syncs only the last block. A mapping of the whole file has no such boundaries, so
 * each fsync covers everything since the previous one.
 */
public final class CycleMap implements AutoCloseable
{
    /**
     * Number of bytes that Chronicle Queue zeroes after each entry, to clear the remains of an interrupted append. The
     * end-of-file marker occupies the same bytes. They must be fsynced too, even if they fall on the next page.
     */
    public static final int TRAILER = 8;

    private final Path path;
    private final Disk disk;
    private final MappedByteBuffer map;
    private int fsyncedOffset;

    private CycleMap(final Path path, final Disk disk, final MappedByteBuffer map)
    {
        this.path = path;
        this.disk = disk;
        this.map = map;
    }

    /** Maps the allocated part of a file. The first fsync starts at offset 0, so that it includes the header page. */
    public static CycleMap open(final Path path, final int allocatedBytes, final Disk disk) throws IOException
    {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE))
        {
            if (channel.size() < allocatedBytes)
            {
                throw new IOException(path + " is " + channel.size() + " bytes long, not the " + allocatedBytes +
                    " that were preallocated: Chronicle Queue did not use the prepared file");
            }

            return new CycleMap(path, disk, channel.map(FileChannel.MapMode.READ_WRITE, 0, allocatedBytes));
        }
    }

    public Path path()
    {
        return path;
    }

    public int allocatedBytes()
    {
        return map.capacity();
    }

    /** Blocks until everything up to an offset is fsynced. */
    public void fsync(final int endOffset) throws IOException
    {
        disk.fsyncRange(path, map, fsyncedOffset, Math.min(map.capacity(), endOffset + TRAILER) - fsyncedOffset);
        fsyncedOffset = endOffset;
    }

    /** Writes the end-of-file marker and blocks until it is fsynced. */
    public void end(final int endOffset) throws IOException
    {
        map.order(ByteOrder.LITTLE_ENDIAN).putInt(endOffset, CycleCursor.END_OF_DATA);
        fsync(endOffset);
    }

    @Override
    public void close()
    {
        IoUtil.unmap(map);
    }
}
