package io.belay.bench.floor;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

import io.belay.bench.load.LoadException;
import org.agrona.CloseHelper;

/**
 * A series of files in which no record is overwritten. Like Belay's journal, it allocates the next file on another thread while
 * the current one is written.
 * <p>
 * One growing file would be slower: beyond four extents, ext4 writes one more metadata block for each fsync.
 */
final class AppendOnlyFiles implements RecordStore
{
    private final Path prefix;
    private final long fileBytes;
    private final List<PreparedFile> files = new ArrayList<>();
    private PreparedFile current;
    private CompletableFuture<PreparedFile> next;
    private boolean hasUnsyncedRecords;

    /**
     * Allocates the first file. Each file's path is the prefix followed by a dot and a number.
     */
    AppendOnlyFiles(final Path prefix, final long fileBytes)
    {
        this.prefix = prefix;
        this.fileBytes = fileBytes;
        start(allocate(0));
    }

    private PreparedFile allocate(final int number)
    {
        return PreparedFile.allocate(Path.of(prefix + "." + number), fileBytes);
    }

    private void start(final PreparedFile file)
    {
        current = file;
        files.add(file);
        final int number = files.size();
        next = CompletableFuture.supplyAsync(() -> allocate(number));
    }

    @Override
    public void append(final ByteBuffer records)
    {
        if (!current.hasSpaceFor(records.remaining()))
        {
            if (hasUnsyncedRecords)
            {
                sync();
            }

            start(awaitNext());
        }

        current.append(records);
        hasUnsyncedRecords = true;
    }

    private PreparedFile awaitNext()
    {
        try
        {
            return next.join();
        }
        catch (final CompletionException ex)
        {
            throw new LoadException(ex.getCause().getMessage(), ex);
        }
    }

    @Override
    public void sync()
    {
        current.sync();
        hasUnsyncedRecords = false;
    }

    @Override
    public void close()
    {
        files.add(next.exceptionally((ex) -> null).join());
        CloseHelper.closeAll(files);
    }
}
