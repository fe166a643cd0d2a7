package io.belay.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;

import io.belay.support.thread.Interrupts;
import io.belay.wake.SharedAccess;

/**
 * Creates and maps the files through which processes publish their state. The owner of such a file may delete and recreate it at
 * any time while others are reading it.
 */
public final class SharedFile
{
    private static final int CHUNK_BYTES = 64 << 10;

    private SharedFile()
    {
    }

    /**
     * Replaces a file with a new one that is filled with zeros, and maps it. Existing mappings of the old file stay valid. The
     * zeros are written before mapping, so that a full file system causes an exception here, rather than SIGBUS on a later write
     * to a sparse page.
     *
     * @param file   the file that this process publishes.
     * @param length its length in bytes.
     * @return a writable mapping.
     * @throws IOException if the file cannot be written.
     */
    public static MappedByteBuffer createMapped(final Path file, final long length) throws IOException
    {
        return Interrupts.deferDuring(() -> create(file, length));
    }

    private static MappedByteBuffer create(final Path file, final long length) throws IOException
    {
        Files.deleteIfExists(file);
        try (FileChannel channel = FileChannel.open(
            file, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE))
        {
            SharedAccess.grant(file);
            final ByteBuffer zeros = ByteBuffer.allocate(CHUNK_BYTES);
            while (channel.position() < length)
            {
                channel.write(zeros.clear().limit((int)Math.min(CHUNK_BYTES, length - channel.position())));
            }

            return channel.map(FileChannel.MapMode.READ_WRITE, 0, length);
        }
    }

    /**
     * Maps a file read-only.
     *
     * @param file        the file that another process publishes.
     * @param lengthMin the minimum length of a usable file, in bytes.
     * @return the mapping, or null if the file is missing, too short or not readable by this user.
     */
    public static MappedByteBuffer map(final Path file, final int lengthMin)
    {
        try
        {
            return map(file, lengthMin, Set.of(StandardOpenOption.READ));
        }
        catch (final AccessDeniedException ex)
        {
            return null;
        }
    }

    /** Like {@link #map(Path, int)}, but throws unless this user may also write the file. The mapping is still read-only. */
    static MappedByteBuffer mapIfWritable(final Path file, final int lengthMin) throws AccessDeniedException
    {
        return map(file, lengthMin, Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    private static MappedByteBuffer map(final Path file, final int lengthMin, final Set<StandardOpenOption> access)
        throws AccessDeniedException
    {
        try
        {
            return Interrupts.deferDuring(() ->
            {
                try (FileChannel channel = FileChannel.open(file, access))
                {
                    final long length = channel.size();

                    return length < lengthMin ? null : channel.map(FileChannel.MapMode.READ_ONLY, 0, length);
                }
            });
        }
        catch (final AccessDeniedException ex)
        {
            throw ex;
        }
        catch (final NoSuchFileException ex)
        {
            return null;
        }
        catch (final IOException ex)
        {
            if (Files.isRegularFile(file))
            {
                throw new UncheckedIOException("cannot read " + file + ": " + ex.getMessage(), ex);
            }

            return null; // The path is not a regular file, or one of its parents is not a directory.
        }
    }

    /** Returns the name of a file's owner, for a message. */
    public static String ownerOf(final Path path)
    {
        try
        {
            return Files.getOwner(path).getName();
        }
        catch (final IOException ex)
        {
            return "another user";
        }
    }
}
