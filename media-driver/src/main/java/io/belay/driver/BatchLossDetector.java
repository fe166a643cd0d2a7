package io.belay.driver;

/**
 * Detects an interface that accepts batches of datagrams, but drops or corrupts them. It follows one batch of a publication at a
 * time, until the receiver has either consumed it or asked for all of it again. Not thread-safe.
 */
final class BatchLossDetector
{
    /** An outage or a full queue also loses a whole batch, but rarely the first one after each of several NAKs. */
    private static final int LOSSES_MAX = 4;

    private boolean isFollowing;
    private long fromPosition;
    private long toPosition;
    private int lossCount;

    void onSent(final long position, final int length)
    {
        if (!isFollowing)
        {
            isFollowing = true;
            fromPosition = position;
            toPosition = position + length;
        }
    }

    void onConsumed(final long position)
    {
        if (isFollowing && position >= toPosition)
        {
            isFollowing = false;
            lossCount = 0;
        }
    }

    /** Records a NAK, and returns whether so many batches in a row were lost that offload must be suspended. */
    boolean onNak(final long position, final int length)
    {
        if (!isFollowing || position > fromPosition || position + length < toPosition)
        {
            return false;
        }

        isFollowing = false;
        lossCount = (lossCount + 1) % LOSSES_MAX;

        return 0 == lossCount;
    }
}
