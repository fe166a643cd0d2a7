package io.belay.cli.kv.bulk;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;

import org.agrona.collections.LongHashSet;

/** Finds keys that occur in several rows. To bound the memory, it remembers only the first {@link #KEYS_MAX} keys. */
final class DuplicateKeys
{
    static final int KEYS_MAX = 250_000;

    private final LongHashSet hashes = new LongHashSet();
    private byte[] previous = {};
    private boolean isAscending = true;
    private boolean hasForgotten;
    private long count;
    private Row first;

    /** Returns whether the key is certain not to have occurred before. */
    boolean add(final Row row)
    {
        isAscending &= Arrays.compareUnsigned(previous, row.key) < 0;
        previous = row.key;
        final long hash = RowHash.of(row.key);
        if (hashes.contains(hash))
        {
            first = 0 == count++ ? row : first;
            return false;
        }

        final boolean isNew = isAscending || !hasForgotten;
        if (hashes.size() < KEYS_MAX)
        {
            hashes.add(hash);
        }
        else
        {
            hasForgotten = true;
        }

        return isNew;
    }

    /** Returns the number of rows that are known to repeat a key. */
    long count()
    {
        return count;
    }

    /** Returns a note about the duplicates, or null if none was found. */
    String describe()
    {
        return 0 == count ? null : "line " + first.line + ": the key " + BadInputException.excerpt(new String(first.key, UTF_8)) +
            " also occurs in an earlier row, and the last row wins. Rows that repeat a key: " +
            (hasForgotten ? "at least " : "") + count;
    }
}
