package io.belay.node;

import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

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
final class GatheringAgent implements Agent
{
    /** For that long a batch waits for the next append when the last batch had more. */
    static final long REFILL_NS = 100_000;

    private final Agent owner;
    private final LongSupplier takenCount;
    private final IntSupplier awaitedCount;
    private final Gate gate;
    private final Runnable yielding;
    private final NanoClock clock;
    private final long gatherNs;
    private final VainWaits waits = new VainWaits();
    private boolean isGathering;
    private long sinceNs;
    private long lastBatch;
    private long seenCount;

    /** Lets appends in, or lets them gather. */
    @FunctionalInterface
    interface Gate
    {
        void let(boolean isToGather);
    }

    /**
     * @param owner        who takes appends.
     * @param takenCount   how many it has taken.
     * @param awaitedCount how many of them await their outcome.
     * @param gate         before them.
     * @param yielding     lets others run for a moment.
     * @param clock        monotonic time.
     * @param gatherNs     for how long appends gather at the most, when outcomes stay out.
     */
    GatheringAgent(
        final Agent owner,
        final LongSupplier takenCount,
        final IntSupplier awaitedCount,
        final Gate gate,
        final Runnable yielding,
        final NanoClock clock,
        final long gatherNs)
    {
        this.owner = owner;
        this.takenCount = takenCount;
        this.awaitedCount = awaitedCount;
        this.gate = gate;
        this.yielding = yielding;
        this.clock = clock;
        this.gatherNs = gatherNs;
    }

    @Override
    public void onStart()
    {
        owner.onStart();
    }

    @Override
    public int doWork() throws Exception
    {
        if (isGathering && (0 == awaitedCount.getAsInt() || clock.nanoTime() - sinceNs >= gatherNs))
        {
            gather(false);
        }

        final int work = owner.doWork();
        final long first = taken();

        return 0 == first ? work : work + fill(first);
    }

    /** Takes the rest of a batch, and lets the next one gather. */
    private int fill(final long first) throws Exception
    {
        final boolean mayWait = waits.isToWait();
        int work = 0;
        long batch = first;
        long more = first;
        long lastNs = clock.nanoTime();
        while (more > 0 || (mayWait && batch < lastBatch && clock.nanoTime() - lastNs < REFILL_NS))
        {
            if (0 == more)
            {
                yielding.run();
            }

            work += owner.doWork();
            more = taken();
            batch += more;
            lastNs = more > 0 ? clock.nanoTime() : lastNs;
        }

        if (mayWait)
        {
            waits.ended(batch >= lastBatch);
        }

        lastBatch = batch;
        sinceNs = clock.nanoTime();
        gather(true);

        return work;
    }

    private void gather(final boolean isToGather)
    {
        isGathering = isToGather;
        gate.let(isToGather);
    }

    private long taken()
    {
        final long before = seenCount;
        seenCount = takenCount.getAsLong();

        return seenCount - before;
    }

    @Override
    public void onClose()
    {
        owner.onClose();
    }

    @Override
    public String roleName()
    {
        return owner.roleName();
    }
}
