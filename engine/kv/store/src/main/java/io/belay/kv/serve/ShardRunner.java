package io.belay.kv.serve;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import io.belay.fanout.ReaderException;
import io.belay.journal.StoredSnapshot;
import io.belay.kv.lmdb.FrozenTables;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.lmdb.StoreFullException;
import io.belay.kv.state.CorruptStoreException;
import io.belay.kv.state.StoreStream;
import io.belay.kv.state.UnusableLogException;
import io.belay.kv.state.VersionedStore;
import io.belay.support.lock.LivenessLocks;
import io.belay.transport.TransportException;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;

/**
 * The thread that runs the replica of one store. It waits for the media driver and the node, and rebuilds the replica if that is
 * corrupt, has diverged from the log, or has fallen behind retention.
 */
final class ShardRunner
{
    static final LivenessLocks LOCKS = new LivenessLocks();

    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    final ProcessConfig process;
    final StoreConfig config;
    final Executor executor;
    final StoreSnapshotter storeSnapshotter;
    /** Completes when the replica is open and, if a media driver is running, listening for clients. */
    final CompletableFuture<Void> started = new CompletableFuture<>();
    final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final StoreReplicaDirectory directory;
    private final Consumer<String> logger;
    private volatile boolean isStopRequested;
    private String lastProblem = "";
    private LmdbStore file;
    private VersionedStore store;
    private long openedTxid;
    private boolean isRebuilt;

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

    ShardRunner(final ProcessConfig process, final StoreConfig config, final Executor executor, final Consumer<String> logger)
    {
        this.process = process;
        this.config = config;
        this.executor = executor;
        this.logger = logger;
        directory = new StoreReplicaDirectory(process, config, executor, this::log);
        storeSnapshotter = new StoreSnapshotter(process, config, directory, executor, this::log);
    }

    void run()
    {
        try
        {
            use(directory.open());
            while (!isStopRequested)
            {
                serveOrRecover();
            }

            if (store.state().txid() > 0)
            {
                store.commit();
                file.awaitCheckpoint();
            }

            file.close();
            stopped.complete(null);
        }
        catch (final IOException | RuntimeException | Error ex)
        {
            CloseHelper.quietClose(file);
            stopped.completeExceptionally(ex);
            started.completeExceptionally(ex);
        }
    }

    private void use(final LmdbStore opened)
    {
        file = opened;
        store = new VersionedStore(opened, MarketId.of(config.market()));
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
            replica = new StoreReplica(this, file, store);
            replica.listen();
            started.complete(null);
            onHealthy();
            while (!isStopRequested)
            {
                replica.doWork();
            }
        }
        catch (final StoreFullException | RebuildRequiredException | CorruptStoreException | UncheckedIOException ex)
        {
            throw ex;
        }
        catch (final RuntimeException ex)
        {
            // Aeron reports a lost media driver with many different exceptions.
            if (!(ex instanceof TransportException) && (LmdbStore.isCorruption(ex) || null == replica || replica.isDriverAlive()))
            {
                throw ex;
            }

            started.complete(null);
            onProblem("is waiting for its media driver: " + ex.getMessage());
            LockSupport.parkNanos(PAUSE_NS);
        }
        finally
        {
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

        log("no free pages in the data file; defragmenting it");
        final LmdbStore full = file;
        file = null;
        use(directory.repack(full, store.state().used()));
        isRebuilt = true;
    }

    private void rebuild(final boolean mustPreserve, final String reason) throws IOException
    {
        final boolean isUntouched = isRebuilt && openedTxid == store.state().txid();
        file.close();
        file = null;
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
    String onUnreadable(final RuntimeException failure, final long txid) throws IOException
    {
        final ReaderException.Code code = failure instanceof ReaderException readerError ? readerError.code() : null;
        if (failure instanceof UnusableLogException unusable && unusable.isForeign())
        {
            directory.discard(); // The replica is empty, but its file is preallocated.
            throw new IOException("market '" + config.market() + "' contains frames that are not store commands; nothing was " +
                "appended to it. Give store '" + config.name() + "' a market of its own: a new name in belay.markets and " +
                "belay.kv." + config.name() + ".markets, on all nodes");
        }

        if (ReaderException.Code.ANOTHER_HISTORY == code)
        {
            throw new RebuildRequiredException(true, "has diverged from its node's log (" + failure.getMessage() + ")");
        }

        if (null != code && ReaderException.Code.RETIRED != code)
        {
            return onProblem("is waiting for its node: " + failure.getMessage());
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

    /** Logs a problem unless it repeats the previous one, and returns it. */
    private String onProblem(final String text)
    {
        if (!text.equals(lastProblem))
        {
            log(text);
        }

        lastProblem = text;

        return text;
    }

    void onHealthy()
    {
        if (!lastProblem.isEmpty())
        {
            log("resumed");
        }

        lastProblem = "";
    }

    void log(final String text)
    {
        logger.accept("store " + config.name() + ": " + text);
    }

    void stop()
    {
        isStopRequested = true;
    }
}
