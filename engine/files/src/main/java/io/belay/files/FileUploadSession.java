package io.belay.files;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import io.belay.files.pull.DirectoryFileStore;
import io.belay.files.pull.FileUploader;
import io.belay.files.pull.PublishedFilesBackup;
import io.belay.files.store.RateLimiter;
import io.belay.files.store.SegmentStore;

import static java.lang.System.Logger.Level.WARNING;

/** Runs the {@link FileUploader} for published files, with its own connection to the cold tier. */
final class FileUploadSession implements SupervisedWorker.Session
{
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long SHUTDOWN_NS = TimeUnit.SECONDS.toNanos(3);

    private final FilesConfig config;
    private final PublishedFilesBackup backup;
    private final FileUploader.Config uploads;
    private final DirectoryFileStore fileStore;

    /**
     * Creates the session.
     *
     * @param mayWrite returns false while this cluster must not write to the cold tier.
     */
    FileUploadSession(final FilesConfig config, final PublishedFilesBackup backup, final RateLimiter rateLimiter,
        final BooleanSupplier mayWrite)
    {
        this.config = config;
        this.backup = backup;
        uploads = new FileUploader.Config(config.name(), config.cold().intervalNs(), rateLimiter, mayWrite);
        fileStore = new DirectoryFileStore(config.directory(), config.newReadLimiter());
    }

    @Override
    public void run(final SupervisedWorker worker) throws IOException
    {
        try (SegmentStore store = config.coldTier().open())
        {
            final FileUploader fileUploader = new FileUploader(backup, store, fileStore, uploads, worker.logger());
            while (!worker.isStopping())
            {
                try
                {
                    fileUploader.doWork(System.nanoTime(), worker::isStopping);
                    if (!backup.status().isKnown() || backup.status().error().isEmpty())
                    {
                        worker.onHealthy();
                    }

                    LockSupport.parkNanos(POLL_NS);
                }
                catch (final IOException ex)
                {
                    worker.backOff(ex);
                }
            }

            final long deadlineNs = System.nanoTime() + SHUTDOWN_NS;
            fileUploader.doWork(System.nanoTime(), () -> System.nanoTime() - deadlineNs >= 0);
        }
        finally
        {
            final long pending = backup.status().pendingCount();
            if (worker.isStopping() && pending > 0)
            {
                worker.logger().log(WARNING,
                    "WARNING stopping while " + pending + " published files are not known to be in " + config.coldTier());
            }
        }
    }
}
