package io.belay.node.status;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;

import io.belay.journal.ReadPermission;
import io.belay.node.ConfigException;
import io.belay.support.file.DurableFiles;
import org.agrona.IoUtil;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A memory-mapped file that describes a node to other processes: its identity, the location of its counters, its last activity
 * and its distinct errors.
 * <pre>
 *   0         4          8      16         24           32       36              40         48            4088         4096
 *  +---------+----------+------+----------+------------+--------+---------------+----------+-------------+------------+---------
 *  | version | reserved | pid  | start ms | activity ms| node id| length of the | instance | text: node  | activity ns| distinct
 *  |         |          |      |          |            |        | text          |          | \n aeron dir|            | errors
 *  +---------+----------+------+----------+------------+--------+---------------+----------+-------------+------------+---------
 * </pre>
 * All values are little-endian. The activity time is stored twice: by the wall clock for display, and by the machine's monotonic
 * clock, which clock adjustments do not affect. Earlier versions leave the monotonic time at 0. The file is not a lock: the
 * journal lock excludes a second node, and shows whether the first is alive.
 */
public final class NodeMarkFile implements AutoCloseable
{
    /** The name of the file in the node directory. */
    public static final String FILE_NAME = "node.mark";

    private static final int VERSION = 2;
    private static final int PID_OFFSET = 8;
    private static final int START_OFFSET = 16;
    private static final int ACTIVITY_OFFSET = 24;
    private static final int NODE_ID_OFFSET = 32;
    private static final int TEXT_LENGTH_OFFSET = 36;
    private static final int INSTANCE_OFFSET = 40;
    private static final int TEXT_OFFSET = 48;
    private static final int ACTIVITY_NS_OFFSET = 4088;
    private static final int ERRORS_OFFSET = 4096;
    private static final int ERRORS_LENGTH = 1 << 20;

    private final MappedByteBuffer mapping;
    private final UnsafeBuffer buffer;

    private NodeMarkFile(final MappedByteBuffer mapping)
    {
        this.mapping = mapping;
        mapping.order(LITTLE_ENDIAN);
        buffer = new UnsafeBuffer(mapping);
    }

    public static NodeMarkFile create(
        final Path directory,
        final int nodeId,
        final String nodeName,
        final long instance,
        final String aeronDirectory,
        final long nowMs)
    {
        final Path unfinished = directory.resolve(FILE_NAME + ".new");
        final NodeMarkFile mark = new NodeMarkFile(StatusFileMapper.create(unfinished.toFile(), ERRORS_OFFSET + ERRORS_LENGTH));
        final byte[] text = (nodeName + "\n" + aeronDirectory).getBytes(UTF_8);
        mark.buffer.putLong(PID_OFFSET, ProcessHandle.current().pid(), LITTLE_ENDIAN);
        mark.buffer.putLong(START_OFFSET, nowMs, LITTLE_ENDIAN);
        mark.touch(nowMs);
        mark.buffer.putInt(NODE_ID_OFFSET, nodeId, LITTLE_ENDIAN);
        mark.buffer.putLong(INSTANCE_OFFSET, instance, LITTLE_ENDIAN);
        mark.buffer.putInt(TEXT_LENGTH_OFFSET, text.length, LITTLE_ENDIAN);
        mark.buffer.putBytes(TEXT_OFFSET, text);
        mark.buffer.putIntRelease(0, VERSION);
        try
        {
            DurableFiles.fsync(unfinished); // After a power cut, the file must still say whose data this is.
            Files.move(unfinished, directory.resolve(FILE_NAME), StandardCopyOption.ATOMIC_MOVE);
        }
        catch (final IOException ex)
        {
            mark.close();
            throw new UncheckedIOException(ex);
        }

        return mark;
    }

    /**
     * Opens a node's mark file for reading. The node may be running in another process.
     *
     * @param directory the node directory.
     * @return the mark file, which the caller must close.
     * @throws ConfigException if the file does not exist, or has an unsupported version.
     */
    public static NodeMarkFile open(final Path directory)
    {
        final File file = directory.resolve(FILE_NAME).toFile();
        ReadPermission.require(file.toPath());
        if (!file.exists())
        {
            throw new ConfigException("no node has run in " + directory + ": there is no " + FILE_NAME);
        }

        final NodeMarkFile mark = new NodeMarkFile(IoUtil.mapExistingFile(file, FileChannel.MapMode.READ_ONLY, FILE_NAME));
        final int version = mark.mapping.capacity() < ERRORS_OFFSET ? 0 : mark.buffer.getIntVolatile(0);
        if (VERSION != version)
        {
            mark.close();
            throw new ConfigException(file + " has version " + version + "; this build reads version " + VERSION);
        }

        return mark;
    }

    /** Returns the instance that last wrote the mark file, or 0 if the file is missing or has an unsupported version. */
    public static long instanceIn(final Path directory)
    {
        try (NodeMarkFile mark = open(directory))
        {
            return mark.instance();
        }
        catch (final ConfigException ex)
        {
            return 0; // This is the first start in this directory, or the first with this file version.
        }
    }

    public void touch(final long nowMs)
    {
        touch(nowMs, System.nanoTime());
    }

    /**
     * Marks the node as closed by resetting its activity time. If this process reopens the journal, the node appears as starting.
     */
    public void markClosed()
    {
        touch(startMs());
    }

    /** Records when the node was last active, by the wall clock and by the monotonic clock. */
    public void touch(final long atMs, final long atNs)
    {
        buffer.putLongRelease(ACTIVITY_OFFSET, atMs);
        buffer.putLongRelease(ACTIVITY_NS_OFFSET, atNs);
    }

    /**
     * Returns the process id of the node.
     */
    public long pid()
    {
        return buffer.getLong(PID_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Returns when the least recently active agent last ran, in Unix milliseconds. For a healthy node, this is about 100 ms ago.
     */
    public long activityMs()
    {
        return buffer.getLongVolatile(ACTIVITY_OFFSET);
    }

    /**
     * Returns the milliseconds since the least recently active agent last ran.
     */
    public long silentMs()
    {
        final long atNs = buffer.getLongVolatile(ACTIVITY_NS_OFFSET);

        return 0 == atNs ?
            System.currentTimeMillis() - activityMs() : TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - atNs);
    }

    /**
     * Returns the start time of the node, in Unix milliseconds.
     */
    public long startMs()
    {
        return buffer.getLong(START_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Returns the id of the node.
     */
    public int nodeId()
    {
        return buffer.getInt(NODE_ID_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Returns the random id of this run of the node, which is also in the keys of its counters.
     */
    public long instance()
    {
        return buffer.getLong(INSTANCE_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Returns the name of the node.
     */
    public String nodeName()
    {
        return text()[0];
    }

    /**
     * Returns the directory of the media driver that has the node's counters.
     */
    public String aeronDirectory()
    {
        return text()[1];
    }

    private String[] text()
    {
        final byte[] text = new byte[Math.min(buffer.getInt(TEXT_LENGTH_OFFSET, LITTLE_ENDIAN), ERRORS_OFFSET -
            TEXT_OFFSET)];
        buffer.getBytes(TEXT_OFFSET, text);

        return (new String(text, UTF_8) + "\n").split("\n", 3);
    }

    /**
     * Returns the buffer of the node's Agrona {@code DistinctErrorLog}.
     */
    public AtomicBuffer errors()
    {
        return new UnsafeBuffer(mapping, ERRORS_OFFSET, ERRORS_LENGTH);
    }

    @Override
    public void close()
    {
        IoUtil.unmap(mapping);
    }
}
