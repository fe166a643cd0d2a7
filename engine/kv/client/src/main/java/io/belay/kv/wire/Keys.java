package io.belay.kv.wire;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** What a key can be, and the order of keys: byte by byte, without sign. */
public final class Keys
{
    /** Of a key in its escaped form, where the bytes 0 and 1 count twice. LMDB ends at 511, and a timestamp stands behind it. */
    public static final int LENGTH_MAX = 500;
    /** Of an end of a range: the place right behind a key is that key and a zero. */
    public static final int BOUND_LENGTH_MAX = LENGTH_MAX + 1;

    private Keys()
    {
    }

    /** Whether the whole of a buffer is a key. */
    public static boolean isKey(final DirectBuffer key)
    {
        return key.capacity() > 0 && (key.capacity() <= LENGTH_MAX / 2 || escapedLength(key) <= LENGTH_MAX);
    }

    /** @throws IllegalArgumentException when it is no key. */
    public static void require(final DirectBuffer key)
    {
        if (!isKey(key))
        {
            throw new IllegalArgumentException(0 == key.capacity() ? "a key cannot be empty" : "a key of " + escapedLength(key) +
                " bytes is too long: the limit is " + LENGTH_MAX + ", and the bytes 0 and 1 count twice");
        }
    }

    private static int escapedLength(final DirectBuffer key)
    {
        int length = key.capacity();
        for (int i = 0; i < key.capacity(); i++)
        {
            length += 0 == (key.getByte(i) & 0xFE) ? 1 : 0;
        }

        return length;
    }

    /**
     * Writes a key so that none begins with another one, and their order stays: 0 becomes 1 1, 1 becomes 1 2, and 0 ends it.
     *
     * @return the length, with that end.
     */
    public static int escape(final DirectBuffer key, final MutableDirectBuffer target)
    {
        int length = 0;
        for (int i = 0; i < key.capacity(); i++)
        {
            final byte next = key.getByte(i);
            if (0 == (next & 0xFE))
            {
                target.putByte(length++, (byte)1);
                target.putByte(length++, (byte)(next + 1));
            }
            else
            {
                target.putByte(length++, next);
            }
        }

        target.putByte(length, (byte)0);

        return length + 1;
    }

    /** Of the whole of two buffers. */
    public static int compare(final DirectBuffer one, final DirectBuffer other)
    {
        final int shared = Math.min(one.capacity(), other.capacity());
        for (int i = 0; i < shared; i++)
        {
            final int difference = (one.getByte(i) & 0xFF) - (other.getByte(i) & 0xFF);
            if (0 != difference)
            {
                return difference;
            }
        }

        return one.capacity() - other.capacity();
    }

    /** The whole of a buffer. */
    public static byte[] copy(final DirectBuffer buffer)
    {
        final byte[] bytes = new byte[buffer.capacity()];
        buffer.getBytes(0, bytes);

        return bytes;
    }
}
