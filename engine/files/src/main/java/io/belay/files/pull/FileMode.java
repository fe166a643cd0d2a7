package io.belay.files.pull;

import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Set;

/** The permission bits that an announcement carries, as a number such as {@code 0755}. */
public final class FileMode
{
    /** No mode is announced: the umask of each machine decides. */
    public static final int DEFAULT = 0;

    static final int OWNER_WRITE = 0b010_000_000;

    private static final int OWNER_READ = 0b100_000_000;
    /** Only the owner may write to an announced file. */
    private static final int KEPT = 0b111_101_101;
    private static final int ORDINARY = 0b110_100_100;

    private FileMode()
    {
    }

    /** Returns the mode to announce for a file with these bits. The owner can always read, or it could not serve the file. */
    static int announced(final int bits)
    {
        final int mode = (bits & KEPT) | OWNER_READ;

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
