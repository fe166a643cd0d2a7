package io.belay.files;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import io.belay.files.pull.AnnouncedBackup;
import io.belay.files.pull.FolderShelf;
import io.belay.files.pull.Uploader;
import io.belay.files.store.Pace;
import io.belay.files.store.SegmentStore;

/** Runs the {@link Uploader} for published files, with its own connection to the cold tier. */
final class UploadSession implements Duty.Session
{
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long SHUTDOWN_NS = TimeUnit.SECONDS.toNanos(3);

    private final FilesConfig config;
    private final AnnouncedBackup backup;
    private final Uploader.Config uploads;
    private final FolderShelf shelf;

    /**
     * Creates the session.
     *
     * @param mayWrite returns false while this cluster must not write to the cold tier.
     */
    UploadSession(final FilesConfig config, final AnnouncedBackup backup, final Pace pace, final BooleanSupplier mayWrite)
    {
        this.config = config;
        this.backup = backup;
        uploads = new Uploader.Config(config.name(), config.cold().restNs(), pace, mayWrite);
        shelf = new FolderShelf(config.folder(), config.newReadingPace());
    }

    @Override
    public void run(final Duty duty) throws IOException
    {
        try (SegmentStore store = config.coldTier().open())
        {
            final Uploader uploader = new Uploader(backup, store, shelf, uploads, duty::say);
            while (!duty.isToEnd())
            {
                try
                {
                    uploader.doWork(System.nanoTime(), duty::isToEnd);
                    if (!backup.status().isKnown() || backup.status().error().isEmpty())
                    {
                        duty.onWell();
                    }

                    LockSupport.parkNanos(POLL_NS);
                }
                catch (final IOException ex)
                {
                    duty.pause(ex);
                }
            }

            final long deadlineNs = System.nanoTime() + SHUTDOWN_NS;
            uploader.doWork(System.nanoTime(), () -> System.nanoTime() - deadlineNs >= 0);
        }
        finally
        {
            final long pending = backup.status().pendingCount();
            if (duty.isToEnd() && pending > 0)
            {
                duty.say("WARNING stopping while " + pending + " published files are not known to be in " + config.coldTier());
            }
        }
    }
}
