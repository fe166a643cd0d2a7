package io.belay.files.store;

import io.belay.support.file.DurableFiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Directory operations: durable creation, path resolution that stays within a root, and checks of age and free space. */
public final class Directories
{
    private Directories()
    {
    }

    /**
     * Resolves a relative name under a root without following symbolic links.
     *
     * @param root the root directory, which may itself be a symbolic link.
     * @param name path components separated by slashes, none of them {@code ..}.
     * @return the resolved path.
     * @throws NoSuchFileException if a component is a symbolic link, which could lead outside the root.
     */
    public static Path resolveUnder(final Path root, final String name) throws NoSuchFileException
    {
        Path path = root;
        for (final String part : name.split("/", -1))
        {
            path = path.resolve(part);
            if (Files.isSymbolicLink(path))
            {
                throw new NoSuchFileException(path.toString(), null, "is a symbolic link, which Belay does not follow: remove " +
                    "it");
            }
        }

        return path;
    }

    /** Durably creates a directory and any missing parents. */
    public static void create(final Path directory) throws IOException
    {
        if (!Files.isDirectory(directory))
        {
            final Path parent = directory.toAbsolutePath().getParent();
            create(parent);
            Files.createDirectories(directory);
            DurableFiles.fsync(parent);
        }
    }

    /** Deletes a file if it was last modified more than {@code ageMs} ago. */
    public static void deleteIfOlder(final Path file, final long ageMs) throws IOException
    {
        final long writtenMs = file.toFile().lastModified();
        if (0 != writtenMs && System.currentTimeMillis() - writtenMs > ageMs)
        {
            Files.deleteIfExists(file);
        }
    }

    /**
     * Checks that a write leaves a reserve of free space: 1 GiB or 5% of the disk, whichever is less. The disk may be shared with
     * a node, which rejects appends when it is full.
     *
     * @throws IOException if writing the given number of bytes would leave less than the reserve.
     */
    public static void requireFreeSpace(final Path directory, final long bytes) throws IOException
    {
        final long reserve = Math.min(1L << 30, directory.toFile().getTotalSpace() / 20);
        if (bytes > 0 && directory.toFile().getUsableSpace() - bytes < reserve)
        {
            throw new IOException("the disk of " + directory + " is too full: " + (reserve >> 20) + " MiB must remain free");
        }
    }
}
