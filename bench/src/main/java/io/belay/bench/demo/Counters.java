package io.belay.bench.demo;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.belay.bench.process.RunException;
import io.belay.kv.BelayStore;
import io.belay.kv.Item;
import io.belay.kv.Reads;
import io.belay.kv.Result;
import io.belay.kv.StoreException;
import io.belay.node.cli.ExitCodes;

/**
 * Clients that count up shared keys of a store, each on a thread of its own, and note what they were told.
 */
final class Counters
{
    static final List<String> KEYS = List.of("visits", "orders", "trades");
    static final int CLIENT_COUNT = 4;
    /** Of every other client: shorter than a failover, so that it meets UNKNOWN. */
    static final int IMPATIENT_MS = 300;

    /** All begin on the same beat, and so conflict. Between beats the cores are free for the processes that start again. */
    private static final long BEAT_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** With which nothing was changed, and the next transaction may well succeed. */
    private static final List<Result> PASSING = List.of(Result.CONFLICT, Result.NO_OWNER, Result.NO_STORE);

    private final List<CompletableFuture<Void>> clients = new ArrayList<>();
    private final AtomicLongArray counts = new AtomicLongArray(KEYS.size());
    private final AtomicLong unknownCount = new AtomicLong();
    private volatile boolean isToStop;
    private volatile boolean isAbandoned;

    /** Of a key; 0 before its first count. */
    static long valueOf(final Reads store, final String key)
    {
        final Item item = store.get(key);

        return null == item ? 0 : Long.parseLong(item.text());
    }

    void start(final Supplier<BelayStore.Context> contexts, final long seed)
    {
        for (int i = 0; i < CLIENT_COUNT; i++)
        {
            final BelayStore.Context context =
                0 == i % 2 ? contexts.get() : contexts.get().timeoutNs(TimeUnit.MILLISECONDS.toNanos(IMPATIENT_MS));
            final SplittableRandom random = new SplittableRandom(seed + i);
            clients.add(CompletableFuture.runAsync(() -> run(context, random), (client) ->
            {
                final Thread thread = new Thread(client, "demo-counter");
                thread.setDaemon(true);
                thread.start();
            }));
        }
    }

    private void run(final BelayStore.Context context, final SplittableRandom random)
    {
        try (BelayStore store = BelayStore.connect(context))
        {
            while (!isToStop)
            {
                final int index = random.nextInt(KEYS.size());
                counts.addAndGet(index, countUp(store, KEYS.get(index)) ? 1 : 0);
                LockSupport.parkNanos(BEAT_NS - Math.floorMod(System.nanoTime(), BEAT_NS));
            }
        }
    }

    /** Answers whether it has. */
    private boolean countUp(final BelayStore store, final String key)
    {
        try
        {
            store.transaction((transaction) -> transaction.put(key, Long.toString(valueOf(transaction, key) + 1)));

            return true;
        }
        catch (final StoreException ex)
        {
            requirePassing(ex);

            return Result.UNKNOWN == ex.result() && settle(store, ex.command());
        }
    }

    private boolean settle(final BelayStore store, final byte[] command)
    {
        unknownCount.incrementAndGet();
        while (true)
        {
            try
            {
                return store.resend(command).isDone();
            }
            catch (final StoreException ex)
            {
                requirePassing(ex);
            }
        }
    }

    private void requirePassing(final StoreException failure)
    {
        if (isAbandoned || (Result.UNKNOWN != failure.result() && !PASSING.contains(failure.result())))
        {
            throw failure;
        }
    }

    /** The transactions on a key that have returned, or were found applied by a resend. */
    long count(final String key)
    {
        return counts.get(KEYS.indexOf(key));
    }

    long total()
    {
        return IntStream.range(0, KEYS.size()).mapToLong(counts::get).sum();
    }

    long unknownCount()
    {
        return unknownCount.get();
    }

    void requireWell() throws RunException
    {
        for (final CompletableFuture<Void> client : clients)
        {
            final Throwable failure = client.handle((none, thrown) -> thrown).getNow(null);
            if (null != failure)
            {
                throw new RunException(ExitCodes.NOT_DURABLE, "a client has given up: " + failure.getMessage(), failure);
            }
        }
    }

    /** Each ends once it knows what has become of its last transaction. */
    void stop()
    {
        isToStop = true;
    }

    boolean haveEnded()
    {
        return clients.stream().allMatch(CompletableFuture::isDone);
    }

    /** Each ends without that. */
    void abandon()
    {
        isAbandoned = true;
        stop();
    }
}
