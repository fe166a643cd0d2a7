package io.belay.replication.log;

/**
 * Detects that the local journal has stalled. A node with a stalled disk must appear dead to every failure detector: it accepts
 * no appends, lists no market in its heartbeats, and takes over no market.
 * <p>
 * The timeout is measured in checks rather than elapsed time, so that a pause of the owner agent itself is not mistaken for a
 * stalled disk. Must be used on the owner agent's thread.
 */
public final class LocalDiskMonitor
{
    /** Number of liveness checks per heartbeat interval. */
    public static final int CHECKS_PER_HEARTBEAT = 4;

    private final SharedMarketStates sharedStates;
    private final int timeoutChecks;
    private long lastCycleCount = -1;
    private int checksWithoutProgress;

    LocalDiskMonitor(final OwnerConfig config, final SharedMarketStates sharedStates)
    {
        this.sharedStates = sharedStates;
        final long checkIntervalNs = Math.max(1, config.heartbeatIntervalNs() / CHECKS_PER_HEARTBEAT);
        timeoutChecks = (int)Math.min(Integer.MAX_VALUE - 1, (config.diskTimeoutNs() + checkIntervalNs - 1) / checkIntervalNs);
    }

    /**
     * Checks whether the journal agent has made progress.
     *
     * @return true if the disk has just stalled or just recovered.
     */
    public boolean check()
    {
        final boolean wasStalled = isStalled();
        final long cycleCount = sharedStates.journalCycleCount();
        checksWithoutProgress = cycleCount == lastCycleCount ? Math.min(checksWithoutProgress + 1, timeoutChecks + 1) : 0;
        lastCycleCount = cycleCount;

        return wasStalled != isStalled();
    }

    public boolean isStalled()
    {
        return checksWithoutProgress > timeoutChecks;
    }
}
