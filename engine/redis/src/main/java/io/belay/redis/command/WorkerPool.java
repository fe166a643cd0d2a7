package io.belay.redis.command;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Threads for calls that block. Each has a resource of its own, such as a client of the store. A thread is started only when all
 * others are busy. Thread-safe.
 */
public final class WorkerPool<R extends WorkerPool.Resource>
{
    private static final long IDLE_SECONDS = 1;

    private final GatewayRuntime runtime;
    private final String name;
    private final int threadsMax;
    private final Supplier<R> resources;
    private final BlockingQueue<Consumer<R>> tasks = new LinkedBlockingQueue<>();
    private final AtomicInteger unfinishedCount = new AtomicInteger();
    private int threadCount;

    /** What a thread keeps between its tasks. */
    public interface Resource extends AutoCloseable
    {
        /** Called once a second while the thread has no task. */
        void onIdle();

        @Override
        void close();
    }

    public WorkerPool(final GatewayRuntime runtime, final String name, final int threadsMax, final Supplier<R> resources)
    {
        this.runtime = runtime;
        this.name = name;
        this.threadsMax = threadsMax;
        this.resources = resources;
    }

    /** Queues a task. Tasks start in the order of their submission. */
    public void execute(final Consumer<R> task)
    {
        execute(task, threadsMax);
    }

    /** Like the other method, but starts no thread if there are already as many as the caller needs. */
    public synchronized void execute(final Consumer<R> task, final int neededThreads)
    {
        tasks.add(task);
        if (unfinishedCount.incrementAndGet() > threadCount && threadCount < Math.min(neededThreads, threadsMax) &&
            runtime.isRunning())
        {
            runtime.start(name + '-' + ++threadCount, this::work);
        }
    }

    private void work()
    {
        try (R resource = resources.get())
        {
            while (runtime.isRunning())
            {
                final Consumer<R> task = tasks.poll(IDLE_SECONDS, TimeUnit.SECONDS);
                if (null == task)
                {
                    resource.onIdle();
                }
                else
                {
                    task.accept(resource);
                    unfinishedCount.decrementAndGet();
                }
            }
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt(); // The gateway is closing.
        }
    }
}
