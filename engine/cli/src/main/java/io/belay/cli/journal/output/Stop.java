package io.belay.cli.journal.output;

import io.belay.support.process.ShutdownHook;
import io.belay.support.thread.Interrupts;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Ends long work in order: on Ctrl-C the process waits until what must be said was said. Of the thread that works.
 */
public final class Stop implements AutoCloseable
{
    private static final long FAREWELL_MS = 1_500;

    private final Thread worker = Thread.currentThread();
    private final ShutdownHook hook = new ShutdownHook("belay-stop", this::onSignal);
    private final CountDownLatch done = new CountDownLatch(1);
    private volatile boolean isSignalled;

    public Stop()
    {
        hook.register();
    }

    private void onSignal()
    {
        isSignalled = true;
        LockSupport.unpark(worker);
        Interrupts.await(() -> done.await(FAREWELL_MS, TimeUnit.MILLISECONDS)); // Its output may be blocked for good.
    }

    /** Whether the work is to end, by a signal or an interrupt of its thread. */
    public boolean isAsked()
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
