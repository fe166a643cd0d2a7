package io.belay.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.belay.support.lock.LivenessLocks;

/**
 * The file lock that a Belay driver holds while it runs, by which other processes detect that it was killed. Instances are not
 * thread-safe.
 */
public final class DriverLivenessLock
{
    /** The state of the lock in a driver's directory. */
    public enum State
    {
        /** The lock is held, so the driver is running. */
        HELD,
        /** The lock file exists but is not locked, so the driver is dead. */
        RELEASED,
        /** There is no lock file, so nothing is known. Drivers other than Belay's do not create one. */
        NONE
    }

    private static final String FILE_NAME = "life.lock";
    /** How long to wait for the lock. A process that probes it briefly holds it in shared mode. */
    private static final long ACQUIRE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final LivenessLocks LOCKS = new LivenessLocks();

    private final Path directory;
    private Object lock;

    /** The result of one probe. The file's identity distinguishes drivers, because each creates a new lock file. */
    private record Probe(State state, Object file)
    {
        static final Probe NOTHING = new Probe(State.NONE, null);
    }

    DriverLivenessLock(final Path directory)
    {
        this.directory = directory;
    }

    /**
     * Acquires the lock for a driver that this process has just started.
     *
     * @param directory the driver's directory.
     * @return the lock, which must be closed after the driver has stopped.
     */
    public static LivenessLocks.LockedFile acquire(final Path directory)
    {
        final Path path = directory.resolve(FILE_NAME);
        try
        {
            final LivenessLocks.LockedFile lock = LOCKS.tryLock(path, ACQUIRE_TIMEOUT_NS);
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
    public static State stateIn(final Path directory) throws IOException
    {
        return probe(directory).state();
    }

    private static Probe probe(final Path directory) throws IOException
    {
        final Path path = directory.resolve(FILE_NAME);
        final Object file = LivenessLocks.fileKey(path);
        final State state = LOCKS.isLocked(path) ? State.HELD : State.RELEASED;
        final boolean isSame = null != file && file.equals(LivenessLocks.fileKey(path)); // Otherwise a new driver is starting.

        return isSame ? new Probe(state, file) : Probe.NOTHING;
    }

    /** Returns whether the directory's last driver is dead. A driver that is still starting briefly looks the same. */
    boolean isReleased()
    {
        return State.RELEASED == probe().state();
    }

    /**
     * Returns whether the driver that was first observed holding the lock is dead. Returns false until a holder has been
     * observed, because other drivers never take the lock, and Belay's take it shortly after they start.
     */
    boolean hasHolderDied()
    {
        final Probe probe = probe();
        final boolean isHeld = State.HELD == probe.state();
        if (null == lock)
        {
            lock = isHeld ? probe.file() : null;

            return false;
        }

        return State.RELEASED == probe.state() || (isHeld && !lock.equals(probe.file())); // A new driver may hold it.
    }

    private Probe probe()
    {
        try
        {
            return probe(directory);
        }
        catch (final IOException ex)
        {
            return Probe.NOTHING;
        }
    }
}
