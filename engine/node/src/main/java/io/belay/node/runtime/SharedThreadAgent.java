package io.belay.node.runtime;

import java.util.function.LongSupplier;

import io.belay.replication.OwnerAgent;
import io.belay.wake.YieldAfterWork;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.CompositeAgent;

/**
 * Runs the owner agent and the journal agent on one thread, together with the media driver if that is in invoker mode. The
 * owner's entries are sent before this thread blocks in the local fsync, so that both replicas fsync concurrently.
 */
final class SharedThreadAgent implements Agent
{
    /**
     * The owner gets another duty cycle before the fsync only if the last one polled a full batch of appends, and fewer than this
     * many were polled in total.
     */
    private static final int APPENDS_PER_FSYNC = 8 * OwnerAgent.APPEND_LIMIT;

    private final Agent owner;
    private final LongSupplier polledCount;
    private final Agent journal;
    private final Agent both;
    private final Network network;
    private final YieldAfterWork yieldAfterWork;
    private final OwnerFallbackAgent fallback;
    private boolean wasIdle = true;

    /** Moves messages between this thread and other threads and machines. */
    interface Network extends AutoCloseable
    {
        /** Receives pending datagrams. Returns whether any have arrived. */
        boolean receive();

        /** Sends the owner's messages and wakes their readers. Returns whether anything has arrived in the meantime. */
        boolean sendForOwner();

        /** Does the same as {@link #sendForOwner} for the journal's messages. */
        boolean sendForJournal();

        /**
         * Runs the driver's background work, on which no message depends. Returns whether anything has arrived in the meantime.
         */
        boolean maintain();

        /** Returns whether {@link #receive} will soon run the background work, and so delay a message. */
        boolean isMaintenanceDueSoon();

        @Override
        void close();
    }

    /**
     * Combines the two agents.
     *
     * @param polledCount returns the number of appends that the owner has polled.
     * @param pollIntervalNs     the poll interval of the {@link OwnerFallbackAgent}.
     */
    SharedThreadAgent(
        final Agent owner,
        final LongSupplier polledCount,
        final Agent journal,
        final Network network,
        final YieldAfterWork yieldAfterWork,
        final long pollIntervalNs)
    {
        this.owner = owner;
        this.polledCount = polledCount;
        this.journal = journal;
        this.network = network;
        this.yieldAfterWork = yieldAfterWork;
        both = new CompositeAgent(owner, journal);
        fallback = new OwnerFallbackAgent(this::runOwner, pollIntervalNs);
    }

    /** Returns the fallback agent, which must run on another thread. */
    OwnerFallbackAgent fallback()
    {
        return fallback;
    }

    @Override
    public void onStart()
    {
        both.onStart();
    }

    /**
     * The driver's timer work is not counted as work. A thread that repeatedly finds work without having been notified stops
     * relying on its wake-up signal.
     */
    @Override
    public int doWork() throws Exception
    {
        int work = runOwner();
        work += fallback.offerDuring(journal);
        work += network.sendForJournal() ? 1 : 0;

        final boolean isMaintainedEarly = 0 == work && !yieldAfterWork.isWaiting() && network.isMaintenanceDueSoon();
        work = yieldAfterWork.afterDutyCycle(isMaintainedEarly && network.maintain() ? 1 : work);

        // Otherwise the driver runs only before a sleep, because the next message often arrives while the thread yields. After
        // the first idle cycle, the thread only announces its sleep or parks briefly, and then polls again.
        work = 0 == work && wasIdle && !isMaintainedEarly && network.maintain() ? 1 : work;
        wasIdle = 0 == work;

        return work;
    }

    private int runOwner() throws Exception
    {
        int work = network.receive() ? 1 : 0;
        long polled = OwnerAgent.APPEND_LIMIT;
        for (long total = 0; total < APPENDS_PER_FSYNC && polled >= OwnerAgent.APPEND_LIMIT; total += polled)
        {
            final long before = polledCount.getAsLong();
            work += owner.doWork();
            polled = polledCount.getAsLong() - before;
        }

        return work + (network.sendForOwner() ? 1 : 0);
    }

    @Override
    public void onClose()
    {
        CloseHelper.closeAll(network, both::onClose);
    }

    @Override
    public String roleName()
    {
        return "belay-node";
    }
}
