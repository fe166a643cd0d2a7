package io.belay.node.runtime;

import java.util.function.LongSupplier;

import io.belay.replication.OwnerAgent;
import io.belay.wake.YieldAfterWork;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.CompositeAgent;

/**
 * Owner and journal on one thread, and the media driver too where that is inside the node. What the owner has written leaves
 * before this thread waits for its disk: so both disks sync at the same time.
 */
final class OneThread implements Agent
{
    /** Of the owner's duty cycles before one sync, while each takes as many appends as it can. Other work does not count. */
    private static final int OWNER_CYCLES_MAX = 8;

    private final Agent owner;
    private final LongSupplier takenCount;
    private final Agent journal;
    private final Agent both;
    private final Network network;
    private final YieldAfterWork awake;
    private final OwnerStandIn standIn;

    /** The way of messages to other threads and machines. */
    interface Network extends AutoCloseable
    {
        /** Takes what has come, and answers whether there was something. */
        boolean receive();

        /** What the owner has written leaves, and its readers are woken. Answers whether something has come meanwhile. */
        boolean sendForOwner();

        /** The same for the journal. */
        boolean sendForJournal();

        /** Does the work that no message is waiting for. Returns whether something has arrived meanwhile. */
        boolean maintain();

        @Override
        void close();
    }

    /**
     * @param takenCount how many appends the owner has taken.
     * @param lookNs     of the owner's stand-in.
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

    /** For another thread. */
    OwnerStandIn standIn()
    {
        return standIn;
    }

    @Override
    public void onStart()
    {
        both.onStart();
    }

    /** What the driver does by its timers is no work: a thread that keeps finding some after its sleep distrusts its bell. */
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
