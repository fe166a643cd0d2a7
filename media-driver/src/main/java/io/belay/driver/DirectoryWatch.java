package io.belay.driver;

import io.belay.support.lock.LivenessLocks;
import io.belay.support.process.ShutdownHook;
import io.belay.support.thread.Daemons;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Checks once a second that the directory of a running driver still exists. It can be deleted externally: systemd removes all of
 * a user's files in {@code /dev/shm} when the user logs out. The driver and its existing clients would then keep running, but no
 * new client could connect.
 */
final class DirectoryWatch implements AutoCloseable
{
    private static final long POLL_INTERVAL_MS = 1_000;

    private final ShutdownHook shutdownHook;
    private final Path cnc;
    private final Object fileKey;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Creates a watch on the directory of a driver that has just been started. */
    DirectoryWatch(final Path directory)
    {
        shutdownHook = new ShutdownHook("belay-driver-end", () -> deleteAfterShutdownHooks(directory));
        cnc = directory.resolve("cnc.dat");
        fileKey = fileKey();
    }

    /** Starts a thread that calls the listener once when the directory has been deleted or replaced. */
    void onDeleted(final Runnable listener)
    {
        Daemons.create("belay-driver-directory", () -> watch(listener)).start();
    }

    private void watch(final Runnable listener) throws InterruptedException
    {
        while (!closed.await(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS))
        {
            if (!isIntact())
            {
                listener.run();

                return;
            }
        }
    }

    /** Arranges for the directory to be deleted at process exit, in case the program does not close the driver. */
    void deleteOnProcessExit()
    {
        shutdownHook.tryRegister();
    }

    /**
     * Uses {@code deleteOnExit}, which takes effect after all shutdown hooks, because the program's hooks may need the driver.
     */
    private static void deleteAfterShutdownHooks(final Path directory)
    {
        try (Stream<Path> files = Files.walk(directory))
        {
            files.forEach((file) -> file.toFile().deleteOnExit()); // Deleted in reverse order, so directories go last.
        }
        catch (final IOException | UncheckedIOException ignore)
        {
            // The next program that launches such a driver deletes the directory.
        }
    }

    /** Returns whether the directory still belongs to this driver. Another driver may have started at the same path. */
    boolean isIntact()
    {
        return Objects.equals(fileKey, fileKey());
    }

    /** Returns an identity that distinguishes the CnC file from a later file of the same name, or null if it does not exist. */
    private Object fileKey()
    {
        try
        {
            return LivenessLocks.fileKey(cnc);
        }
        catch (final IOException ex)
        {
            return fileKey; // An I/O error is no evidence that the file was deleted.
        }
    }

    @Override
    public void close()
    {
        closed.countDown();
        shutdownHook.close();
    }
}
