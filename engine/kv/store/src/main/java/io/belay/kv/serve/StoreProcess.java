package io.belay.kv.serve;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.belay.support.lock.LifeLocks;
import io.belay.support.thread.Daemons;

/** Owns the threads of {@code belay kv serve}: one per store, and a pool for work that blocks on a disk or a node. */
public final class StoreProcess implements AutoCloseable
{
    private static final long END_S = 15;

    private final List<Shard> shards = new ArrayList<>();
    private final LifeLocks.Held lock;
    private final ExecutorService executor = Executors.newCachedThreadPool(Daemons.factory("belay-kv helper"));

    /**
     * Starts the replicas, and returns when all are open. If the node or the media driver is not running, they wait for it in the
     * background.
     *
     * @param words receives log messages, from any thread.
     * @throws IOException if the directory is in use or a replica cannot be opened.
     */
    public StoreProcess(final ProcessConfig config, final Consumer<String> words) throws IOException
    {
        lock = Shard.LOCKS.tryHold(Files.createDirectories(config.folder()).resolve("kv.lock"));
        if (null == lock)
        {
            throw new IOException("another 'belay kv serve' uses " + config.folder() + ": stop that process, or set " +
                "belay.kv.dir");
        }

        try
        {
            for (final StoreConfig store : config.stores())
            {
                final Shard shard = new Shard(config, store, executor, words);
                shards.add(shard);
                Daemons.create("belay-kv " + store.name(), shard::run).start();
                join(shard.begun);
            }
        }
        catch (final IOException | RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    private static void join(final CompletableFuture<Void> future) throws IOException
    {
        try
        {
            future.join();
        }
        catch (final CompletionException ex)
        {
            final Throwable cause = ex.getCause() instanceof UncheckedIOException io ? io.getCause() : ex.getCause();
            if (cause instanceof IOException failure)
            {
                throw failure;
            }

            throw ex;
        }
    }

    /**
     * Checks that all replicas are still running. Call this periodically.
     *
     * @throws IOException if a replica has failed permanently.
     */
    public void check() throws IOException
    {
        for (final Shard shard : shards)
        {
            if (shard.ended.isDone())
            {
                join(shard.ended);
            }
        }
    }

    /** Stops the replicas, which commit what they have applied if the disk responds in time. */
    @Override
    public void close()
    {
        shards.forEach(Shard::end);
        final boolean haveEnded = CompletableFuture.allOf(shards.stream().map((shard) -> shard.ended)
            .toArray(CompletableFuture<?>[]::new)).handle((nothing, failure) -> true)
            .completeOnTimeout(false, END_S, TimeUnit.SECONDS).join();
        if (haveEnded) // Otherwise a thread still has its file open, so the lock is kept until the process exits.
        {
            executor.shutdown();
            lock.close();
        }
    }
}
