package io.belay.node.runtime;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

import org.agrona.concurrent.Agent;
import org.agrona.concurrent.IdleStrategy;

/**
 * Runs the owner on a thread of its own while the node's one thread waits long for its disk. So a slow disk stops no heartbeat,
 * and one that hangs is noticed, as where owner and journal have a thread each.
 * <p>
 * The node's thread offers the owner for each duty cycle of the journal. This agent takes an offer that it finds twice.
 */
final class OwnerStandIn implements Agent, IdleStrategy
{
    /** Nothing is committed while the own disk is waited for, so nobody is in a hurry. */
    private static final long PARK_NS = 1_000_000;
    private static final long TAKEN = -2;

    /** Counts up, and is odd while the owner is offered. */
    private final AtomicLong offers = new AtomicLong();
    private final Turn owner;
    private final long lookNs;
    private long seenOffer;

    /** A duty cycle of the owner, with its messages received and sent. */
    @FunctionalInterface
    interface Turn
    {
        int doWork() throws Exception;
    }

    /**
     * @param lookNs between two looks: the stand-in begins after once or twice that time.
     */
    OwnerStandIn(final Turn owner, final long lookNs)
    {
        this.owner = owner;
        this.lookNs = lookNs;
    }

    /** For the node's thread: a duty cycle of an agent that may block, and that shares with the owner only what threads may. */
    int offerDuring(final Agent journal) throws Exception
    {
        final long offer = offers.getPlain() + 1;
        offers.setRelease(offer);
        try
        {
            return journal.doWork();
        }
        finally
        {
            while (!offers.compareAndSet(offer, offer + 1))
            {
                LockSupport.parkNanos(PARK_NS);
            }
        }
    }

    /** Answers 1 while it stands in. */
    @Override
    public int doWork() throws Exception
    {
        final long offer = offers.get();
        final boolean isOld = offer == seenOffer;
        seenOffer = offer;
        if (!isOld || 0 == (offer & 1) || !offers.compareAndSet(offer, TAKEN))
        {
            return 0;
        }

        try
        {
            owner.doWork();
        }
        finally
        {
            offers.set(offer);
        }

        return 1;
    }

    @Override
    public void idle(final int workCount)
    {
        LockSupport.parkNanos(workCount > 0 ? Math.min(PARK_NS, lookNs) : lookNs);
    }

    @Override
    public void idle()
    {
        idle(0);
    }

    @Override
    public void reset()
    {
    }

    @Override
    public String roleName()
    {
        return "belay-owner-stand-in";
    }
}
