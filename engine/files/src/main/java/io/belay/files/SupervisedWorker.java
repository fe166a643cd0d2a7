package io.belay.files;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.belay.fanout.ReaderException;
import io.belay.files.cold.ForeignStoreException;
import io.belay.support.internal.IoErrors;
import io.belay.support.internal.log.Loggers;
import io.belay.support.thread.Daemons;
import io.belay.support.thread.Interrupts;
import io.belay.transport.TransportException;

import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

/**
 * A thread that runs one task and restarts it after a failure, with exponential back-off. An error is logged when it first
 * occurs, and every five minutes while it persists.
 */
final class SupervisedWorker
{
    static final long PAUSE_NS_MIN = TimeUnit.MILLISECONDS.toNanos(250);
    static final long PAUSE_NS_MAX = TimeUnit.SECONDS.toNanos(30);
    /**
     * The maximum back-off when the local node or media driver is unavailable. These restart quickly, and polling them is cheap.
     */
    private static final long LOCAL_PAUSE_NS_MAX = TimeUnit.SECONDS.toNanos(1);
    static final long LOG_REPEAT_NS = TimeUnit.MINUTES.toNanos(5);

    private final System.Logger logger;
    private final Thread thread;
    private volatile boolean isStopping;
    private volatile IOException fatal;
    private long pauseNs = PAUSE_NS_MIN;
    private String lastError;
    private long loggedNs;

    /** The task of a worker. Each call starts the task from the beginning. */
    @FunctionalInterface
    interface Session
    {
        /** Runs the task. Returns when the worker is stopping, or when the task needs to be restarted. */
        void run(SupervisedWorker worker) throws IOException;
    }

    SupervisedWorker(final String name, final Session session, final System.Logger logger)
    {
        this.logger = Loggers.prefixed(name + ": ", logger);
        thread = Daemons.create("belay-files " + name, () -> run(session));
    }

    void start()
    {
        thread.start();
    }

    private void run(final Session session)
    {
        while (!isStopping && null == fatal)
        {
            try
            {
                session.run(this);
                sleep(PAUSE_NS_MIN);
            }
            catch (final ForeignStoreException ex)
            {
                fatal = ex;
            }
            catch (final IOException | RuntimeException ex)
            {
                backOff(ex);
            }
        }
    }

    /** Logs a failure and sleeps. The sleep doubles with each consecutive failure. */
    void backOff(final Exception failure)
    {
        final String text = describe(failure);
        if (!isStopping && (!text.equals(lastError) || System.nanoTime() - loggedNs >= LOG_REPEAT_NS))
        {
            logger.log(WARNING, "retrying after error: " + text);
            loggedNs = System.nanoTime();
        }

        lastError = text;
        final boolean isLocal = failure instanceof TransportException ||
            (failure instanceof ReaderException readerError && ReaderException.Code.NO_NODE == readerError.code());
        sleep(isLocal ? Math.min(pauseNs, LOCAL_PAUSE_NS_MAX) : pauseNs);
        pauseNs = Math.min(2 * pauseNs, PAUSE_NS_MAX);
    }

    static String describe(final Exception failure)
    {
        return failure instanceof NoSuchFileException ? "no such file or object: " + failure.getMessage() :
            IoErrors.describe(failure);
    }

    /** Sleeps for the given time, or until the worker is asked to stop. */
    void sleep(final long durationNs)
    {
        final long endNs = System.nanoTime() + durationNs;
        for (long leftNs = durationNs; leftNs > 0 && !isStopping; leftNs = endNs - System.nanoTime())
        {
            LockSupport.parkNanos(leftNs);
        }
    }

    void onHealthy()
    {
        if (null != lastError)
        {
            logger.log(INFO, "recovered");
        }

        lastError = null;
        pauseNs = PAUSE_NS_MIN;
    }

    System.Logger logger()
    {
        return logger;
    }

    boolean isStopping()
    {
        return isStopping;
    }

    /** Throws if the worker has failed permanently or its thread has terminated. */
    void checkAlive() throws IOException
    {
        if (null != fatal)
        {
            throw fatal;
        }

        if (!thread.isAlive() && null == fatal)
        {
            throw new IllegalStateException("thread '" + thread.getName() + "' has terminated unexpectedly");
        }
    }

    void stop()
    {
        isStopping = true;
        LockSupport.unpark(thread);
    }

    void awaitStop(final long timeoutMs)
    {
        Interrupts.runUntilInterrupted(() -> thread.join(timeoutMs));
    }
}
