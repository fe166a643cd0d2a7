package io.belay.support.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** File operations that survive a power failure once they have returned. */
public final class DurableFiles
{
    private DurableFiles()
    {
    }

    /** Fsyncs a file, or the entries of a directory. */
    public static void fsync(final Path path) throws IOException
    {
        try (FileChannel channel = FileChannel.open(path))
        {
            channel.force(true);
        }
    }

    /** Creates or replaces a small file atomically and durably, by renaming a temporary file that has the given suffix. */
    public static void replace(final Path file, final String temporarySuffix, final byte[] content) throws IOException
    {
        final Path temporary = Files.write(file.resolveSibling(file.getFileName() + temporarySuffix), content);
        fsync(temporary);
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        fsync(file.toAbsolutePath().getParent());
    }
}
