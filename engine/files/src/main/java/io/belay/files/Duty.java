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

/** A thread that does one kind of work, and begins it again after whatever has failed. It says each trouble once. */
final class Duty
{
    static final long PAUSE_NS_MIN = TimeUnit.MILLISECONDS.toNanos(250);
    static final long PAUSE_NS_MAX = TimeUnit.SECONDS.toNanos(30);
    /** For a node or a driver, which are back soon, and are not burdened by a look. */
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

    /** The work from its beginning. */
    @FunctionalInterface
    interface Session
    {
        /** Returns when the duty is to end, or the work is to begin again. */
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

    /** Says what has failed, and waits: each time longer. */
    void pause(final Exception failure)
    {
        final String text = describe(failure);
        if (!isToEnd && (!text.equals(trouble) || System.nanoTime() - saidNs >= REMINDER_NS))
        {
            say("waits: " + text);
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
        return failure instanceof NoSuchFileException ? "there is no " + failure.getMessage() :
            failure instanceof FileSystemException || null == failure.getMessage() ? failure.toString() : failure.getMessage();
    }

    /** Sleeps, unless the duty is to end. */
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
            say("goes on");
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

    /** Throws what no further attempt mends. */
    void check() throws IOException
    {
        if (null != fatal)
        {
            throw fatal;
        }

        if (!thread.isAlive() && null == fatal)
        {
            throw new IllegalStateException("the thread '" + thread.getName() + "' has ended");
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
