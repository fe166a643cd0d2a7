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
final class OneThread implements Agent
{
    /**
     * The maximum number of owner duty cycles per fsync. Another cycle runs only if the last one polled a full batch of appends.
     */
    private static final int OWNER_CYCLES_MAX = 8;

    private final Agent owner;
    private final LongSupplier takenCount;
    private final Agent journal;
    private final Agent both;
    private final Network network;
    private final YieldAfterWork awake;
    private final OwnerStandIn standIn;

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

        @Override
        void close();
    }

    /**
     * Combines the two agents.
     *
     * @param takenCount returns the number of appends that the owner has polled.
     * @param lookNs     the poll interval of the {@link OwnerStandIn}.
     */
    OneThread(
        final Agent owner,
        final LongSupplier takenCount,
        final Agent journal,
        final Network network,
        final YieldAfterWork awake,
        final long lookNs)
    {
        this.owner = owner;
        this.takenCount = takenCount;
        this.journal = journal;
        this.network = network;
        this.awake = awake;
        both = new CompositeAgent(owner, journal);
        standIn = new OwnerStandIn(this::ownersTurn, lookNs);
    }

    /** Returns the fallback agent, which must run on another thread. */
    OwnerStandIn standIn()
    {
        return standIn;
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
        int work = ownersTurn();
        work += standIn.offerDuring(journal);
        work += network.sendForJournal() ? 1 : 0;

        return awake.after(0 == work && !awake.isWaiting() && network.maintain() ? 1 : work);
    }

    private int ownersTurn() throws Exception
    {
        int work = network.receive() ? 1 : 0;
        long taken = OwnerAgent.APPEND_LIMIT;
        for (int i = 0; i < OWNER_CYCLES_MAX && taken >= OwnerAgent.APPEND_LIMIT; i++)
        {
            final long before = takenCount.getAsLong();
            work += owner.doWork();
            taken = takenCount.getAsLong() - before;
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
