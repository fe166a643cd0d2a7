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

/** The threads of {@code belay kv serve}: one for each store, and others for what waits for a disk or a node. */
public final class StoreProcess implements AutoCloseable
{
    private static final long END_S = 15;

    private final List<Shard> shards = new ArrayList<>();
    private final LifeLocks.Held lock;
    private final ExecutorService executor = Executors.newCachedThreadPool(Daemons.factory("belay-kv helper"));

    /**
     * Returns when all copies are open. A node or a driver that is not there is waited for.
     *
     * @param words told of troubles, by any thread.
     * @throws IOException when the folder is taken, or a copy cannot be opened.
     */
    public StoreProcess(final ProcessConfig config, final Consumer<String> words) throws IOException
    {
        lock = Shard.LOCKS.tryHold(Files.createDirectories(config.folder()).resolve("kv.lock"));
        if (null == lock)
        {
            throw new IOException("another 'belay kv serve' uses " + config.folder() + ": end that one, or set belay.kv.dir");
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
     * To be called now and then.
     *
     * @throws IOException when a store has ended for good.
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

    /** Commits what was applied, if the disk lets it. */
    @Override
    public void close()
    {
        shards.forEach(Shard::end);
        final boolean haveEnded = CompletableFuture.allOf(shards.stream().map((shard) -> shard.ended)
            .toArray(CompletableFuture<?>[]::new)).handle((nothing, failure) -> true)
            .completeOnTimeout(false, END_S, TimeUnit.SECONDS).join();
        if (haveEnded) // Else a thread still has the file, until the process ends.
        {
            executor.shutdown();
            lock.close();
        }
    }
}
