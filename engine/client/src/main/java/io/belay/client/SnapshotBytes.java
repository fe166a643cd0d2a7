package io.belay.client;

import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

import org.agrona.DirectBuffer;

/**
 * Random access to the content of a snapshot. The length is fixed when the instance is created.
 */
interface SnapshotBytes extends AutoCloseable
{
    long length();

    /** Reads {@code count} bytes at an offset. Throws {@link UncheckedIOException} if they cannot be read. */
    void read(long offset, byte[] target, int count);

    @Override
    void close();

    static SnapshotBytes of(final DirectBuffer buffer, final int offset, final int length)
    {
        buffer.boundsCheck(offset, length);

        return new SnapshotBytes()
        {
            @Override
            public long length()
            {
                return length;
            }

            @Override
            public void read(final long from, final byte[] target, final int count)
            {
                buffer.getBytes(offset + (int)from, target, 0, count);
            }

            @Override
            public void close()
            {
                // The caller owns the buffer.
            }
        };
    }

    static SnapshotBytes of(final Path path)
    {
        try
        {
            if (Files.notExists(path))
            {
                throw new NoSuchFileException(path.toString(), null, "there is no such file");
            }

            if (!Files.isRegularFile(path))
            {
                throw new FileSystemException(
                    path.toString(), null, "not a regular file, so its length is unknown; write the snapshot to a regular file " +
                        "first");
            }

            // Not a channel, which an interrupt would close.
            final RandomAccessFile file = new RandomAccessFile(path.toFile(), "r");

            return new FileBytes(path, file, file.length());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("snapshot cannot be read: " + ex.getMessage(), ex);
        }
    }

    /** Snapshot content in a file. */
    record FileBytes(Path path, RandomAccessFile file, long length) implements SnapshotBytes
    {
        @Override
        public void read(final long offset, final byte[] target, final int count)
        {
            try
            {
                file.seek(offset);
                file.readFully(target, 0, count);
            }
            catch (final EOFException ex)
            {
                throw new UncheckedIOException(
                    "snapshot " + path + " cannot be read: it has become shorter than " + length + " bytes", ex);
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException("snapshot " + path + " cannot be read: " + ex.getMessage(), ex);
            }
        }

        @Override
        public void close()
        {
            try
            {
                file.close();
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException(ex);
            }
        }
    }
}
