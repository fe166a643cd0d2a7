package io.belay.wire;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

import io.belay.support.api.PublicApi;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Computes CRC32C checksums over Agrona buffers, without allocating in the steady state. Not thread-safe. No method blocks.
 * <pre>{@code
 * Crc32c crc = new Crc32c();
 * boolean isIntact = Defect.NONE == Entry.check(buffer, offset, length) && crc.matches(buffer, offset, length);
 * }</pre>
 * <p>
 * The JDK's checksum accepts only arrays and {@link ByteBuffer}s. An instance therefore references up to 64 byte buffers, and
 * caches a view of each, which covers the term buffers of 21 Aeron streams. With more buffers, a cache miss allocates a new view.
 * Memory backed by neither an array nor a byte buffer is copied in chunks.
 */
@PublicApi
public final class Crc32c
{
    private static final int VIEW_COUNT = 64; // A power of two. Each Aeron stream has three term buffers.
    private static final int SCRATCH_LENGTH = 4096;

    private final CRC32C crc = new CRC32C();
    private final ByteBuffer[] sources = new ByteBuffer[VIEW_COUNT];
    private final ByteBuffer[] views = new ByteBuffer[VIEW_COUNT];
    private int viewCount;
    private int nextView;
    private int lastView;
    private byte[] scratch;

    /**
     * Computes the checksum of a range of bytes.
     *
     * @param buffer buffer that contains the range.
     * @param offset offset of the range in the buffer.
     * @param length length of the range in bytes.
     * @return the CRC32C.
     * @throws IndexOutOfBoundsException if the range is not within the buffer.
     */
    public int compute(final DirectBuffer buffer, final int offset, final int length)
    {
        crc.reset();
        update(buffer, offset, length);

        return (int)crc.getValue();
    }

    /**
     * Computes the checksum of an entry, which covers all its bytes except the four at {@link Entry#CRC_OFFSET}.
     *
     * @param buffer buffer that contains the entry.
     * @param offset offset of the entry in the buffer.
     * @param length length of the entry in bytes, at least {@link Entry#PREFIX_LENGTH}.
     * @return the CRC32C.
     * @throws IndexOutOfBoundsException if the entry is not within the buffer.
     */
    public int computeEntry(final DirectBuffer buffer, final int offset, final int length)
    {
        crc.reset();
        update(buffer, offset, Entry.CRC_OFFSET);
        update(buffer, offset + Entry.PREFIX_LENGTH, length - Entry.PREFIX_LENGTH);

        return (int)crc.getValue();
    }

    /**
     * Computes the checksum of an entry and writes it into the entry's checksum field.
     *
     * @param buffer buffer that contains the entry.
     * @param offset offset of the entry in the buffer.
     * @param length length of the entry in bytes, at least {@link Entry#PREFIX_LENGTH}.
     * @throws IndexOutOfBoundsException if the entry is not within the buffer.
     */
    public void seal(final MutableDirectBuffer buffer, final int offset, final int length)
    {
        buffer.putInt(offset + Entry.CRC_OFFSET, computeEntry(buffer, offset, length), LITTLE_ENDIAN);
    }

    /**
     * Verifies the checksum of an entry that has passed {@link Entry#check}.
     *
     * @param buffer buffer that contains the entry.
     * @param offset offset of the entry in the buffer.
     * @param length length of the entry in bytes.
     * @return true if the stored checksum matches the entry's bytes.
     * @throws IndexOutOfBoundsException if the entry is not within the buffer.
     */
    public boolean matches(final DirectBuffer buffer, final int offset, final int length)
    {
        return buffer.getInt(offset + Entry.CRC_OFFSET, LITTLE_ENDIAN) == computeEntry(buffer, offset, length);
    }

    private void update(final DirectBuffer buffer, final int offset, final int length)
    {
        buffer.boundsCheck(offset, length);

        final byte[] array = buffer.byteArray();
        if (null != array)
        {
            crc.update(array, buffer.wrapAdjustment() + offset, length);

            return;
        }

        final ByteBuffer source = buffer.byteBuffer();
        if (null == source)
        {
            updateByCopy(buffer, offset, length);

            return;
        }

        final ByteBuffer view = viewOf(source);
        final int begin = buffer.wrapAdjustment() + offset;
        view.limit(begin + length).position(begin);
        crc.update(view);
    }

    @SuppressWarnings("ReferenceEquality") // Compares identity, not contents.
    private ByteBuffer viewOf(final ByteBuffer source)
    {
        // Consecutive messages are usually in the same term buffer, so the search starts at the last hit.
        for (int i = 0, at = lastView; i < viewCount; i++, at = at + 1 < viewCount ? at + 1 : 0)
        {
            if (sources[at] == source)
            {
                lastView = at;

                return views[at].clear();
            }
        }

        lastView = nextView;
        nextView = (nextView + 1) & (VIEW_COUNT - 1);
        viewCount = Math.max(viewCount, lastView + 1);
        sources[lastView] = source;
        views[lastView] = source.duplicate();

        return views[lastView].clear();
    }

    private void updateByCopy(final DirectBuffer buffer, final int offset, final int length)
    {
        if (null == scratch)
        {
            scratch = new byte[SCRATCH_LENGTH];
        }

        for (int done = 0; done < length;)
        {
            final int step = Math.min(SCRATCH_LENGTH, length - done);
            buffer.getBytes(offset + done, scratch, 0, step);
            crc.update(scratch, 0, step);
            done += step;
        }
    }
}
