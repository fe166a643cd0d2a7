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
import io.belay.kv.state.DamagedStoreException;
import io.belay.kv.state.StoreStream;
import io.belay.kv.state.UnfitLogException;
import io.belay.kv.state.VersionedStore;
import io.belay.support.lock.LifeLocks;
import io.belay.transport.TransportException;
import io.belay.wire.MarketId;
import org.agrona.CloseHelper;

/**
 * The thread that runs the replica of one store. It waits for the media driver and the node, and rebuilds the replica if that is
 * corrupt, has diverged from the log, or has fallen behind retention.
 */
final class Shard
{
    static final LifeLocks LOCKS = new LifeLocks();

    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    final ProcessConfig process;
    final StoreConfig config;
    final Executor executor;
    final Snapshots snapshots;
    /** Completes when the replica is open and, if a media driver is running, listening for clients. */
    final CompletableFuture<Void> begun = new CompletableFuture<>();
    final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CopyFolder folder;
    private final Consumer<String> words;
    private volatile boolean isToEnd;
    private String trouble = "";
    private LmdbStore file;
    private VersionedStore store;
    private long openedTxid;
    private boolean isRemade;

    /** Signals that the replica cannot continue from its current state and must be rebuilt. */
    private static final class Outdated extends RuntimeException
    {
        private static final long serialVersionUID = 1L;

        /** Whether the replica may hold data that the log does not, so that its files must be preserved. */
        private final boolean isToKeep;

        Outdated(final boolean isToKeep, final String why)
        {
            super(why);
            this.isToKeep = isToKeep;
        }
    }

    Shard(final ProcessConfig process, final StoreConfig config, final Executor executor, final Consumer<String> words)
    {
        this.process = process;
        this.config = config;
        this.executor = executor;
        this.words = words;
        folder = new CopyFolder(process, config, executor, this::say);
        snapshots = new Snapshots(process, config, folder, executor, this::say);
    }

    void run()
    {
        try
        {
            use(folder.open());
            while (!isToEnd)
            {
                serveOrMend();
            }

            if (store.state().txid() > 0)
            {
                store.commit();
                file.awaitCheckpoint();
            }

            file.close();
            ended.complete(null);
        }
        catch (final IOException | RuntimeException | Error ex)
        {
            CloseHelper.quietClose(file);
            ended.completeExceptionally(ex);
            begun.completeExceptionally(ex);
        }
    }

    private void use(final LmdbStore opened)
    {
        file = opened;
        store = new VersionedStore(opened, MarketId.of(config.market()));
        openedTxid = store.state().txid();
    }

    private void serveOrMend() throws IOException
    {
        try
        {
            serve();
        }
        catch (final StoreFullException ex)
        {
            repack();
        }
        catch (final Outdated ex)
        {
            remake(ex.isToKeep, ex.getMessage());
        }
        catch (final RuntimeException ex)
        {
            if (!LmdbStore.isDamage(ex))
            {
                throw ex;
            }

            remake(true, "is corrupt: " + ex.getMessage());
        }
    }

    private void serve() throws IOException
    {
        ServingCopy copy = null;
        try
        {
            copy = new ServingCopy(this, file, store);
            copy.listen();
            begun.complete(null);
            onWell();
            while (!isToEnd)
            {
                copy.doWork();
            }
        }
        catch (final StoreFullException | Outdated | DamagedStoreException | UncheckedIOException ex)
        {
            throw ex;
        }
        catch (final RuntimeException ex)
        {
            // Aeron reports a lost media driver with many different exceptions.
            if (!(ex instanceof TransportException) && (LmdbStore.isDamage(ex) || null == copy || copy.isDriverAlive()))
            {
                throw ex;
            }

            begun.complete(null);
            onTrouble("is waiting for its media driver: " + ex.getMessage());
            LockSupport.parkNanos(PAUSE_NS);
        }
        finally
        {
            CloseHelper.quietClose(copy);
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

        if (committedTxid == openedTxid && (isRemade || 0 == committedTxid))
        {
            throw folder.tooSmall();
        }

        say("no free pages in the data file; defragmenting it");
        final LmdbStore full = file;
        file = null;
        use(folder.repack(full, store.state().used()));
        isRemade = true;
    }

    private void remake(final boolean isToKeep, final String why) throws IOException
    {
        final boolean isUntouched = isRemade && openedTxid == store.state().txid();
        file.close();
        file = null;
        if (isToKeep && !isUntouched)
        {
            folder.setAside(why);
        }
        else
        {
            onTrouble(why);
            folder.discard();
            LockSupport.parkNanos(isUntouched ? 4 * PAUSE_NS : 0);
        }

        use(folder.open());
        isRemade = true;
    }

    /**
     * Handles a failure to read the log. Returns what the replica is waiting for, or throws if waiting cannot help.
     *
     * @throws IOException if the market is used for something other than a store.
     */
    String onUnreadable(final RuntimeException failure, final long txid) throws IOException
    {
        final ReaderException.Code code = failure instanceof ReaderException refusal ? refusal.code() : null;
        if (failure instanceof UnfitLogException unfit && unfit.isForeign())
        {
            folder.discard(); // The replica is empty, but its file is preallocated.
            throw new IOException("market '" + config.market() + "' contains frames that are not store commands; nothing was " +
                "appended to it. Give store '" + config.name() + "' a market of its own: a new name in belay.markets and " +
                "belay.kv." + config.name() + ".markets, on all nodes");
        }

        if (ReaderException.Code.ANOTHER_HISTORY == code)
        {
            throw new Outdated(true, "has diverged from its node's log (" + failure.getMessage() + ")");
        }

        if (null != code && ReaderException.Code.RETIRED != code)
        {
            return onTrouble("is waiting for its node: " + failure.getMessage());
        }

        final StoredSnapshot newest = folder.newestSnapshot();
        if (null != newest && newest.txid() > txid)
        {
            throw new Outdated(false, "has fallen too far behind: retention has deleted the frames after txid " + txid);
        }

        return onTrouble("is waiting for a snapshot of market '" + config.market() + "', because retention has deleted the " +
            "frames after txid " + txid + ". The owner's replica stores a snapshot every belay.kv." + config.name() +
            ".snapshot.interval: hand the market over to a node whose replica is up to date");
    }

    /** Logs a problem unless it repeats the previous one, and returns it. */
    private String onTrouble(final String text)
    {
        if (!text.equals(trouble))
        {
            say(text);
        }

        trouble = text;

        return text;
    }

    void onWell()
    {
        if (!trouble.isEmpty())
        {
            say("resumed");
        }

        trouble = "";
    }

    void say(final String text)
    {
        words.accept("store " + config.name() + ": " + text);
    }

    void end()
    {
        isToEnd = true;
    }
}
