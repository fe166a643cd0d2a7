package io.belay.client;

/**
 * Chooses the markets whose owner a client asks one node for. Markets tend to move together, and the node that takes them over
 * is busy. It is therefore asked about a rotating sample, and about all of them only after it has claimed one.
 */
final class QueryPacer
{
    static final int SAMPLE_SIZE = 64;

    private long sampleStart;
    private boolean hasClaimed;
    /** The responses that the last round larger than a sample still awaits. Those to later samples make up for lost ones. */
    private int unansweredCount;

    boolean isFullRoundDue()
    {
        return hasClaimed && 0 == unansweredCount;
    }

    boolean isInSample(final int index, final int marketCount)
    {
        return Math.floorMod(index - sampleStart, marketCount) < SAMPLE_SIZE;
    }

    void endRound(final int sentCount, final boolean hasCoveredAll)
    {
        hasClaimed &= !hasCoveredAll;
        sampleStart += SAMPLE_SIZE;
        unansweredCount = sentCount > SAMPLE_SIZE || 0 == sentCount ? sentCount : unansweredCount;
    }

    void onResponse(final boolean isNewOwner)
    {
        hasClaimed |= isNewOwner;
        unansweredCount = Math.max(0, unansweredCount - 1);
    }
}
