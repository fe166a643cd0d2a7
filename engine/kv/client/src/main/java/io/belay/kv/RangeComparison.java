package io.belay.kv;

import java.util.Arrays;
import java.util.Iterator;

/** Compares the copy of a range with the keys that its source has released. */
final class RangeComparison
{
    /** Each shard has its own TTL clock, and the two are not read at the same moment. */
    private static final long TTL_TOLERANCE = Timestamps.SECOND;

    private RangeComparison()
    {
    }

    /**
     * Returns whether the copy has exactly the released keys, apart from those that have expired since. Stops at the first
     * difference.
     *
     * @param released the items at the time of the release. The expiry of each is what remains of its TTL now.
     */
    static boolean isComplete(final Iterator<Item> copy, final Iterator<Item> released)
    {
        Item copied = copy.hasNext() ? copy.next() : null;
        while (released.hasNext())
        {
            final Item item = released.next();
            if (null != copied && Arrays.equals(item.key(), copied.key()))
            {
                if (item.timestamp() != copied.timestamp() || !Arrays.equals(item.value(), copied.value()))
                {
                    return false;
                }

                copied = copy.hasNext() ? copy.next() : null;
            }
            else if (0 == item.expiry() || item.expiry() > TTL_TOLERANCE)
            {
                return false;
            }
        }

        return null == copied;
    }
}
