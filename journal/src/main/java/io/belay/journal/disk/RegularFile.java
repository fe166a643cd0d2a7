package io.belay.journal.disk;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/**
 * Checks that a path is a regular file before it is read. A directory at that path gets a clear error, and a named pipe cannot
 * block the caller.
 */
public final class RegularFile
{
    private RegularFile()
    {
    }

    /** Throws {@link IOException} if the path is not a regular file, and {@link NoSuchFileException} if it does not exist. */
    public static void require(final Path path) throws IOException
    {
        // Files.isRegularFile would hide a permission error by returning false.
        if (!Files.readAttributes(path, BasicFileAttributes.class).isRegularFile())
        {
            throw new IOException(path + " is not a regular file: move it away");
        }
    }

    /** Reads a small file. Returns at most {@code bytesMax + 1} bytes, so that the caller can detect a file that is too long. */
    public static byte[] read(final Path path, final int bytesMax) throws IOException
    {
        require(path);
        try (InputStream in = Files.newInputStream(path))
        {
            return in.readNBytes(bytesMax + 1);
        }
    }
}
