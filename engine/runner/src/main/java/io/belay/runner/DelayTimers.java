package io.belay.runner;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The timers of {@link Step#scheduleAfter}. The elapsed time is known only at ticks, so a delay starts at the first tick whose
 * primary had already applied the timer. Every uncertainty thus makes a timer late, and never early.
 */
final class DelayTimers
{
    /** By deadline in elapsed time. */
    final TimerQueue started = new TimerQueue();

    /** The other timers, once by the txid at which they were scheduled, and once by delay. */
    private final TimerQueue waitingByTxid = new TimerQueue();
    private final TimerQueue waitingByDelay = new TimerQueue();

    int size()
    {
        return started.size() + waitingByTxid.size();
    }

    /** Returns the shortest delay that has not started, or {@link Long#MAX_VALUE}. */
    long shortestWaitingMs()
    {
        return waitingByDelay.nextDeadlineMs();
    }

    void schedule(final long id, final long delayMs, final long txid)
    {
        started.cancel(id);
        waitingByTxid.schedule(id, txid);
        waitingByDelay.schedule(id, delayMs);
    }

    boolean cancel(final long id)
    {
        return size() > 0 && (started.cancel(id) || (waitingByTxid.cancel(id) && waitingByDelay.cancel(id)));
    }

    /** Starts the delays that were scheduled up to a txid. The added millisecond covers the rounding of the elapsed time. */
    void start(final long seenTxid, final long elapsedMs)
    {
        while (waitingByTxid.size() > 0 && waitingByTxid.nextDeadlineMs() <= seenTxid)
        {
            final long id = waitingByTxid.removeNext();
            started.schedule(id, elapsedMs + 1 + waitingByDelay.deadlineOf(id));
            waitingByDelay.cancel(id);
        }
    }

    void write(final DataOutput out) throws IOException
    {
        started.write(out);
        waitingByTxid.write(out);
        waitingByDelay.write(out);
    }

    void read(final DataInput in) throws IOException
    {
        started.read(in);
        waitingByTxid.read(in);
        waitingByDelay.read(in);
    }
}
