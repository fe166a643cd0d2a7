package io.belay.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.belay.support.lock.LifeLocks;

/**
 * The file lock that a Belay driver holds while it runs, by which other processes detect that it was killed. Instances are not
 * thread-safe.
 */
public final class DriverLife
{
    /** The state of the lock in a driver's directory. */
    public enum Sign
    {
        /** The lock is held, so the driver is running. */
        HELD,
        /** The lock file exists but is not locked, so the driver is dead. */
        LEFT,
        /** There is no lock file, so nothing is known. Drivers other than Belay's do not create one. */
        NONE
    }

    private static final String NAME = "life.lock";
    /** How long to wait for the lock. A process that probes it briefly holds it in shared mode. */
    private static final long LOOK_NS_MAX = TimeUnit.SECONDS.toNanos(10);
    private static final LifeLocks LOCKS = new LifeLocks();

    private final Path directory;
    private Object lock;

    /** The result of one probe. The file's identity distinguishes drivers, because each creates a new lock file. */
    private record Look(Sign sign, Object file)
    {
        static final Look NOTHING = new Look(Sign.NONE, null);
    }

    DriverLife(final Path directory)
    {
        this.directory = directory;
    }

    /**
     * Acquires the lock for a driver that this process has just started.
     *
     * @param directory the driver's directory.
     * @return the lock, which must be closed after the driver has stopped.
     */
    public static LifeLocks.Held hold(final Path directory)
    {
        final Path path = directory.resolve(NAME);
        try
        {
            final LifeLocks.Held lock = LOCKS.tryHold(path, LOOK_NS_MAX);
            if (null == lock)
            {
                throw new IOException("another driver holds the lock");
            }

            return lock;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("cannot lock " + path, ex);
        }
    }

    /**
     * Probes the lock in a directory, without affecting a process that holds it.
     *
     * @param directory the driver's directory.
     * @return the state of the lock.
     * @throws IOException if the state cannot be determined.
     */
    public static Sign in(final Path directory) throws IOException
    {
        return look(directory).sign();
    }

    private static Look look(final Path directory) throws IOException
    {
        final Path path = directory.resolve(NAME);
        final Object file = LifeLocks.fileAt(path);
        final Sign sign = LOCKS.isHeld(path) ? Sign.HELD : Sign.LEFT;
        final boolean isSame = null != file && file.equals(LifeLocks.fileAt(path)); // Otherwise a new driver is starting.

        return isSame ? new Look(sign, file) : Look.NOTHING;
    }

    /** Returns whether the directory's last driver is dead. A driver that is still starting briefly looks the same. */
    boolean isLeft()
    {
        return Sign.LEFT == look().sign();
    }

    /**
     * Returns whether the driver that was first observed holding the lock is dead. Returns false until a holder has been
     * observed, because other drivers never take the lock, and Belay's take it shortly after they start.
     */
    boolean isOver()
    {
        final Look look = look();
        final boolean isHeld = Sign.HELD == look.sign();
        if (null == lock)
        {
            lock = isHeld ? look.file() : null;

            return false;
        }

        return Sign.LEFT == look.sign() || (isHeld && !lock.equals(look.file())); // A new driver may hold it.
    }

    private Look look()
    {
        try
        {
            return look(directory);
        }
        catch (final IOException ex)
        {
            return Look.NOTHING;
        }
    }
}
