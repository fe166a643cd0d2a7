package io.belay.wake;

import java.util.function.LongSupplier;

import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Briefly delays the fsync of an owner's journal until the standby has reported that it received the entries, if a client wants
 * early acknowledgements. The thread cannot forward that report while it is blocked in an fsync, so the early acknowledgement
 * would otherwise arrive no sooner than the DURABLE outcome.
 */
public final class EarlyAckWait extends ForwardingAgent
{
    /** A standby that takes longer is distant or busy, and waiting more would make the local fsync the last to finish. */
    static final long WAIT_NS = 100_000;

    private final Agent journal;
    private final LongSupplier localReportCount;
    private final LongSupplier standbyReportCount;
    private final Runnable yielding;
    private final NanoClock clock;
    /** Skips the wait for a standby that is too far away, or whose version sends no such reports. */
    private final WaitBackoff backoff = new WaitBackoff();
    private boolean isWaiting;
    private long awaitedReportCount;
    private long sinceNs;

    /**
     * Wraps the journal agent.
     *
     * @param journal      the journal agent, which runs on the owner's thread. It fsyncs in the duty cycle after the one in which
     *                     it reported receiving the entries.
     * @param localReportCount     the number of reports that the local journal has sent to this owner.
     * @param standbyReportCount the number of reports that standbys have sent to this owner.
     * @param yielding     yields the CPU.
     */
    public EarlyAckWait(
        final Agent journal,
        final LongSupplier localReportCount,
        final LongSupplier standbyReportCount,
        final Runnable yielding,
        final NanoClock clock)
    {
        super(journal);
        this.journal = journal;
        this.localReportCount = localReportCount;
        this.standbyReportCount = standbyReportCount;
        this.yielding = yielding;
        this.clock = clock;
    }

    @Override
    public int doWork() throws Exception
    {
        if (isWaiting)
        {
            final boolean hasReported = standbyReportCount.getAsLong() >= awaitedReportCount;
            final long waitedNs = clock.nanoTime() - sinceNs;
            if (!hasReported && waitedNs < WAIT_NS)
            {
                yielding.run();

                return 1;
            }

            backoff.onWaitEnded(hasReported, waitedNs);
        }

        final long reportsBefore = localReportCount.getAsLong();
        final int work = journal.doWork();
        final long newReports = localReportCount.getAsLong() - reportsBefore;
        isWaiting = newReports > 0 && backoff.shouldWait();
        if (isWaiting)
        {
            awaitedReportCount = standbyReportCount.getAsLong() + newReports;
            sinceNs = clock.nanoTime();
        }

        return work;
    }
}
