package io.belay.simulator;

import java.util.concurrent.Semaphore;

/**
 * Runs blocking code as a coroutine. It has a thread of its own, but that runs only while the simulator's thread waits for it, so
 * a run stays deterministic.
 */
final class SimThread
{
    private final Semaphore resumed = new Semaphore(0);
    private final Semaphore suspended = new Semaphore(0);
    private final Thread thread;

    private boolean isKilled;
    private boolean hasEnded;
    private Throwable failure;

    /** Unwinds the stack of a thread that was killed. */
    private static final class KilledError extends Error
    {
        private static final long serialVersionUID = 1L;

        KilledError()
        {
            super(null, null, false, false);
        }
    }

    /** The body begins at the first {@link #resume}. */
    SimThread(final String name, final Runnable body)
    {
        thread = new Thread(() -> run(body), "simulated " + name);
        thread.setDaemon(true);
        thread.start();
    }

    private void run(final Runnable body)
    {
        resumed.acquireUninterruptibly();
        try
        {
            checkAlive();
            body.run();
        }
        catch (final RuntimeException | Error ex)
        {
            failure = isKilled ? null : ex;
        }
        finally
        {
            hasEnded = true;
            suspended.release();
        }
    }

    /** Runs the body until it suspends or ends, and throws what it has thrown. */
    void resume()
    {
        resumed.release();
        suspended.acquireUninterruptibly();
        if (failure instanceof final Error error)
        {
            throw error;
        }
        if (failure instanceof final RuntimeException exception)
        {
            throw exception;
        }
    }

    /** Called by the body, to let the simulator continue. */
    void suspend()
    {
        checkAlive();
        suspended.release();
        resumed.acquireUninterruptibly();
        checkAlive();
    }

    /** Called by the body before it has any effect, because its {@code finally} blocks still run after a kill. */
    void checkAlive()
    {
        if (isKilled)
        {
            throw new KilledError();
        }
    }

    /** Ends the body. If the body itself calls this method, it does not return. */
    void kill()
    {
        isKilled = true;
        if (Thread.currentThread().equals(thread))
        {
            checkAlive();
        }
        if (!hasEnded)
        {
            resume();
        }
    }

    boolean hasEnded()
    {
        return hasEnded;
    }
}
