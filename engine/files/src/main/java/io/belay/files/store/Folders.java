package io.belay.files.store;

import io.belay.support.file.DurableFiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Steps on folders that survive a power cut, and stay below their root. */
public final class Folders
{
    private Folders()
    {
    }

    /**
     * @param root that may itself be a link.
     * @param name of parts with slashes between them, none of them {@code ..}.
     * @return where that is.
     * @throws NoSuchFileException when a link lies on the way, which might lead anywhere.
     */
    public static Path below(final Path root, final String name) throws NoSuchFileException
    {
        Path path = root;
        for (final String part : name.split("/", -1))
        {
            path = path.resolve(part);
            if (Files.isSymbolicLink(path))
            {
                throw new NoSuchFileException(path.toString(), null, "is a link, which is not followed here: remove it");
            }
        }

        return path;
    }

    /** With those above it. */
    public static void make(final Path folder) throws IOException
    {
        if (!Files.isDirectory(folder))
        {
            final Path parent = folder.toAbsolutePath().getParent();
            make(parent);
            Files.createDirectories(folder);
            DurableFiles.force(parent);
        }
    }

    /** By the time when it was last written. */
    public static void deleteIfOlder(final Path file, final long ageMs) throws IOException
    {
        final long writtenMs = file.toFile().lastModified();
        if (0 != writtenMs && System.currentTimeMillis() - writtenMs > ageMs)
        {
            Files.deleteIfExists(file);
        }
    }

    /**
     * The disk may be a node's, which refuses appends when that is full: so a gigabyte stays free, or a twentieth of a small one.
     *
     * @throws IOException when so many bytes more would leave less.
     */
    public static void requireRoom(final Path folder, final long bytes) throws IOException
    {
        final long kept = Math.min(1L << 30, folder.toFile().getTotalSpace() / 20);
        if (bytes > 0 && folder.toFile().getUsableSpace() - bytes < kept)
        {
            throw new IOException("the disk of " + folder + " is too full, for " + (kept >> 20) + " MiB stay free there");
        }
    }
}
