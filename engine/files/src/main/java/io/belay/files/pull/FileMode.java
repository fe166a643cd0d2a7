package io.belay.files.pull;

import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Set;

/** The permission bits that an announcement carries, as a number such as {@code 0755}. */
public final class FileMode
{
    /** Means that the announcement has no mode, so the umask of each machine applies. */
    public static final int DEFAULT = 0;

    static final int OWNER_WRITE = 0b010_000_000;

    private static final int OWNER_READ = 0b100_000_000;
    /** The permission bits that are preserved. Only the owner may write to a published file. */
    private static final int PRESERVED_BITS = 0b111_101_101;
    private static final int ORDINARY = 0b110_100_100;

    private FileMode()
    {
    }

    /**
     * Returns the mode to publish for a file with the given permission bits. The owner always gets read permission, which is
     * needed to serve the file.
     */
    static int published(final int bits)
    {
        final int mode = (bits & PRESERVED_BITS) | OWNER_READ;

        return ORDINARY == mode ? DEFAULT : mode;
    }

    static Set<PosixFilePermission> permissions(final int mode)
    {
        final Set<PosixFilePermission> permissions = EnumSet.noneOf(PosixFilePermission.class);
        int bit = OWNER_READ;
        for (final PosixFilePermission permission : PosixFilePermission.values())
        {
            if (0 != (mode & bit))
            {
                permissions.add(permission);
            }

            bit >>= 1;
        }

        return permissions;
    }
}
