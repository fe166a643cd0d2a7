package io.belay.journal.internal;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

import io.belay.journal.disk.BackgroundThread;
import io.belay.journal.disk.Disk;
import io.belay.journal.disk.RegularFile;
import io.belay.journal.disk.WriteThroughFile;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads one file at a time from the device, because the page cache would hide a bad sector. Blocks that cannot be read appear as
 * zeros, so that the rest of the file remains usable. Not thread-safe.
 */
final class DeviceReader implements AutoCloseable
{
    static final int CHUNK_BYTES = WriteThroughFile.BLOCK_MAX;

    private final Disk disk;
    private final int directBytes;
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private ByteBuffer memory;
    private ByteBuffer window;
    private Path path;
    private FileChannel channel;
    private IOException readError;
    private long length;
    private long base;
    private long end;

    DeviceReader(final JournalStorage storage)
    {
        disk = storage.disk();
        directBytes = storage.directBytes();
        allocate(2 * CHUNK_BYTES);
    }

    /** Changes to another file. A missing file is empty; any other failure to open it says nothing about its content. */
    void open(final Path file) throws IOException
    {
        closeFile();
        path = file;
        readError = null;
        length = 0;
        base = 0;
        end = 0;
        try
        {
            RegularFile.require(file);
            channel = disk.openUncached(file, directBytes);
            length = channel.size();
        }
        catch (final NoSuchFileException ignore)
        {
            // See describeDamage.
        }
    }

    long length()
    {
        return length;
    }

    boolean hasReadError()
    {
        return null != readError;
    }

    /** Describes a file that has failed a check, as the predicate of a sentence. */
    String describeDamage()
    {
        return null == channel ? "is missing" : hasReadError() ? "cannot be read (" + readError.getMessage() + ")" : "is corrupt";
    }

    DirectBuffer buffer()
    {
        return buffer;
    }

    /** Loads a range, and returns its index in {@link #buffer()}, valid until the next call. Bytes after the end are zeros. */
    int load(final long offset, final int count) throws IOException
    {
        if (offset < base || offset + count > end)
        {
            final long newBase = offset & -CHUNK_BYTES;
            final int needed = BitUtil.align((int)(offset - newBase) + count, CHUNK_BYTES);
            if (needed > window.capacity())
            {
                allocate(needed);
                end = newBase;
            }
            else if (newBase >= base && newBase < end)
            {
                buffer.putBytes(0, buffer, (int)(newBase - base), (int)(end - newBase));
            }
            else
            {
                end = newBase;
            }

            for (base = newBase; end < base + needed; end += CHUNK_BYTES)
            {
                read((int)(end - base), CHUNK_BYTES);
                BackgroundThread.yieldCpu();
            }
        }

        return (int)(offset - base);
    }

    ByteBuffer bytes(final long offset, final int count) throws IOException
    {
        final int index = load(offset, count);

        return window.clear().position(index).limit(index + count);
    }

    int getInt(final long offset) throws IOException
    {
        return buffer.getInt(load(offset, Integer.BYTES), LITTLE_ENDIAN);
    }

    private void read(final int index, final int count) throws IOException
    {
        final int block = Math.max(directBytes, WriteThroughFile.BLOCK_MIN);
        try
        {
            window.clear().position(index).limit(index + count);
            while (window.hasRemaining() && base + window.position() < length)
            {
                if (disk.read(path, channel, window, base + window.position()) <= 0)
                {
                    break;
                }
            }

            buffer.setMemory(window.position(), window.remaining(), (byte)0);
        }
        catch (final ClosedChannelException ex)
        {
            throw ex;
        }
        catch (final IOException ex)
        {
            if (count > block)
            {
                for (int at = 0; at < count; at += block)
                {
                    read(index + at, block);
                }
            }
            else
            {
                readError = ex;
                buffer.setMemory(index, count, (byte)0);
            }
        }
    }

    private void allocate(final int bytes)
    {
        final ByteBuffer previous = memory;
        memory = ByteBuffer.allocateDirect(bytes + CHUNK_BYTES);
        window = memory.alignedSlice(CHUNK_BYTES).limit(bytes).slice();
        buffer.wrap(window);
        BufferUtil.free(previous);
    }

    void closeFile()
    {
        CloseHelper.quietClose(channel);
        channel = null;
    }

    @Override
    public void close()
    {
        closeFile();
        buffer.wrap(0, 0);
        window = null;
        BufferUtil.free(memory);
    }
}
