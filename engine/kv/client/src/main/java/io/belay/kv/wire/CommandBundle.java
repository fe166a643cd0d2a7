package io.belay.kv.wire;

import io.belay.sbe.kv.KvBundleDecoder;
import io.belay.sbe.kv.KvBundleEncoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes and decodes several commands as one frame. This raises throughput, because the cost in nodes, journals and readers is
 * per frame and hardly depends on its length. Not thread-safe.
 */
public final class CommandBundle
{
    /** The maximum number of commands. A replica cannot commit between them, so their total writes must be bounded. */
    public static final int COUNT_MAX = 64;
    /** The maximum length of the frame. */
    public static final int BYTES_MAX = 16 << 10;

    private static final int HEAD_BYTES =
        MessageHeaderEncoder.ENCODED_LENGTH + KvBundleEncoder.PartsEncoder.sbeHeaderSize() + KvBundleEncoder.bytesHeaderLength();

    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final KvBundleEncoder encoder = new KvBundleEncoder();
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final KvBundleDecoder decoder = new KvBundleDecoder();
    private final UnsafeBuffer bytes = new UnsafeBuffer(new byte[BYTES_MAX]);
    private final UnsafeBuffer part = new UnsafeBuffer(0, 0);
    private final int[] ends = new int[COUNT_MAX + 1];
    private int count;

    public void clear()
    {
        count = 0;
    }

    public int count()
    {
        return count;
    }

    /** Adds a command. Returns false, and changes nothing, if the bundle is full or the frame would be too long. */
    public boolean add(final DirectBuffer command, final int length, final int frameLengthMax)
    {
        final int frameLength = HEAD_BYTES + (count + 1) * KvBundleEncoder.PartsEncoder.sbeBlockLength() + ends[count] + length;
        if (COUNT_MAX == count || frameLength > Math.min(BYTES_MAX, frameLengthMax))
        {
            return false;
        }

        bytes.putBytes(ends[count], command, 0, length);
        ends[count + 1] = ends[count] + length;
        count++;

        return true;
    }

    /** Encodes the bundle and returns the length of the frame. */
    public int encode(final MutableDirectBuffer frame)
    {
        final KvBundleEncoder.PartsEncoder parts = encoder.wrapAndApplyHeader(frame, 0, headerEncoder).partsCount(count);
        for (int i = 0; i < count; i++)
        {
            parts.next().length(ends[i + 1] - ends[i]);
        }

        return encoder.putBytes(bytes, 0, ends[count]).limit();
    }

    /** Decodes a frame, and returns whether it is a bundle within the limits. The parts are not validated. */
    public boolean decode(final DirectBuffer buffer, final int offset, final int length)
    {
        clear();
        if (length < HEAD_BYTES || length > BYTES_MAX || KvBundleDecoder.TEMPLATE_ID != Entry.templateId(buffer, offset) ||
            Defect.NONE != MessageGuard.check(buffer, offset, length))
        {
            return false;
        }

        final KvBundleDecoder.PartsDecoder parts = decoder.wrapAndApplyHeader(buffer, offset, header).parts();
        for (; parts.hasNext() && count < COUNT_MAX; count++)
        {
            ends[count + 1] = ends[count] + parts.next().length();
        }

        return count > 0 && !parts.hasNext() && ends[count] == decoder.getBytes(bytes, 0, BYTES_MAX);
    }

    /** Returns a buffer that wraps exactly one part. It is valid until the next call. */
    public DirectBuffer part(final int index)
    {
        part.wrap(bytes, ends[index], ends[index + 1] - ends[index]);

        return part;
    }
}
