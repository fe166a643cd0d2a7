package io.belay.journal.cycle;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

import io.belay.journal.Sha256;
import io.belay.journal.disk.BackgroundThread;
import io.belay.journal.disk.HousekeepingThrottle;
import io.belay.journal.disk.RegularFile;
import io.belay.journal.disk.internal.DirectIo;
import io.belay.support.thread.Interrupts;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Streams a cycle file once, from start to end, with direct I/O. Only a window of the file is in memory, and bytes are optionally
 * digested as they leave the window. With a {@link WriteCache}, the file may still be growing, and only cache misses read the
 * device.
 * <p>
 * This class is for background work that runs concurrently with live appends. Reading through the page cache would make the
 * kernel find, clear and reclaim a page of memory for every page of the file. On a virtual machine, whose host must find the
 * pages too, this can stall whole CPUs for 17 ms.
 * <pre>
 *   file    | digested ......... | in the window: walked | read ahead | not read yet
 *                                 ^ base                              ^ filledEnd
 * </pre>
 */
public final class StreamingBytes implements CycleBytes
{
    /** Digesting this many bytes takes about 20 microseconds without SHA instructions. A woken agent may wait that long. */
    private static final int DIGEST_BYTES_PER_YIELD = 4 << 10;

    private final Path path;
    private final int block;
    private final int length;

    /** Not a {@link Sha256.Running}, which always yields. */
    private final MessageDigest digest;
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private FileChannel channel;
    private WriteCache cache;
    private WriteCache.CachedFile cached;
    private boolean isHurrying;
    private ByteBuffer memory;
    private ByteBuffer window;
    private int pieceBytes = HousekeepingThrottle.SMALL_BYTES;
    private int base;
    private int filledEnd;
    /** The end of the last read from the device. */
    private long deviceEnd;

    private StreamingBytes(final Path path, final FileChannel channel, final int block, final boolean isDigested)
        throws IOException
    {
        this.path = path;
        this.block = block;
        digest = isDigested ? newDigest() : null;
        this.channel = channel;
        length = (int)Math.min(channel.size(), Integer.MAX_VALUE & -block);
        allocate(2 * HousekeepingThrottle.LARGE_BYTES);
    }

    /**
     * Opens a file for streaming.
     *
     * @param block direct I/O block size in bytes.
     */
    public static StreamingBytes open(final Path path, final int block, final boolean isDigested) throws IOException
    {
        return Interrupts.deferDuring(() ->
        {
            final FileChannel channel = openChannel(path);
            try
            {
                return new StreamingBytes(path, channel, block, isDigested);
            }
            catch (final IOException ex)
            {
                CloseHelper.quietClose(channel);
                throw ex;
            }
        });
    }

    private static MessageDigest newDigest()
    {
        try
        {
            return MessageDigest.getInstance("SHA-256");
        }
        catch (final NoSuchAlgorithmException ex)
        {
            throw new IllegalStateException("SHA-256 is not available in this JVM", ex);
        }
    }

    private static FileChannel openChannel(final Path path) throws IOException
    {
        try
        {
            return FileChannel.open(path, StandardOpenOption.READ, DirectIo.OPTION);
        }
        catch (final IOException | UnsupportedOperationException ex)
        {
            // The file system may not support direct I/O. If the file itself is the problem, the second attempt reports it.
            return FileChannel.open(path, StandardOpenOption.READ);
        }
    }

    /**
     * Opens a file to be digested.
     *
     * @param block  size for direct reads.
     * @param cached the file's recently written blocks, or null.
     */
    public static StreamingBytes follow(final Path path, final int block, final WriteCache.CachedFile cached) throws IOException
    {
        RegularFile.require(path);
        final StreamingBytes bytes = open(path, block, true);
        bytes.cached = cached;

        return bytes;
    }

    /** Stops yielding the CPU whenever the writer of a cache, which may be null, pulls ahead. */
    public StreamingBytes keepUpWith(final WriteCache writerCache)
    {
        cache = writerCache;

        return this;
    }

    /** Enlarges the window, preserving its contents. */
    private void allocate(final int bytes)
    {
        final ByteBuffer before = memory;
        memory = ByteBuffer.allocateDirect(bytes + block);
        window = memory.alignedSlice(block).limit(bytes).slice();
        if (null != before)
        {
            buffer.getBytes(0, window, 0, filledEnd - base);
            BufferUtil.free(before);
        }

        buffer.wrap(window);
    }

    @Override
    public int length()
    {
        return length;
    }

    @Override
    public long presentLength()
    {
        return length;
    }

    @Override
    public AtomicBuffer buffer()
    {
        return buffer;
    }

    @Override
    public int base()
    {
        return base;
    }

    @Override
    public long reach(final int offset, final long end)
    {
        final int wantedEnd = (int)Math.min(end, length);
        if (wantedEnd > filledEnd)
        {
            slide(offset & -block);
            final int needed = wantedEnd - base + pieceBytes;
            if (needed > window.capacity())
            {
                allocate((needed + HousekeepingThrottle.LARGE_BYTES - 1) & -HousekeepingThrottle.LARGE_BYTES);
            }

            try
            {
                while (filledEnd < wantedEnd && read() > 0)
                {
                    yieldCpu();
                }
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException(path + " cannot be read at offset " + filledEnd, ex);
            }
        }

        return filledEnd;
    }

    /** Yields the CPU, unless the writer is pulling ahead: on a busy machine, each yield can cost a time slice. */
    public void yieldCpu()
    {
        if (!isHurrying)
        {
            BackgroundThread.yieldCpu();
        }
    }

    /** Returns whether the bytes from an offset on were copied from this process's writer, and not read from the device. */
    public boolean isFromWriter(final int offset)
    {
        return offset >= deviceEnd;
    }

    /** Digests and discards the bytes before {@code newBase}, and moves the rest to the start of the window. */
    private void slide(final int newBase)
    {
        final int discarded = newBase - base;
        if (discarded > 0)
        {
            digestWindow(null == digest ? 0 : discarded);

            buffer.putBytes(0, buffer, discarded, filledEnd - newBase);
            base = newBase;
        }
    }

    private void digestWindow(final int count)
    {
        for (int at = 0; at < count; at += DIGEST_BYTES_PER_YIELD)
        {
            digest.update(window.clear().position(at).limit(Math.min(count, at + DIGEST_BYTES_PER_YIELD)));
            yieldCpu();
        }
    }

    /** Reads the next chunk. Its file offset and memory address are block-aligned, as direct I/O requires. */
    private int read() throws IOException
    {
        final int at = filledEnd - base;
        final int count = null == cached ? readFile(at, pieceBytes) : readCached(at);
        final int more = filledEnd + count >= length ? length - filledEnd : count & -block;
        filledEnd += Math.max(0, more);
        isHurrying = null != cache && cache.countRead(Math.max(0, more));

        return more;
    }

    private int readCached(final int at) throws IOException
    {
        final boolean isComplete = cached.isComplete();
        final int count = Math.min(pieceBytes, cached.length() - filledEnd);
        if (count <= 0)
        {
            return isComplete ? readFile(at, block) : 0; // The zeros after the end-of-file marker may be in an unwritten block.
        }

        return cached.read(filledEnd, buffer, at, count) ? count : readFile(at, count);
    }

    private int readFile(final int at, final int count) throws IOException
    {
        deviceEnd = (long)filledEnd + count;
        try
        {
            return channel.read(window.clear().position(at).limit(at + count), filledEnd);
        }
        catch (final ClosedByInterruptException ex)
        {
            return Interrupts.deferDuring(() ->
            {
                channel = openChannel(path);

                return channel.read(window.clear().position(at).limit(at + count), filledEnd);
            });
        }
    }

    @Override
    public void pieceBytes(final int bytes)
    {
        pieceBytes = bytes;
    }

    @Override
    public Sha256 sha256(final int end)
    {
        if (end < base || reach(base, end) < end)
        {
            throw new IllegalStateException(path + " is in memory from " + base + " to " + filledEnd + ", not at " + end);
        }

        digestWindow(end - base);

        return Sha256.of(digest.digest());
    }

    @Override
    public void close()
    {
        buffer.wrap(0, 0);
        BufferUtil.free(memory);
        CloseHelper.quietClose(channel);
    }
}
