package io.belay.transport;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;

import io.belay.support.thread.UnpinnedThread;

/**
 * Makes the threads of Aeron's parts, and tells when one of them has died. Agrona's runner outlives the exceptions of its agent,
 * but no error: then the others go on, and a driver or an archive looks alive while it does nothing.
 */
public final class MortalThreads implements ThreadFactory
{
    private final Runnable onBegin;
    private final boolean isDaemon;
    private final CompletableFuture<Error> death = new CompletableFuture<>();

    /**
     * @param onBegin runs first on each thread.
     */
    public MortalThreads(final Runnable onBegin)
    {
        this(onBegin, false);
    }

    /**
     * @param onBegin  runs first on each thread.
     * @param isDaemon whether the process may end while they run.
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

    /** Returns a factory whose threads are created by another one, and monitored by this one. */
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
     * Tells the first death, now or later.
     *
     * @param listener told on a thread that may wait for the others.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // It is told once, and nobody waits for that.
    public void onDeath(final Consumer<Error> listener)
    {
        death.thenAcceptAsync(listener, (task) -> new UnpinnedThread(task, "belay-aeron-end").start());
    }
}
