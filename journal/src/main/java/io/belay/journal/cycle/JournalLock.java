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
import io.belay.support.lock.LifeLocks;
import org.agrona.CloseHelper;

/**
 * An exclusive file lock that allows only one writer per journal. The lock file contains the pid of the process that holds the
 * lock, or held it last.
 */
public final class JournalLock implements AutoCloseable
{
    /** How long to retry the lock. A process that tests whether the lock is held takes a shared lock for a moment. */
    private static final long LOOK_NS_MAX = TimeUnit.MILLISECONDS.toNanos(100);
    private static final LifeLocks LOCKS = new LifeLocks();
    /**
     * The journals that this process has reserved with {@link #keep}. The value is the lock while no writer owns it, else null.
     */
    private static final Map<Path, LifeLocks.Held> KEPT = new HashMap<>();

    private final Path directory;
    private LifeLocks.Held held;

    private JournalLock(final Path directory, final LifeLocks.Held held)
    {
        this.directory = directory;
        this.held = held;
    }

    public static JournalLock acquire(final Path directory) throws IOException
    {
        final Path path = fileIn(directory);
        final LifeLocks.Held kept;
        synchronized (KEPT)
        {
            kept = KEPT.replace(directory, null);
        }

        if (null != kept && kept.isAt(path))
        {
            return new JournalLock(directory, kept);
        }

        CloseHelper.close(kept);

        return new JournalLock(directory, take(directory, path));
    }

    /**
     * Makes this process retain a journal's lock after a writer is closed, so that no other process can take it before the next
     * writer opens.
     *
     * @return a handle that ends the reservation when closed.
     */
    public static AutoCloseable keep(final Path directory)
    {
        synchronized (KEPT)
        {
            KEPT.putIfAbsent(directory, null);
        }

        return () ->
        {
            synchronized (KEPT)
            {
                CloseHelper.close(KEPT.remove(directory));
            }
        };
    }

    @Override
    public void close()
    {
        synchronized (KEPT)
        {
            if (null != held)
            {
                CloseHelper.close(KEPT.containsKey(directory) ? KEPT.put(directory, held) : held);
                held = null;
            }
        }
    }

    private static LifeLocks.Held take(final Path directory, final Path path) throws IOException
    {
        final LifeLocks.Held lock = LOCKS.isHeld(path) ? null : LOCKS.tryHold(path, LOOK_NS_MAX);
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
        return LOCKS.isHeld(fileIn(directory));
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
        final String pid = LOCKS.textIn(path);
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
