package io.belay.files.pull;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Supplier;

import io.belay.files.store.SegmentStore;
import io.belay.support.thread.Daemons;

/**
 * Downloads published files from a cold tier. Uses its own threads, so that a slow object store never blocks the
 * {@link FileDownloader}.
 */
public final class ColdFileSource implements FileDownloader.Fallback, AutoCloseable
{
    private final Supplier<SegmentStore> stores;
    private final DirectoryFileStore fileStore;
    private final Queue<SegmentStore> idle = new ConcurrentLinkedQueue<>();
    private final ExecutorService threads = Executors.newCachedThreadPool(Daemons.factory("belay-files download"));

    /**
     * Creates a source.
     *
     * @param stores opens a client of the cold tier; called once for each concurrent download.
     * @param fileStore  receives the downloaded files as candidates.
     */
    public ColdFileSource(final Supplier<SegmentStore> stores, final DirectoryFileStore fileStore)
    {
        this.stores = stores;
        this.fileStore = fileStore;
    }

    @Override
    public Future<?> startDownload(final Announcement file)
    {
        return threads.submit(() ->
        {
            final SegmentStore reused = idle.poll();
            final SegmentStore store = null == reused ? stores.get() : reused;
            try
            {
                download(store, file);

                return null;
            }
            finally
            {
                idle.add(store);
                if (threads.isShutdown())
                {
                    closeIdle();
                }
            }
        });
    }

    private void download(final SegmentStore store, final Announcement file) throws IOException
    {
        String corrupt = null;
        for (final String name : PublishedFileObjects.namesOf(file.sha256()))
        {
            try (InputStream in = openIfPresent(store, name, file.length()))
            {
                if (null != in && fileStore.restore(in, file))
                {
                    return;
                }

                corrupt = null == in ? corrupt : name;
            }
        }

        throw new IOException(
            null == corrupt ? store + " does not have the file" : "object " + corrupt + " in " + store + " is corrupt");
    }

    private static InputStream openIfPresent(final SegmentStore store, final String name, final long length) throws IOException
    {
        try
        {
            return store.open(name, 0, length);
        }
        catch (final NoSuchFileException ex)
        {
            return null;
        }
    }

    private void closeIdle()
    {
        for (SegmentStore store = idle.poll(); null != store; store = idle.poll())
        {
            store.close();
        }
    }

    @Override
    public void close()
    {
        threads.shutdownNow();
        closeIdle();
    }
}
