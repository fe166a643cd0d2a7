package io.belay.wake;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Makes a file in a media driver's directory accessible to everyone who may use that directory. Processes of several users share
 * it, so access must not depend on the umask or the primary group of the process that created the file.
 */
public final class SharedAccess
{
    private SharedAccess()
    {
    }

    /**
     * Gives a new file the group of its directory and the mode 660, plus the read and write access that the directory grants to
     * other users. A change that the system refuses is skipped, and a process that cannot read the file reports that itself.
     * <p>
     * This opens and closes a regular file, so call it before locking the file.
     *
     * @param file a file that this process has just created.
     */
    public static void grant(final Path file)
    {
        // Other users can write to the directory, and may have replaced the file with a link.
        final PosixFileAttributeView view =
            Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        try
        {
            final PosixFileAttributes directory =
                Files.readAttributes(file.toAbsolutePath().getParent(), PosixFileAttributes.class);
            final Set<PosixFilePermission> mode = directory.permissions();
            mode.retainAll(PosixFilePermissions.fromString("------rw-"));
            mode.addAll(PosixFilePermissions.fromString("rw-rw----"));
            final BasicFileAttributes attributes = view.readAttributes();
            if (attributes.isOther())
            {
                Files.setPosixFilePermissions(file, mode); // The view would open the file, and a socket cannot be opened.
            }
            else
            {
                view.setPermissions(mode);
            }

            view.setGroup(directory.group());
        }
        catch (final IOException ignore)
        {
            // For example, this user owns the directory but is not a member of its group.
        }
    }
}
