package io.belay.files;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import io.belay.files.pull.AnnouncedBackup;
import io.belay.files.store.Pace;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoreUnavailableException;
import io.belay.support.lock.LifeLocks;
import org.agrona.CloseHelper;

/**
 * The threads of {@code belay files run}, which write the cold tier, download published files, and serve files to peers. No
 * thread waits for another.
 */
public final class FilesProcess implements AutoCloseable
{
    private static final long END_MS = 10_000;

    private final List<Duty> duties = new ArrayList<>();
    private final LifeLocks.Held lock;
    private final SegmentStore store;
    private final AnnouncedBackup announced = new AnnouncedBackup();
    private ColdWriter coldWriter;

    /**
     * Starts the configured workers. If the node or the media driver is not running, the workers wait for it.
     *
     * @param config          the configuration of this machine.
     * @param node            the node whose markets are backed up to the cold tier; null to back up nothing.
     * @param driverDirectory the directory of this machine's media driver.
     * @param words           receives log messages; called from any thread.
     * @throws IOException if another process has locked the files directory, or the cold tier is unusable.
     */
    public FilesProcess(final FilesConfig config, final NodeHere node, final String driverDirectory, final Consumer<String> words)
        throws IOException
    {
        lock = new FilesFolder(config.folder()).take();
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

        final Pace pace = new Pace(config.bytesPerSecond());
        if (null != store && null != node)
        {
            coldWriter = new ColdWriter(config, node, driverDirectory, store, pace, announced, words);
            duties.addAll(coldWriter.duties());
        }

        if (!config.market().isEmpty())
        {
            duties.add(new Duty("puller", new PullSession(config, node, driverDirectory, pace, announced), words));
        }

        if (null != coldWriter && !config.market().isEmpty())
        {
            duties.add(new Duty("uploader", new UploadSession(config, announced, pace, coldWriter::mayWrite), words));
        }

        if (null != config.address())
        {
            duties.add(new Duty("server", new ServeSession(config, driverDirectory, pace), words));
        }

        duties.forEach(Duty::start);
    }

    /**
     * Checks that all workers are running. Call this periodically.
     *
     * @throws IOException if a worker has failed permanently.
     */
    public void check() throws IOException
    {
        for (final Duty duty : duties)
        {
            duty.check();
        }
    }

    /** Stops the workers, and waits up to ten seconds for them to upload pending entries. */
    @Override
    public void close()
    {
        duties.forEach(Duty::end);
        final long deadlineMs = System.currentTimeMillis() + END_MS;
        duties.forEach((duty) -> duty.awaitEnd(Math.max(1, Math.min(END_MS, deadlineMs - System.currentTimeMillis()))));
        CloseHelper.quietCloseAll(coldWriter, store, lock);
    }
}
