package io.belay.kv.state;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A FIFO write buffer for puts that have been validated but not yet written to the tables. */
final class PutBuffer
{
    private static final int BYTES_MAX = 32 << 10;
    private static final int EXPIRY_OFFSET = Long.BYTES;
    private static final int KEY_LENGTH_OFFSET = EXPIRY_OFFSET + Long.BYTES;
    private static final int VALUE_LENGTH_OFFSET = KEY_LENGTH_OFFSET + Integer.BYTES;
    private static final int KEY_OFFSET = VALUE_LENGTH_OFFSET + Integer.BYTES;
    /** Bounds a put's cost beyond its bytes: a second copy of the key, and the rounding of the new and old versions to pages. */
    private static final int COST_MAX = 10_000;

    private final UnsafeBuffer bytes = new ScratchBuffer(BYTES_MAX).buffer;
    private final UnsafeBuffer key = new UnsafeBuffer(0, 0);
    private final UnsafeBuffer value = new UnsafeBuffer(0, 0);
    private final Writer writer;
    private int offset;
    private int length;
    private int count;

    /** Writes a put to the tables. */
    @FunctionalInterface
    interface Writer
    {
        void write(DirectBuffer key, DirectBuffer value, long timestamp, long expiry);
    }

    PutBuffer(final Writer writer)
    {
        this.writer = writer;
    }

    /** Buffers a put. If it does not fit, writes all buffered puts and then this one. */
    void add(final DirectBuffer putKey, final DirectBuffer putValue, final long timestamp, final long expiry)
    {
        final int end = length + KEY_OFFSET + putKey.capacity() + putValue.capacity();
        if (end > BYTES_MAX)
        {
            writeAll();
            writer.write(putKey, putValue, timestamp, expiry);
            return;
        }

        bytes.putLong(length, timestamp);
        bytes.putLong(length + EXPIRY_OFFSET, expiry);
        bytes.putInt(length + KEY_LENGTH_OFFSET, putKey.capacity());
        bytes.putInt(length + VALUE_LENGTH_OFFSET, putValue.capacity());
        bytes.putBytes(length + KEY_OFFSET, putKey, 0, putKey.capacity());
        bytes.putBytes(end - putValue.capacity(), putValue, 0, putValue.capacity());
        length = end;
        count++;
    }

    void writeAll()
    {
        write(count);
    }

    /** Writes up to {@code countMax} of the oldest puts, and returns whether more remain. */
    boolean write(final int countMax)
    {
        for (int remaining = Math.min(count, countMax); remaining > 0; remaining--)
        {
            key.wrap(bytes, offset + KEY_OFFSET, bytes.getInt(offset + KEY_LENGTH_OFFSET));
            value.wrap(bytes, offset + KEY_OFFSET + key.capacity(), bytes.getInt(offset + VALUE_LENGTH_OFFSET));
            writer.write(key, value, bytes.getLong(offset), bytes.getLong(offset + EXPIRY_OFFSET));
            offset += KEY_OFFSET + key.capacity() + value.capacity();
            count--;
        }

        if (0 == count)
        {
            offset = 0;
            length = 0;
        }

        return count > 0;
    }

    /** Returns an upper bound on what the buffered puts will add to the store's used bytes. */
    long costMax()
    {
        return length + (long)count * COST_MAX;
    }
}
