package io.belay.cli.journal.output;

import io.belay.support.internal.log.Loggers;
import io.belay.support.process.ShutdownHook;
import io.belay.support.thread.Interrupts;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Lets a long operation stop gracefully. On SIGINT or SIGTERM a shutdown hook asks the worker to stop, and delays the exit for up
 * to 1.5 s, by default, so that the worker can print its final output. The thread that creates the instance is the worker.
 */
public final class GracefulStop implements AutoCloseable
{
    private static final long SHUTDOWN_TIMEOUT_MS = 1_500;

    private final Thread worker = Thread.currentThread();
    private final ShutdownHook hook = new ShutdownHook("belay-stop", this::onSignal);
    private final CountDownLatch done = new CountDownLatch(1);
    private final long timeoutMs;
    private volatile boolean isSignalled;

    public GracefulStop()
    {
        this(SHUTDOWN_TIMEOUT_MS);
    }

    /** @param timeoutMs how long the exit waits for the worker. */
    public GracefulStop(final long timeoutMs)
    {
        this.timeoutMs = timeoutMs;
        hook.register();
    }

    private void onSignal()
    {
        isSignalled = true;
        LockSupport.unpark(worker);
        Interrupts.await(() -> done.await(timeoutMs, TimeUnit.MILLISECONDS)); // The output may be blocked forever.
        Loggers.flush();
    }

    /** Returns whether the worker should stop, because of a signal or because its thread was interrupted. */
    public boolean isRequested()
    {
        return isSignalled || worker.isInterrupted();
    }

    @Override
    public void close()
    {
        done.countDown();
        hook.close();
    }
}
