package io.belay.journal.cycle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import io.belay.journal.disk.internal.ReusedFile;
import org.agrona.DirectBuffer;

/**
 * Measures the data after the last entry of a cycle file, whose unwritten space is zeros unless it is a {@link ReusedFile}. Uses
 * reads for the zeros: accessing a mapped hole allocates memory, which fails on a full in-memory file system.
 */
public final class CycleTail
{
    private static final int CHUNK_LENGTH = 64 * 1024;
    private static final ByteBuffer ZEROS = ByteBuffer.allocate(CHUNK_LENGTH).asReadOnlyBuffer();

    private CycleTail()
    {
    }

    /**
     * Returns the distance from an offset to the end of the file's non-zero data.
     *
     * @param path       path of the file.
     * @param fromOffset offset at which to start.
     * @return the number of bytes from that offset through the last non-zero byte, or 0 if there is none.
     * @throws IOException if the file cannot be read.
     */
    public static long bytesAfter(final Path path, final long fromOffset) throws IOException
    {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ))
        {
            final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_LENGTH);
            long end = channel.size() - (ReusedFile.isMarked(channel) ? ReusedFile.MARK_LENGTH : 0);
            while (end > fromOffset)
            {
                final long begin = Math.max(fromOffset, end - CHUNK_LENGTH);
                read(channel, chunk.clear().limit((int)(end - begin)), begin);
                final int last = lastNonZero(chunk.flip());
                if (last >= 0)
                {
                    return begin + last + 1 - fromOffset;
                }

                end = begin;
            }
        }

        return 0;
    }

    /** Like {@link #bytesAfter}, but ignores the stale bytes of a reused file, whose records precede {@code nextSequence}. */
    public static long newBytesAfter(final Path path, final long fromOffset, final long nextSequence) throws IOException
    {
        final long nonZeroBytes = bytesAfter(path, fromOffset);
        if (0 == nonZeroBytes)
        {
            return 0;
        }

        try (MappedBytes file = MappedBytes.open(path))
        {
            return file.isReused() ?
                tailBytes(file.buffer(), (int)fromOffset, (int)(fromOffset + nonZeroBytes), nextSequence) :
                nonZeroBytes;
        }
    }

    /**
     * Measures what an interrupted write has left in a reused file.
     *
     * @param fromOffset   the offset after the last valid record.
     * @param endOffset    the offset from which the file contains only zeros.
     * @param nextSequence the sequence of the first missing entry.
     * @return the number of bytes through the last record that is not stale, whether or not that record is complete.
     */
    private static int tailBytes(final DirectBuffer file, final int fromOffset, final int endOffset, final long nextSequence)
    {
        final int limit = Math.min(endOffset, file.capacity() - Envelope.LENGTH);
        int end = fromOffset;
        for (int i = fromOffset + Integer.BYTES; i < limit; i += Envelope.ALIGNMENT)
        {
            if (Envelope.hasMagic(file, i) && Envelope.sequence(file, i) >= nextSequence &&
                Envelope.isLengthPossible(file, i, file.capacity()) &&
                file.getInt(i - Integer.BYTES, ByteOrder.LITTLE_ENDIAN) == Envelope.alignedLength(Envelope.length(file, i)))
            {
                end = Math.max(end, i + Envelope.LENGTH + Envelope.length(file, i));
            }
        }

        return end - fromOffset;
    }

    /** Returns the index of the last non-zero byte, or -1. Most chunks are all zeros, which a bulk comparison detects faster. */
    private static int lastNonZero(final ByteBuffer chunk)
    {
        if (chunk.mismatch(ZEROS.slice(0, chunk.limit())) < 0)
        {
            return -1;
        }

        int i = chunk.limit() - 1;
        while (0 == chunk.get(i))
        {
            i--;
        }

        return i;
    }

    private static void read(final FileChannel channel, final ByteBuffer chunk, final long offset) throws IOException
    {
        while (chunk.hasRemaining())
        {
            if (channel.read(chunk, offset + chunk.position()) < 0)
            {
                throw new IOException("a cycle file became shorter while it was read");
            }
        }
    }
}
