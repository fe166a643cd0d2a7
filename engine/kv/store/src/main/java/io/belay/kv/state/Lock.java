package io.belay.kv.state;

import io.belay.kv.wire.Keys;
import org.agrona.DirectBuffer;

/**
 * A key or a range that a prepared transaction has read or will write.
 *
 * @param intent  the transaction; null for a lock that a command only wants.
 * @param key     the key, or the start of the range.
 * @param to      the end of the range, which is empty if it has none; null for a key.
 * @param isWrite whether the lock is exclusive.
 */
public record Lock(Intent intent, DirectBuffer key, DirectBuffer to, boolean isWrite)
{
    /** @param otherTo the end of a range, or null for a key. */
    public boolean overlaps(final DirectBuffer otherKey, final DirectBuffer otherTo)
    {
        return contains(key, to, otherKey) || contains(otherKey, otherTo, key);
    }

    private static boolean contains(final DirectBuffer from, final DirectBuffer end, final DirectBuffer candidate)
    {
        return null == end ? 0 == Keys.compare(from, candidate) : Keys.isInRange(candidate, from, end);
    }
}
