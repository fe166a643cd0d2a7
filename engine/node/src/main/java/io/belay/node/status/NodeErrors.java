package io.belay.node.status;

import java.io.PrintStream;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

import io.belay.replication.log.ClearableErrorHandler;
import io.belay.replication.log.Notice;
import io.belay.support.api.PublicApi;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.errors.DistinctErrorLog;

/**
 * Records a node's distinct errors in a log that other processes can read, and prints each to standard error. An error is printed
 * only once, until its condition ends or a few hundred other errors have been printed.
 */
@PublicApi
public final class NodeErrors implements ClearableErrorHandler
{
    private static final int PRINTED_MAX = 256;

    private final AtomicBuffer buffer;
    private final EpochClock clock;
    private final PrintStream out;
    private final Set<String> printed = new HashSet<>();
    private final AtomicLong count = new AtomicLong();
    private DistinctErrorLog log;

    public NodeErrors(final AtomicBuffer buffer, final EpochClock clock, final PrintStream out)
    {
        this.buffer = buffer;
        this.clock = clock;
        log = new DistinctErrorLog(buffer, clock);
        this.out = out;
    }

    @Override
    public void onError(final Throwable error)
    {
        count.addAndGet(error instanceof Notice ? 0 : 1);
        final String text = null == error.getMessage() ? error.toString() : error.getMessage();
        synchronized (printed)
        {
            if (PRINTED_MAX == printed.size())
            {
                printed.clear(); // Repeating an old error is better than suppressing a new one.
            }

            if (printed.add(text))
            {
                out.println("belay: " + text);
            }
        }

        record(error); // Last, because the log is a mapped file, whose failure may be the very error.
    }

    /** Empties the log when it is full, because the status must show new errors rather than the first ones. */
    private synchronized void record(final Throwable error)
    {
        if (!log.record(error))
        {
            buffer.putIntVolatile(DistinctErrorLog.LENGTH_OFFSET, 0);
            buffer.setMemory(0, buffer.capacity(), (byte)0);
            log = new DistinctErrorLog(buffer, clock);
            log.record(error);
        }
    }

    /** Logs that an error condition has ended. If the error recurs, it is printed again. */
    @Override
    public void onCleared(final Throwable error, final String text)
    {
        synchronized (printed)
        {
            printed.remove(error.getMessage());
            out.println("belay: " + text);
        }
    }

    /** Logs a change of state that is not an error. */
    public void note(final String text)
    {
        out.println("belay: " + text);
    }

    public long count()
    {
        return count.get();
    }
}
