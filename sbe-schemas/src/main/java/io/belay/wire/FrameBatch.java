package io.belay.wire;

import io.belay.sbe.wal.MessageHeaderEncoder;
import io.belay.sbe.wal.WalBatchDecoder;
import io.belay.sbe.wal.WalFrameEncoder;
import io.belay.support.api.PublicApi;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Iterates over a WalBatch, which encodes consecutive frames of one market and one client.
 * <p>
 * The batch starts with the {@link Entry prefix} of its first frame. Position, txid, timestamp and client sequence increase by
 * one with each frame. Every frame expands to the WalFrame that the owner would have written for it alone, so replicas hold the
 * same frames whether they received them in a batch or not.
 * <p>
 * Not thread-safe. Allocates only when {@link #frame()} meets a longer frame than before.
 */
@PublicApi
public final class FrameBatch
{
    /** Template id of a batch. */
    public static final int TEMPLATE_ID = WalBatchDecoder.TEMPLATE_ID;
    /** Maximum length of a batch in bytes. */
    public static final int LENGTH_MAX = 128 << 10;
    /** Offset of the first frame in a batch. */
    public static final int FRAMES_OFFSET = Entry.HEADER_LENGTH + WalBatchDecoder.BLOCK_LENGTH + Integer.BYTES;
    /** Bytes before each payload: its length and its CRC32C. */
    public static final int FRAME_HEADER_LENGTH = 2 * Integer.BYTES;

    private static final int COUNT_OFFSET = Entry.HEADER_LENGTH + WalBatchDecoder.frameCountEncodingOffset();
    private static final int COMPACT_OFFSET = Entry.HEADER_LENGTH + WalBatchDecoder.compactEncodingOffset();

    private final Crc32c crc = new Crc32c();
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final WalFrameEncoder encoder = new WalFrameEncoder();
    private final UnsafeBuffer expanded = new UnsafeBuffer(new byte[512]);
    private DirectBuffer buffer;
    private int offset;
    private int count;
    private int index;
    private int payloadOffset;
    private int payloadLength;

    /** Validates the structure of a batch and returns the first problem found. {@link Crc32c#matches} verifies its checksum. */
    public static Defect check(final DirectBuffer buffer, final int offset, final int length)
    {
        final Defect defect = MessageGuard.check(buffer, offset, length);
        if (Defect.NONE != defect)
        {
            return defect;
        }

        if (TEMPLATE_ID != Entry.templateId(buffer, offset))
        {
            return Defect.UNKNOWN_TEMPLATE;
        }

        final int count = count(buffer, offset);
        final boolean isValid = count > 0 && length <= LENGTH_MAX &&
            count == countPayloads(buffer, offset + FRAMES_OFFSET, length - FRAMES_OFFSET, FRAME_HEADER_LENGTH);

        return isValid ? Defect.NONE : Defect.WRONG_LENGTH;
    }

    /** Counts payloads that each follow a header starting with their length. Returns -1 unless they fill the range exactly. */
    public static int countPayloads(final DirectBuffer buffer, final int offset, final int length, final int headerLength)
    {
        int count = 0;
        for (int at = 0; at < length; count++)
        {
            final int available = length - at - headerLength;
            final int declared = available < 0 ? -1 : buffer.getInt(offset + at, LITTLE_ENDIAN);
            if (declared < 0 || declared > available)
            {
                return -1;
            }
            at += headerLength + declared;
        }

        return count;
    }

    /** Returns the number of frames that a batch declares. Reads less than {@link #FRAMES_OFFSET} bytes. */
    public static int count(final DirectBuffer buffer, final int offset)
    {
        return Short.toUnsignedInt(buffer.getShort(offset + COUNT_OFFSET, LITTLE_ENDIAN));
    }

    public int count()
    {
        return count;
    }

    /** Moves before the first frame of a batch that has passed {@link #check}. */
    public FrameBatch wrap(final DirectBuffer source, final int sourceOffset)
    {
        buffer = source;
        offset = sourceOffset;
        count = count(source, sourceOffset);

        return rewind();
    }

    /** Moves before the first frame again. */
    public FrameBatch rewind()
    {
        index = -1;
        payloadOffset = offset + FRAMES_OFFSET;
        payloadLength = 0;

        return this;
    }

    /** Moves to the next frame; returns false after the last one. */
    public boolean next()
    {
        if (index + 1 == count)
        {
            return false;
        }

        index++;
        payloadOffset += payloadLength + FRAME_HEADER_LENGTH;
        payloadLength = buffer.getInt(payloadOffset - FRAME_HEADER_LENGTH, LITTLE_ENDIAN);

        return true;
    }

    public DirectBuffer buffer()
    {
        return buffer;
    }

    public int offset()
    {
        return offset;
    }

    /** Returns the length of the batch in bytes. */
    public int length()
    {
        return FRAMES_OFFSET + buffer.getInt(offset + FRAMES_OFFSET - Integer.BYTES, LITTLE_ENDIAN);
    }

    /** Returns the total length of all frames as WalFrames. */
    public int expandedLength()
    {
        return length() - FRAMES_OFFSET + count * (Entry.FRAME_BYTES_OFFSET - FRAME_HEADER_LENGTH);
    }

    /** Returns whether a journal may store the batch as one record, which is the case if the client requested batching. */
    public boolean isCompact()
    {
        return 0 != buffer.getByte(offset + COMPACT_OFFSET);
    }

    /** Returns the index of the current frame, from 0. */
    public int index()
    {
        return index;
    }

    /** Returns the CRC32C of the current frame's payload, which deduplication compares. */
    public int payloadCrc()
    {
        return buffer.getInt(payloadOffset - Integer.BYTES, LITTLE_ENDIAN);
    }

    /** Returns the offset of the current frame's payload in {@link #buffer()}. */
    public int payloadOffset()
    {
        return payloadOffset;
    }

    /** Returns the length of the current frame as a WalFrame. */
    public int frameLength()
    {
        return Entry.FRAME_BYTES_OFFSET + payloadLength;
    }

    /** Returns the current frame as a WalFrame at offset 0 of a buffer that the next call overwrites. */
    public DirectBuffer frame()
    {
        if (frameLength() > expanded.capacity())
        {
            expanded.wrap(new byte[BitUtil.findNextPositivePowerOfTwo(frameLength())]);
        }
        expandTo(expanded, 0);

        return expanded;
    }

    /** Writes the current frame as a WalFrame of {@link #frameLength()} bytes, including its checksum. */
    public void expandTo(final MutableDirectBuffer target, final int targetOffset)
    {
        encoder.wrapAndApplyHeader(target, targetOffset, header)
            .marketId(Entry.marketId(buffer, offset))
            .epoch(Entry.epoch(buffer, offset))
            .position(Entry.position(buffer, offset) + index)
            .txid(Entry.txid(buffer, offset) + index)
            .committedTxid(Entry.committedTxid(buffer, offset))
            .hlc(Entry.hlc(buffer, offset) + index)
            .clientId(Entry.firstWord(buffer, offset))
            .clientSequence(Entry.secondWord(buffer, offset) + index)
            .putBytes(buffer, payloadOffset, payloadLength);
        crc.seal(target, targetOffset, frameLength());
    }
}
