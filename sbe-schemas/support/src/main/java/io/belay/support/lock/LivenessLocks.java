package io.belay.support.lock;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import org.agrona.CloseHelper;

/**
 * File locks that a process holds for its lifetime, to prove that it is alive. The operating system releases a lock when its
 * process dies for any reason, and locks are visible across containers. A death is therefore detected immediately, and liveness
 * does not depend on clocks.
 * <p>
 * <b>POSIX also releases a lock when the process closes any other descriptor of the same file,</b> and Java may release a lock
 * that is no longer referenced. Other code must therefore never open these files, and this class closes one only while nothing in
 * this process holds its lock.
 * <p>
 * Use one instance per process for each kind of file. The methods are synchronized and do I/O, so a slow disk blocks all threads
 * that use the same instance.
 */
public final class LivenessLocks
{
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** The files that this process has open, by file key, because several paths may refer to the same file. */
    private final Map<Object, LockedFile> open = new HashMap<>();
    private final Consumer<Path> onCreated;

    /** Creates an instance for files that keep their default mode and group. */
    public LivenessLocks()
    {
        this((path) -> { });
    }

    /**
     * @param onCreated called for each new file before it is locked, so the callback may safely open the file.
     */
    public LivenessLocks(final Consumer<Path> onCreated)
    {
        this.onCreated = onCreated;
    }

    /** A file that this process has locked. */
    public final class LockedFile implements AutoCloseable
    {
        private final Object file;
        private final FileChannel channel;
        /** Null if these classes were also loaded by another class loader, and that instance holds the lock. */
        private FileLock lock;

        private LockedFile(final Object file, final FileChannel channel)
        {
            this.file = file;
            this.channel = channel;
        }

        /** Returns the channel, which is the only safe way to access the file. */
        public FileChannel channel()
        {
            return channel;
        }

        /** Returns whether the path still refers to this file. */
        public boolean isAt(final Path path) throws IOException
        {
            return file.equals(fileKey(path));
        }

        @Override
        public void close()
        {
            synchronized (LivenessLocks.this)
            {
                if (open.remove(file, this))
                {
                    CloseHelper.quietClose(channel);
                }
            }
        }
    }

    /**
     * Tries to lock a file exclusively, without waiting.
     *
     * @param path the file, which is created if it does not exist.
     * @return the lock, or null if a live process, including this one, holds it or is probing it at this moment.
     * @throws IOException if the file cannot be opened.
     */
    public synchronized LockedFile tryLock(final Path path) throws IOException
    {
        final Object existing = fileKey(path);
        if (open.containsKey(existing) && isLocked(path))
        {
            return null;
        }

        final FileChannel channel =
            FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        if (null == existing)
        {
            onCreated.accept(path);
        }

        final Object file = Objects.requireNonNullElse(fileKey(path), channel);
        final LockedFile locked = lock(file, channel, false);
        if (null != locked && !locked.isAt(path))
        {
            locked.close(); // The previous holder has deleted the file.

            return null;
        }

        return locked;
    }

    /**
     * Tries to lock a file exclusively, and retries while it is locked.
     *
     * @param path   the file, which is created if it does not exist.
     * @param waitNs the maximum time to retry.
     * @return the lock, or null if the file is still locked after that time.
     * @throws IOException if the file cannot be opened.
     */
    public LockedFile tryLock(final Path path, final long waitNs) throws IOException
    {
        final long startNs = System.nanoTime();
        LockedFile locked = tryLock(path);
        while (null == locked && System.nanoTime() - startNs < waitNs)
        {
            LockSupport.parkNanos(RETRY_NS);
            locked = tryLock(path);
        }

        return locked;
    }

    /**
     * Probes whether a file is locked, without affecting the holder.
     *
     * @param path the file.
     * @return whether a live process, including this one, holds the lock; false if the file does not exist.
     * @throws IOException if that cannot be determined, for example without permission to read the file.
     */
    public synchronized boolean isLocked(final Path path) throws IOException
    {
        final Object file = fileKey(path);
        final LockedFile known = open.get(file);
        if (null == file || (null != known && null != known.lock))
        {
            return null != file;
        }

        try
        {
            final LockedFile share = lock(
                file, null == known ? FileChannel.open(path, StandardOpenOption.READ) : known.channel, true);
            CloseHelper.close(share);

            return null == share;
        }
        catch (final NoSuchFileException ex)
        {
            return false; // The file has just been deleted.
        }
    }

    /** Returns the lock, or null if the file is already locked. */
    private LockedFile lock(final Object file, final FileChannel channel, final boolean isShared) throws IOException
    {
        final LockedFile locked = new LockedFile(file, channel);
        open.put(file, locked);
        try
        {
            locked.lock = channel.tryLock(0, Long.MAX_VALUE, isShared);
        }
        catch (final OverlappingFileLockException ex)
        {
            return null; // Another class loader's instance holds the lock, and closing the channel would release it.
        }
        catch (final IOException ex)
        {
            locked.close();
            throw ex;
        }

        if (null == locked.lock)
        {
            locked.close();

            return null;
        }

        return locked;
    }

    /**
     * Reads a file that another process may have locked.
     *
     * @param path the file.
     * @return the content, or null if this process holds the lock, which reading would release.
     * @throws IOException if the file cannot be read.
     */
    public synchronized String readText(final Path path) throws IOException
    {
        return open.containsKey(fileKey(path)) ? null : Files.readString(path, StandardCharsets.US_ASCII);
    }

    /**
     * Returns the identity of a file, which is the same for all paths that refer to it.
     *
     * @param path the file.
     * @return the file key, or null if the file does not exist.
     * @throws IOException if the file's attributes cannot be read.
     */
    public static Object fileKey(final Path path) throws IOException
    {
        try
        {
            return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
        }
        catch (final NoSuchFileException ex)
        {
            return null;
        }
    }
}
