package io.belay.journal.chronicle.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayDeque;
import java.util.Deque;

import io.belay.journal.disk.internal.ReusedFile;

/**
 * The files that retention has retired and that wait to be overwritten. None outlives the process: after a restore or a repair,
 * the journal might assign its sequences again. Not thread-safe.
 */
final class RetiredFiles
{
    static final String SUFFIX = ".retired";
    /** Covers the preamble and the start of the header record. */
    private static final int HEAD_BYTES = 3 * PoolDirectory.BLOCK;

    private final PoolDirectory directory;
    private final Deque<Retired> files = new ArrayDeque<>();

    private record Retired(Path path, int validBytes, long deadlineNs)
    {
    }

    RetiredFiles(final PoolDirectory directory)
    {
        this.directory = directory;
    }

    int count()
    {
        return files.size();
    }

    /** Takes a file out of the journal, unless it cannot be renamed. If this throws, the file is not kept. */
    void add(final Path file, final long validBytes, final long deadlineNs)
    {
        final Path path = directory.path.resolve(file.getFileName() + SUFFIX);
        try
        {
            if (file.toFile().renameTo(path.toFile()))
            {
                // Otherwise a power failure could leave the old name on a file without a header, which counts as a loss.
                directory.disk.fsyncDirectory(directory.path);
                // Loads the native code while no roll waits for it. The result is premature: the scrubber closes the file soon.
                directory.disk.isUnshared(path);
                files.add(new Retired(path, (int)validBytes, deadlineNs));
            }
        }
        catch (final IOException ex)
        {
            PoolDirectory.delete(path);
            throw new UncheckedIOException(ex);
        }
    }

    /** Prepares a file for the writer and renames it. Deletes those that cannot be reused, and returns false if none is left. */
    boolean moveTo(final Path target) throws IOException
    {
        while (!files.isEmpty())
        {
            final Retired file = files.remove();
            try
            {
                // The file has lost its old name, so no reader can open it after this check.
                if (directory.fileBytes == file.path.toFile().length() && Files.isWritable(file.path) &&
                    Files.isRegularFile(file.path, LinkOption.NOFOLLOW_LINKS) && directory.disk.isUnshared(file.path))
                {
                    reuse(file, target);

                    return true;
                }
            }
            finally
            {
                PoolDirectory.delete(file.path);
            }
        }

        return false;
    }

    private void reuse(final Retired file, final Path target) throws IOException
    {
        directory.writeZeros(file.path, 0, HEAD_BYTES);
        // The rest may be uninitialized, or have the records of an even older file, which would then never disappear.
        directory.writeZeros(file.path, file.validBytes & -PoolDirectory.BLOCK, directory.dataBytes);
        directory.complete(file.path, ReusedFile.mark());
        Files.move(file.path, target, StandardCopyOption.ATOMIC_MOVE);
    }

    void deleteExpired(final long nowNs)
    {
        while (!files.isEmpty() && nowNs - files.element().deadlineNs > 0 && PoolDirectory.delete(files.element().path))
        {
            files.remove();
        }
    }

    void deleteAll()
    {
        files.removeIf((file) -> PoolDirectory.delete(file.path));
    }
}
