package io.belay.journal.internal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

import io.belay.journal.ChronicleJournal;
import io.belay.journal.chronicle.internal.FileOrigin;
import io.belay.journal.chronicle.internal.FilePool;
import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.disk.internal.ReusedFile;
import io.belay.journal.internal.access.JournalParts;

/** A node's view of its journal's {@link FilePool}. The counts are of files started since the journal was opened. Thread-safe. */
public final class JournalPool
{
    public static final int FILES_MAX = FilePool.FILES_MAX;

    private final FilePool pool;

    public JournalPool(final ChronicleJournal journal)
    {
        pool = JournalParts.get(journal, FilePool.class);
    }

    /** Lets a journal reuse retired files and keep zero-filled ones, unless {@code filesMax} is 0 or its disk does not suit. */
    public static void enable(final ChronicleJournal journal, final int filesMax)
    {
        new JournalPool(journal).pool.enable(journal.directBytes() > 0 ? filesMax : 0);
    }

    /** Returns whether the newest file in a journal's directory has overwritten a retired one. Opens no other file. */
    public static boolean isNewestFileReused(final Path directory) throws IOException
    {
        final List<Path> files = new JournalPaths(directory).cycleFiles();
        try (FileChannel channel = files.isEmpty() ? null : FileChannel.open(files.get(files.size() - 1)))
        {
            return null != channel && ReusedFile.isMarked(channel);
        }
    }

    /** See {@link FilePool#guardReuse}. */
    public void guardReuse(final BooleanSupplier guard)
    {
        pool.guardReuse(guard);
    }

    public long reusedCount()
    {
        return pool.startedCount(FileOrigin.REUSED);
    }

    public long fromPoolCount()
    {
        return pool.startedCount(FileOrigin.POOL);
    }

    public long zeroFilledCount()
    {
        return pool.startedCount(FileOrigin.ZERO_FILLED);
    }

    public long allocatedCount()
    {
        return pool.startedCount(FileOrigin.ALLOCATED);
    }

    /** Returns the number of zero-filled files that are waiting in the pool. */
    public int size()
    {
        return pool.zeroedCount();
    }
}
