package io.belay.transport;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

import io.belay.support.thread.UnpinnedThread;

/**
 * Creates the threads of Aeron's components, and reports when one of them dies. Agrona's agent runner survives exceptions but not
 * an {@link Error}. The other threads would keep running, and the driver or archive would appear alive while doing nothing.
 */
public final class MortalThreads implements ThreadFactory
{
    private final Runnable onBegin;
    private final boolean isDaemon;
    private final CompletableFuture<Error> death = new CompletableFuture<>();

    /**
     * Creates a factory that does not make its threads daemons.
     *
     * @param onBegin runs on each new thread before its task.
     */
    public MortalThreads(final Runnable onBegin)
    {
        this(onBegin, false);
    }

    /**
     * Creates a factory.
     *
     * @param onBegin  runs on each new thread before its task.
     * @param isDaemon whether the threads are daemon threads.
     */
    public MortalThreads(final Runnable onBegin, final boolean isDaemon)
    {
        this.onBegin = onBegin;
        this.isDaemon = isDaemon;
    }

    @Override
    public Thread newThread(final Runnable agent)
    {
        return newThread(agent, UnpinnedThread::new);
    }

    /** Returns a factory whose threads are created by the given factory and monitored by this one. */
    public ThreadFactory madeBy(final ThreadFactory factory)
    {
        return (agent) -> newThread(agent, factory);
    }

    private Thread newThread(final Runnable agent, final ThreadFactory factory)
    {
        final Thread thread = factory.newThread(
            () ->
            {
                onBegin.run();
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
