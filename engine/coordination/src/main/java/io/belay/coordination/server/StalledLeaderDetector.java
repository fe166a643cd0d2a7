package io.belay.coordination.server;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Detects that the local coordinator is the leader while its disk is stalled. Such a leader cannot commit, but its heartbeats
 * prevent an election, so it must terminate.
 */
final class StalledLeaderDetector implements Agent
{
    /** Longer than an fsync on a shared disk, and longer than the interval between the archive's activity updates. */
    static final long STALL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);
    /** The maximum time counted between two checks, so that a pause of this process is not mistaken for a disk stall. */
    private static final long STEP_NS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    private final LongSupplier archiveActivity;
    private final BooleanSupplier isLeader;
    private final Runnable onStalled;
    private final NanoClock clock;
    private long lastActivity = Long.MIN_VALUE;
    private long lastCheckNs;
    private long stalledNs;
    private boolean isReported;

    /**
     * Creates the detector.
     *
     * @param archiveActivity returns the archive's activity timestamp, which stops changing while its only thread blocks on the
     *                     disk.
     * @param isLeader     returns whether the local coordinator is the leader.
     * @param onStalled    called at most once, on the agent's thread.
     * @param clock        a monotonic clock.
     */
    StalledLeaderDetector(
        final LongSupplier archiveActivity, final BooleanSupplier isLeader, final Runnable onStalled, final NanoClock clock)
    {
        this.archiveActivity = archiveActivity;
        this.isLeader = isLeader;
        this.onStalled = onStalled;
        this.clock = clock;
        lastCheckNs = clock.nanoTime();
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        final long activity = archiveActivity.getAsLong();
        stalledNs = activity == lastActivity ? stalledNs + Math.min(nowNs - lastCheckNs, STEP_NS_MAX) : 0;
        lastActivity = activity;
        lastCheckNs = nowNs;
        if (!isReported && stalledNs > STALL_TIMEOUT_NS && isLeader.getAsBoolean())
        {
            isReported = true;
            onStalled.run();
        }

        return 0;
    }

    @Override
    public String roleName()
    {
        return "belay-group-disk";
    }
}
