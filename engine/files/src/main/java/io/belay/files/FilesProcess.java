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

/** The threads of {@code belay files run}: for the cold tier, for pulling, and for serving. None waits for another. */
public final class FilesProcess implements AutoCloseable
{
    private static final long END_MS = 10_000;

    private final List<Duty> duties = new ArrayList<>();
    private final LifeLocks.Held lock;
    private final SegmentStore store;
    private final AnnouncedBackup announced = new AnnouncedBackup();
    private ColdWriter coldWriter;

    /**
     * Starts what is configured. A node or a driver that is not there is waited for.
     *
     * @param config          of this machine.
     * @param node            whose markets are written into the cold tier; null to write none.
     * @param driverDirectory of this machine's media driver.
     * @param words           told of troubles, by any thread.
     * @throws IOException when the folder is taken, or the cold tier cannot be used.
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
            // The threads that use the store report the outage, and wait for its end.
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
     * To be called now and then.
     *
     * @throws IOException when a part has ended for good.
     */
    public void check() throws IOException
    {
        for (final Duty duty : duties)
        {
            duty.check();
        }
    }

    /** Writes what the cold tier lacks, if that goes at once. */
    @Override
    public void close()
    {
        duties.forEach(Duty::end);
        final long deadlineMs = System.currentTimeMillis() + END_MS;
        duties.forEach((duty) -> duty.awaitEnd(Math.max(1, Math.min(END_MS, deadlineMs - System.currentTimeMillis()))));
        CloseHelper.quietCloseAll(coldWriter, store, lock);
    }
}
