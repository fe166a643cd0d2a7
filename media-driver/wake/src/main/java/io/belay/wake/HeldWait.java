package io.belay.wake;

import java.util.function.LongSupplier;

import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Puts off the sync of an owner's journal until the standby has said what it holds, where a client wants that word. A thread that
 * is in its sync cannot pass the word on, and it would come no sooner than DURABLE.
 */
public final class HeldWait extends ForwardingAgent
{
    /** A standby that takes longer is far away or busy, and the own disk would be the last one. */
    static final long WAIT_NS = 100_000;

    private final Agent journal;
    private final LongSupplier ownWords;
    private final LongSupplier standbyWords;
    private final Runnable yielding;
    private final NanoClock clock;
    /** A standby of an earlier version never says it, and one that is far away not in time. */
    private final WaitBackoff waits = new WaitBackoff();
    private boolean isWaiting;
    private long awaitedWords;
    private long sinceNs;

    /**
     * @param journal      on the owner's thread. It syncs in the duty cycle after one in which it has said what it holds.
     * @param ownWords     how often it has said that to this owner.
     * @param standbyWords how often a standby has.
     * @param yielding     lets others run for a moment.
     */
    public HeldWait(
        final Agent journal,
        final LongSupplier ownWords,
        final LongSupplier standbyWords,
        final Runnable yielding,
        final NanoClock clock)
    {
        super(journal);
        this.journal = journal;
        this.ownWords = ownWords;
        this.standbyWords = standbyWords;
        this.yielding = yielding;
        this.clock = clock;
    }

    @Override
    public int doWork() throws Exception
    {
        if (isWaiting)
        {
            final boolean hasSpoken = standbyWords.getAsLong() >= awaitedWords;
            final long waitedNs = clock.nanoTime() - sinceNs;
            if (!hasSpoken && waitedNs < WAIT_NS)
            {
                yielding.run();

                return 1;
            }

            waits.ended(hasSpoken, waitedNs);
        }

        final long saidBefore = ownWords.getAsLong();
        final int work = journal.doWork();
        final long said = ownWords.getAsLong() - saidBefore;
        isWaiting = said > 0 && waits.isToWait();
        if (isWaiting)
        {
            awaitedWords = standbyWords.getAsLong() + said;
            sinceNs = clock.nanoTime();
        }

        return work;
    }
}
