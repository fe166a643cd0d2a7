package io.belay.driver;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.belay.support.lock.LifeLocks;

/**
 * Lets one process at a time look at a driver directory and start in it, so that of two drivers that find the same dead
 * one the second does not wipe what the first has made. A file beside the directory, gone when the launch is over.
 */
final class LaunchLock
{
    private static final long WAIT_NS_MAX = TimeUnit.SECONDS.toNanos(30);
    private static final int MARK_MAX = 1 << 30;
    private static final LifeLocks LOCKS = new LifeLocks();

    private LaunchLock()
    {
    }

    /** Wait for the lock and run the task. */
    static <T> T whileHeld(final Path directory, final Supplier<T> task)
    {
        final Path path = directory.resolveSibling(directory.getFileName() + ".launch");
        final LifeLocks.Held lock = acquire(directory, path);
        try
        {
            return task.get();
        }
        finally
        {
            release(path, lock);
        }
    }

    private static LifeLocks.Held acquire(final Path directory, final Path path)
    {
        final long deadlineNs = System.nanoTime() + WAIT_NS_MAX;
        try
        {
            Files.createDirectories(path.getParent());
            while (true)
            {
                final LifeLocks.Held lock = LOCKS.tryHold(path, deadlineNs - System.nanoTime());
                if (null == lock)
                {
                    throw new DriverRefusedException("another process has been starting a media driver in " + directory +
                        " for 30 s: see what holds it up ('fuser " + path + "' names it), or " + DriverDirectory.CHOOSE_ANOTHER);
                }

                if (isStill(path, lock.channel()))
                {
                    return lock;
                }

                lock.close();
            }
        }
        catch (final IOException ex)
        {
            throw new DriverRefusedException("cannot make " + path + ": " + ex.getMessage(), ex);
        }
    }

    private static void release(final Path path, final LifeLocks.Held lock)
    {
        try (lock)
        {
            Files.deleteIfExists(path);
        }
        catch (final IOException ex)
        {
            throw new DriverRefusedException("cannot remove " + path + ": " + ex.getMessage(), ex);
        }
    }

    /**
     * The one before us deletes the file when it is done: a lock on a deleted file keeps nobody out. So the file is given a
     * length that only it has, and the path is asked for it.
     */
    private static boolean isStill(final Path path, final FileChannel channel) throws IOException
    {
        final int mark = ThreadLocalRandom.current().nextInt(MARK_MAX);
        channel.truncate(0);
        channel.write(ByteBuffer.allocate(1), mark);
        try
        {
            return Files.size(path) == mark + 1L;
        }
        catch (final NoSuchFileException ex)
        {
            return false;
        }
    }
}
