package io.belay.files.pull;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

import io.belay.files.store.Folders;
import io.belay.files.store.Pace;

/**
 * Does what {@link FolderShelf#stage} does for a batch of files. Several threads copy them, so that the file system commits their
 * fsyncs together, and the directory is synced once per batch. Not thread-safe.
 */
public final class Stager implements AutoCloseable
{
    private static final int THREADS = 32;
    private static final int BATCH_FILES = 1_000;
    /** Also bounds the data that is copied concurrently. A longer file is a batch of its own. */
    private static final long BATCH_BYTES = 16 << 20;
    private static final long PROGRESS_MS = 100;
    private static final long CLOSE_MS = 10_000;

    private final PartFolder parts;
    private final String origin;
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private final AtomicLong copiedBytes = new AtomicLong();
    private long copiedFiles;

    /**
     * A file to add.
     *
     * @param name   under which it is announced.
     * @param path   from which it is read.
     * @param length in bytes, as an estimate.
     */
    public record Source(String name, Path path, long length)
    {
    }

    /** Receives the totals so far, on the caller's thread. */
    @FunctionalInterface
    public interface Listener
    {
        void onProgress(long files, long bytes);
    }

    /**
     * @param folder of the announced files.
     * @param pace   that limits the copying.
     * @param origin name of this machine.
     */
    public Stager(final Path folder, final Pace pace, final String origin)
    {
        this.origin = origin;
        parts = new PartFolder(folder, pace);
    }

    /** Splits files into batches, and keeps their order. */
    public static List<List<Source>> batches(final List<Source> sources)
    {
        final List<List<Source>> batches = new ArrayList<>();
        int first = 0;
        long bytes = 0;
        for (int i = 0; i < sources.size(); i++)
        {
            bytes += sources.get(i).length();
            if (i + 1 == sources.size() || i + 1 - first == BATCH_FILES || bytes + sources.get(i + 1).length() > BATCH_BYTES)
            {
                batches.add(sources.subList(first, i + 1));
                first = i + 1;
                bytes = 0;
            }
        }

        return batches;
    }

    /** Returns the announcements to send, in the order of the batch. All copies are durable. */
    public List<Announcement> stage(final List<Source> batch, final Listener listener) throws IOException
    {
        Folders.make(parts.path);
        final List<Future<Announcement>> copies = batch.stream()
            .map((source) -> threads.submit(() -> parts.add(source.path(), source.name(), origin, copiedBytes::addAndGet)))
            .toList();
        final List<Announcement> files = new ArrayList<>();
        while (files.size() < copies.size())
        {
            try
            {
                files.add(copies.get(files.size()).get(PROGRESS_MS, TimeUnit.MILLISECONDS));
                copiedFiles++;
            }
            catch (final TimeoutException ignore)
            {
                // Time to report progress.
            }
            catch (final ExecutionException ex)
            {
                throw ex.getCause() instanceof IOException cause ? cause : new IOException(ex.getCause());
            }
            catch (final InterruptedException ex)
            {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while copying files");
            }

            listener.onProgress(copiedFiles, copiedBytes.get());
        }

        parts.force();

        return files;
    }

    /** Aborts the copies that are still running, and waits until they have deleted their temporary files. */
    @Override
    public void close()
    {
        threads.shutdownNow();
        try
        {
            threads.awaitTermination(CLOSE_MS, TimeUnit.MILLISECONDS);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
    }
}
