package io.belay.node.runtime;

import io.belay.replication.OwnerAgent;
import io.belay.wake.ForwardingAgent;
import io.belay.wake.WaitBackoff;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Implements group commit. While one batch of appends is being replicated and fsynced, new appends accumulate in their Aeron
 * stream. The appends of a batch then share the fixed costs: one wake-up of each thread on the write path, and one fsync on each
 * replica.
 * <p>
 * A client that receives an outcome typically sends its next append shortly afterwards. While a batch is smaller than the
 * previous one, this agent therefore yields briefly after each append, so that such clients can run. Otherwise a batch would
 * split into two that alternate. If waiting does not help, because appends arrive independently of outcomes, the next batches are
 * sent without waiting. A single append is also sent immediately.
 * <p>
 * The owner admits the appends only at the end, so that those of one client become one message. Of several messages, the standby
 * would often fsync the first ones before the last has arrived.
 */
final class GroupCommitAgent extends ForwardingAgent
{
    /** How long to wait for another append while the batch is smaller than the previous one. */
    static final long REFILL_NS = 100_000;
    /** With more appends in flight, none waits: the next batch is processed while the I/O thread writes the previous one. */
    static final int PENDING_MAX = 1024;
    /** Refused appends and queries never become a backlog. Without this limit, a flood of them would starve the journal. */
    static final long FILL_NS_MAX = 2_000_000;

    private final Agent owner;
    private final AppendSource source;
    private final Runnable yielding;
    private final NanoClock clock;
    private final long gatherNs;
    private final WaitBackoff backoff = new WaitBackoff();
    private boolean isPaused;
    private boolean isSynced;
    private long sinceNs;
    private long lastBatch;
    private long lastPolledCount;
    private long lastSyncCount;

    /** The owner's source of appends. */
    interface AppendSource
    {
        long polledCount();

        /** Returns the number of accepted appends that await their outcome. */
        int pendingCount();

        /** Returns the number of fsyncs that the owner's thread has performed. */
        long syncCount();

        /** Sets whether polled appends stay queued in the owner, instead of being admitted in the same duty cycle. */
        void setCollecting(boolean shouldCollect);

        /** Pauses or resumes the polling of appends. Called in every duty cycle while polling is paused. */
        void setPaused(boolean shouldPause);
    }

    /**
     * Wraps the owner agent.
     *
     * @param owner    the agent that accepts appends.
     * @param yielding yields the CPU to other threads.
     * @param gatherNs the maximum time for which appends accumulate while outcomes are pending. If this thread performs the
     *                 batch's fsync, the time counts from the end of that fsync. Otherwise the standby's acknowledgement would
     *                 arrive during the next fsync, and be delayed by it.
     */
    GroupCommitAgent(final Agent owner, final AppendSource source, final Runnable yielding, final NanoClock clock,
        final long gatherNs)
    {
        super(owner);
        this.owner = owner;
        this.source = source;
        this.yielding = yielding;
        this.clock = clock;
        this.gatherNs = gatherNs;
    }

    @Override
    public int doWork() throws Exception
    {
        if (isPaused)
        {
            updatePause(source.pendingCount() > 0 && !isBacklog() && hasTimeLeft());
        }

        source.setCollecting(shouldCollect());
        final int work = owner.doWork();
        final long first = newlyPolledCount();

        return 0 == first ? work : work + fill(first);
    }

    /** Single appends are spared the extra duty cycle. */
    private boolean shouldCollect()
    {
        return lastBatch > 1;
    }

    private boolean isBacklog()
    {
        return source.pendingCount() > PENDING_MAX;
    }

    private boolean hasTimeLeft()
    {
        final long nowNs = clock.nanoTime();
        if (!isSynced && source.syncCount() != lastSyncCount)
        {
            isSynced = true;
            sinceNs = nowNs;
        }

        return nowNs - sinceNs < gatherNs;
    }

    /**
     * Polls the rest of a batch, then pauses polling so that the next batch accumulates. Appends that trickle in extend the batch
     * only for a limited time, because every duty cycle finds new ones when the cycles are long, as during a catch-up.
     */
    private int fill(final long first) throws Exception
    {
        final boolean mayWait = backoff.shouldWait();
        int work = 0;
        long batch = first;
        long more = first;
        final long firstNs = clock.nanoTime();
        long lastNs = firstNs;
        long waitedNs = 0;
        while (shouldPollAgain(batch, more, lastNs - firstNs, mayWait && waitedNs < REFILL_NS))
        {
            if (0 == more)
            {
                yielding.run();
                waitedNs = clock.nanoTime() - lastNs;
            }

            work += owner.doWork();
            more = newlyPolledCount();
            batch += more;
            if (more > 0)
            {
                lastNs = clock.nanoTime();
                waitedNs = waitedNs < WaitBackoff.LATE_NS ? 0 : waitedNs; // A wait that took too long ends the waiting.
            }
        }

        if (mayWait && !isBacklog())
        {
            backoff.onWaitEnded(batch >= lastBatch, waitedNs);
        }

        updatePause(true);
        if (shouldCollect())
        {
            source.setCollecting(false);
            work += owner.doWork();
        }

        lastBatch = batch;
        sinceNs = clock.nanoTime();
        lastSyncCount = source.syncCount();
        isSynced = false;

        return work;
    }

    /**
     * Decides whether a batch stays open.
     *
     * @param more  the number of appends that the last poll added.
     * @param ageNs the time from the batch's first append to its latest.
     */
    private boolean shouldPollAgain(final long batch, final long more, final long ageNs, final boolean mayWait)
    {
        final boolean wasPollFull = more >= OwnerAgent.APPEND_LIMIT;
        if (isBacklog())
        {
            return wasPollFull && batch < PENDING_MAX;
        }

        final boolean expectsMore = more > 0 || (mayWait && batch < lastBatch);

        return (wasPollFull && ageNs < FILL_NS_MAX) || (expectsMore && ageNs < gatherNs);
    }

    private void updatePause(final boolean shouldPause)
    {
        isPaused = shouldPause;
        source.setPaused(shouldPause);
    }

    private long newlyPolledCount()
    {
        final long before = lastPolledCount;
        lastPolledCount = source.polledCount();

        return lastPolledCount - before;
    }
}
