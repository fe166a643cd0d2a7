package io.belay.node.runtime;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

import org.agrona.concurrent.Agent;
import org.agrona.concurrent.IdleStrategy;

/**
 * Runs the owner agent on a fallback thread while the node's shared thread is blocked on the disk for a long time. As with
 * dedicated threads, a slow disk then does not stop heartbeats, and a stalled disk is detected.
 * <p>
 * The shared thread offers the owner agent during each duty cycle of the journal. This agent accepts an offer that it observes in
 * two consecutive polls.
 */
final class OwnerFallbackAgent implements Agent, IdleStrategy
{
    /** Latency is unimportant here, because nothing can be committed while the local disk is blocked. */
    private static final long PARK_NS = 1_000_000;
    private static final long TAKEN = -2;

    /** A sequence that is odd while the owner agent is offered, or {@link #TAKEN} while the fallback thread runs the agent. */
    private final AtomicLong offers = new AtomicLong();
    private final DutyCycle owner;
    private final long pollIntervalNs;
    private long lastOffer;

    /** One duty cycle of the owner agent, including the receiving and sending of its messages. */
    @FunctionalInterface
    interface DutyCycle
    {
        int doWork() throws Exception;
    }

    /**
     * Creates the fallback agent.
     *
     * @param pollIntervalNs the poll interval. The fallback thread takes over after one to two intervals.
     */
    OwnerFallbackAgent(final DutyCycle owner, final long pollIntervalNs)
    {
        this.owner = owner;
        this.pollIntervalNs = pollIntervalNs;
    }

    /**
     * Runs one duty cycle of an agent that may block, and offers the owner agent in the meantime. Any state that the two agents
     * share must be thread-safe. Called on the shared thread.
     */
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

    /** Returns 1 if it ran the owner agent, and otherwise 0. */
    @Override
    public int doWork() throws Exception
    {
        final long offer = offers.get();
        final boolean isSameOffer = offer == lastOffer;
        lastOffer = offer;
        if (!isSameOffer || 0 == (offer & 1) || !offers.compareAndSet(offer, TAKEN))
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
        LockSupport.parkNanos(workCount > 0 ? Math.min(PARK_NS, pollIntervalNs) : pollIntervalNs);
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
