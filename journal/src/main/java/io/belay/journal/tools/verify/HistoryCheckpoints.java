package io.belay.journal.tools.verify;

import org.agrona.collections.LongArrayList;

/**
 * The epochs and timestamps of a market's live history, kept so that verification can roll back when a tail is superseded.
 * Records the start of every epoch, the timestamp of every recent position, and a sample of older timestamps. Not thread-safe.
 */
final class HistoryCheckpoints
{
    /** Minimum number of positions between two checkpoints of the same epoch. */
    static final int INTERVAL = 256;
    /** Number of recent positions whose timestamps are all stored. Exceeds the default limit on entries in flight. */
    static final int RECENT_MAX = 16_384;

    private final LongArrayList positions = new LongArrayList();
    private final LongArrayList epochs = new LongArrayList();
    private final LongArrayList timestamps = new LongArrayList();
    private long[] recent = new long[16];
    private long recentFirst;
    private long recentEnd;

    /**
     * Records a live entry's timestamp, and adds a checkpoint if one is due.
     */
    void onEntry(final long position, final long epoch, final long hlc)
    {
        final int last = positions.size() - 1;
        if (last < 0 || epochs.getLong(last) != epoch || position - positions.getLong(last) >= INTERVAL)
        {
            positions.addLong(position);
            epochs.addLong(epoch);
            timestamps.addLong(hlc);
        }

        recordRecent(position, hlc);
    }

    private void recordRecent(final long position, final long hlc)
    {
        if (position != recentEnd)
        {
            recentFirst = position; // Positions were skipped, such as by an entry of an unknown kind.
        }
        else if (position - recentFirst == recent.length)
        {
            growOrEvict();
        }

        recent[(int)position & (recent.length - 1)] = hlc;
        recentEnd = position + 1;
    }

    private void growOrEvict()
    {
        if (RECENT_MAX == recent.length)
        {
            recentFirst++;

            return;
        }

        final long[] grown = new long[2 * recent.length];
        for (long i = recentFirst; i < recentEnd; i++)
        {
            grown[(int)i & (grown.length - 1)] = recent[(int)i & (recent.length - 1)];
        }

        recent = grown;
    }

    /**
     * Discards the records of superseded entries.
     *
     * @param position the first superseded position.
     */
    void truncateFrom(final long position)
    {
        int size = positions.size();
        while (size > 0 && positions.getLong(size - 1) >= position)
        {
            size--;
            positions.removeAt(size);
            epochs.removeAt(size);
            timestamps.removeAt(size);
        }

        recentEnd = Math.min(recentEnd, Math.max(position, recentFirst));
    }

    boolean isEmpty()
    {
        return positions.isEmpty();
    }

    /**
     * Returns the epoch of the last live entry.
     */
    long epoch()
    {
        return epochs.getLong(epochs.size() - 1);
    }

    /**
     * Returns the timestamp of the last live entry, or a lower bound if all recent positions were superseded.
     */
    long hlc()
    {
        return recentEnd > recentFirst ? recent[(int)(recentEnd - 1) & (recent.length - 1)] :
            timestamps.getLong(timestamps.size() - 1);
    }
}
