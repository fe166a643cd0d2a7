package io.belay.files.pull;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import io.belay.files.store.RateLimiter;
import org.agrona.CloseHelper;

/**
 * Stages a batch of files, like {@link DirectoryFileStore#stage} does for one. All files are copied first and then fsynced
 * concurrently, so that they share the file system's metadata writes and flushes. The directory is fsynced once per batch. Not
 * thread-safe.
 */
public final class FileStager implements AutoCloseable
{
    private static final int THREADS = 32;
    private static final int BATCH_FILES = 10_000;
    /** The maximum length of a batch, which also bounds the data fsynced at once. A longer file forms a batch of its own. */
    private static final long BATCH_BYTES = 16 << 20;

    private final PartDirectory parts;
    private final String origin;
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private long copiedBytes;
    private long copiedFiles;

    /**
     * A file to add.
     *
     * @param name   the name under which the file is published.
     * @param path   the path from which the file is read.
     * @param length the estimated length in bytes.
     */
    public record Source(String name, Path path, long length)
    {
    }

    /** Receives the number of files and bytes copied so far. */
    @FunctionalInterface
    public interface Listener
    {
        void onProgress(long files, long bytes);
    }

    /**
     * Creates a stager.
     *
     * @param directory the files directory.
     * @param rateLimiter   limits the copy rate.
     * @param origin the name of this machine.
     */
    public FileStager(final Path directory, final RateLimiter rateLimiter, final String origin)
    {
        this.origin = origin;
        parts = new PartDirectory(directory, rateLimiter);
    }

    /** Splits files into batches, preserving their order. */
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

    /** Stages a batch, and returns the announcements to append in the same order. All copies are durable on return. */
    public List<Announcement> stage(final List<Source> batch, final Listener listener) throws IOException
    {
        final List<PartDirectory.StagedFile> copies = new ArrayList<>();
        try
        {
            for (final Source source : batch)
            {
                copies.add(parts.copy(source.path(), source.name(), origin, (count) ->
                {
                    copiedBytes += count;
                    listener.onProgress(copiedFiles, copiedBytes);
                }));
                listener.onProgress(++copiedFiles, copiedBytes);
            }

            fsyncAll(copies);
            for (final PartDirectory.StagedFile stagedFile : copies)
            {
                stagedFile.renameToPart();
            }
        }
        catch (final IOException | RuntimeException ex)
        {
            CloseHelper.quietCloseAll(copies);
            throw ex;
        }

        parts.fsync();

        return copies.stream().map(PartDirectory.StagedFile::file).toList();
    }

    private void fsyncAll(final List<PartDirectory.StagedFile> copies) throws IOException
    {
        final List<Callable<Void>> fsyncs = copies.stream().<Callable<Void>>map((stagedFile) -> () ->
        {
            stagedFile.fsync();

            return null;
        }).toList();
        try
        {
            for (final Future<Void> fsyncAll : threads.invokeAll(fsyncs))
            {
                fsyncAll.get();
            }
        }
        catch (final ExecutionException ex)
        {
            throw new IOException("a copy in " + parts.path + " cannot be fsynced: " + ex.getCause(), ex);
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while fsyncing files");
        }
    }

    @Override
    public void close()
    {
        threads.shutdownNow();
    }
}
