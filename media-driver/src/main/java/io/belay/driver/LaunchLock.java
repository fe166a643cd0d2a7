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

import io.belay.support.lock.LivenessLocks;

/**
 * Allows only one process at a time to inspect a driver directory and launch in it. Otherwise two drivers could both find the
 * same dead driver, and the second would delete the files of the first. The lock file is a sibling of the directory and is
 * deleted after the launch.
 */
final class LaunchLock
{
    private static final long WAIT_NS_MAX = TimeUnit.SECONDS.toNanos(30);
    private static final int RANDOM_LENGTH_MAX = 1 << 30;
    private static final LivenessLocks LOCKS = new LivenessLocks();

    private LaunchLock()
    {
    }

    /** Runs a task while holding the lock. Waits up to 30 seconds for the lock. */
    static <T> T whileHeld(final Path directory, final Supplier<T> task)
    {
        final Path path = directory.resolveSibling(directory.getFileName() + ".launch");
        final LivenessLocks.LockedFile lock = acquire(directory, path);
        try
        {
            return task.get();
        }
        finally
        {
            release(path, lock);
        }
    }

    private static LivenessLocks.LockedFile acquire(final Path directory, final Path path)
    {
        final long deadlineNs = System.nanoTime() + WAIT_NS_MAX;
        try
        {
            Files.createDirectories(path.getParent());
            while (true)
            {
                final LivenessLocks.LockedFile lock = LOCKS.tryLock(path, deadlineNs - System.nanoTime());
                if (null == lock)
                {
                    throw new DriverRefusedException("another process has been starting a media driver in " + directory +
                        " for 30 s: find out why it is blocked ('fuser " + path + "' shows its pid), or " +
                        DriverDirectory.CHOOSE_ANOTHER);
                }

                if (isSameFile(path, lock.channel()))
                {
                    return lock;
                }

                lock.close();
            }
        }
        catch (final IOException ex)
        {
            throw new DriverRefusedException("cannot create " + path + ": " + ex.getMessage(), ex);
        }
    }

    private static void release(final Path path, final LivenessLocks.LockedFile lock)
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
     * Returns whether the path still refers to the locked file. The previous holder deletes the file on release, and a lock on a
     * deleted file excludes nobody. The test gives the open file a random length, and compares it with the length at the path.
     */
    private static boolean isSameFile(final Path path, final FileChannel channel) throws IOException
    {
        final int lastOffset = ThreadLocalRandom.current().nextInt(RANDOM_LENGTH_MAX);
        channel.truncate(0);
        channel.write(ByteBuffer.allocate(1), lastOffset);
        try
        {
            return Files.size(path) == lastOffset + 1L;
        }
        catch (final NoSuchFileException ex)
        {
            return false;
        }
    }
}
