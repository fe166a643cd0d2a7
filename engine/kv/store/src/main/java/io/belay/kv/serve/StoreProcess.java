package io.belay.kv.serve;

import io.belay.support.lock.LivenessLocks;
import io.belay.support.thread.Daemons;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Owns the threads of {@code belay kv serve}: a {@link ShardRunner} for each shard, the {@link ReplicaThreads} and the
 * {@link StoreServices} of each store, and a pool for work that blocks on a disk or a node.
 */
public final class StoreProcess implements AutoCloseable
{
    private static final long STOP_TIMEOUT_S = 15;

    private final List<ShardRunner> shards = new CopyOnWriteArrayList<>();
    private final Map<String, ReplicaThreads> threadsByStore = new HashMap<>();
    private final Map<String, StoreServices> services = new HashMap<>();
    private final RequestQuotas quotas = new RequestQuotas();
    private final SharedDriver driver;
    private final System.Logger logger;
    private final LivenessLocks.LockedFile lock;
    private final ExecutorService executor = Executors.newCachedThreadPool(Daemons.factory("belay-kv helper"));

    /**
     * Starts the replicas, and returns when each is open or has failed. If the node or the media driver is not running, they wait
     * for it in the background.
     *
     * @param logger receives log messages, from any thread.
     * @throws IOException if the directory is in use or no replica can be opened.
     */
    public StoreProcess(final ProcessConfig config, final System.Logger logger) throws IOException
    {
        this.logger = logger;
        driver = new SharedDriver(config.driverDirectory());
        lock = ShardRunner.LOCKS.tryLock(Files.createDirectories(config.directory()).resolve("kv.lock"));
        if (null == lock)
        {
            throw new IOException("another 'belay kv serve' uses " + config.directory() + ": stop that process, or set " +
                "belay.kv.dir");
        }

        try
        {
            for (final StoreConfig store : config.stores())
            {
                if (store.isFirstShard())
                {
                    MarketListCheck.checkDirectories(config, store);
                }

                start(config, store).started.join();
            }

            check();
            shards.stream().collect(Collectors.groupingBy((shardRunner) -> shardRunner.config.name()))
                .forEach((name, ofStore) -> services.put(name, new StoreServices(ofStore)));
        }
        catch (final IOException | RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    private ShardRunner start(final ProcessConfig config, final StoreConfig store)
    {
        final ReplicaThreads threads = threadsByStore.computeIfAbsent(store.name(),
            (name) -> new ReplicaThreads(name, Runtime.getRuntime().availableProcessors(), driver.wakeSlots));
        final ShardRunner shardRunner = new ShardRunner(config, store, driver, quotas, threads, executor, logger);
        shards.add(shardRunner);
        Daemons.create("belay-kv runner " + store.shardName(), shardRunner::run).start();

        return shardRunner;
    }

    /**
     * Starts the shards that have been appended to the stores' markets, and takes over the addresses of the other nodes. A shard
     * waits until the node has its market. No other setting may differ. Do not call this while another thread closes the process.
     *
     * @throws IllegalArgumentException if the change needs a restart. Nothing has changed then.
     */
    public void reload(final ProcessConfig next)
    {
        final Map<String, StoreConfig> byMarket = new LinkedHashMap<>();
        next.stores().forEach((store) -> byMarket.put(store.market(), store));
        final List<ShardRunner> running = List.copyOf(shards);
        running.forEach((shard) -> requireOnlyAppended(shard.config, byMarket.get(shard.config.market())));
        if (!next.stores().stream().allMatch((store) -> services.containsKey(store.name())) ||
            !running.stream().allMatch((shard) -> shard.process.address().equals(next.address())))
        {
            throw new IllegalArgumentException("a new store, or a new address of this process, needs a restart");
        }

        final Map<String, StoreConfig> added = new LinkedHashMap<>(byMarket);
        running.forEach((shard) -> added.remove(shard.config.market()));
        for (final StoreConfig store : added.values())
        {
            final ShardRunner shard = start(next, store);
            shard.started.join(); // It must listen before the other shards name it to clients.
            services.get(store.name()).add(shard);
            shard.logger().log(System.Logger.Level.INFO, "added by a reload of the configuration");
        }

        for (final ShardRunner shard : running)
        {
            shard.config = byMarket.get(shard.config.market());
            shard.process = next;
        }
    }

    private static void requireOnlyAppended(final StoreConfig old, final StoreConfig next)
    {
        if (null == next || !next.name().equals(old.name()) || 0 != Collections.indexOfSubList(next.markets(), old.markets()))
        {
            throw new IllegalArgumentException("belay.kv." + old.name() + ".markets must still begin with " +
                String.join(",", old.markets()) + ": any other change needs a restart");
        }
    }

    /** Returns the names of the stores that have a replica which has not failed. */
    public List<String> runningStores()
    {
        return shards.stream().filter((shardRunner) -> null == shardRunner.failure())
            .map((shardRunner) -> shardRunner.config.name()).distinct().toList();
    }

    /**
     * Checks that at least one replica is still running. Call this periodically.
     *
     * @throws IOException if all replicas have failed; it is the failure of the first.
     */
    public void check() throws IOException
    {
        final List<Throwable> failures = shards.stream().map(ShardRunner::failure).filter(Objects::nonNull).toList();
        if (failures.isEmpty() || failures.size() < shards.size())
        {
            return;
        }

        if (failures.get(0) instanceof IOException failure)
        {
            throw failure;
        }

        throw new CompletionException(failures.get(0));
    }

    /** Stops the replicas, which commit what they have applied if the disk responds in time. */
    @Override
    public void close()
    {
        services.values().forEach(StoreServices::close);
        shards.forEach(ShardRunner::stop);
        final boolean haveStopped = CompletableFuture.allOf(shards.stream().map((shardRunner) -> shardRunner.stopped)
            .toArray(CompletableFuture<?>[]::new)).handle((nothing, failure) -> true)
            .completeOnTimeout(false, STOP_TIMEOUT_S, TimeUnit.SECONDS).join();
        if (haveStopped) // Otherwise a thread still has its file open, so the lock is kept until the process exits.
        {
            threadsByStore.values().forEach(ReplicaThreads::close);
            executor.shutdown();
            lock.close();
        }
    }
}
