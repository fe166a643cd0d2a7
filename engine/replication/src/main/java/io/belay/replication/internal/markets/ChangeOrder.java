package io.belay.replication.internal.markets;

import java.util.Arrays;

/**
 * The market that each change was about, as its index in the market list. Consecutive indexes are stored as one range, so the
 * tombstones that a process starts with take no space, and neither does the size of a command. Not thread-safe.
 */
final class ChangeOrder
{
    /** The number of each range's first change, and that change's index. */
    private int[] firstChanges = new int[1];
    private int[] firstIndexes = new int[1];
    private int rangeCount = 1;
    private int count;

    int count()
    {
        return count;
    }

    int rangeCount()
    {
        return rangeCount;
    }

    void add(final int index)
    {
        if (index != indexOf(count))
        {
            if (rangeCount == firstChanges.length)
            {
                firstChanges = Arrays.copyOf(firstChanges, 2 * rangeCount);
                firstIndexes = Arrays.copyOf(firstIndexes, 2 * rangeCount);
            }
            firstChanges[rangeCount] = count;
            firstIndexes[rangeCount++] = index;
        }
        count++;
    }

    int indexOf(final int change)
    {
        final int found = Arrays.binarySearch(firstChanges, 1, rangeCount, change);
        final int range = found >= 0 ? found : -found - 2;

        return firstIndexes[range] + change - firstChanges[range];
    }
}
