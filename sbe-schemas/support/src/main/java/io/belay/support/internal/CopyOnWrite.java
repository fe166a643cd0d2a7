package io.belay.support.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** Recognises file systems that need free space even to overwrite a block, so that preallocation does not protect a writer. */
public final class CopyOnWrite
{
    private static final Set<String> TYPES = Set.of("btrfs", "zfs", "bcachefs", "nilfs2");

    private CopyOnWrite()
    {
    }

    /** Describes the risk for a directory on a file system of the given type, if there is one. */
    public static Optional<String> risk(final Path directory, final String type)
    {
        return !TYPES.contains(type) ? Optional.empty() : Optional.of(directory + " is on " + type +
            ", a copy-on-write file system: if it fills up, the process exits instead of waiting for free space");
    }

    /** Returns the start-up warning for a service's existing data directory, if it needs one. */
    public static Optional<String> warning(final Path directory)
    {
        try
        {
            return risk(directory, Files.getFileStore(directory).type())
                .map((risk) -> "WARNING " + risk + ". Use ext4 or XFS");
        }
        catch (final IOException ex)
        {
            return Optional.empty(); // A plain chroot has no mount table, which 'belay doctor' reports.
        }
    }
}
