package io.belay.journal.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotException;
import io.belay.journal.disk.Disk;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * A snapshot file that is being written incrementally. Memory use is bounded, whatever the file's length.
 * <p>
 * The file is fsynced in small steps, because a journal's fsync on the same disk waits for each of them.
 */
public final class SnapshotFile implements AutoCloseable
{
    private static final int STAGE_BYTES = 64 << 10;
    private static final int FSYNC_INTERVAL_BYTES = 512 << 10;

    private final Path path;
    private final SnapshotConfig config;
    private final Disk disk;
    private final FileChannel channel;
    private final byte[] stage = new byte[STAGE_BYTES];
    private long length;
    private long fsyncedLength;
    private boolean isFsyncFailed;

    private SnapshotFile(final Path path, final SnapshotConfig config, final Disk disk, final FileChannel channel)
    {
        this.path = path;
        this.config = config;
        this.disk = disk;
        this.channel = channel;
    }

    /** Creates a file if there is free space for {@code length} bytes. The start of the file is skipped, to be written last. */
    public static SnapshotFile create(
        final Path path, final SnapshotConfig config, final Disk disk, final int reservedLength, final long length)
    {
        new SnapshotFile(path, config, disk, null).requireFreeSpace(length);
        final SnapshotFile file = open(path, config, disk, StandardOpenOption.CREATE_NEW);
        file.length = reservedLength;
        file.fsyncedLength = reservedLength;

        return file;
    }

    /** Opens a partial file left by an earlier transfer or process. */
    public static SnapshotFile resume(final Path path, final SnapshotConfig config, final Disk disk)
    {
        final SnapshotFile file = open(path, config, disk, StandardOpenOption.READ);
        try
        {
            file.length = file.channel.size();
        }
        catch (final IOException ex)
        {
            file.close();
            throw file.failed("has a size that cannot be read", ex);
        }

        return file;
    }

    private static SnapshotFile open(
        final Path path, final SnapshotConfig config, final Disk disk, final StandardOpenOption option)
    {
        try
        {
            return new SnapshotFile(path, config, disk, FileChannel.open(
                path, StandardOpenOption.READ, StandardOpenOption.WRITE, option));
        }
        catch (final IOException ex)
        {
            throw new SnapshotFile(path, config, disk, null).failed("cannot be opened", ex);
        }
    }

    Path path()
    {
        return path;
    }

    long length()
    {
        return length;
    }

    /** Returns whether an fsync has failed. Written data may then be lost even if a later fsync succeeds. */
    boolean isFsyncFailed()
    {
        return isFsyncFailed;
    }

    /** Throws if writing more bytes would use the free space that is reserved for the journal. */
    private void requireFreeSpace(final long moreBytes)
    {
        final long usableBytes;
        try
        {
            usableBytes = disk.usableBytes(config.directory());
        }
        catch (final IOException ex)
        {
            throw failed("is on a disk whose free space cannot be determined", ex);
        }

        if (usableBytes - config.reserveBytes() < moreBytes)
        {
            throw new SnapshotException(SnapshotException.Reason.FULL, "not enough free space for snapshot " + path + ": " +
                moreBytes + " more bytes are needed, " + usableBytes + " are free, and " + config.reserveBytes() +
                " of them are reserved for the journal. Free disk space, or keep fewer snapshots");
        }
    }

    void append(final DirectBuffer source, final int offset, final int count, final SnapshotDigest digest)
    {
        for (int done = 0; done < count;)
        {
            final int step = Math.min(STAGE_BYTES, count - done);
            source.getBytes(offset + done, stage, 0, step);
            writeAt(ByteBuffer.wrap(stage, 0, step), length);
            digest.update(ByteBuffer.wrap(stage, 0, step), length);
            length += step;
            done += step;
            if (length - fsyncedLength >= FSYNC_INTERVAL_BYTES)
            {
                requireFreeSpace(0);
                fsync();
            }
        }
    }

    void writeAt(final ByteBuffer bytes, final long offset)
    {
        try
        {
            disk.write(path, channel, bytes, offset);
        }
        catch (final IOException ex)
        {
            throw failed("cannot be written at offset " + offset, ex);
        }
    }

    /** Digests bytes that are already in the file. */
    void digest(final long fromOffset, final int count, final SnapshotDigest digest)
    {
        for (int done = 0; done < count;)
        {
            final ByteBuffer bytes = ByteBuffer.wrap(stage, 0, Math.min(STAGE_BYTES, count - done));
            read(channel, path, fromOffset + done, bytes);
            bytes.flip();
            digest.update(bytes, fromOffset + done);
            done += bytes.limit();
        }
    }

    byte[] read(final int count)
    {
        final ByteBuffer bytes = ByteBuffer.allocate(count);
        read(channel, path, 0, bytes);

        return bytes.array();
    }

    /** Fills the rest of a buffer from a file offset, and throws if the file is too short. */
    public static void read(final FileChannel channel, final Path path, final long fromOffset, final ByteBuffer target)
    {
        final int begin = target.position();
        try
        {
            while (target.hasRemaining())
            {
                final long at = fromOffset + target.position() - begin;
                if (channel.read(target, at) < 0)
                {
                    throw new SnapshotException(SnapshotException.Reason.DAMAGED,
                        "snapshot " + path + " ends at " + at + ": the file was truncated. Keep it until it has been replaced");
                }
            }
        }
        catch (final IOException ex)
        {
            throw new SnapshotException(SnapshotException.Reason.FAILED, "snapshot " + path +
                " cannot be read at offset " + fromOffset + ": check the disk", ex);
        }
    }

    void fsync()
    {
        if (isFsyncFailed)
        {
            throw new SnapshotException(SnapshotException.Reason.FAILED, "snapshot " + path +
                " may have lost data in a failed fsync; it must be written again to a new file");
        }

        try
        {
            disk.fsyncFile(path, channel);
            fsyncedLength = length;
        }
        catch (final IOException ex)
        {
            isFsyncFailed = true;
            throw failed("cannot be fsynced", ex);
        }
    }

    void delete()
    {
        close();
        try
        {
            Files.deleteIfExists(path);
        }
        catch (final IOException ex)
        {
            throw failed("cannot be deleted", ex);
        }
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(channel);
    }

    private boolean isFull()
    {
        try
        {
            return disk.usableBytes(config.directory()) < STAGE_BYTES;
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    private SnapshotException failed(final String what, final IOException cause)
    {
        final boolean isFull = isFull();

        return new SnapshotException(
            isFull ? SnapshotException.Reason.FULL : SnapshotException.Reason.FAILED,
            "snapshot " + path + ' ' + what + (isFull ? ": the disk is full. Free disk space" : ": " + cause.getMessage()),
            cause);
    }
}
