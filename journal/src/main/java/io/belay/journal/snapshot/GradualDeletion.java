package io.belay.journal.snapshot;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import io.belay.journal.disk.Disk;
import io.belay.support.thread.Daemons;
import io.belay.support.thread.Interrupts;
import org.agrona.ErrorHandler;

/**
 * Deletes a large file at once, but frees its blocks in small steps on another thread. A file system that is mounted with
 * {@code discard} trims freed blocks before the next fsync returns, which would stall the journal for about a millisecond per
 * megabyte. If the process ends meanwhile, the operating system frees the rest.
 */
final class GradualDeletion
{
    private static final long STEP_BYTES = 1 << 20;
    private static final long PAUSE_MS = 10;
    private static final long LENGTH_MIN = 4 * STEP_BYTES;
    private static final int WAITING_FILES_MAX = 128;
    /** One thread for the process, because the deletion of markets may release thousands of files at once. */
    private static final Executor SHRINKER = new ThreadPoolExecutor(0, 1, PAUSE_MS, TimeUnit.MILLISECONDS,
        new ArrayBlockingQueue<>(WAITING_FILES_MAX), Daemons.factory("belay-snapshot-deletion"));

    private final Disk disk;
    private final long reserveBytes;
    private final ErrorHandler errorHandler;

    /** @param reserveBytes the free space that snapshots must leave to the journal. */
    GradualDeletion(final Disk disk, final long reserveBytes, final ErrorHandler errorHandler)
    {
        this.disk = disk;
        this.reserveBytes = reserveBytes;
        this.errorHandler = errorHandler;
    }

    /**
     * Deletes a file if it exists.
     *
     * @param temporary an unused name in the same directory, which no other process opens and which a restart deletes.
     */
    void delete(final Path file, final Path temporary) throws IOException
    {
        if (!isWorthwhile(file))
        {
            Files.deleteIfExists(file);
            return;
        }

        Files.move(file, temporary, StandardCopyOption.ATOMIC_MOVE);
        try
        {
            // Truncation would destroy the copy of a process that is reading the file, or of an operator who has linked it.
            if (disk.isUnshared(temporary))
            {
                // After a power failure, a truncated file must not have the name of a snapshot.
                disk.fsyncDirectory(temporary.getParent());
                shrinkLater(temporary, FileChannel.open(temporary, StandardOpenOption.WRITE));
            }
        }
        finally
        {
            Files.deleteIfExists(temporary);
        }
    }

    /** Where space is short, it is needed at once. */
    private boolean isWorthwhile(final Path file) throws IOException
    {
        final long length = file.toFile().length();

        return length >= LENGTH_MIN && disk.overwritesInPlace(file.getParent()) &&
            disk.usableBytes(file.getParent()) - reserveBytes >= 2 * length;
    }

    private void shrinkLater(final Path file, final FileChannel channel) throws IOException
    {
        try
        {
            SHRINKER.execute(() -> Interrupts.runUntilInterrupted(() -> shrink(file, channel)));
        }
        catch (final RejectedExecutionException ex)
        {
            channel.close(); // Too many files are waiting, so this one is freed at once.
        }
    }

    private void shrink(final Path file, final FileChannel channel) throws InterruptedException
    {
        try (channel)
        {
            for (long length = channel.size() - STEP_BYTES; length > 0; length -= STEP_BYTES)
            {
                channel.truncate(length);
                disk.fsyncFile(file, channel); // Otherwise the file system would trim the blocks of many steps together.
                TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
            }
        }
        catch (final IOException ex)
        {
            errorHandler.onError(new IOException("the deleted snapshot " + file + " cannot be truncated: check the disk", ex));
        }
    }
}
