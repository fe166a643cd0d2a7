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

/** Files by which other processes show themselves, and which they delete and make again while somebody looks. */
public final class SharedFile
{
    private static final int PIECE_BYTES = 64 << 10;

    private SharedFile()
    {
    }

    /**
     * Makes a file of zeros in place of what was there; who has that mapped keeps it. The zeros are written before they are
     * mapped: where there is no room that is an error with words, while a store to a mapped hole would end the process.
     *
     * @param file   of this process.
     * @param length that it is to have.
     * @return its mapping.
     * @throws IOException when it cannot be written.
     */
    public static MappedByteBuffer make(final Path file, final long length) throws IOException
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
            final ByteBuffer zeros = ByteBuffer.allocate(PIECE_BYTES);
            while (channel.position() < length)
            {
                channel.write(zeros.clear().limit((int)Math.min(PIECE_BYTES, length - channel.position())));
            }

            return channel.map(FileChannel.MapMode.READ_WRITE, 0, length);
        }
    }

    /**
     * Maps a file, to be read.
     *
     * @param file        of the other process.
     * @param leastLength that it has when it is of use.
     * @return null when there is none that this user may read, or none that is as long.
     */
    public static MappedByteBuffer map(final Path file, final int leastLength)
    {
        try
        {
            return map(file, leastLength, Set.of(StandardOpenOption.READ));
        }
        catch (final AccessDeniedException ex)
        {
            return null;
        }
    }

    /** The same for those who will write to it, though not through this mapping: they must know when they may not. */
    static MappedByteBuffer mapToJoin(final Path file, final int leastLength) throws AccessDeniedException
    {
        return map(file, leastLength, Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    private static MappedByteBuffer map(final Path file, final int leastLength, final Set<StandardOpenOption> access)
        throws AccessDeniedException
    {
        try
        {
            return Interrupts.deferDuring(() ->
            {
                try (FileChannel channel = FileChannel.open(file, access))
                {
                    final long length = channel.size();

                    return length < leastLength ? null : channel.map(FileChannel.MapMode.READ_ONLY, 0, length);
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

            return null; // Something else lies there, or on the way.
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
            return "somebody else";
        }
    }
}
