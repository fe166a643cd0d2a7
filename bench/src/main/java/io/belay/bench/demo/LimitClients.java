package io.belay.bench.demo;

import io.belay.bench.process.RunException;
import io.belay.kv.Answer;
import io.belay.kv.Batch;
import io.belay.kv.BelayStore;
import io.belay.kv.Item;
import io.belay.kv.Range;
import io.belay.kv.Result;
import io.belay.kv.Watch;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Clients that reserve and release parts of one limit with bounded adds, and a client that watches the limit. Each has its own
 * thread and connection. Together they want more than the limit, so the store has to refuse some reservations.
 */
final class LimitClients
{
    static final String KEY = "limit";
    static final int CLIENT_COUNT = 8;
    static final long LIMIT = 1000;

    private static final byte[] KEY_BYTES = KEY.getBytes(StandardCharsets.UTF_8);
    private static final int AMOUNT_MAX = 50;
    /** All clients send their adds on the same tick, at which transactions would conflict. */
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final ClientThreads clients = new ClientThreads("demo-limit");
    private final ClientThreads watcher = new ClientThreads("demo-limit");
    private final Queue<Add> adds = new ConcurrentLinkedQueue<>();
    private final Queue<Version> watched = new ConcurrentLinkedQueue<>();
    /** The latest commit timestamp that any client has received. */
    private final LongAccumulator acknowledged = new LongAccumulator(Math::max, 0);
    private final AtomicLong readCount = new AtomicLong();
    private final AtomicLong staleReadCount = new AtomicLong();
    private volatile long watchedUpTo;
    private volatile boolean isStopRequested;
    private volatile boolean isAbandoned;

    /** One add and its response. The sum is the key's value after the add, whether or not it took effect. */
    record Add(long addend, Result result, long timestamp, long sum)
    {
        boolean isDone()
        {
            return Result.DONE == result;
        }
    }

    /** One value of the limit. */
    record Version(long timestamp, long value)
    {
    }

    /** Sets the limit, and starts the clients and the watcher. */
    void start(final BelayStore store, final Supplier<BelayStore.Context> contexts, final long seed)
    {
        final long timestamp = store.put(KEY, Long.toString(LIMIT));
        watcher.start(() -> watch(contexts.get(), timestamp));
        for (int i = 0; i < CLIENT_COUNT; i++)
        {
            final SplittableRandom random = new SplittableRandom(seed + i);
            clients.start(() -> reserve(contexts.get(), random));
        }
    }

    private void reserve(final BelayStore.Context context, final SplittableRandom random)
    {
        try (BelayStore store = BelayStore.connect(context))
        {
            final Batch batch = new Batch();
            long reserved = 0;
            while (!isStopRequested)
            {
                final long amount = 1L + random.nextInt(AMOUNT_MAX);
                final long addend = reserved >= amount && 0 == random.nextInt(4) ? amount : -amount;
                final Answer answer = store.commit(batch.clear().add(KEY_BYTES, addend, 0, LIMIT));
                adds.add(new Add(addend, answer.result(), answer.timestamp(), answer.sumCount() > 0 ? answer.sum() : 0));
                if (answer.isDone())
                {
                    reserved -= addend;
                    acknowledged.accumulate(answer.timestamp());
                }

                read(store);
                LockSupport.parkNanos(TICK_NS - Math.floorMod(System.nanoTime(), TICK_NS));
            }
        }
    }

    private void read(final BelayStore store)
    {
        final long before = acknowledged.get();
        final Item limit = store.get(KEY);
        staleReadCount.addAndGet(null == limit || limit.timestamp() < before ? 1 : 0);
        readCount.incrementAndGet();
    }

    private void watch(final BelayStore.Context context, final long timestamp)
    {
        try (BelayStore store = BelayStore.connect(context); Watch watch = store.watch(Range.key(KEY), timestamp))
        {
            while (!isAbandoned)
            {
                watch.poll(TICK_NS)
                    .forEach((change) -> watched.add(new Version(change.timestamp(), Long.parseLong(change.item().text()))));
                watchedUpTo = watch.timestamp();
            }
        }
    }

    /** Returns the adds so far. */
    LimitHistory history()
    {
        return new LimitHistory(LIMIT, List.copyOf(adds));
    }

    /** Returns the changes that the watcher has received, in that order. */
    List<Version> watched()
    {
        return List.copyOf(watched);
    }

    /** Returns whether the watcher's position has passed all adds that have completed. */
    boolean hasWatcherCaughtUp()
    {
        return watchedUpTo >= acknowledged.get();
    }

    long readCount()
    {
        return readCount.get();
    }

    /** Returns the number of reads that lacked an add which had completed before they began. */
    long staleReadCount()
    {
        return staleReadCount.get();
    }

    void requireNoFailure() throws RunException
    {
        clients.requireNoFailure();
        watcher.requireNoFailure();
    }

    /** Asks each client to stop after its next response. The watcher continues. */
    void stop()
    {
        isStopRequested = true;
    }

    boolean haveStopped()
    {
        return clients.haveStopped();
    }

    /** Asks the clients and the watcher to stop. */
    void abandon()
    {
        isAbandoned = true;
        stop();
    }
}
