package io.belay.replication.feed;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.belay.sbe.wal.WalBatchEncoder;
import io.belay.wire.Crc32c;
import io.belay.wire.Entry;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The frames of a stored batch that a catch-up has neither sent nor skipped yet. Any number of them can be taken as a batch of
 * their own, which expands to the same frames: the header moves forward over the frames that are done. Not thread-safe.
 */
final class BatchRemainder
{
    private final UnsafeBuffer copy = new UnsafeBuffer(new byte[FrameBatch.LENGTH_MAX]);
    private final WalBatchEncoder header = new WalBatchEncoder();
    private final FrameBatch view = new FrameBatch();
    private final Crc32c crc = new Crc32c();
    private DirectBuffer buffer;
    private int offset;
    private int length;
    private int count;
    /** The number of frames for which the header's count, length and checksum are valid, or 0. */
    private int sealedCount;

    /** Refers to a batch whose checksum has been verified, without copying it. */
    void wrap(final FrameBatch batch)
    {
        buffer = batch.buffer();
        offset = batch.offset();
        length = batch.length();
        count = batch.count();
        sealedCount = count;
    }

    /** Copies the frames out of the reader's buffer, which is read-only and valid only during the reader's callback. */
    @SuppressWarnings("ReferenceEquality")
    void retain()
    {
        if (count > 0 && buffer != copy)
        {
            copy.putBytes(0, buffer, offset, length);
            buffer = copy;
            offset = 0;
        }
    }

    int count()
    {
        return count;
    }

    long marketId()
    {
        return Entry.marketId(buffer, offset);
    }

    long epoch()
    {
        return Entry.epoch(buffer, offset);
    }

    long position()
    {
        return Entry.position(buffer, offset);
    }

    /** Returns the batch, positioned at the first remaining frame. Only that frame may be used. */
    FrameBatch firstFrame()
    {
        view.wrap(buffer, offset).next();

        return view;
    }

    /** Returns the longest batch of the first frames that does not exceed a length, or null if even one frame does. */
    FrameBatch prefix(final int lengthMax)
    {
        int prefixCount = length <= lengthMax ? count : 0;
        int prefixLength = length <= lengthMax ? length : FrameBatch.FRAMES_OFFSET;
        while (prefixCount < count && endOfFrame(prefixLength) <= lengthMax)
        {
            prefixLength = endOfFrame(prefixLength);
            prefixCount++;
        }

        if (0 == prefixCount)
        {
            return null;
        }

        if (prefixCount != sealedCount)
        {
            retain();
            header.wrap(copy, offset + Entry.HEADER_LENGTH).frameCount(prefixCount);
            copy.putInt(
                offset + FrameBatch.FRAMES_OFFSET - Integer.BYTES, prefixLength - FrameBatch.FRAMES_OFFSET, LITTLE_ENDIAN);
            crc.seal(copy, offset, prefixLength);
            sealedCount = prefixCount;
        }

        return view.wrap(buffer, offset);
    }

    /** Removes a number of frames from the start, or all if there are fewer. */
    void skip(final long frames)
    {
        if (frames >= count)
        {
            count = 0;
            return;
        }

        retain();
        int end = FrameBatch.FRAMES_OFFSET;
        for (long i = 0; i < frames; i++)
        {
            end = endOfFrame(end);
        }

        final int skippedBytes = end - FrameBatch.FRAMES_OFFSET;
        System.arraycopy(copy.byteArray(), offset, copy.byteArray(), offset + skippedBytes, FrameBatch.FRAMES_OFFSET);
        offset += skippedBytes;
        length -= skippedBytes;
        count -= (int)frames;
        sealedCount = 0;
        header.wrap(copy, offset + Entry.HEADER_LENGTH)
            .position(position() + frames)
            .txid(Entry.txid(copy, offset) + frames)
            .hlc(Entry.hlc(copy, offset) + frames)
            .clientSequence(Entry.secondWord(copy, offset) + frames);
    }

    private int endOfFrame(final int start)
    {
        return start + FrameBatch.FRAME_HEADER_LENGTH + buffer.getInt(offset + start, LITTLE_ENDIAN);
    }
}
