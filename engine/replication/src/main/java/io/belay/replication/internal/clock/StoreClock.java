package io.belay.replication.internal.clock;

/** How far the timestamps of any shard of one store have come, as far as this node knows. */
public final class StoreClock
{
    /** The market of the first shard, which identifies the store. */
    public final long marketId;
    private long localMs;
    private long highestMs;

    public StoreClock(final long marketId)
    {
        this.marketId = marketId;
    }

    /** Takes note of a timestamp that this node has issued. */
    public void onIssued(final long timeMs)
    {
        localMs = Math.max(localMs, timeMs);
        onReport(timeMs);
    }

    /** Takes note of a timestamp that another node has issued. */
    public void onReport(final long timeMs)
    {
        highestMs = Math.max(highestMs, timeMs);
    }

    /** Returns the highest timestamp that this node has issued, in milliseconds, or 0. */
    public long localMs()
    {
        return localMs;
    }

    long highestMs()
    {
        return highestMs;
    }
}
