package io.belay.client;

import org.agrona.collections.LongArrayList;

/**
 * The window of appends that await their outcome, indexed by client sequence. Allocates nothing on the append path.
 * <p>
 * Sequences are contiguous, so the low bits of a sequence are its slot. Outcomes may arrive out of order. The window starts at
 * the oldest append without an outcome, so the sequences in flight never span more than the window's size.
 */
final class InFlight
{
    private final int mask;
    private final long[] appendTimesNs;
    private final Market[] markets;
    private final boolean[] due;
    private final boolean[] earlyAcked;
    private final RefusalCode[] refusals;
    /** The first and last sequence of each contiguous run that this process has assigned, excluding the current run. */
    private final LongArrayList ownRuns = new LongArrayList();
    private int limit;
    private long nextSequence = 1;
    private long firstOfRun = 1;
    private long oldestSequence = 1;
    private int count;
    private int dueCount;

    /**
     * Creates an empty window.
     *
     * @param window the number of slots, a power of two.
     * @param limit  the number of slots that may be used.
     */
    InFlight(final int window, final int limit)
    {
        this.limit = Math.min(window, limit);
        mask = window - 1;
        appendTimesNs = new long[window];
        markets = new Market[window];
        due = new boolean[window];
        earlyAcked = new boolean[window];
        refusals = new RefusalCode[window];
    }

    /** Lowers the limit to the window that a node has granted. */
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
        earlyAcked[index(sequence)] = false;
        count++;

        return sequence;
    }

    boolean contains(final long sequence)
    {
        return sequence >= oldestSequence && sequence < nextSequence && null != markets[index(sequence)];
    }

    /** Returns whether a sequence has been used, by this process or an earlier one. */
    boolean wasAdded(final long sequence)
    {
        return sequence > 0 && sequence < nextSequence;
    }

    /** Returns whether this process assigned the sequence, as opposed to an earlier process with the same client id. */
    boolean isOwn(final long sequence)
    {
        boolean isOwn = sequence >= firstOfRun && sequence < nextSequence;
        for (int i = 0; i < ownRuns.size() && !isOwn; i += 2)
        {
            isOwn = sequence >= ownRuns.getLong(i) && sequence <= ownRuns.getLong(i + 1);
        }

        return isOwn;
    }

    /** Skips the sequences that this client or an earlier process with its id has used. Nothing may be in flight. */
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
     * Marks an append as due to be resent.
     *
     * @param refusal the reason for the refusal, or {@code NONE} if the attempt may have been appended.
     */
    void due(final long sequence, final RefusalCode refusal)
    {
        assert contains(sequence) && !isDue(sequence) : "sequence " + sequence + " is not in flight, or is already due";

        final int index = index(sequence);
        due[index] = true;
        dueCount++;
        // Once an attempt is in doubt, a later refusal cannot prove that the append is not stored.
        refusals[index] = RefusalCode.NONE == refusals[index] ? RefusalCode.NONE : refusal;
    }

    /** Returns whether an earlier attempt may have been appended. */
    boolean isInDoubt(final long sequence)
    {
        return RefusalCode.NONE == refusals[index(sequence)];
    }

    /** Returns the reason for the last refusal if the append is certainly not stored, and otherwise {@code NONE}. */
    RefusalCode refusal(final long sequence)
    {
        final RefusalCode refusal = refusals[index(sequence)];

        return null == refusal || !isDue(sequence) ? RefusalCode.NONE : refusal;
    }

    /** Records the early acknowledgement of an append. Returns true the first time. */
    boolean markEarlyAck(final long sequence)
    {
        final boolean isFirst = !earlyAcked[index(sequence)];
        earlyAcked[index(sequence)] = true;

        return isFirst;
    }

    boolean isDue(final long sequence)
    {
        return due[index(sequence)];
    }

    int dueCount()
    {
        return dueCount;
    }

    void markResent(final long sequence)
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

    /** Returns the oldest sequence without an outcome. Valid only if {@link #count} is not 0. */
    long oldest()
    {
        return oldestSequence;
    }

    private int index(final long sequence)
    {
        return (int)sequence & mask;
    }
}
