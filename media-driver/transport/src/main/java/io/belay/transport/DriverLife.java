package io.belay.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.belay.support.lock.LifeLocks;

/**
 * Tells by its lock that a driver was killed. Of one thread at a time.
 */
public final class DriverLife
{
    /** What the lock says of the driver in a directory. */
    public enum Sign
    {
        /** It lives. */
        HELD,
        /** It is dead. */
        LEFT,
        /** Nothing: a driver that others started holds none. */
        NONE
    }

    private static final String NAME = "life.lock";
    /** Who looks at a lock has a share of it for a moment. */
    private static final long LOOK_NS_MAX = TimeUnit.SECONDS.toNanos(10);
    private static final LifeLocks LOCKS = new LifeLocks();

    private final Path directory;
    private Object lock;

    /** One look at a lock; each driver makes a file of its own. */
    private record Look(Sign sign, Object file)
    {
        static final Look NOTHING = new Look(Sign.NONE, null);
    }

    DriverLife(final Path directory)
    {
        this.directory = directory;
    }

    /**
     * Takes the lock for a driver that this process has just started.
     *
     * @param directory of the driver.
     * @return the lock, to be closed when the driver has ended.
     */
    public static LifeLocks.Held hold(final Path directory)
    {
        final Path path = directory.resolve(NAME);
        try
        {
            final LifeLocks.Held lock = LOCKS.tryHold(path, LOOK_NS_MAX);
            if (null == lock)
            {
                throw new IOException("another driver has it");
            }

            return lock;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("cannot lock " + path, ex);
        }
    }

    /**
     * Looks at the lock in a directory, which a living holder does not notice.
     *
     * @param directory of a driver.
     * @return what it says.
     * @throws IOException when it cannot be seen.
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
        final boolean isSame = null != file && file.equals(LifeLocks.fileAt(path)); // Else the next driver has just come.

        return isSame ? new Look(sign, file) : Look.NOTHING;
    }

    /** Whether the last driver of the directory is dead; one that is just starting looks the same for a moment. */
    boolean isLeft()
    {
        return Sign.LEFT == look().sign();
    }

    /**
     * Whether the driver is dead that held the lock when this was first asked. Never so where nobody holds one, as drivers of
     * others do not; ours take it a moment after their start.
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

        return Sign.LEFT == look.sign() || (isHeld && !lock.equals(look.file())); // The next one may be there.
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
