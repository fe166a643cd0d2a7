package io.belay.journal.disk;

import com.sun.nio.file.ExtendedOpenOption;
import org.agrona.BitUtil;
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
 * An existing file whose every write is on the disk when it returns. Of one thread.
 * <p>
 * Where the file system can do that, writes go past the page cache, without a copy: then they are whole blocks of its own
 * size at multiples of that, from memory that is aligned so too. Readers that have mapped the file see them.
 */
public final class ThroughFile implements AutoCloseable
{
    /** Least length of a write in bytes: what most file systems, and all disks of today, take as one. */
    public static final int BLOCK_MIN = 4096;
    /** Longest block that is written past the page cache: a sync of a few bytes writes one. */
    public static final int BLOCK_MAX = 64 << 10;

    private static final int HUGE_PAGE_BYTES = 2 << 20;

    private final boolean isDirect;
    private Path path;
    private FileChannel channel;

    private ThroughFile(final Path path, final boolean isDirect)
    {
        this.path = path;
        this.isDirect = isDirect;
    }

    /** Memory that may be written from. */
    public static ByteBuffer alignedBuffer(final int length, final int blockBytes)
    {
        return ByteBuffer.allocateDirect(length + blockBytes).alignedSlice(blockBytes).limit(length).slice();
    }

    /**
     * Returns an aligned buffer whose start the kernel can back with a transparent huge page. A direct write from it is then one
     * segment for the device instead of one per page, which saved a tenth of a small write's time on a virtual disk.
     */
    public static ByteBuffer contiguousBuffer(final int length)
    {
        return alignedBuffer(BitUtil.align(length, HUGE_PAGE_BYTES), HUGE_PAGE_BYTES).limit(length).slice();
    }

    /**
     * Finds out in which blocks a file can be read and written past the page cache, by doing it: not every file system can,
     * nor says what it needs.
     *
     * @param path of a file of twice {@link #BLOCK_MAX} bytes or more.
     * @return length and alignment of the blocks, 0 when there is none that is short enough.
     */
    public static int directBytes(final Path path)
    {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ, ExtendedOpenOption.DIRECT))
        {
            for (int bytes = BLOCK_MIN; bytes <= BLOCK_MAX; bytes *= 2)
            {
                if (isTaken(channel, bytes))
                {
                    return bytes;
                }
            }
        }
        catch (final IOException | UnsupportedOperationException ignore)
        {
            // Then through the page cache. When the file itself is the reason, whoever opens it next hears that.
        }

        return 0;
    }

    private static boolean isTaken(final FileChannel channel, final int bytes)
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
     * @param isDirect whether writes go past the page cache.
     */
    public static ThroughFile open(final Path path, final boolean isDirect) throws IOException
    {
        final ThroughFile file = new ThroughFile(path, isDirect);
        file.reopen();

        return file;
    }

    /** Gives the file another name. */
    public void moveTo(final Path target) throws IOException
    {
        Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
        path = target;
    }

    private void reopen() throws IOException
    {
        channel = isDirect ?
            FileChannel.open(path, StandardOpenOption.WRITE, StandardOpenOption.DSYNC, ExtendedOpenOption.DIRECT) :
            FileChannel.open(path, StandardOpenOption.WRITE, StandardOpenOption.DSYNC);
    }

    public Path path()
    {
        return path;
    }

    /** Returns when the bytes are on the disk; then none is left. */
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
                    // So a channel takes an interrupt of its thread, as at the end of an agent. The disk has nothing
                    // to do with it, and writing the same bytes again does no harm.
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
