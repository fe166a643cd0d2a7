package io.belay.journal.cycle;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

import io.belay.journal.Sha256;
import io.belay.journal.disk.internal.ReusedFile;
import io.belay.support.thread.Interrupts;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A cycle file that is memory-mapped in full for reading. Allows random access, and shows the writes of other processes.
 * <p>
 * Accessing a mapped page beyond the end of a truncated file raises an asynchronous error (SIGBUS). The file's current length is
 * therefore checked before bytes are accessed, once for each {@link #LOOK_AHEAD} bytes.
 */
public final class MappedBytes implements CycleBytes
{
    private static final int LOOK_AHEAD = 64 * 1024;

    private final Path path;
    private final RandomAccessFile file;
    private final MappedByteBuffer map;
    private final UnsafeBuffer buffer;
    private final boolean isReused;

    private MappedBytes(final Path path, final RandomAccessFile file, final MappedByteBuffer map, final boolean isReused)
    {
        this.path = path;
        this.file = file;
        this.map = map;
        this.isReused = isReused;
        this.buffer = new UnsafeBuffer(map);
    }

    public static MappedBytes open(final Path path) throws IOException
    {
        return Interrupts.deferDuring(() -> map(path));
    }

    private static MappedBytes map(final Path path) throws IOException
    {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ))
        {
            final boolean isReused = ReusedFile.isMarked(channel);
            final long size = Math.min(channel.size(), Integer.MAX_VALUE);
            final MappedByteBuffer map = channel.map(FileChannel.MapMode.READ_ONLY, 0, size);

            return new MappedBytes(path, openForLength(path), map, isReused);
        }
    }

    /** Opens the file for length queries. A channel would be closed if its thread were interrupted, as in a reader's shutdown. */
    private static RandomAccessFile openForLength(final Path path) throws IOException
    {
        try
        {
            return new RandomAccessFile(path.toFile(), "r");
        }
        catch (final FileNotFoundException ex)
        {
            // The file was opened a moment ago, so it has been deleted or moved since.
            final NoSuchFileException missing = new NoSuchFileException(path.toString());
            missing.initCause(ex);
            throw missing;
        }
    }

    /** Returns whether this is a {@link ReusedFile}. */
    public boolean isReused()
    {
        return isReused;
    }

    @Override
    public int length()
    {
        return buffer.capacity();
    }

    @Override
    public long presentLength()
    {
        try
        {
            return file.length();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("the length of " + path + " cannot be determined", ex);
        }
    }

    @Override
    public AtomicBuffer buffer()
    {
        return buffer;
    }

    @Override
    public int base()
    {
        return 0;
    }

    @Override
    public long reach(final int offset, final long end)
    {
        return Math.min(presentLength(), Math.max(end, (long)offset + LOOK_AHEAD));
    }

    @Override
    public void pieceBytes(final int bytes)
    {
        // The kernel reads pages on demand.
    }

    @Override
    public Sha256 sha256(final int end)
    {
        return Sha256.digest(map.duplicate().clear().limit(end));
    }

    @Override
    public void close()
    {
        buffer.wrap(0, 0);
        IoUtil.unmap(map);
        CloseHelper.quietClose(file);
    }
}
