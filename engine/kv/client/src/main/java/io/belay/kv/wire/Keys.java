package io.belay.kv.wire;

import org.agrona.DirectBuffer;

/** Validates and compares keys. Keys are ordered lexicographically by their unsigned bytes. */
public final class Keys
{
    /** LMDB allows 511 bytes, and the key of an old version is prefixed with a timestamp. */
    public static final int LENGTH_MAX = 500;
    /** The maximum length of a range bound. The successor of a key is that key followed by a zero byte. */
    public static final int BOUND_LENGTH_MAX = LENGTH_MAX + 1;

    private Keys()
    {
    }

    /** Returns whether the buffer's capacity is a valid key length. */
    public static boolean isKey(final DirectBuffer key)
    {
        return key.capacity() > 0 && key.capacity() <= LENGTH_MAX;
    }

    /**
     * Returns the key.
     *
     * @throws IllegalArgumentException if the key is empty or too long.
     */
    public static byte[] checked(final byte[] key)
    {
        if (0 == key.length || key.length > LENGTH_MAX)
        {
            throw new IllegalArgumentException(0 == key.length ? "a key cannot be empty" :
                "a key of " + key.length + " bytes is too long: the limit is " + LENGTH_MAX);
        }

        return key;
    }

    /** Compares the entire contents of two buffers in key order. */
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

    /** Returns whether a key is in a range. An empty end means that the range has none. */
    public static boolean isInRange(final DirectBuffer key, final DirectBuffer from, final DirectBuffer to)
    {
        return compare(key, from) >= 0 && (0 == to.capacity() || compare(key, to) < 0);
    }

    /** Copies the entire buffer into a new array. */
    public static byte[] copy(final DirectBuffer buffer)
    {
        final byte[] bytes = new byte[buffer.capacity()];
        buffer.getBytes(0, bytes);

        return bytes;
    }
}
