package io.belay.kv.serve;

import io.belay.kv.AutoSplitter;
import io.belay.kv.BelayStore;
import io.belay.kv.LockResolver;
import io.belay.kv.RangeMover;
import io.belay.kv.StoreException;
import io.belay.kv.wire.ShardDuties;
import io.belay.support.thread.Daemons;
import io.belay.support.thread.Interrupts;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

import static java.lang.System.Logger.Level.WARNING;

/**
 * Runs the {@link LockResolver} and the {@link RangeMover} of one store, and the {@link AutoSplitter} if it is enabled. Each is
 * a client of the store with its own thread, which connects only once a replica of this process has work for it.
 */
final class StoreServices implements AutoCloseable
{
    private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long STOP_TIMEOUT_MS = 5_000;

    private final List<ShardRunner> shards;
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean isStopRequested;

    /** @param shards the runners of all shards of the store, beginning with the first shard. */
    StoreServices(final List<ShardRunner> shards)
    {
        this.shards = new CopyOnWriteArrayList<>(shards);
        start("lock resolver", ShardDuties::needsResolver, (store) -> new LockResolver(store)::doWork);
        start("range mover", ShardDuties::needsMover,
            (store) -> new RangeMover(store, shards.get(0).config.movePacePercent(), shards.get(0).logger())::doWork);
        if (shards.get(0).config.heat().splitsAutomatically())
        {
            start("automatic splitter", (duties) -> shards.get(0).duties.isOwner(), this::newSplitter);
        }
    }

    void add(final ShardRunner shard)
    {
        shards.add(shard);
    }

    private Consumer<Map<String, ShardDuties>> newSplitter(final BelayStore store)
    {
        final AutoSplitter splitter = new AutoSplitter(store, shards.get(0).config.heat(), shards.get(0).logger());

        return (duties) -> splitter.doWork();
    }

    private void start(
        final String name,
        final Predicate<ShardDuties> isNeeded,
        final Function<BelayStore, Consumer<Map<String, ShardDuties>>> factory)
    {
        final Thread thread = Daemons.create("belay-kv " + name, () -> run(name, isNeeded, factory));
        threads.add(thread);
        thread.start();
    }

    private void run(
        final String name,
        final Predicate<ShardDuties> isNeeded,
        final Function<BelayStore, Consumer<Map<String, ShardDuties>>> factory)
    {
        String lastError = "";
        while (awaitWork(isNeeded))
        {
            try (BelayStore store = BelayStore.connect(context()))
            {
                final Consumer<Map<String, ShardDuties>> service = factory.apply(store);
                while (awaitWork(isNeeded))
                {
                    service.accept(duties());
                    lastError = "";
                }
            }
            catch (final RuntimeException ex)
            {
                final String error = ex instanceof StoreException ? ex.getMessage() : "internal error: " + ex;
                if (!isStopRequested && !error.equals(lastError))
                {
                    shards.get(0).logger().log(WARNING, "the " + name + " is retrying after an error: " + error);
                }

                lastError = error;
                LockSupport.parkNanos(RETRY_NS);
            }
        }
    }

    /** Returns false if the process stops first. */
    private boolean awaitWork(final Predicate<ShardDuties> isNeeded)
    {
        while (!isStopRequested && !hasWork(isNeeded))
        {
            LockSupport.parkNanos(IDLE_NS);
        }

        return !isStopRequested;
    }

    private boolean hasWork(final Predicate<ShardDuties> isNeeded)
    {
        for (int i = 0; i < shards.size(); i++)
        {
            if (isNeeded.test(shards.get(i).duties))
            {
                return true;
            }
        }

        return false;
    }

    private Map<String, ShardDuties> duties()
    {
        final Map<String, ShardDuties> duties = new TreeMap<>();
        shards.forEach((shard) -> duties.put(shard.config.shard(), shard.duties));

        return duties;
    }

    private BelayStore.Context context()
    {
        final ProcessConfig process = shards.get(0).process;

        return new BelayStore.Context(shards.get(0).config.name()).aeronDirectoryName(process.driverDirectory())
            .remote(process.nodes().stream().anyMatch((node) -> !node.appends().isEmpty())).timeoutNs(TIMEOUT_NS);
    }

    @Override
    public void close()
    {
        isStopRequested = true;
        threads.forEach(Thread::interrupt);
        threads.forEach((thread) -> Interrupts.runUntilInterrupted(() -> thread.join(STOP_TIMEOUT_MS)));
    }
}
