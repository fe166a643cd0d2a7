package io.belay.node;

import io.belay.replication.OwnerAgent;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.CompositeAgent;

/**
 * Owner and journal on one thread, and the media driver too where that is inside the node. What the owner has written leaves
 * before this thread waits for its disk: so both disks sync at the same time.
 */
final class OneThread implements Agent
{
    /** Of the owner's duty cycles before one sync, while each finds as much as it takes at once. */
    private static final int OWNER_CYCLES_MAX = 8;

    private final Agent owner;
    private final Agent journal;
    private final Agent both;
    private final Network network;
    private final AwakeWait awake;

    /** The way of messages to other threads and machines. */
    interface Network extends AutoCloseable
    {
        /** Takes what has come, and answers whether there was something. */
        boolean receive();

        /** What this thread has written leaves, and its readers are woken. Answers whether something has come meanwhile. */
        boolean send();

        @Override
        void close();
    }

    OneThread(final Agent owner, final Agent journal, final Network network, final AwakeWait awake)
    {
        this.owner = owner;
        this.journal = journal;
        this.network = network;
        this.awake = awake;
        both = new CompositeAgent(owner, journal);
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
        int work = network.receive() ? 1 : 0;
        int taken = OwnerAgent.APPEND_LIMIT;
        for (int i = 0; i < OWNER_CYCLES_MAX && taken >= OwnerAgent.APPEND_LIMIT; i++)
        {
            taken = owner.doWork();
            work += taken;
        }

        work += network.send() ? 1 : 0;
        work += journal.doWork();
        work += network.send() ? 1 : 0;

        return awake.after(work);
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
