package io.belay.files;

import io.belay.files.cold.ColdTierStatus;
import io.belay.files.cold.Rebuild;
import io.belay.files.cold.RecoveryPoint;
import io.belay.files.internal.StorePoints;
import io.belay.files.pull.PublishedFilesBackup;
import io.belay.files.store.RateLimiter;
import io.belay.files.store.SegmentStore;
import io.belay.support.internal.log.Loggers;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.LongStream;

import static java.lang.System.Logger.Level.WARNING;

/** Owns the workers that upload a node's markets, check the cold tier, and write the recovery points to the status file. */
final class ColdWriter implements AutoCloseable
{
    private static final long PUBLISH_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int NAMED_MARKETS_MAX = 10;

    private final ColdContext context;
    private final PublishedFilesBackup filesBackup;
    private final SegmentStore checkStore;
    private final List<SupervisedWorker> workers;
    private volatile List<StoreRecoveryPoints> storePoints = List.of();
    /** Null until there is a sharded store. */
    private volatile SegmentStore searchStore;

    /**
     * Creates the workers without starting them.
     *
     * @param store the object store used for uploads; the caller closes it.
     */
    ColdWriter(
        final Supplier<FilesConfig> current,
        final BackedUpNode node,
        final String driverDirectory,
        final SegmentStore store,
        final RateLimiter rateLimiter,
        final PublishedFilesBackup filesBackup,
        final System.Logger log)
    {
        final FilesConfig config = current.get();
        IoUtil.delete(new FilesDirectory(config.directory()).spools().toFile(), true);
        context = new ColdContext(
            config, node, driverDirectory, rateLimiter, new BackupState(), Loggers.prefixed("cold tier: ", log), current);
        this.filesBackup = filesBackup;
        checkStore = config.coldTier().open();
        setStores(node.stores());
        workers = List.of(
            new SupervisedWorker("cold tier", new ColdUploadSession(context, store), log),
            new SupervisedWorker("cold tier check", new ColdCheckSession(context, checkStore), log),
            new SupervisedWorker("cold tier status", this::publish, log),
            new SupervisedWorker("cold tier store points", this::findStorePoints, log));
    }

    /** Sets the sharded stores. One whose markets are unchanged keeps the point that has been found. */
    void setStores(final List<StorePoints> stores)
    {
        final FilesConfig config = context.config();
        if (null == searchStore && !stores.isEmpty())
        {
            // With the limiter of the uploads, reading the snapshots after a restart would delay those.
            searchStore = new ThrottledStore(config.coldTier().open(), new RateLimiter(config.bytesPerSecond()));
        }

        final List<StoreRecoveryPoints> known = storePoints;
        storePoints = stores.stream().map((store) -> known.stream().filter((old) -> old.markets().equals(store.markets()))
            .findFirst().orElseGet(() -> new StoreRecoveryPoints(store, config.cold().intervalNs()))).toList();
    }

    /** Returns the workers. The caller starts and stops them. */
    List<SupervisedWorker> workers()
    {
        return workers;
    }

    /** Returns whether the cold tier is known to belong to this cluster. */
    boolean mayWrite()
    {
        return context.state().mayWrite;
    }

    private void findStorePoints(final SupervisedWorker worker)
    {
        while (!worker.isStopping())
        {
            Exception failure = null;
            for (final StoreRecoveryPoints store : mayWrite() ? storePoints : List.<StoreRecoveryPoints>of())
            {
                try
                {
                    store.update(searchStore, context.state().recoveryPoints(System.currentTimeMillis(), Map.of()),
                        System.nanoTime());
                }
                catch (final IOException | RuntimeException ex)
                {
                    failure = ex; // It must not delay the other stores.
                }
            }

            if (null != failure)
            {
                worker.backOff(failure);
                continue;
            }

            worker.onHealthy();
            worker.sleep(PUBLISH_NS);
        }
    }

    private void publish(final SupervisedWorker worker) throws IOException
    {
        while (!worker.isStopping())
        {
            write(true);
            worker.onHealthy();
            worker.sleep(PUBLISH_NS);
        }
    }

    /**
     * Writes the status file. Does nothing until the node has created its journal directory, because nothing reads the file
     * before then.
     */
    private synchronized void write(final boolean isRunning) throws IOException
    {
        final long nowMs = System.currentTimeMillis();
        final Map<String, BackedUpNode.MarketStatus> node = nodeStatus();
        final boolean isComplete = null != node && context.state().problem.isEmpty() &&
            (!node.isEmpty() || context.state().markets.isEmpty());
        final Map<String, RecoveryPoint> points = context.state().recoveryPoints(nowMs, null == node ? Map.of() : node);
        if (isComplete)
        {
            context.state().addUnseen(points, node.keySet(), nowMs);
        }

        points.computeIfPresent(context.config().market(), (name, point) -> withFiles(point, filesBackup.status()));
        storePoints.forEach((store) -> store.holdBack(points));
        if (Files.isDirectory(context.node().directory().resolve(Rebuild.JOURNAL)))
        {
            new ColdTierStatus(nowMs, TimeUnit.NANOSECONDS.toMillis(context.config().cold().intervalNs()), isRunning,
                context.state().problem, points, isComplete).write(context.node().directory());
        }
    }

    /**
     * Returns the node's status by market, or null if it is unavailable. In that case everything that the uploader has
     * not read counts as pending.
     */
    private Map<String, BackedUpNode.MarketStatus> nodeStatus()
    {
        try
        {
            return context.node().status().get();
        }
        catch (final RuntimeException ignore)
        {
            return null; // The uploader also reads the status, and reports the failure.
        }
    }

    /**
     * Merges the backup status of the published files into the recovery point of the files market, which is backed up only if
     * those files are.
     */
    private static RecoveryPoint withFiles(final RecoveryPoint market, final PublishedFilesBackup.Status files)
    {
        return new RecoveryPoint(
            RecoveryPoint.State.OK == market.state() && !files.isKnown() ? RecoveryPoint.State.UNKNOWN : market.state(),
            market.txid(),
            market.timeMs(),
            LongStream.of(market.pendingSinceMs(), files.pendingSinceMs()).filter((ms) -> ms > 0).min().orElse(0),
            market.reason().isEmpty() ? files.error() : market.reason());
    }

    /**
     * Logs the markets that may have entries still to upload, and writes the final status. Call this after the workers have
     * stopped.
     */
    @Override
    public void close()
    {
        final BackupState state = context.state();
        final boolean isReadToEnd = System.currentTimeMillis() - state.readMs < BackupState.UNREAD_MS_MIN;
        final List<String> lagging = state.markets.entrySet().stream()
            .filter((market) -> !isReadToEnd || market.getValue().isLagging())
            .map((market) -> "'" + market.getKey() + "' after txid " + market.getValue().progress.txid()).toList();
        if (!lagging.isEmpty())
        {
            context.log().log(WARNING, "WARNING stopped before all entries were known to be uploaded: " +
                String.join(", ", lagging.subList(0, Math.min(lagging.size(), NAMED_MARKETS_MAX))) +
                (lagging.size() > NAMED_MARKETS_MAX ? " and " + (lagging.size() - NAMED_MARKETS_MAX) + " more markets" : "") +
                ". The next start uploads them if the node still has them");
        }

        try
        {
            write(false);
        }
        catch (final IOException ex)
        {
            context.log().log(WARNING, "cannot write the status file: " + SupervisedWorker.describe(ex));
        }

        CloseHelper.closeAll(checkStore, searchStore);
    }
}
