package io.belay.driver;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.belay.support.thread.UnpinnedThread;

/**
 * A thread that runs its task on one CPU only. An unpinned helper thread starts {@link UnpinnedThread}s on its behalf.
 */
final class PinnedThread extends Thread implements UnpinnedThread.Parent
{
    private final int cpu;
    private final CompletableFuture<String> threadId = new CompletableFuture<>();
    private final CompletableFuture<Boolean> isPinned = new CompletableFuture<>();
    private final ExecutorService helper = Executors.newSingleThreadExecutor((task) -> new Thread(task, "belay-starter"));

    PinnedThread(final Runnable task, final int cpu)
    {
        super(task);
        this.cpu = cpu;
    }

    /**
     * Starts the thread and waits until it is pinned.
     *
     * @throws UncheckedIOException if the thread cannot be pinned, in which case its task does not run.
     */
    @Override
    public synchronized void start()
    {
        super.start();
        try
        {
            Scheduler.pin(threadId.join(), cpu);
            isPinned.complete(true);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex.getMessage(), ex);
        }
        catch (final CompletionException ex)
        {
            throw new UncheckedIOException(ex.getMessage(), new IOException(ex.getCause()));
        }
        finally
        {
            isPinned.complete(false);
        }
    }

    @Override
    public void run()
    {
        try
        {
            if (awaitPinned())
            {
                super.run();
            }
        }
        finally
        {
            helper.shutdown();
        }
    }

    private boolean awaitPinned()
    {
        try
        {
            runUnpinned(() -> {}); // Starts the helper while this thread still has the affinity of the process.
            threadId.complete(Scheduler.currentThreadId());
        }
        catch (final IOException | OutOfMemoryError ex)
        {
            threadId.completeExceptionally(ex);
        }

        return isPinned.join();
    }

    @Override
    public void runUnpinned(final Runnable action)
    {
        CompletableFuture.runAsync(action, helper).join();
    }
}
