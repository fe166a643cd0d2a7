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
 * Files that processes hold locked for as long as they live. The system frees a lock when its process dies, whatever it dies of,
 * and shows it through the borders of containers: so a death is plain to see at once, and a life whatever the clocks say.
 * <p>
 * <b>The system also frees a lock when its process closes any other descriptor of the file,</b> and Java forgets a lock that
 * nobody refers to. So nobody else may open such a file, and it is closed here only while nothing in this process has the lock.
 * <p>
 * A process has one of these for each kind of file. Threads wait here for each other, and so for the disk of that kind.
 */
public final class LifeLocks
{
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(1);

    /** What this process has open, by file rather than by path, for several paths may lead to one file. */
    private final Map<Object, Held> open = new HashMap<>();
    private final Consumer<Path> onCreated;

    /** For files that keep the mode and group they are created with. */
    public LifeLocks()
    {
        this((path) -> { });
    }

    /**
     * @param onCreated called for each new file before it is locked, so it may open the file.
     */
    public LifeLocks(final Consumer<Path> onCreated)
    {
        this.onCreated = onCreated;
    }

    /** A file that this process has locked. */
    public final class Held implements AutoCloseable
    {
        private final Object file;
        private final FileChannel channel;
        /** Null where another copy of these classes, in this process, has it. */
        private FileLock lock;

        private Held(final Object file, final FileChannel channel)
        {
            this.file = file;
            this.channel = channel;
        }

        /** For what is written into the file. */
        public FileChannel channel()
        {
            return channel;
        }

        /** Whether a path still leads to it. */
        public boolean isAt(final Path path) throws IOException
        {
            return file.equals(fileAt(path));
        }

        @Override
        public void close()
        {
            synchronized (LifeLocks.this)
            {
                if (open.remove(file, this))
                {
                    CloseHelper.quietClose(channel);
                }
            }
        }
    }

    /**
     * Takes a file.
     *
     * @param path of the file; made when it is not there.
     * @return null when a living process has it, this one included, or looks at it in this moment.
     * @throws IOException when it cannot be opened.
     */
    public synchronized Held tryHold(final Path path) throws IOException
    {
        final Object existing = fileAt(path);
        if (open.containsKey(existing) && isHeld(path))
        {
            return null;
        }

        final FileChannel channel =
            FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
        if (null == existing)
        {
            onCreated.accept(path);
        }

        final Object file = Objects.requireNonNullElse(fileAt(path), channel);
        final Held held = lock(file, channel, false);
        if (null != held && !held.isAt(path))
        {
            held.close(); // Who had it before has deleted it.

            return null;
        }

        return held;
    }

    /**
     * As above, and tries again while others have it.
     *
     * @param path   as above.
     * @param waitNs for so long at the most.
     * @return as above.
     * @throws IOException as above.
     */
    public Held tryHold(final Path path, final long waitNs) throws IOException
    {
        final long startNs = System.nanoTime();
        Held held = tryHold(path);
        while (null == held && System.nanoTime() - startNs < waitNs)
        {
            LockSupport.parkNanos(RETRY_NS);
            held = tryHold(path);
        }

        return held;
    }

    /**
     * Looks at a file, which who has it does not notice.
     *
     * @param path of the file.
     * @return whether a living process has it, this one included; false when there is no such file.
     * @throws IOException when that cannot be seen, as where this user may not read the file.
     */
    public synchronized boolean isHeld(final Path path) throws IOException
    {
        final Object file = fileAt(path);
        final Held known = open.get(file);
        if (null == file || (null != known && null != known.lock))
        {
            return null != file;
        }

        try
        {
            final Held share = lock(
                file, null == known ? FileChannel.open(path, StandardOpenOption.READ) : known.channel, true);
            CloseHelper.close(share);

            return null == share;
        }
        catch (final NoSuchFileException ex)
        {
            return false; // It has just been deleted.
        }
    }

    /** Null when another one has it. */
    private Held lock(final Object file, final FileChannel channel, final boolean isShared) throws IOException
    {
        final Held held = new Held(file, channel);
        open.put(file, held);
        try
        {
            held.lock = channel.tryLock(0, Long.MAX_VALUE, isShared);
        }
        catch (final OverlappingFileLockException ex)
        {
            return null; // Another copy of these classes has it, and would lose it if this were closed.
        }
        catch (final IOException ex)
        {
            held.close();
            throw ex;
        }

        if (null == held.lock)
        {
            held.close();

            return null;
        }

        return held;
    }

    /**
     * Reads a file that others may have.
     *
     * @param path of the file.
     * @return what stands in it; null when this process has it, and would lose it by reading.
     * @throws IOException when it cannot be read.
     */
    public synchronized String textIn(final Path path) throws IOException
    {
        return open.containsKey(fileAt(path)) ? null : Files.readString(path, StandardCharsets.US_ASCII);
    }

    /**
     * @param path of a file.
     * @return what tells it from all others, whatever their paths; null when there is none.
     * @throws IOException when that cannot be seen.
     */
    public static Object fileAt(final Path path) throws IOException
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
