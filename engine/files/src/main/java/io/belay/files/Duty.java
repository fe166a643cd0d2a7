package io.belay.files;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import io.belay.fanout.ReaderException;
import io.belay.files.cold.ForeignStoreException;
import io.belay.support.thread.Daemons;
import io.belay.support.thread.Interrupts;
import io.belay.transport.TransportException;

/**
 * A thread that runs one task and restarts it after a failure, with exponential back-off. An error is logged when it first
 * occurs, and every five minutes while it persists.
 */
final class Duty
{
    static final long PAUSE_NS_MIN = TimeUnit.MILLISECONDS.toNanos(250);
    static final long PAUSE_NS_MAX = TimeUnit.SECONDS.toNanos(30);
    /**
     * The maximum back-off when the local node or media driver is unavailable. These restart quickly, and polling them is cheap.
     */
    private static final long LOCAL_PAUSE_NS_MAX = TimeUnit.SECONDS.toNanos(1);
    static final long REMINDER_NS = TimeUnit.MINUTES.toNanos(5);

    private final String name;
    private final Consumer<String> words;
    private final Thread thread;
    private volatile boolean isToEnd;
    private volatile IOException fatal;
    private long pauseNs = PAUSE_NS_MIN;
    private String trouble;
    private long saidNs;

    /** The task of a worker. Each call starts the task from the beginning. */
    @FunctionalInterface
    interface Session
    {
        /** Runs the task. Returns when the worker is stopping, or when the task needs to be restarted. */
        void run(Duty duty) throws IOException;
    }

    Duty(final String name, final Session session, final Consumer<String> words)
    {
        this.name = name;
        this.words = words;
        thread = Daemons.create("belay-files " + name, () -> run(session));
    }

    void start()
    {
        thread.start();
    }

    private void run(final Session session)
    {
        while (!isToEnd && null == fatal)
        {
            try
            {
                session.run(this);
                rest(PAUSE_NS_MIN);
            }
            catch (final ForeignStoreException ex)
            {
                fatal = ex;
            }
            catch (final IOException | RuntimeException ex)
            {
                pause(ex);
            }
        }
    }

    /** Logs a failure and sleeps. The sleep doubles with each consecutive failure. */
    void pause(final Exception failure)
    {
        final String text = describe(failure);
        if (!isToEnd && (!text.equals(trouble) || System.nanoTime() - saidNs >= REMINDER_NS))
        {
            say("retrying after error: " + text);
            saidNs = System.nanoTime();
        }

        trouble = text;
        final boolean isLocal = failure instanceof TransportException ||
            (failure instanceof ReaderException refusal && ReaderException.Code.NO_NODE == refusal.code());
        rest(isLocal ? Math.min(pauseNs, LOCAL_PAUSE_NS_MAX) : pauseNs);
        pauseNs = Math.min(2 * pauseNs, PAUSE_NS_MAX);
    }

    static String describe(final Exception failure)
    {
        return failure instanceof NoSuchFileException ? "no such file or object: " + failure.getMessage() :
            failure instanceof FileSystemException || null == failure.getMessage() ? failure.toString() : failure.getMessage();
    }

    /** Sleeps for the given time, or until the worker is asked to stop. */
    void rest(final long durationNs)
    {
        final long endNs = System.nanoTime() + durationNs;
        for (long leftNs = durationNs; leftNs > 0 && !isToEnd; leftNs = endNs - System.nanoTime())
        {
            LockSupport.parkNanos(leftNs);
        }
    }

    void onWell()
    {
        if (null != trouble)
        {
            say("recovered");
        }

        trouble = null;
        pauseNs = PAUSE_NS_MIN;
    }

    void say(final String text)
    {
        words.accept(name + ": " + text);
    }

    boolean isToEnd()
    {
        return isToEnd;
    }

    /** Throws if the worker has failed permanently or its thread has terminated. */
    void check() throws IOException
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

    void end()
    {
        isToEnd = true;
        LockSupport.unpark(thread);
    }

    void awaitEnd(final long timeoutMs)
    {
        Interrupts.runUntilInterrupted(() -> thread.join(timeoutMs));
    }
}
