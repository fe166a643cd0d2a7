package io.belay.site;

import io.belay.support.thread.Daemons;

import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** A remote client on a thread of its own. If the client fails, that is reported, and it is started again. */
abstract class ClientThread
{
    final Timeline timeline;

    private final Thread thread;
    private volatile boolean isStopping;

    ClientThread(final String name, final Timeline timeline)
    {
        this.timeline = timeline;
        thread = Daemons.create(name, this::runUntilStopped);
    }

    /** Connects, and works while {@link #continuesAfter} returns true. */
    abstract void run() throws IOException, InterruptedException;

    private void runUntilStopped() throws InterruptedException
    {
        do
        {
            try
            {
                run();
            }
            catch (final IOException | RuntimeException ex)
            {
                onFailure(ex);
            }
        }
        while (!isStopping && continuesAfter(5_000));
    }

    final void onFailure(final Exception failure)
    {
        if (!isStopping)
        {
            timeline.fail(Check.RECOVERY, "the client " + thread.getName() + " has failed: " + failure);
        }
    }

    final boolean continuesAfter(final long pauseMs) throws InterruptedException
    {
        TimeUnit.MILLISECONDS.sleep(pauseMs);
        return !isStopping;
    }

    final void start()
    {
        thread.start();
    }

    final boolean hasStarted()
    {
        return Thread.State.NEW != thread.getState();
    }

    /** Lets the client finish its current operation, without waiting for that. */
    final void stop()
    {
        isStopping = true;
    }

    /** Stops the client, even in the middle of an operation. */
    final void abandon()
    {
        stop();
        thread.interrupt();
    }

    final boolean hasStopped()
    {
        return !thread.isAlive();
    }
}
