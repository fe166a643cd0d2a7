package io.belay.journal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;

import io.belay.support.api.Internal;

/**
 * Distinguishes a path that this user may not read from one that does not exist. {@link Files#exists} returns false if a parent
 * directory is inaccessible, which would make a running node appear to be down.
 */
@Internal
public final class ReadPermission
{
    private ReadPermission()
    {
    }

    /**
     * Returns whether this user is denied read access to a path or to one of its parent directories.
     *
     * @param path a file or directory.
     * @return false if the path is readable or does not exist.
     */
    public static boolean isDenied(final Path path)
    {
        try
        {
            // A single check, because the file could appear or disappear between two.
            path.getFileSystem().provider().checkAccess(path, AccessMode.READ);

            return false;
        }
        catch (final AccessDeniedException ex)
        {
            return true;
        }
        catch (final IOException ex)
        {
            return false; // The path does not exist.
        }
    }

    /**
     * Checks that a path is either readable or known not to exist.
     *
     * @param path a file or directory.
     * @throws UncheckedIOException if access is denied; the message names the owner and the remedy.
     */
    public static void require(final Path path)
    {
        if (isDenied(path))
        {
            throw new UncheckedIOException(deniedMessage(path), new AccessDeniedException(path.toString()));
        }
    }

    /**
     * Builds the error message for a path to which access was denied.
     *
     * @param path the path.
     * @return a message that names the inaccessible file or parent directory, its owner and the remedy.
     */
    public static String deniedMessage(final Path path)
    {
        Path ancestor = path.toAbsolutePath().normalize();
        while (true)
        {
            try
            {
                return "no permission to open " + path + ": " + ancestor + " belongs to " + Files.getOwner(ancestor).getName() +
                    "; run this as that user, or grant your user access";
            }
            catch (final IOException ex)
            {
                ancestor = ancestor.getParent(); // The loop ends at the root directory, which every user can stat.
            }
        }
    }
}
