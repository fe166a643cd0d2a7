package io.belay.client;

import org.agrona.collections.LongArrayList;

/**
 * The appends of one client that await their outcome, by client sequence. Allocates nothing.
 * <p>
 * Sequences are contiguous, so the place of one is its low bits. Outcomes may overtake each other; the oldest append
 * without one holds the window, so that sequences in flight never span more than it.
 */
final class InFlight
{
    private final int mask;
    private final long[] appendTimesNs;
    private final Market[] markets;
    private final boolean[] due;
    private final boolean[] held;
    private final RefusalCode[] refusals;
    /** First and last of each run of sequences that this process has given, but for the present one. */
    private final LongArrayList ownRuns = new LongArrayList();
    private int limit;
    private long nextSequence = 1;
    private long firstOfRun = 1;
    private long oldestSequence = 1;
    private int count;
    private int dueCount;

    /**
     * @param window places, a power of two.
     * @param limit  how many of them may be used.
     */
    InFlight(final int window, final int limit)
    {
        this.limit = Math.min(window, limit);
        mask = window - 1;
        appendTimesNs = new long[window];
        markets = new Market[window];
        due = new boolean[window];
        held = new boolean[window];
        refusals = new RefusalCode[window];
    }

    /** Another node may grant less. */
    void restrictTo(final int granted)
    {
        limit = Math.min(limit, granted);
    }

    int count()
    {
        return count;
    }

    int limit()
    {
        return limit;
    }

    long nextSequence()
    {
        return nextSequence;
    }

    boolean isFull()
    {
        return nextSequence - oldestSequence >= limit;
    }

    long add(final Market market, final long timeNs)
    {
        assert nextSequence - oldestSequence <= mask :
            "sequence " + nextSequence + " overwrites " + oldestSequence + " in a window of " + markets.length;

        final long sequence = nextSequence++;
        appendTimesNs[index(sequence)] = timeNs;
        markets[index(sequence)] = market;
        held[index(sequence)] = false;
        count++;

        return sequence;
    }

    boolean contains(final long sequence)
    {
        return sequence >= oldestSequence && sequence < nextSequence && null != markets[index(sequence)];
    }

    /** Whether an append of this number was ever made. */
    boolean wasAdded(final long sequence)
    {
        return sequence > 0 && sequence < nextSequence;
    }

    /** Whether this process has given that number, and not one before it. */
    boolean isOwn(final long sequence)
    {
        boolean isOwn = sequence >= firstOfRun && sequence < nextSequence;
        for (int i = 0; i < ownRuns.size() && !isOwn; i += 2)
        {
            isOwn = sequence >= ownRuns.getLong(i) && sequence <= ownRuns.getLong(i + 1);
        }

        return isOwn;
    }

    /** Sequences up to one were used before, by this client or an earlier process with its id; nothing is in flight. */
    void skip(final long highestUsedSequence)
    {
        assert 0 == count : "skipping to sequence " + highestUsedSequence + " with " + count + " appends in flight";

        if (highestUsedSequence >= nextSequence)
        {
            if (nextSequence > firstOfRun)
            {
                ownRuns.addLong(firstOfRun);
                ownRuns.addLong(nextSequence - 1);
            }

            nextSequence = highestUsedSequence + 1;
            firstOfRun = nextSequence;
        }

        oldestSequence = nextSequence;
    }

    long appendTimeNs(final long sequence)
    {
        return appendTimesNs[index(sequence)];
    }

    Market market(final long sequence)
    {
        return markets[index(sequence)];
    }

    /**
     * An append must be sent again.
     *
     * @param refusal why it was refused; NONE when it may have been appended.
     */
    void due(final long sequence, final RefusalCode refusal)
    {
        assert contains(sequence) && !isDue(sequence) : "sequence " + sequence + " is not in flight, or is already due";

        final int index = index(sequence);
        due[index] = true;
        dueCount++;
        // Once in doubt, no later refusal tells that it is not there.
        refusals[index] = RefusalCode.NONE == refusals[index] ? RefusalCode.NONE : refusal;
    }

    /** Whether an earlier attempt may have been appended. */
    boolean isInDoubt(final long sequence)
    {
        return RefusalCode.NONE == refusals[index(sequence)];
    }

    /** Why the last attempt was refused, when no attempt is in doubt; else NONE. */
    RefusalCode refusal(final long sequence)
    {
        final RefusalCode refusal = refusals[index(sequence)];

        return null == refusal || !isDue(sequence) ? RefusalCode.NONE : refusal;
    }

    /** Both machines hold an append; true the first time. */
    boolean hold(final long sequence)
    {
        final boolean isNews = !held[index(sequence)];
        held[index(sequence)] = true;

        return isNews;
    }

    boolean isDue(final long sequence)
    {
        return due[index(sequence)];
    }

    int dueCount()
    {
        return dueCount;
    }

    void sentAgain(final long sequence)
    {
        assert isDue(sequence) : "sequence " + sequence + " is resent, but was not due";

        due[index(sequence)] = false;
        dueCount--;
    }

    void remove(final long sequence)
    {
        assert contains(sequence) : "sequence " + sequence + " ends, but is not in flight";

        final int index = index(sequence);
        dueCount -= due[index] ? 1 : 0;
        due[index] = false;
        refusals[index] = null;
        markets[index] = null;
        count--;
        while (oldestSequence < nextSequence && null == markets[index(oldestSequence)])
        {
            oldestSequence++;
        }
    }

    /** The oldest without an outcome; only when the count is not 0. */
    long oldest()
    {
        return oldestSequence;
    }

    private int index(final long sequence)
    {
        return (int)sequence & mask;
    }
}
