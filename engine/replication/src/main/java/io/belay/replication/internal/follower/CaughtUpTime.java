package io.belay.replication.internal.follower;

/**
 * The last time up to which a follower is known to have every committed entry. A busy follower always lacks the newest entries,
 * so this marks a committed position, and advances to the time of the mark once the follower has reached it. One thread samples.
 */
public final class CaughtUpTime
{
    private long markPosition;
    private long markNs;
    private boolean isKnown;
    private volatile long timeNs;

    public CaughtUpTime(final long nowNs)
    {
        reset(nowNs);
    }

    /** Forgets all samples. */
    public void reset(final long nowNs)
    {
        markPosition = 0;
        markNs = nowNs;
        isKnown = false;
        timeNs = nowNs;
    }

    /** Compares the follower's position with the one that was committed at a time. A forced promotion may have lowered that. */
    public void sample(final long durablePosition, final long committedPosition, final long committedNs)
    {
        final boolean isCurrent = durablePosition >= committedPosition;
        if (isCurrent || durablePosition >= markPosition)
        {
            isKnown = isCurrent || markPosition > 0;
            timeNs = isCurrent ? committedNs : markNs;
            markPosition = committedPosition;
            markNs = committedNs;
        }
    }

    /** Returns false until the follower has stored the backlog of the first sample, whose age is unknown. */
    public boolean isKnown()
    {
        return isKnown;
    }

    /** Returns the time since the follower was caught up or, while that is unknown, since the reset. Thread-safe. */
    public long ageNs(final long nowNs)
    {
        return nowNs - timeNs;
    }
}
