package io.belay.journal.cycle;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.journal.JournalInUseException;
import io.belay.journal.disk.RegularFile;
import io.belay.support.lock.LivenessLocks;
import org.agrona.CloseHelper;

/**
 * An exclusive file lock that allows only one writer per journal. The lock file contains the pid of the process that holds the
 * lock, or held it last.
 */
public final class JournalLock implements AutoCloseable
{
    /** How long to retry the lock. A process that tests whether the lock is held takes a shared lock for a moment. */
    private static final long LOCK_RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final LivenessLocks LOCKS = new LivenessLocks();
    /**
     * The journals that this process has reserved with {@link #reserve}. The value is the lock while no writer owns it, else
     * null.
     */
    private static final Map<Path, LivenessLocks.LockedFile> RESERVED = new HashMap<>();

    private final Path directory;
    private LivenessLocks.LockedFile lockedFile;

    private JournalLock(final Path directory, final LivenessLocks.LockedFile lockedFile)
    {
        this.directory = directory;
        this.lockedFile = lockedFile;
    }

    public static JournalLock acquire(final Path directory) throws IOException
    {
        final Path path = fileIn(directory);
        final LivenessLocks.LockedFile reserved;
        synchronized (RESERVED)
        {
            reserved = RESERVED.replace(directory, null);
        }

        if (null != reserved && reserved.isAt(path))
        {
            return new JournalLock(directory, reserved);
        }

        CloseHelper.close(reserved);

        return new JournalLock(directory, take(directory, path));
    }

    /**
     * Makes this process retain a journal's lock after a writer is closed, so that no other process can take it before the next
     * writer opens.
     *
     * @return a handle that ends the reservation when closed.
     */
    public static AutoCloseable reserve(final Path directory)
    {
        synchronized (RESERVED)
        {
            RESERVED.putIfAbsent(directory, null);
        }

        return () ->
        {
            synchronized (RESERVED)
            {
                CloseHelper.close(RESERVED.remove(directory));
            }
        };
    }

    @Override
    public void close()
    {
        synchronized (RESERVED)
        {
            if (null != lockedFile)
            {
                CloseHelper.close(RESERVED.containsKey(directory) ? RESERVED.put(directory, lockedFile) : lockedFile);
                lockedFile = null;
            }
        }
    }

    private static LivenessLocks.LockedFile take(final Path directory, final Path path) throws IOException
    {
        final LivenessLocks.LockedFile lock = LOCKS.isLocked(path) ? null : LOCKS.tryLock(path, LOCK_RETRY_NS);
        if (null == lock)
        {
            final long pid = pidIn(path);
            throw new JournalInUseException("journal " + directory + " is in use by process " +
                (0 == pid ? "(not known yet)" : pid) + "; stop that process, or configure a different directory for this one");
        }

        try
        {
            lock.channel().truncate(0);
            lock.channel().write(ByteBuffer.wrap(
                Long.toString(ProcessHandle.current().pid()).getBytes(StandardCharsets.US_ASCII)), 0);

            return lock;
        }
        catch (final IOException ex)
        {
            lock.close();
            throw ex;
        }
    }

    /**
     * Returns whether a running process, including this one, has a journal open. The check does not affect that process.
     *
     * @throws IOException if the lock cannot be tested, for example because this user may not read the file.
     */
    public static boolean isHeld(final Path directory) throws IOException
    {
        return LOCKS.isLocked(fileIn(directory));
    }

    /**
     * Returns the pid of the running process that has a journal open. The pid is from that process's own pid namespace, so in
     * another container it may identify a different process.
     *
     * @return the pid; 0 if the process has not written it yet; -1 if no process has the journal open.
     */
    public static long holder(final Path directory) throws IOException
    {
        return isHeld(directory) ? pidIn(fileIn(directory)) : -1;
    }

    private static Path fileIn(final Path directory) throws IOException
    {
        final Path path = directory.resolve(JournalPaths.LOCK);
        if (Files.exists(path))
        {
            RegularFile.require(path);
        }

        return path;
    }

    private static long pidIn(final Path path) throws IOException
    {
        final String pid = LOCKS.readText(path);
        try
        {
            return null == pid ? ProcessHandle.current().pid() : Long.parseLong(pid.strip());
        }
        catch (final NumberFormatException ex)
        {
            return 0;
        }
    }
}
