package io.belay.transport;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

import io.belay.support.thread.UnpinnedThread;

/**
 * Creates the threads of Aeron's components, and reports when one of them dies. Agrona's agent runner survives exceptions but not
 * an {@link Error}. The other threads would keep running, and the driver or archive would appear alive while doing nothing.
 */
public final class MonitoredThreadFactory implements ThreadFactory
{
    private final Runnable onStart;
    private final boolean isDaemon;
    private final CompletableFuture<Error> death = new CompletableFuture<>();

    /**
     * Creates a factory that does not make its threads daemons.
     *
     * @param onStart runs on each new thread before its task.
     */
    public MonitoredThreadFactory(final Runnable onStart)
    {
        this(onStart, false);
    }

    /**
     * Creates a factory.
     *
     * @param onStart  runs on each new thread before its task.
     * @param isDaemon whether the threads are daemon threads.
     */
    public MonitoredThreadFactory(final Runnable onStart, final boolean isDaemon)
    {
        this.onStart = onStart;
        this.isDaemon = isDaemon;
    }

    @Override
    public Thread newThread(final Runnable agent)
    {
        return newThread(agent, UnpinnedThread::new);
    }

    /** Returns a factory whose threads are created by the given factory and monitored by this one. */
    public ThreadFactory wrapping(final ThreadFactory factory)
    {
        return (agent) -> newThread(agent, factory);
    }

    private Thread newThread(final Runnable agent, final ThreadFactory factory)
    {
        final Thread thread = factory.newThread(
            () ->
            {
                onStart.run();
                try
                {
                    agent.run();
                }
                catch (final Error ex)
                {
                    death.complete(ex);
                }
            });
        thread.setDaemon(isDaemon || thread.isDaemon());

        return thread;
    }

    /**
     * Registers a listener for the first thread death, which may already have happened.
     *
     * @param listener called on a new thread, so it may wait for the monitored threads to exit.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The listener is called once, and nothing waits for it.
    public void onDeath(final Consumer<Error> listener)
    {
        death.thenAcceptAsync(listener, (task) -> new UnpinnedThread(task, "belay-aeron-end").start());
    }
}
