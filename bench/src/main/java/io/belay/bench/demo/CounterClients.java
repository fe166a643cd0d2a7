package io.belay.bench.demo;

import io.belay.bench.process.RunException;
import io.belay.kv.BelayStore;
import io.belay.kv.Item;
import io.belay.kv.Reads;
import io.belay.kv.Result;
import io.belay.kv.StoreException;

import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Clients that increment shared keys in a key-value store, each on its own thread, and count their successful transactions.
 */
final class CounterClients
{
    static final List<String> KEYS = List.of("visits", "orders", "trades");
    static final int CLIENT_COUNT = 4;
    /** The timeout of every second client. It is shorter than a failover, so that these clients get UNKNOWN results. */
    static final int SHORT_TIMEOUT_MS = 300;

    /**
     * All clients start their transactions on the same tick, which provokes conflicts. Between ticks the CPUs are free for the
     * restarting processes.
     */
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final ClientThreads clients = new ClientThreads("demo-counter");
    private final AtomicLongArray counts = new AtomicLongArray(KEYS.size());
    private final AtomicLong unknownCount = new AtomicLong();
    private volatile boolean isStopRequested;
    private volatile boolean isAbandoned;

    /** Returns the value of a key, or 0 if it has not been incremented yet. */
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
                0 == i % 2 ? contexts.get() : contexts.get().timeoutNs(TimeUnit.MILLISECONDS.toNanos(SHORT_TIMEOUT_MS));
            final SplittableRandom random = new SplittableRandom(seed + i);
            clients.start(() -> run(context, random));
        }
    }

    private void run(final BelayStore.Context context, final SplittableRandom random)
    {
        try (BelayStore store = BelayStore.connect(context))
        {
            while (!isStopRequested)
            {
                final int index = random.nextInt(KEYS.size());
                counts.addAndGet(index, increment(store, KEYS.get(index)) ? 1 : 0);
                LockSupport.parkNanos(TICK_NS - Math.floorMod(System.nanoTime(), TICK_NS));
            }
        }
    }

    /** Increments a key, and returns whether the transaction committed. */
    private boolean increment(final BelayStore store, final String key)
    {
        try
        {
            store.transaction((transaction) -> transaction.put(key, Long.toString(valueOf(transaction, key) + 1)));

            return true;
        }
        catch (final StoreException ex)
        {
            requireTransient(ex);

            return Result.UNKNOWN == ex.result() && resolveUnknown(store, ex.command());
        }
    }

    private boolean resolveUnknown(final BelayStore store, final byte[] command)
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
                requireTransient(ex);
            }
        }
    }

    private void requireTransient(final StoreException failure)
    {
        if (isAbandoned)
        {
            throw failure;
        }
        TransferClient.requireTransient(failure);
    }

    /** Returns the number of transactions on a key that committed, including those confirmed by a resend. */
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

    void requireNoFailure() throws RunException
    {
        clients.requireNoFailure();
    }

    /** Asks each client to stop once it knows the result of its last transaction. */
    void stop()
    {
        isStopRequested = true;
    }

    boolean haveStopped()
    {
        return clients.haveStopped();
    }

    /** Asks each client to stop without resolving an unknown result. */
    void abandon()
    {
        isAbandoned = true;
        stop();
    }
}
