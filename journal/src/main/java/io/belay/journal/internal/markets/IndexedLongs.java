package io.belay.journal.internal.markets;

import org.agrona.collections.Hashing;

import java.util.Arrays;

/** A set that only grows, and numbers its values in the order of their addition. It needs about 14 bytes for each. */
final class IndexedLongs
{
    static final int ABSENT = -1;

    private static final int CAPACITY_MIN = 16;

    private long[] values = new long[CAPACITY_MIN];
    /** A hash table with linear probing. It holds each index plus 1, and is at most four fifths full. */
    private int[] table = new int[CAPACITY_MIN];
    private int size;

    int size()
    {
        return size;
    }

    /** Returns the number of values that there is space for. */
    int capacity()
    {
        return values.length;
    }

    long get(final int index)
    {
        return values[index];
    }

    /** Returns the index of a value, or {@link #ABSENT}. */
    int indexOf(final long value)
    {
        return table[bucketOf(value)] - 1;
    }

    /** Adds a value unless it is present, and returns its index. */
    int add(final long value)
    {
        final int bucket = bucketOf(value);
        if (0 != table[bucket])
        {
            return table[bucket] - 1;
        }

        if (size == values.length)
        {
            values = Arrays.copyOf(values, size + size / 8);
        }
        values[size++] = value;
        table[bucket] = size;
        if (size > table.length / 5 * 4)
        {
            table = new int[2 * table.length];
            for (int i = 0; i < size; i++)
            {
                table[bucketOf(values[i])] = i + 1;
            }
        }

        return size - 1;
    }

    long[] toArray()
    {
        return Arrays.copyOf(values, size);
    }

    private int bucketOf(final long value)
    {
        final int mask = table.length - 1;
        int bucket = Hashing.hash(value, mask);
        while (0 != table[bucket] && value != values[table[bucket] - 1])
        {
            bucket = (bucket + 1) & mask;
        }

        return bucket;
    }
}
