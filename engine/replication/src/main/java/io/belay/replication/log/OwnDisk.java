package io.belay.replication.log;

/**
 * Detects that the local journal has stalled. A node with a stalled disk must appear dead to every failure detector: it accepts
 * no appends, lists no market in its heartbeats, and takes over no market.
 * <p>
 * The timeout is measured in checks rather than elapsed time, so that a pause of the owner agent itself is not mistaken for a
 * stalled disk. Must be used on the owner agent's thread.
 */
public final class OwnDisk
{
    /** Number of liveness checks per heartbeat interval. */
    public static final int LOOKS_A_BEAT = 4;

    private final MarketShelf shelf;
    private final int patience;
    private long finishedCountSeen = -1;
    private int looks;

    OwnDisk(final OwnerConfig config, final MarketShelf shelf)
    {
        this.shelf = shelf;
        final long lookNs = Math.max(1, config.heartbeatIntervalNs() / LOOKS_A_BEAT);
        patience = (int)Math.min(Integer.MAX_VALUE - 1, (config.diskTimeoutNs() + lookNs - 1) / lookNs);
    }

    /**
     * Checks whether the journal agent has made progress.
     *
     * @return true if the disk has just stalled or just recovered.
     */
    public boolean look()
    {
        final boolean wasStalled = isStalled();
        final long finishedCount = shelf.finishedCount();
        looks = finishedCount == finishedCountSeen ? Math.min(looks + 1, patience + 1) : 0;
        finishedCountSeen = finishedCount;

        return wasStalled != isStalled();
    }

    public boolean isStalled()
    {
        return looks > patience;
    }
}
