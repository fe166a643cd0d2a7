package io.belay.support.process;

import io.belay.support.internal.log.Loggers;
import io.belay.support.thread.Interrupts;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Lets a long-running command wait for a stop request: a signal to the process, or a call from one of its own threads.
 * <p>
 * After a signal, the process exits as soon as this object is closed, or after a short grace period regardless of what the
 * command is doing. Everything that the command runs must therefore be crash-safe. The exit status is that of the signal.
 */
public final class StopSignal implements AutoCloseable
{
    /** Supervisors and users expect the process to exit within two seconds. */
    private static final long GRACE_PERIOD_MS = 1_500;

    /** Longer than a shutdown takes on a busy disk. */
    private static final long HALT_TIMEOUT_MS = 15_000;

    private final Semaphore requests = new Semaphore(0);
    private final CountDownLatch closed = new CountDownLatch(1);
    private final ShutdownHook hook = new ShutdownHook("belay-stop", this::onShutdown);
    private volatile boolean isProcessExiting;

    /** Registers a shutdown hook, so that a signal does not terminate the process immediately. */
    public StopSignal()
    {
        if (!hook.tryRegister())
        {
            isProcessExiting = true; // The signal has already arrived.
        }
    }

    private void onShutdown()
    {
        isProcessExiting = true;
        raise();
        isClosedWithin(GRACE_PERIOD_MS);
        Loggers.flush();
    }

    /** Wakes a thread in {@link #await}. Thread-safe. */
    public void raise()
    {
        requests.release();
    }

    /** Blocks until {@link #raise} is called, consuming one call. Returns immediately if the process is exiting. */
    public void await()
    {
        if (!isProcessExiting)
        {
            requests.acquireUninterruptibly();
        }
    }

    /** Waits for this object to be closed, and halts the process with the given status if that takes longer than 15 s. */
    public void haltUnlessClosed(final int exitCode)
    {
        if (!isClosedWithin(HALT_TIMEOUT_MS))
        {
            Runtime.getRuntime().halt(exitCode);
        }
    }

    private boolean isClosedWithin(final long timeoutMs)
    {
        return Interrupts.await(() -> closed.await(timeoutMs, TimeUnit.MILLISECONDS));
    }

    /**
     * Returns the status to pass to {@code System.exit}. If a signal is already terminating the process, this is 0, which makes
     * the call block until the process exits; a non-zero status could override that of the signal.
     */
    public static int unlessSignalled(final int exitCode)
    {
        try (StopSignal stop = new StopSignal())
        {
            return stop.isProcessExiting() ? 0 : exitCode;
        }
    }

    /** Returns whether the process has begun to exit, usually because of a signal. */
    public boolean isProcessExiting()
    {
        return isProcessExiting;
    }

    @Override
    public void close()
    {
        closed.countDown();
        hook.close();
    }
}
