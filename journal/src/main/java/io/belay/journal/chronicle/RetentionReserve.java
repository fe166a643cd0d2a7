package io.belay.journal.chronicle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;

/** A file that keeps disk space for the retention marker, without which no file can be deleted from a completely full disk. */
final class RetentionReserve
{
    /** The marker needs one block, but XFS refuses to create a file unless dozens are free. */
    static final int BYTES = 512 << 10;

    private final Path path;
    private boolean isRenewalDue = true;

    RetentionReserve(final Path directory)
    {
        path = directory.resolve("retention-reserve");
    }

    /** Tries to create the file: at the first call, and then once after each deletion. */
    void renew()
    {
        if (isRenewalDue && path.toFile().length() < BYTES)
        {
            try
            {
                final byte[] incompressible = new byte[BYTES];
                new SplittableRandom(BYTES).nextBytes(incompressible);
                Files.write(path, incompressible);
            }
            catch (final IOException ignore)
            {
                // Retention works without the reserve, and reports its own error if the disk stays unwritable.
            }
        }

        isRenewalDue = false;
    }

    void onFileDeleted()
    {
        isRenewalDue = true;
    }

    /** Frees the space, and returns whether there was any. */
    boolean release() throws IOException
    {
        return Files.deleteIfExists(path);
    }
}
