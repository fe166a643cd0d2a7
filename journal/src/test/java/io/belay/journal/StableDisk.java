package io.belay.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import io.belay.journal.disk.Disk;
import io.belay.journal.disk.KernelDisk;
import io.belay.journal.disk.WriteThroughFile;

/**
 * The real disk, plus a model of what would survive a power cut: the fsynced pages, and the entries that each directory had at
 * its last fsync. A test can also make fsyncs fail.
 */
final class StableDisk implements Disk
{
    private static final int PAGE = 4096;

    private final KernelDisk kernel = new KernelDisk();
    private final Map<Object, Inode> inodes = new HashMap<>();
    private final Map<Path, Map<String, Object>> directories = new TreeMap<>();
    private final Set<Path> allocated = new HashSet<>();
    private final Map<Object, Path> contentsOnDevice = new HashMap<>();
    private Write inFlight;
    private boolean isFsyncFailing;
    private Runnable beforeFsync = () -> { };
    private long usableBytes = Long.MAX_VALUE;

    /** Sets whether every fsync fails. */
    void failFsyncs(final boolean isFailing)
    {
        isFsyncFailing = isFailing;
    }

    /** Sets a hook that runs before each fsync, on the calling thread. */
    void beforeFsync(final Runnable hook)
    {
        beforeFsync = hook;
    }

    /** Limits the free space that the file system reports. */
    void usableBytes(final long bytes)
    {
        usableBytes = bytes;
    }

    @Override
    public synchronized void fsyncRange(
        final Path file, final MappedByteBuffer map, final int offset, final int length) throws IOException
    {
        beginFsync();
        final Inode inode = inode(file);
        inode.length = Files.size(file);
        for (int page = offset / PAGE; page <= (offset + length - 1) / PAGE; page++)
        {
            final int begin = page * PAGE;
            final byte[] bytes = new byte[Math.min(PAGE, map.capacity() - begin)];
            map.duplicate().position(begin).get(bytes);
            inode.pages.put(page, bytes);
        }
    }

    @Override
    public synchronized void writeThrough(final WriteThroughFile file, final ByteBuffer bytes, final long offset)
        throws IOException
    {
        final byte[] copy = new byte[bytes.remaining()];
        bytes.duplicate().get(copy);
        inFlight = new Write(key(file.path()), copy, (int)offset);
        beginFsync();
        kernel.writeThrough(file, bytes, offset);
        inFlight = null;
        final Inode inode = inode(file.path());
        inode.length = Files.size(file.path());
        for (int at = 0; at < copy.length; at += PAGE)
        {
            inode.pages.put((int)(offset + at) / PAGE, Arrays.copyOfRange(copy, at, at + PAGE));
        }
    }

    @Override
    public synchronized void fsyncFile(final Path file, final FileChannel channel) throws IOException
    {
        beginFsync();
        final Inode inode = inode(file);
        inode.pages.clear();
        readPages(file, inode);
        inode.hasUnwrittenExtents = allocated.remove(file);
    }

    @Override
    public synchronized void fsyncDirectory(final Path directory) throws IOException
    {
        beginFsync();
        directories.put(directory.toAbsolutePath(), names(directory));
    }

    private void beginFsync() throws IOException
    {
        beforeFsync.run();
        if (isFsyncFailing)
        {
            throw new IOException("Input/output error, on command");
        }
    }

    @Override
    public void write(final Path file, final FileChannel channel, final ByteBuffer bytes, final long offset)
        throws IOException
    {
        kernel.write(file, channel, bytes, offset);
    }

    /** A hole reads like an unwritten extent, and behaves the same on every machine. */
    @Override
    public boolean allocate(final Path file, final long length)
    {
        allocated.add(file);

        return true;
    }

    @Override
    public boolean overwritesInPlace(final Path directory)
    {
        return true;
    }

    @Override
    public boolean isUnshared(final Path file)
    {
        return true;
    }

    @Override
    public int directBytes(final Path file)
    {
        return kernel.directBytes(file);
    }

    @Override
    public long usableBytes(final Path directory) throws IOException
    {
        return Math.min(usableBytes, kernel.usableBytes(directory));
    }

    /** Gives a file the content of another on the device, while the page cache keeps its present content. */
    void replaceOnDevice(final Path file, final Path content) throws IOException
    {
        readPages(content, inode(file));
        contentsOnDevice.put(key(file), content);
    }

    @Override
    public FileChannel openUncached(final Path file, final int directBytes) throws IOException
    {
        return kernel.openUncached(contentsOnDevice.getOrDefault(key(file), file), directBytes);
    }

    /** Treats the current contents of a directory as fsynced. */
    void assumeFsynced(final Path directory) throws IOException
    {
        try (Stream<Path> paths = Files.walk(directory))
        {
            for (final Path path : paths.toList())
            {
                if (Files.isDirectory(path))
                {
                    directories.put(path.toAbsolutePath(), names(path));
                }
                else
                {
                    readPages(path, inode(path));
                }
            }
        }
    }

    private static Map<String, Object> names(final Path directory) throws IOException
    {
        final Map<String, Object> names = new TreeMap<>();
        try (Stream<Path> paths = Files.list(directory))
        {
            for (final Path path : paths.toList())
            {
                names.put(path.getFileName().toString(), Files.isDirectory(path) ? path : key(path));
            }
        }

        return names;
    }

    private static Object key(final Path file) throws IOException
    {
        return Files.getAttribute(file, "unix:ino");
    }

    private Inode inode(final Path file) throws IOException
    {
        return inodes.computeIfAbsent(key(file), ino -> new Inode());
    }

    private static void readPages(final Path file, final Inode inode) throws IOException
    {
        final byte[] all = Files.readAllBytes(file);
        inode.length = all.length;
        for (int page = 0; page * PAGE < all.length; page++)
        {
            inode.pages.put(page, Arrays.copyOfRange(all, page * PAGE, Math.min(all.length, (page + 1) * PAGE)));
        }
    }

    /** Writes the image that a power cut would leave if only fsynced data had reached the disk. */
    synchronized void cut(final Path directory, final Path image) throws IOException
    {
        cut(directory, image, null, 0);
    }

    /**
     * Writes the image that a power cut would leave if the kernel had also written back some other pages and directory entries.
     *
     * @param random selects them, or null for none.
     * @param torn the share of those pages of which only some sectors were written.
     */
    synchronized void cut(final Path directory, final Path image, final Random random, final double torn)
        throws IOException
    {
        Files.createDirectories(image);
        final boolean areNamesWritten = null != random && random.nextBoolean();
        final Map<String, Object> names =
            areNamesWritten ? names(directory) : directories.getOrDefault(directory.toAbsolutePath(), Map.of());
        final Map<Object, Path> present = present(directory);
        for (final Map.Entry<String, Object> entry : names.entrySet())
        {
            final Path target = image.resolve(entry.getKey());
            final boolean isDeleted = !(entry.getValue() instanceof Path) && !present.containsKey(entry.getValue()) &&
                !Files.exists(directory.resolve(entry.getKey()));
            if (isDeleted && null != random && random.nextBoolean())
            {
                continue; // Deletions can reach the disk in any order.
            }

            if (entry.getValue() instanceof Path)
            {
                cut((Path)entry.getValue(), target, random, torn);
            }
            else
            {
                write(entry.getValue(), present.get(entry.getValue()), target, random, torn);
            }
        }
    }

    private static Map<Object, Path> present(final Path directory) throws IOException
    {
        final Map<Object, Path> present = new HashMap<>();
        try (Stream<Path> paths = Files.walk(directory.getParent()))
        {
            for (final Path path : paths.filter(Files::isRegularFile).toList())
            {
                present.put(key(path), path);
            }
        }

        return present;
    }

    private void write(
        final Object key, final Path now, final Path target, final Random random, final double torn)
        throws IOException
    {
        final Inode fsynced = inodes.getOrDefault(key, new Inode());
        final Inode current = new Inode();
        if (null != random && null != now)
        {
            readPages(now, current);
        }

        try (FileChannel channel = FileChannel.open(target, StandardOpenOption.CREATE, StandardOpenOption.WRITE))
        {
            for (final Map.Entry<Integer, byte[]> page : fsynced.pages.entrySet())
            {
                channel.write(ByteBuffer.wrap(page.getValue()), (long)page.getKey() * PAGE);
            }

            for (final Map.Entry<Integer, byte[]> page : current.pages.entrySet())
            {
                final byte[] old = fsynced.pages.get(page.getKey());
                if (!Arrays.equals(old, page.getValue()) && random.nextBoolean())
                {
                    channel.write(
                        ByteBuffer.wrap(tear(old, page.getValue(), random, torn)), (long)page.getKey() * PAGE);
                }
            }

            if (null != random && null != inFlight && inFlight.key.equals(key))
            {
                tearInFlight(channel, fsynced, random);
            }

            final long length = Math.max(fsynced.length, current.length);
            if (channel.size() < length)
            {
                channel.write(ByteBuffer.allocate(1), length - 1);
            }
        }
    }

    /**
     * Any sectors of a write that has not returned may be on the disk. In an unwritten extent the data is hidden until the
     * extent's conversion is durable, so whole pages are either complete or zeros.
     */
    private void tearInFlight(final FileChannel channel, final Inode inode, final Random random) throws IOException
    {
        final byte[] zeros = new byte[PAGE];
        boolean isOnDisk = false;
        for (int sector = 0; sector < inFlight.bytes.length; sector += 512)
        {
            final boolean isUnwritten = inode.hasUnwrittenExtents &&
                Arrays.equals(zeros, inode.pages.get((inFlight.offset + sector) / PAGE));
            isOnDisk = (isUnwritten && 0 != sector % PAGE) ? isOnDisk : random.nextBoolean();
            if (isOnDisk)
            {
                channel.write(ByteBuffer.wrap(inFlight.bytes, sector, 512), (long)inFlight.offset + sector);
            }
        }
    }

    private static byte[] tear(final byte[] old, final byte[] now, final Random random, final double torn)
    {
        if (random.nextDouble() >= torn)
        {
            return now;
        }

        final byte[] mixed = null == old ? new byte[now.length] : Arrays.copyOf(old, now.length);
        for (int sector = 0; sector < now.length; sector += 512)
        {
            if (random.nextBoolean())
            {
                System.arraycopy(now, sector, mixed, sector, Math.min(512, now.length - sector));
            }
        }

        return mixed;
    }

    private static final class Write
    {
        private final Object key;
        private final byte[] bytes;
        private final int offset;

        Write(final Object key, final byte[] bytes, final int offset)
        {
            this.key = key;
            this.bytes = bytes;
            this.offset = offset;
        }
    }

    private static final class Inode
    {
        private final Map<Integer, byte[]> pages = new TreeMap<>();
        private long length;
        private boolean hasUnwrittenExtents;
    }
}
