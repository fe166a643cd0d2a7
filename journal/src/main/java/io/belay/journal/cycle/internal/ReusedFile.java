package io.belay.journal.cycle.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;

import io.belay.journal.cycle.Envelope;
import org.agrona.DirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The rules for a cycle file whose unwritten space has the <i>stale</i> records of a retired file instead of zeros.
 * <p>
 * A stale record has a lower sequence than the file's header, so it can neither continue the journal nor prove an fsync. A
 * payload could imitate a record with any sequence, so a file is not reused if it {@linkplain #mayEmbedRecord may have one}.
 */
public final class ReusedFile
{
    /** The length of the mark with which a reused file ends, beyond the space for records. */
    public static final int MARK_LENGTH = 16;

    private static final String MARK = "BELAY REUSED CQ4";
    /** The length of a preallocated file is a multiple of a quarter of a page. */
    private static final int LENGTH_UNIT = 1024;

    private ReusedFile()
    {
    }

    public static ByteBuffer mark()
    {
        return ByteBuffer.wrap(MARK.getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns whether a file ends with the mark. The channel must not use direct I/O. */
    public static boolean isMarked(final FileChannel channel) throws IOException
    {
        if (0 != channel.size() % LENGTH_UNIT)
        {
            return false; // A recovered or repaired file, whose last sector the caller may not need.
        }

        final ByteBuffer last = ByteBuffer.allocate(MARK_LENGTH);
        channel.read(last, Math.max(0, channel.size() - MARK_LENGTH));

        return last.flip().equals(mark());
    }

    /**
     * Returns whether a search for envelopes might find one inside a record. Checksums are ignored, because an imitation may
     * extend beyond the record.
     *
     * @param envelope   the index of the record's own envelope.
     * @param end        the index after the record's padding.
     * @param fileLength the length of the file, which no record exceeds.
     */
    public static boolean mayEmbedRecord(final DirectBuffer buffer, final int envelope, final int end, final int fileLength)
    {
        for (int i = envelope + Envelope.ALIGNMENT; i < end; i += Envelope.ALIGNMENT)
        {
            if (Envelope.hasMagic(buffer, i) &&
                (i + Envelope.LENGTH_OFFSET >= end || Integer.compareUnsigned(Envelope.length(buffer, i), fileLength) < 0))
            {
                return true;
            }
        }

        return false;
    }

    /**
     * Measures what an interrupted write has left in a reused file.
     *
     * @param fromOffset   the offset after the last valid record.
     * @param endOffset    the offset from which the file contains only zeros.
     * @param nextSequence the sequence of the first missing entry.
     * @return the number of bytes through the last record that is not stale, whether or not that record is complete.
     */
    public static int tailBytes(final DirectBuffer file, final int fromOffset, final int endOffset, final long nextSequence)
    {
        final int limit = Math.min(endOffset, file.capacity() - Envelope.LENGTH);
        int end = fromOffset;
        for (int i = fromOffset + Integer.BYTES; i < limit; i += Envelope.ALIGNMENT)
        {
            if (Envelope.hasMagic(file, i) && Envelope.sequence(file, i) >= nextSequence &&
                Envelope.isLengthPossible(file, i, file.capacity()) &&
                file.getInt(i - Integer.BYTES, LITTLE_ENDIAN) == Envelope.alignedLength(Envelope.length(file, i)))
            {
                end = Math.max(end, i + Envelope.LENGTH + Envelope.length(file, i));
            }
        }

        return end - fromOffset;
    }
}
