package io.belay.journal.tools.verify;

/**
 * The clock ceilings (timestamp upper bounds) in one market's live history, kept so that verification can roll back when a tail
 * is superseded. Not thread-safe.
 * <p>
 * Only the last {@link #CAPACITY} ceilings are stored individually; of the older ones, only the highest is kept. After a rollback
 * beyond the stored ones, the check may therefore be too lenient, but never too strict.
 */
final class CeilingHistory
{
    static final int CAPACITY = 256;

    private final long[] positions = new long[CAPACITY];
    private final long[] highestMs = new long[CAPACITY];
    private long olderMs;
    private int size;
    private boolean isComplete;

    /**
     * Marks the ceiling in force as known from this point on.
     *
     * @param ceilingMs the ceiling set by earlier entries, or 0 if there is none.
     */
    void complete(final long ceilingMs)
    {
        if (!isComplete)
        {
            isComplete = true;
            olderMs = Math.max(olderMs, ceilingMs);
            for (int i = 0; i < size; i++)
            {
                highestMs[i] = Math.max(highestMs[i], ceilingMs);
            }
        }
    }

    /**
     * Records the ceiling that an entry sets.
     *
     * @param position  the entry's position.
     * @param ceilingMs the ceiling in Unix milliseconds, or 0 if the entry sets none.
     */
    void add(final long position, final long ceilingMs)
    {
        final long currentMs = currentMs();
        if (ceilingMs > currentMs)
        {
            if (CAPACITY == size)
            {
                olderMs = highestMs[0];
                size--;
                System.arraycopy(positions, 1, positions, 0, size);
                System.arraycopy(highestMs, 1, highestMs, 0, size);
            }

            positions[size] = position;
            highestMs[size] = ceilingMs;
            size++;
        }
    }

    /**
     * Discards the ceilings set by superseded entries.
     *
     * @param position the first superseded position.
     */
    void truncateFrom(final long position)
    {
        while (size > 0 && positions[size - 1] >= position)
        {
            size--;
        }
    }

    /**
     * Returns the last Unix millisecond that a timestamp may have, or {@link Long#MAX_VALUE} if no ceiling is set or known.
     */
    long inForceMs()
    {
        final long currentMs = currentMs();

        return isComplete && 0 != currentMs ? currentMs : Long.MAX_VALUE;
    }

    private long currentMs()
    {
        return 0 == size ? olderMs : highestMs[size - 1];
    }
}
