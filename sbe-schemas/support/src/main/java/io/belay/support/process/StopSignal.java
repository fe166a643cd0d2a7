package io.belay.support.process;

import io.belay.support.thread.Interrupts;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * What a command waits for that runs until it is told to stop: a signal to its process, or a word of its own threads.
 * <p>
 * The process ends when this is closed, or a moment after the signal, whatever the command waits for by then: all that it
 * runs must bear to be killed. Its exit code is the signal's.
 */
public final class StopSignal implements AutoCloseable
{
    /** Supervisors and people expect an end within two seconds. */
    private static final long FAREWELL_MS = 1_500;

    /** Longer than a busy disk takes. */
    private static final long HANG_MS = 15_000;

    private final Semaphore words = new Semaphore(0);
    private final CountDownLatch closed = new CountDownLatch(1);
    private final ShutdownHook hook = new ShutdownHook("belay-stop", this::onProcessEnds);
    private volatile boolean isProcessEnding;

    /** From now on a signal does not end the process at once. */
    public StopSignal()
    {
        if (!hook.tryRegister())
        {
            isProcessEnding = true; // A moment earlier.
        }
    }

    private void onProcessEnds()
    {
        isProcessEnding = true;
        raise();
        isClosedWithin(FAREWELL_MS);
    }

    /** Wakes who awaits it; safe from any thread. */
    public void raise()
    {
        words.release();
    }

    /** Returns once for each time that it was raised, and always when the process ends. */
    public void await()
    {
        if (!isProcessEnding)
        {
            words.acquireUninterruptibly();
        }
    }

    /** Ends the process with an exit code when this is not closed within some seconds, whatever holds that up. */
    public void haltUnlessClosed(final int exitCode)
    {
        if (!isClosedWithin(HANG_MS))
        {
            Runtime.getRuntime().halt(exitCode);
        }
    }

    private boolean isClosedWithin(final long timeoutMs)
    {
        return Interrupts.await(() -> closed.await(timeoutMs, TimeUnit.MILLISECONDS));
    }

    /**
     * What {@code System.exit} may be given. Once a signal ends the process that is 0: then the call waits for the end, where
     * another code could overtake the signal's.
     */
    public static int unlessSignalled(final int exitCode)
    {
        try (StopSignal stop = new StopSignal())
        {
            return stop.isProcessEnding() ? 0 : exitCode;
        }
    }

    /** Returns if a signal has told the process to end. */
    public boolean isProcessEnding()
    {
        return isProcessEnding;
    }

    @Override
    public void close()
    {
        closed.countDown();
        hook.close();
    }
}
