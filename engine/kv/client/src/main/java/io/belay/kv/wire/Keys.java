package io.belay.kv.wire;

import org.agrona.DirectBuffer;

import java.util.Arrays;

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
        int i = 0;
        while (i + Long.BYTES <= shared && one.getLong(i) == other.getLong(i))
        {
            i += Long.BYTES;
        }

        for (; i < shared; i++)
        {
            final int difference = (one.getByte(i) & 0xFF) - (other.getByte(i) & 0xFF);
            if (0 != difference)
            {
                return difference;
            }
        }

        return one.capacity() - other.capacity();
    }

    /** Returns the number of leading bytes that two keys share. */
    public static int commonPrefixLength(final byte[] one, final byte[] other)
    {
        final int index = Arrays.mismatch(one, other);

        return index < 0 ? one.length : index;
    }

    /** Returns whether a key is in a range. An empty end means that the range has none. */
    public static boolean isInRange(final DirectBuffer key, final DirectBuffer from, final DirectBuffer to)
    {
        return compare(key, from) >= 0 && (0 == to.capacity() || compare(key, to) < 0);
    }

    /** Returns the end of the range of all keys with a prefix; empty if that range has no end. */
    public static byte[] prefixEnd(final byte[] prefix)
    {
        int length = prefix.length;
        while (length > 0 && -1 == prefix[length - 1])
        {
            length--;
        }

        final byte[] to = Arrays.copyOf(prefix, length);
        if (length > 0)
        {
            to[length - 1]++;
        }

        return to;
    }

    /** Returns whether a key, or the start of a range, is below the end of a range. An empty end is above all keys. */
    public static boolean isBefore(final byte[] key, final byte[] to)
    {
        return 0 == to.length || Arrays.compareUnsigned(key, to) < 0;
    }

    public static byte[] laterStart(final byte[] one, final byte[] other)
    {
        return Arrays.compareUnsigned(one, other) >= 0 ? one : other;
    }

    public static byte[] earlierEnd(final byte[] one, final byte[] other)
    {
        return 0 != one.length && isBefore(one, other) ? one : other;
    }

    /** Copies the entire buffer into a new array. */
    public static byte[] copy(final DirectBuffer buffer)
    {
        final byte[] bytes = new byte[buffer.capacity()];
        buffer.getBytes(0, bytes);

        return bytes;
    }
}
