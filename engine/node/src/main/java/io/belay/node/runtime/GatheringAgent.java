package io.belay.node.runtime;

import io.belay.replication.OwnerAgent;
import io.belay.wake.ForwardingAgent;
import io.belay.wake.WaitBackoff;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Takes appends by the batch: while one is on its way to the disks the next ones gather in their stream. So they share what
 * each costs alone: a wake-up of every thread on their way, and a sync of two disks.
 * <p>
 * Who has an answer sends the next append a moment later. So a batch that is smaller than the last one waits for a moment
 * after each append, and lets those run who are to send it: else one batch would part into two that take turns. Where that
 * brings nothing, since appends come by themselves, the next batches go at once. So does a single append.
 */
final class GatheringAgent extends ForwardingAgent
{
    /** For that long a batch waits for the next append when the last batch had more. */
    static final long REFILL_NS = 100_000;

    private final Agent owner;
    private final Intake intake;
    private final Runnable yielding;
    private final NanoClock clock;
    private final long gatherNs;
    private final WaitBackoff waits = new WaitBackoff();
    private boolean isGathering;
    private boolean isSynced;
    private long sinceNs;
    private long lastBatch;
    private long seenCount;
    private long seenSyncs;

    /** The appends of an owner. */
    interface Intake
    {
        long takenCount();

        /** Of those that were taken, how many await their outcome. */
        int awaitedCount();

        /** How often the owner's thread has waited for the disk. */
        long syncCount();

        /** Lets appends in, or lets them gather: said in each duty cycle for as long as they do. */
        void letGather(boolean isToGather);
    }

    /**
     * @param owner    who takes appends.
     * @param yielding lets others run for a moment.
     * @param gatherNs for how long appends gather at the most, when outcomes stay out. It counts from the end of the batch's sync
     *                 where this thread makes that: else the standby's answer would come during the next one, and wait for it.
     */
    GatheringAgent(final Agent owner, final Intake intake, final Runnable yielding, final NanoClock clock, final long gatherNs)
    {
        super(owner);
        this.owner = owner;
        this.intake = intake;
        this.yielding = yielding;
        this.clock = clock;
        this.gatherNs = gatherNs;
    }

    @Override
    public int doWork() throws Exception
    {
        if (isGathering)
        {
            gather(intake.awaitedCount() > 0 && hasTimeLeft());
        }

        final int work = owner.doWork();
        final long first = taken();

        return 0 == first ? work : work + fill(first);
    }

    private boolean hasTimeLeft()
    {
        final long nowNs = clock.nanoTime();
        if (!isSynced && intake.syncCount() != seenSyncs)
        {
            isSynced = true;
            sinceNs = nowNs;
        }

        return nowNs - sinceNs < gatherNs;
    }

    /**
     * Takes the rest of a batch, and lets the next one gather. Appends that trickle in prolong it for a limited time: where the
     * owner's duty cycles are long, as during a catch-up, each of them finds some.
     */
    private int fill(final long first) throws Exception
    {
        final boolean mayWait = waits.isToWait();
        int work = 0;
        long batch = first;
        long more = first;
        final long firstNs = clock.nanoTime();
        long lastNs = firstNs;
        long waitedNs = 0;
        while (more >= OwnerAgent.APPEND_LIMIT ||
            (lastNs - firstNs < gatherNs && (more > 0 || (mayWait && batch < lastBatch && waitedNs < REFILL_NS))))
        {
            if (0 == more)
            {
                yielding.run();
                waitedNs = clock.nanoTime() - lastNs;
            }

            work += owner.doWork();
            more = taken();
            batch += more;
            if (more > 0)
            {
                lastNs = clock.nanoTime();
                waitedNs = waitedNs < WaitBackoff.LATE_NS ? 0 : waitedNs; // A late wait is the last one.
            }
        }

        if (mayWait)
        {
            waits.ended(batch >= lastBatch, waitedNs);
        }

        lastBatch = batch;
        sinceNs = clock.nanoTime();
        seenSyncs = intake.syncCount();
        isSynced = false;
        gather(true);

        return work;
    }

    private void gather(final boolean isToGather)
    {
        isGathering = isToGather;
        intake.letGather(isToGather);
    }

    private long taken()
    {
        final long before = seenCount;
        seenCount = intake.takenCount();

        return seenCount - before;
    }
}
