package io.belay.kv.serve;

import io.belay.fanout.ReaderException;
import io.belay.journal.StoredSnapshot;
import io.belay.kv.lmdb.FrozenTables;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.lmdb.StoreFullException;
import io.belay.kv.state.CorruptStoreException;
import io.belay.kv.state.StoreStream;
import io.belay.kv.state.UnusableLogException;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.ShardDuties;
import io.belay.support.internal.log.Loggers;
import io.belay.support.lock.LivenessLocks;
import io.belay.transport.TransportException;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

import static java.lang.System.Logger.Level.ERROR;
import static java.lang.System.Logger.Level.INFO;
import static java.lang.System.Logger.Level.WARNING;

/**
 * Opens the replica of one shard and lets a {@link ReplicaThread} run it. Everything that blocks for long happens on the runner's
 * own thread: it waits for the media driver and the node, and rebuilds the replica if that is corrupt, has diverged from the log,
 * or has fallen behind retention. After any other failure it reopens the replica at growing intervals, while the other shards of
 * the process keep running.
 */
final class ShardRunner
{
    static final LivenessLocks LOCKS = new LivenessLocks();

    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long RETRY_NS_MIN = TimeUnit.SECONDS.toNanos(5);
    private static final long RETRY_NS_MAX = TimeUnit.MINUTES.toNanos(10);
    private static final long SNAPSHOT_CHECK_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int STACK_FRAMES_MAX = 5;

    final SharedDriver driver;
    final RequestQuotas quotas;
    final StoreSnapshotter storeSnapshotter;
    /** Completes when the replica is open and, if a media driver is running, listening for clients, or has failed. */
    final CompletableFuture<Void> started = new CompletableFuture<>();
    final CompletableFuture<Void> stopped = new CompletableFuture<>();
    /** What the replica leaves to the {@link StoreServices}, which read it on their own threads. */
    volatile ShardDuties duties = ShardDuties.NONE;
    /** A reload replaces both configurations. Only their lists of nodes and markets change. */
    volatile ProcessConfig process;
    volatile StoreConfig config;
    private final ReplicaThreads threads;
    private final StoreReplicaDirectory directory;
    private final System.Logger logger;
    private volatile boolean isStopRequested;
    private volatile Throwable failure;
    private String lastProblem = "";
    private ReplicaThread thread;
    private LmdbStore file;
    private VersionedStore store;
    private long openedTxid;
    private boolean isRebuilt;
    private boolean mustCreateStore;
    private long snapshotCheckedNs = System.nanoTime() - SNAPSHOT_CHECK_NS;

    /** Signals that the replica cannot continue from its current state and must be rebuilt. */
    private static final class RebuildRequiredException extends RuntimeException
    {
        private static final long serialVersionUID = 1L;

        /** Whether the replica may hold data that the log does not, so that its files must be preserved. */
        private final boolean mustPreserve;

        RebuildRequiredException(final boolean mustPreserve, final String reason)
        {
            super(reason);
            this.mustPreserve = mustPreserve;
        }
    }

    ShardRunner(
        final ProcessConfig process,
        final StoreConfig config,
        final SharedDriver driver,
        final RequestQuotas quotas,
        final ReplicaThreads threads,
        final Executor executor,
        final System.Logger logger)
    {
        this.process = process;
        this.config = config;
        this.driver = driver;
        this.quotas = quotas;
        this.threads = threads;
        this.logger = Loggers.prefixed(
            "store " + config.name() + (config.isFirstShard() ? "" : ", shard " + config.market()) + ": ", logger);
        directory = new StoreReplicaDirectory(process, config, executor, this.logger);
        storeSnapshotter = new StoreSnapshotter(process, config, directory, executor, this.logger);
    }

    void run()
    {
        try
        {
            long retryNs = RETRY_NS_MIN;
            while (!isStopRequested)
            {
                final long startNs = System.nanoTime();
                runReplica();
                if (isStopRequested || 1 == process.stores().size())
                {
                    return; // The process exits if its only store has failed.
                }

                retryNs = System.nanoTime() - startNs > RETRY_NS_MAX ? RETRY_NS_MIN : retryNs;
                awaitRetry(retryNs);
                retryNs = Math.min(RETRY_NS_MAX, 2 * retryNs);
            }
        }
        finally
        {
            stopped.complete(null);
        }
    }

    /** Runs the replica until it is stopped or fails. */
    private void runReplica()
    {
        try
        {
            isRebuilt = false;
            mustCreateStore = false;
            if (config.markets().size() > 1 && !directory.isInUse() && !awaitFirstUse())
            {
                return;
            }

            if (mustCreateStore)
            {
                MarketListCheck.checkOtherNodes(process, config);
            }

            thread = threads.acquire();
            use(directory.open());
            while (!isStopRequested)
            {
                serveOrRecover();
            }

            if (store.state().txid() > 0)
            {
                file.awaitMayCommit();
                thread.run(store::commit);
                file.awaitCheckpoint();
            }
        }
        catch (final IOException | RuntimeException | Error ex)
        {
            failure = ex instanceof UncheckedIOException unchecked ? unchecked.getCause() : ex;
            started.complete(null);
        }
        finally
        {
            if (null != file)
            {
                CloseHelper.quietClose(takeFile());
            }

            if (null != thread)
            {
                threads.release(thread);
                thread = null;
            }
        }
    }

    /** Takes the file away from the replica's thread, without its uncommitted writes. */
    private LmdbStore takeFile()
    {
        final LmdbStore taken = file;
        file = null;
        thread.run(taken::abort);

        return taken;
    }

    /**
     * Waits until the node has the shard's log, and returns false if the process stops first. A replica allocates its whole file
     * when it is opened, which would be wasted for a spare shard and for a shard on other nodes.
     */
    private boolean awaitFirstUse() throws IOException
    {
        while (!isStopRequested)
        {
            StoreReplica replica = null;
            try
            {
                replica = replicaWithoutData();
                replica.listen();
                onStarted();
                while (!isStopRequested && replica.isDriverAlive())
                {
                    if (replica.awaitFirstUse() || hasSnapshot())
                    {
                        mustCreateStore = replica.mustCreateStore();

                        return true;
                    }
                }
            }
            catch (final RuntimeException ex)
            {
                if (!(ex instanceof TransportException) && (null == replica || replica.isDriverAlive()))
                {
                    throw ex;
                }

                onStarted();
                LockSupport.parkNanos(PAUSE_NS);
            }
            finally
            {
                CloseHelper.quietClose(replica);
            }
        }

        return false;
    }

    /** A shard whose first frames were deleted by retention is recognised by its snapshot. Looks for one once a second. */
    private boolean hasSnapshot() throws IOException
    {
        if (System.nanoTime() - snapshotCheckedNs < SNAPSHOT_CHECK_NS)
        {
            return false;
        }

        snapshotCheckedNs = System.nanoTime();

        return null != directory.newestSnapshot();
    }

    private StoreReplica replicaWithoutData()
    {
        return new StoreReplica(this, null, null, new VersionedStore(new EmptyTables(), MarketId.of(config.market())));
    }

    /** Logs the failure, and reports it to clients until the replica is due to be reopened. */
    private void awaitRetry(final long delayNs)
    {
        final String problem = "has failed: " + describe(failure);
        logger.log(ERROR, problem + ". Trying again in " + TimeUnit.NANOSECONDS.toSeconds(delayNs) + " s");
        final long dueNs = System.nanoTime() + delayNs;
        try (StoreReplica replica = replicaWithoutData())
        {
            replica.listen();
            while (isWaiting(dueNs) && replica.isDriverAlive())
            {
                replica.reportProblem(problem);
            }
        }
        catch (final IOException | RuntimeException ex)
        {
            logger.log(WARNING, "cannot report the failure to clients: " + ex.getMessage());
        }

        while (isWaiting(dueNs))
        {
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    private boolean isWaiting(final long dueNs)
    {
        return !isStopRequested && System.nanoTime() - dueNs < 0;
    }

    private static String describe(final Throwable cause)
    {
        if (cause instanceof IOException)
        {
            return cause instanceof FileSystemException ? cause.toString() : cause.getMessage(); // Its message is only a path.
        }

        return "internal error: " + cause + Arrays.stream(cause.getStackTrace()).limit(STACK_FRAMES_MAX)
            .map((frame) -> " at " + frame).collect(Collectors.joining());
    }

    /** Returns why the replica is not running, or null if it is. May be called from any thread. */
    Throwable failure()
    {
        return failure;
    }

    private void onStarted()
    {
        if (null != failure)
        {
            failure = null;
            logger.log(INFO, "reopened the replica");
        }

        started.complete(null);
    }

    private void use(final LmdbStore opened)
    {
        try
        {
            store = new VersionedStore(opened, MarketId.of(config.market()));
            opened.handOver();
        }
        catch (final RuntimeException | Error ex)
        {
            opened.close();
            throw ex;
        }

        file = opened;
        openedTxid = store.state().txid();
    }

    private void serveOrRecover() throws IOException
    {
        try
        {
            serve();
        }
        catch (final StoreFullException ex)
        {
            repack();
        }
        catch (final RebuildRequiredException ex)
        {
            rebuild(ex.mustPreserve, ex.getMessage());
        }
        catch (final RuntimeException ex)
        {
            if (!LmdbStore.isCorruption(ex))
            {
                throw ex;
            }

            rebuild(true, "is corrupt: " + ex.getMessage());
        }
    }

    private void serve() throws IOException
    {
        StoreReplica replica = null;
        try
        {
            replica = new StoreReplica(this, thread, file, store);
            replica.listen();
            onStarted();
            onHealthy();
            replica.serveUntil(() -> isStopRequested || store.state().isUpgraded());
            if (store.state().isUpgraded())
            {
                directory.lockOutOldRelease();
            }

            replica.serveUntil(() -> isStopRequested);
        }
        catch (final StoreFullException | RebuildRequiredException | CorruptStoreException | UncheckedIOException ex)
        {
            throw ex;
        }
        catch (final RuntimeException ex)
        {
            if (null != replica && replica.hasIncompleteFrame())
            {
                throw ex; // The next replica would skip the rest of that frame, so the file must be reopened at its checkpoint.
            }

            // Aeron reports a lost media driver with many different exceptions.
            if (!(ex instanceof TransportException) && (LmdbStore.isCorruption(ex) || null == replica || replica.isDriverAlive()))
            {
                throw ex;
            }

            onStarted();
            onProblem("is waiting for its media driver: " + ex.getMessage());
            LockSupport.parkNanos(PAUSE_NS);
        }
        finally
        {
            duties = ShardDuties.NONE;
            CloseHelper.quietClose(replica);
        }
    }

    /** Defragments the file. The pages freed by old versions are scattered, but a long value needs contiguous pages. */
    private void repack() throws IOException
    {
        final long committedTxid;
        try (FrozenTables last = file.freeze())
        {
            committedTxid = StoreStream.stateOf(last, MarketId.of(config.market())).txid();
        }

        if (committedTxid == openedTxid && (isRebuilt || 0 == committedTxid))
        {
            throw directory.tooSmall();
        }

        logger.log(WARNING, "no free pages in the data file; defragmenting it");
        use(directory.repack(takeFile(), store.state().used()));
        isRebuilt = true;
    }

    private void rebuild(final boolean mustPreserve, final String reason) throws IOException
    {
        final boolean isUntouched = isRebuilt && openedTxid == store.state().txid();
        takeFile().close();
        storeSnapshotter.onRebuild();
        if (mustPreserve && !isUntouched)
        {
            directory.setAside(reason);
        }
        else
        {
            onProblem(reason);
            directory.discard();
            LockSupport.parkNanos(isUntouched ? 4 * PAUSE_NS : 0);
        }

        use(directory.open());
        isRebuilt = true;
    }

    /**
     * Handles a failure to read the log. Returns what the replica is waiting for, or throws if waiting cannot help.
     *
     * @throws IOException if the market is used for something other than a store.
     */
    String onUnreadable(final RuntimeException cause, final long txid) throws IOException
    {
        final ReaderException.Code code = cause instanceof ReaderException readerError ? readerError.code() : null;
        if (cause instanceof UnusableLogException unusable && unusable.isForeign())
        {
            directory.discard(); // The replica is empty, but its file is preallocated.
            throw new IOException("market '" + config.market() + "' contains frames that are not store commands; nothing was " +
                "appended to it. Give store '" + config.name() + "' a market of its own: a new name in belay.markets and " +
                "belay.kv." + config.name() + ".markets, on all nodes");
        }

        if (ReaderException.Code.ANOTHER_HISTORY == code)
        {
            throw new RebuildRequiredException(true, "has diverged from its node's log (" + cause.getMessage() + ")");
        }

        if (null != code && ReaderException.Code.RETIRED != code)
        {
            return onProblem("is waiting for its node: " + cause.getMessage());
        }

        final StoredSnapshot newest = directory.newestSnapshot();
        if (null != newest && newest.txid() > txid)
        {
            throw new RebuildRequiredException(false, "has fallen too far behind: retention has deleted the frames after txid " +
                txid);
        }

        return onProblem("is waiting for a snapshot of market '" + config.market() + "', because retention has deleted the " +
            "frames after txid " + txid + ". The owner's replica stores a snapshot every belay.kv." + config.name() +
            ".snapshot.interval: hand the market over to a node whose replica is up to date");
    }

    /** Stops a replica whose frames show that its market has the wrong place in the store's list of markets. */
    void checkPositionInList() throws IOException
    {
        final boolean hasMap = store.routing().map().length > 0;
        if (config.isFirstShard() ? !hasMap && 0 != store.routing().table().version() : hasMap)
        {
            file.awaitCheckpoint(); // It would otherwise be written after the deletion.
            directory.discard(); // Its name would contradict the corrected list.

            throw MarketListCheck.wrongOrder(config,
                "the frames of market '" + config.market() + "' show that it is " + (hasMap ? "" : "not ") + "the first shard");
        }
    }

    /** Logs a problem unless it repeats the previous one, and returns it. */
    String onProblem(final String text)
    {
        if (!text.equals(lastProblem))
        {
            logger.log(WARNING, text);
        }

        lastProblem = text;

        return text;
    }

    void onHealthy()
    {
        if (!lastProblem.isEmpty())
        {
            logger.log(INFO, "resumed");
        }

        lastProblem = "";
    }

    System.Logger logger()
    {
        return logger;
    }

    void stop()
    {
        isStopRequested = true;
    }
}
