package io.belay.journal.internal;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Arrays;

import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Stores fetched entries until a repair has them all. Each queue keeps one chunk in memory, and the others in a temporary file
 * that all queues share. Not thread-safe. I/O errors are thrown as {@link UncheckedIOException}.
 */
public final class Spool implements AutoCloseable
{
    private static final int CHUNK_BYTES = 16 << 10;

    private final JournalStorage storage;
    private final Path path;
    private FileChannel channel;
    private long length;

    Spool(final JournalStorage storage, final Path path)
    {
        this.storage = storage;
        this.path = path;
    }

    /** Returns a spool that has no file. */
    public static Spool inMemory()
    {
        return new Spool(null, null);
    }

    EntryQueue newQueue()
    {
        return new EntryQueue();
    }

    private void write(final ByteBuffer bytes)
    {
        try
        {
            final int count = bytes.remaining();
            storage.requireFreeSpace(count);
            if (null == channel)
            {
                channel = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
            }

            storage.disk().write(path, channel, bytes, length);
            length += count;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private byte[] read(final Chunk chunk)
    {
        final ByteBuffer bytes = ByteBuffer.allocate(chunk.length);
        try
        {
            while (bytes.hasRemaining())
            {
                if (channel.read(bytes, chunk.offset + bytes.position()) < 0)
                {
                    throw new EOFException(path + " was truncated");
                }
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        return bytes.array();
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(channel);
    }

    private record Chunk(long offset, int length)
    {
    }

    /** A queue that is filled completely before it is read. */
    final class EntryQueue
    {
        private final ArrayDeque<Chunk> chunks = new ArrayDeque<>(1);
        private final UnsafeBuffer head = new UnsafeBuffer(0, 0);
        private ExpandableArrayBuffer tail = new ExpandableArrayBuffer();
        private int tailLength;
        private int headOffset;

        void add(final DirectBuffer buffer, final int offset, final int entryLength)
        {
            tail.putInt(tailLength, entryLength);
            tail.putBytes(tailLength + Integer.BYTES, buffer, offset, entryLength);
            tailLength += Integer.BYTES + entryLength;
            if (null != path && tailLength >= CHUNK_BYTES)
            {
                chunks.add(new Chunk(length, tailLength));
                write(ByteBuffer.wrap(tail.byteArray(), 0, tailLength));
                tail = tailLength > 2 * CHUNK_BYTES ? new ExpandableArrayBuffer() : tail;
                tailLength = 0;
            }
        }

        void clear()
        {
            chunks.clear();
            tailLength = 0;
        }

        /** Returns the oldest entry, which must exist. */
        DirectBuffer peek()
        {
            if (headOffset == head.capacity())
            {
                head.wrap(chunks.isEmpty() ? Arrays.copyOf(tail.byteArray(), tailLength) : read(chunks.remove()));
                headOffset = 0;
            }

            return new UnsafeBuffer(head, headOffset + Integer.BYTES, head.getInt(headOffset));
        }

        DirectBuffer remove()
        {
            final DirectBuffer entry = peek();
            headOffset += Integer.BYTES + entry.capacity();

            return entry;
        }
    }
}
