package io.belay.journal.internal;

import java.io.IOException;
import java.nio.file.Path;

import io.belay.journal.cycle.JournalPaths;
import io.belay.journal.cycle.MarkerFile;
import io.belay.journal.disk.Disk;

/**
 * The directory and the disk of a journal.
 *
 * @param directBytes  the block size for direct I/O, or 0 if the file system has none.
 * @param reserveBytes the free space that a repair must leave for appends.
 */
record JournalStorage(JournalPaths paths, long journalId, Disk disk, int directBytes, long reserveBytes)
{
    /** Returns the file that shows that retention has deleted files, even if the retention marker is lost. */
    Path retentionUsed()
    {
        return paths.directory().resolve("retention-used");
    }

    boolean wasRetentionUsed() throws IOException
    {
        final MarkerFile marker = MarkerFile.read(retentionUsed());

        return null != marker && marker.first() == journalId;
    }

    void requireFreeSpace(final long bytes) throws IOException
    {
        if (disk.usableBytes(paths.directory()) - reserveBytes < bytes)
        {
            throw new IOException("the disk of " + paths.directory() + " is too full for the repair. Free disk space");
        }
    }
}
