package io.belay.journal.disk;

import io.belay.journal.disk.internal.DirectIo;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/**
 * An existing file opened with {@code O_DSYNC}, so that every write is durable when it returns. Not thread-safe.
 * <p>
 * Where the file system supports it, writes use direct I/O and bypass the page cache. Their length, file offset and memory
 * address must then be multiples of the block size. Readers that have mapped the file see these writes.
 */
public final class WriteThroughFile implements AutoCloseable
{
    /** Minimum length of a write in bytes: the block size of most file systems, which all current disks accept. */
    public static final int BLOCK_MIN = 4096;
    /** Largest block size for which direct I/O is used, because committing even a few bytes writes a whole block. */
    public static final int BLOCK_MAX = 64 << 10;

    private static final int HUGE_PAGE_BYTES = 2 << 20;

    private final boolean isDirect;
    private Path path;
    private FileChannel channel;

    private WriteThroughFile(final Path path, final boolean isDirect)
    {
        this.path = path;
        this.isDirect = isDirect;
    }

    /** Allocates a buffer that is aligned for direct I/O. */
    public static ByteBuffer alignedBuffer(final int length, final int blockBytes)
    {
        return ByteBuffer.allocateDirect(length + blockBytes).alignedSlice(blockBytes).limit(length).slice();
    }

    /**
     * Returns an aligned buffer whose start the kernel can back with a transparent huge page. A direct write from it is then one
     * segment for the device instead of one per page, which saves a tenth of a small write's time on a virtual disk.
     */
    public static ByteBuffer contiguousBuffer(final int length)
    {
        final ByteBuffer memory = ByteBuffer.allocateDirect(Math.max(length, HUGE_PAGE_BYTES) + HUGE_PAGE_BYTES);

        return memory.slice(HUGE_PAGE_BYTES - memory.alignmentOffset(0, HUGE_PAGE_BYTES), length);
    }

    /**
     * Determines a file's direct I/O block size by trying reads. Not every file system supports direct I/O or reports the
     * alignment that it requires.
     *
     * @param path a file of at least twice {@link #BLOCK_MAX} bytes.
     * @return the block size and alignment in bytes, or 0 if no size up to {@link #BLOCK_MAX} works.
     */
    public static int directBytes(final Path path)
    {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, DirectIo.OPTION))
        {
            for (int bytes = BLOCK_MIN; bytes <= BLOCK_MAX; bytes *= 2)
            {
                if (isReadable(channel, bytes))
                {
                    return bytes;
                }
            }
        }
        catch (final IOException | UnsupportedOperationException ignore)
        {
            // Fall back to the page cache. If the file itself is the problem, the next attempt to open it reports that.
        }

        return 0;
    }

    private static boolean isReadable(final FileChannel channel, final int bytes)
    {
        try
        {
            return bytes == channel.read(alignedBuffer(bytes, bytes), bytes);
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    /**
     * Opens an existing file for synchronous writes.
     *
     * @param isDirect whether to use direct I/O.
     */
    public static WriteThroughFile open(final Path path, final boolean isDirect) throws IOException
    {
        final WriteThroughFile file = new WriteThroughFile(path, isDirect);
        file.reopen();

        return file;
    }

    /** Renames the file atomically, leaving it open. */
    public void moveTo(final Path target) throws IOException
    {
        Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
        path = target;
    }

    private void reopen() throws IOException
    {
        channel = isDirect ?
            FileChannel.open(path, StandardOpenOption.WRITE, StandardOpenOption.DSYNC, DirectIo.OPTION) :
            FileChannel.open(path, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
    }

    public Path path()
    {
        return path;
    }

    /** Writes all remaining bytes of the buffer, and blocks until they are durable. */
    void write(final ByteBuffer bytes, final long offset) throws IOException
    {
        final int begin = bytes.position();
        boolean wasInterrupted = false;
        try
        {
            while (bytes.hasRemaining())
            {
                try
                {
                    channel.write(bytes, offset + bytes.position() - begin);
                }
                catch (final ClosedByInterruptException ex)
                {
                    // An interrupt, as when an agent is stopped, closes the channel. This is not a disk failure, and writing the
                    // same bytes again is harmless.
                    wasInterrupted |= Thread.interrupted();
                    bytes.position(begin);
                    reopen();
                }
            }
        }
        finally
        {
            if (wasInterrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(channel);
    }
}
