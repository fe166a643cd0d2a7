package io.belay.driver;

import io.belay.support.lock.LifeLocks;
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
 * Looks each second whether a running driver can still be found. Its directory may be deleted under it: systemd does that with
 * all that a user has in {@code /dev/shm} when that logs out. Then the driver and its clients go on, and no new client comes.
 */
final class DirectoryWatch implements AutoCloseable
{
    private static final long LOOK_INTERVAL_MS = 1_000;

    private final ShutdownHook atEnd;
    private final Path cnc;
    private final Object fileKey;
    private final CountDownLatch closed = new CountDownLatch(1);

    /** @param directory of a driver that has just been started. */
    DirectoryWatch(final Path directory)
    {
        atEnd = new ShutdownHook("belay-driver-end", () -> deleteAtLast(directory));
        cnc = directory.resolve("cnc.dat");
        fileKey = fileKey();
    }

    /** Tell once that it is gone, on a thread of this watch. */
    void onGone(final Runnable listener)
    {
        Daemons.create("belay-driver-directory", () -> watch(listener)).start();
    }

    private void watch(final Runnable listener) throws InterruptedException
    {
        while (!closed.await(LOOK_INTERVAL_MS, TimeUnit.MILLISECONDS))
        {
            if (!isThere())
            {
                listener.run();

                return;
            }
        }
    }

    /** Have what a program forgets to close deleted. */
    void deleteWhenProcessEnds()
    {
        atEnd.tryRegister();
    }

    /** The program's own hooks may need the driver, and end before files go that are to be deleted on exit. */
    private static void deleteAtLast(final Path directory)
    {
        try (Stream<Path> files = Files.walk(directory))
        {
            files.forEach((file) -> file.toFile().deleteOnExit()); // Folders after what is in them.
        }
        catch (final IOException | UncheckedIOException ignore)
        {
            // The next such program deletes it.
        }
    }

    /** Return if the directory is still that of this driver: another one may have begun in its place. */
    boolean isThere()
    {
        return Objects.equals(fileKey, fileKey());
    }

    /** What tells a file from a later one of the same name; null when there is none. */
    private Object fileKey()
    {
        try
        {
            return LifeLocks.fileAt(cnc);
        }
        catch (final IOException ex)
        {
            return fileKey; // It cannot be seen now, which says nothing.
        }
    }

    @Override
    public void close()
    {
        closed.countDown();
        atEnd.close();
    }
}
