package io.belay.coordination.server;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Notices when this member leads beside a disk that stands still. It can decide nothing then, and its signs of life keep the
 * others from choosing another leader, so it has to end.
 */
final class StalledLeader implements Agent
{
    /** Longer than a shared disk takes for a sync, and than the archive takes from one sign of life to the next. */
    static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(3);
    /** What passes between two looks counts as no more: this process was not run. */
    private static final long STEP_NS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    private final LongSupplier archiveSigns;
    private final BooleanSupplier isLeader;
    private final Runnable onStalled;
    private final NanoClock clock;
    private long signSeen = Long.MIN_VALUE;
    private long lookNs;
    private long silenceNs;
    private boolean isTold;

    /**
     * @param archiveSigns another number whenever the archive, whose one thread waits for the disk, says that it lives.
     * @param isLeader     whether this member leads now.
     * @param onStalled    told once, on the thread that looks.
     * @param clock        monotonic time.
     */
    StalledLeader(
        final LongSupplier archiveSigns, final BooleanSupplier isLeader, final Runnable onStalled, final NanoClock clock)
    {
        this.archiveSigns = archiveSigns;
        this.isLeader = isLeader;
        this.onStalled = onStalled;
        this.clock = clock;
        lookNs = clock.nanoTime();
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        final long sign = archiveSigns.getAsLong();
        silenceNs = sign == signSeen ? silenceNs + Math.min(nowNs - lookNs, STEP_NS_MAX) : 0;
        signSeen = sign;
        lookNs = nowNs;
        if (!isTold && silenceNs > PATIENCE_NS && isLeader.getAsBoolean())
        {
            isTold = true;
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
