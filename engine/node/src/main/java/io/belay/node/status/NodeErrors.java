package io.belay.node.status;

import java.io.PrintStream;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

import io.belay.replication.log.ClearableErrorHandler;
import io.belay.replication.log.Notice;
import io.belay.support.api.PublicApi;
import io.belay.support.internal.log.Loggers;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.errors.DistinctErrorLog;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

/**
 * Records a node's distinct errors in a log that other processes can read, and passes each to a logger. An error is printed
 * only once, until its condition ends or a few hundred other errors have been printed.
 */
@PublicApi
public final class NodeErrors implements ClearableErrorHandler
{
    private static final int PRINTED_MAX = 256;

    private final AtomicBuffer buffer;
    private final EpochClock clock;
    private final System.Logger logger;
    private final Set<String> printed = new HashSet<>();
    private final AtomicLong count = new AtomicLong();
    private DistinctErrorLog log;

    public NodeErrors(final AtomicBuffer buffer, final EpochClock clock, final PrintStream out)
    {
        this(buffer, clock, Loggers.printingTo(out));
    }

    public NodeErrors(final AtomicBuffer buffer, final EpochClock clock, final System.Logger logger)
    {
        this.buffer = buffer;
        this.clock = clock;
        log = new DistinctErrorLog(buffer, clock);
        this.logger = logger;
    }

    /** Returns the logger, for messages that are not recorded as errors. */
    public System.Logger logger()
    {
        return logger;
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
                logger.log(error instanceof Notice ? WARNING : ERROR, text);
            }
        }

        record(error); // Last, because the log is a mapped file, whose failure may be the very error.
    }

    /** Empties the log when it is full, because the status must show new errors rather than the first ones. */
    private synchronized void record(final Throwable error)
    {
        if (null != log && !log.record(error))
        {
            buffer.putIntVolatile(DistinctErrorLog.LENGTH_OFFSET, 0);
            buffer.setMemory(0, buffer.capacity(), (byte)0);
            log = new DistinctErrorLog(buffer, clock);
            log.record(error);
        }
    }

    /** Stops writing to the buffer, so that it can be unmapped. Later errors are only logged. Thread-safe. */
    public synchronized void stopRecording()
    {
        log = null;
    }

    /** Logs that an error condition has ended. If the error recurs, it is printed again. */
    @Override
    public void onCleared(final Throwable error, final String text)
    {
        synchronized (printed)
        {
            printed.remove(error.getMessage());
            logger.log(INFO, text);
        }
    }

    /** Logs a change of state that is not an error. */
    public void note(final String text)
    {
        logger.log(INFO, text);
    }

    public long count()
    {
        return count.get();
    }
}
