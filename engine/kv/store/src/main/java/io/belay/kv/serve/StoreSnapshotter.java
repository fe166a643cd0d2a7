package io.belay.kv.serve;

import io.belay.client.BelayClient;
import io.belay.client.SnapshotOutcome;
import io.belay.client.SnapshotProgress;
import io.belay.client.SnapshotResult;
import io.belay.clock.Hlc;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.StoredSnapshot;
import io.belay.kv.lmdb.FrozenTables;
import io.belay.kv.lmdb.LmdbStore;
import io.belay.kv.state.CorruptStoreException;
import io.belay.kv.state.StoreStream;
import io.belay.kv.state.UnknownFormatException;
import io.belay.wire.MarketId;
import org.agrona.IoUtil;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

import static java.lang.System.Logger.Level.WARNING;

/**
 * Stores the replica on the owner's node as a snapshot of its market. The first snapshot is taken immediately, because retention
 * would otherwise delete the first frames. Later ones are taken at the configured interval even if nothing has changed, because
 * retention keeps the whole journal after the newest snapshot.
 * <p>
 * Called by the store's thread; slow work runs on the executor.
 */
final class StoreSnapshotter
{
    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long STORE_TIMEOUT_NS = TimeUnit.HOURS.toNanos(1);

    private final ProcessConfig process;
    private final StoreConfig config;
    private final StoreReplicaDirectory directory;
    private final Executor executor;
    private final System.Logger logger;
    private final SnapshotFiles files;
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);
    private long nextNs = System.nanoTime();
    private String lastError = "";
    private volatile StoredSnapshot newest;
    private volatile long dueMs = Long.MAX_VALUE;

    StoreSnapshotter(
        final ProcessConfig process,
        final StoreConfig config,
        final StoreReplicaDirectory directory,
        final Executor executor,
        final System.Logger logger)
    {
        this.process = process;
        this.config = config;
        this.directory = directory;
        this.executor = executor;
        this.logger = logger;
        files = new SnapshotFiles(process.nodeDirectory().resolve(SnapshotFiles.FOLDER));
    }

    long newestTxid()
    {
        final StoredSnapshot known = newest;

        return null == known ? 0 : known.txid();
    }

    /** Returns why the last snapshot could not be stored, or an empty string. */
    String lastError()
    {
        return lastError;
    }

    /**
     * Returns whether a snapshot should be taken now.
     *
     * @throws CorruptStoreException if writing the last snapshot revealed that the replica is corrupt.
     */
    boolean isDue(final boolean isOwner, final long nowNs, final long nowMs)
    {
        if (running.isCompletedExceptionally())
        {
            onFailure(running.handle((nothing, failure) -> failure.getCause()).join(), nowNs);
        }

        if (!running.isDone())
        {
            return false;
        }

        if (isOwner && nowMs >= dueMs)
        {
            return true;
        }

        if (nowNs - nextNs >= 0)
        {
            nextNs = nowNs + CHECK_INTERVAL_NS;
            lastError = nowMs < dueMs && null != newest ? "" : lastError;
            running = CompletableFuture.runAsync(this::checkNewest, executor);
        }

        return false;
    }

    /** Ignores the failure of a snapshot that is in progress, because it says nothing about the replica's new file. */
    void onRebuild()
    {
        running = running.exceptionally((failure) -> null);
    }

    private void onFailure(final Throwable failure, final long nowNs)
    {
        running = CompletableFuture.completedFuture(null);
        dueMs = Long.MAX_VALUE;
        nextNs = nowNs + Math.min(RETRY_NS, config.snapshotIntervalNs());
        if (LmdbStore.isCorruption(failure))
        {
            throw new CorruptStoreException(failure.getMessage());
        }

        final String text = "cannot store a snapshot, which blocks retention: " + failure.getMessage();
        if (!text.equals(lastError))
        {
            logger.log(WARNING, text);
        }

        lastError = text;
    }

    /**
     * Schedules the next snapshot by the age of the newest one, whichever replica made it, so that restarts do not postpone it.
     */
    private void checkNewest()
    {
        try
        {
            final StoredSnapshot found = files.newest(MarketId.of(config.market()));
            newest = found;
            if (null == found)
            {
                dueMs = 0;
                return;
            }

            try (FileChannel channel = files.open(found))
            {
                final long createdMs = Hlc.millis(StoreStream.stateOf(
                    java.nio.channels.Channels.newInputStream(channel.position(found.headLength())), found.marketId()).clock());
                dueMs = createdMs + TimeUnit.NANOSECONDS.toMillis(config.snapshotIntervalNs());
            }
        }
        catch (final NoSuchFileException ex)
        {
            dueMs = Long.MAX_VALUE; // A newer snapshot has just replaced it.
        }
        catch (final UnknownFormatException ex)
        {
            dueMs = Long.MAX_VALUE; // The replica stops when it reaches the upgrade in the log.
        }
        catch (final IOException | SnapshotException | CorruptStoreException ex)
        {
            dueMs = 0;
        }
    }

    /** Stores a snapshot in the background, and takes ownership of the tables. Their last frame must be committed in the log. */
    void store(final FrozenTables tables, final long usedBytes)
    {
        dueMs = Long.MAX_VALUE;
        running = CompletableFuture.runAsync(() -> writeAndStore(tables, usedBytes), executor);
    }

    private void writeAndStore(final FrozenTables tables, final long usedBytes)
    {
        final BelayClient.Context context = new BelayClient.Context().aeronDirectoryName(process.driverDirectory())
            .node(process.node()).clientName(StoreReplica.clientName(config) + "-snapshot");
        try
        {
            final long txid = directory.writeStream(tables, usedBytes).txid();
            try (BelayClient client = BelayClient.connect(context))
            {
                final SnapshotOutcome outcome =
                    client.snapshot(config.market(), txid, directory.streamFile(), STORE_TIMEOUT_NS, SnapshotProgress.NONE);
                if (!outcome.isStored() && SnapshotResult.NOT_OWNER != outcome.result())
                {
                    throw new IOException(outcome.result() + " " + outcome.text());
                }
            }
        }
        catch (final IOException ex)
        {
            throw new CompletionException(ex);
        }
        finally
        {
            IoUtil.delete(directory.streamFile().toFile(), true);
        }
    }
}
