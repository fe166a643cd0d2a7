package io.belay.kv.wire;

import org.agrona.DirectBuffer;

/** What a key can be, and the order of keys: byte by byte, without sign. */
public final class Keys
{
    /** LMDB ends at 511, and a timestamp stands before the key of an old version. */
    public static final int LENGTH_MAX = 500;
    /** Of an end of a range: the place right behind a key is that key and a zero. */
    public static final int BOUND_LENGTH_MAX = LENGTH_MAX + 1;

    private Keys()
    {
    }

    /** Whether the whole of a buffer is a key. */
    public static boolean isKey(final DirectBuffer key)
    {
        return key.capacity() > 0 && key.capacity() <= LENGTH_MAX;
    }

    /** @throws IllegalArgumentException when it is no key. */
    public static byte[] checked(final byte[] key)
    {
        if (0 == key.length || key.length > LENGTH_MAX)
        {
            throw new IllegalArgumentException(0 == key.length ? "a key cannot be empty" :
                "a key of " + key.length + " bytes is too long: the limit is " + LENGTH_MAX);
        }

        return key;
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
