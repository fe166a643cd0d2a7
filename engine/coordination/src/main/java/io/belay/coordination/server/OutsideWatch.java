package io.belay.coordination.server;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Notices when a member stays out of a group that has a leader. When it started there may have been none yet to tell what it
 * lacks, and Aeron Cluster would try the same for ever. It outlasts the member's lives, one after the other.
 */
final class OutsideWatch implements Agent
{
    /** To join takes a second or two, and several on a crowded machine: so each try gets more time than the last one. */
    static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long PATIENCE_NS_MAX = TimeUnit.MINUTES.toNanos(2);

    private final Runnable onOutside;
    private final NanoClock clock;
    private BooleanSupplier isInside;
    private BooleanSupplier isLed;
    private long patienceNs = PATIENCE_NS;
    private long outsideNs;

    /**
     * @param onOutside told on the thread that looks.
     * @param clock     monotonic time.
     */
    OutsideWatch(final Runnable onOutside, final NanoClock clock)
    {
        this.onOutside = onOutside;
        this.clock = clock;
    }

    /**
     * The next life.
     *
     * @param takesPart whether the member follows the leader, or leads.
     * @param hasLeader whether a leader answers.
     * @return this, to run in it.
     */
    Agent of(final BooleanSupplier takesPart, final BooleanSupplier hasLeader)
    {
        isInside = takesPart;
        isLed = hasLeader;
        outsideNs = clock.nanoTime();

        return this;
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        if (isInside.getAsBoolean())
        {
            patienceNs = PATIENCE_NS;
            outsideNs = nowNs;
        }
        else if (!isLed.getAsBoolean())
        {
            outsideNs = nowNs;
        }
        else if (nowNs - outsideNs > patienceNs)
        {
            patienceNs = Math.min(2 * patienceNs, PATIENCE_NS_MAX);
            outsideNs = nowNs;
            onOutside.run();
        }

        return 0;
    }

    @Override
    public String roleName()
    {
        return "belay-group-outside";
    }
}
