package io.belay.client;

/**
 * Chooses the markets whose owner a client asks one node for. Markets tend to move together, and the node that takes them over
 * is busy. It is therefore asked about a rotating sample, and about all of them only after it has claimed one.
 */
final class QueryPacer
{
    private static final int SAMPLE_SIZE = 64;

    private long sampleStart;
    private boolean hasClaimed;
    /** The responses that the last round larger than a sample still awaits. Those to later samples make up for lost ones. */
    private int unansweredCount;

    /** Begins a round of queries, and returns whether it should cover all markets. */
    boolean beginRound()
    {
        final boolean isFull = hasClaimed && 0 == unansweredCount;
        hasClaimed &= !isFull;

        return isFull;
    }

    boolean isInSample(final int index, final int marketCount)
    {
        return Math.floorMod(index - sampleStart, marketCount) < SAMPLE_SIZE;
    }

    void endRound(final int sentCount)
    {
        sampleStart += SAMPLE_SIZE;
        unansweredCount = sentCount > SAMPLE_SIZE ? sentCount : unansweredCount;
    }

    void onResponse(final boolean isNewOwner)
    {
        hasClaimed |= isNewOwner;
        unansweredCount = Math.max(0, unansweredCount - 1);
    }
}
