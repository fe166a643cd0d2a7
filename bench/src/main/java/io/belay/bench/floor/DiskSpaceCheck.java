package io.belay.bench.floor;

import java.nio.file.Files;
import java.nio.file.Path;

import io.belay.bench.load.LoadException;

/**
 * Checks that a directory has enough free space for a measurement.
 */
public final class DiskSpaceCheck
{
    private DiskSpaceCheck()
    {
    }

    /**
     * Checks that a directory is writable and that its disk has enough free space.
     *
     * @param directory an existing directory.
     * @param bytes     the free space required.
     * @throws LoadException with the reason, if the directory is unsuitable.
     */
    public static void require(final Path directory, final long bytes)
    {
        if (!Files.isDirectory(directory))
        {
            throw new LoadException(directory + " is not a directory");
        }
        if (!Files.isWritable(directory))
        {
            throw new LoadException(directory + " is not writable");
        }

        // In a plain chroot, FileStore cannot identify the file system. File.getUsableSpace asks the kernel directly.
        final long usable = directory.toFile().getUsableSpace();
        if (usable < bytes)
        {
            throw new LoadException(directory + " has only " + (usable >> 20) + " MiB of free space, but " + (bytes >> 20) +
                " MiB are needed");
        }
    }
}
