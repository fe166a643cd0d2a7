package io.belay.files;

import io.belay.files.internal.StorePoints;
import io.belay.files.pull.PublishedFilesBackup;
import io.belay.files.store.RateLimiter;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoreUnavailableException;
import io.belay.support.api.Internal;
import io.belay.support.internal.log.Loggers;
import io.belay.support.lock.LivenessLocks;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * The threads of {@code belay files run}, which write the cold tier, download published files, and serve files to peers. No
 * thread waits for another.
 */
@Internal
public final class FilesProcess implements AutoCloseable
{
    private static final long STOP_TIMEOUT_MS = 10_000;

    private final List<SupervisedWorker> workers = new ArrayList<>();
    private final LivenessLocks.LockedFile lock;
    private final SegmentStore store;
    private final PublishedFilesBackup filesBackup = new PublishedFilesBackup();
    private final AtomicReference<FilesConfig> current = new AtomicReference<>();
    private ColdWriter coldWriter;

    /**
     * Starts the configured workers. If the node or the media driver is not running, the workers wait for it.
     *
     * @param config          the configuration of this machine.
     * @param node            the node whose markets are backed up to the cold tier; null to back up nothing.
     * @param driverDirectory the directory of this machine's media driver.
     * @param log           receives log messages; called from any thread.
     * @throws IOException if another process has locked the files directory, or the cold tier is unusable.
     */
    public FilesProcess(final FilesConfig config, final BackedUpNode node, final String driverDirectory,
        final System.Logger log)
        throws IOException
    {
        current.set(config);
        lock = new FilesDirectory(config.directory()).lock();
        store = null == config.coldTier() ? null : config.coldTier().open();
        try
        {
            if (null != store)
            {
                store.init();
            }
        }
        catch (final StoreUnavailableException ignore)
        {
            // The workers that use the object store log the outage and retry until it ends.
        }
        catch (final IOException | RuntimeException ex)
        {
            close();
            throw ex;
        }

        final RateLimiter rateLimiter = new RateLimiter(config.bytesPerSecond());
        if (null != store && null != node)
        {
            coldWriter = new ColdWriter(current::get, node, driverDirectory, store, rateLimiter, filesBackup, log);
            workers.addAll(coldWriter.workers());
            workers.add(new SupervisedWorker("journal repair", new NodeRepairSession(config.coldTier(), node), log));
        }

        if (!config.market().isEmpty())
        {
            workers.add(new SupervisedWorker("puller",
                new DownloadSession(current::get, node, driverDirectory, rateLimiter, filesBackup), log));
        }

        if (null != coldWriter && !config.market().isEmpty())
        {
            workers.add(new SupervisedWorker("uploader",
                new FileUploadSession(config, filesBackup, rateLimiter, coldWriter::mayWrite), log));
        }

        if (null != config.address())
        {
            workers.add(new SupervisedWorker("server", new FileServerSession(config, driverDirectory, rateLimiter), log));
        }

        workers.forEach(SupervisedWorker::start);
    }

    /** The signature of release 0.3.0, which logs on the calling thread. */
    public FilesProcess(final FilesConfig config, final BackedUpNode node, final String driverDirectory,
        final Consumer<String> log)
        throws IOException
    {
        this(config, node, driverDirectory, Loggers.to(log));
    }

    /** Applies the retention and the peers' addresses of a reloaded configuration, and its sharded stores. */
    public void reload(final FilesConfig config, final List<StorePoints> stores)
    {
        current.set(config);
        if (null != coldWriter)
        {
            coldWriter.setStores(stores);
        }
    }

    /**
     * Checks that all workers are running. Call this periodically.
     *
     * @throws IOException if a worker has failed permanently.
     */
    public void check() throws IOException
    {
        for (final SupervisedWorker worker : workers)
        {
            worker.checkAlive();
        }
    }

    /** Stops the workers, and waits up to ten seconds for them to upload pending entries. */
    @Override
    public void close()
    {
        workers.forEach(SupervisedWorker::stop);
        final long deadlineMs = System.currentTimeMillis() + STOP_TIMEOUT_MS;
        workers.forEach(
            (worker) -> worker.awaitStop(Math.max(1, Math.min(STOP_TIMEOUT_MS, deadlineMs - System.currentTimeMillis()))));
        CloseHelper.quietCloseAll(coldWriter, store, lock);
    }
}
