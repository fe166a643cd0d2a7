package io.belay.journal.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads Linux's statistics of the device that holds a directory. */
final class BlockDevice
{
    private static final int SECTORS_WRITTEN_FIELD = 6;
    private static final int SECTOR_BYTES = 512;

    private BlockDevice()
    {
    }

    /** See {@link Disk#deviceWrittenBytes}. */
    static long writtenBytes(final Path directory)
    {
        try
        {
            final long device = (Long)Files.getAttribute(directory, "unix:dev");
            final long major = (device >>> 8) & 0xFFF;
            final long minor = (device & 0xFF) | ((device >>> 12) & 0xFFF00);
            final Path statistics = Path.of("/sys/dev/block/" + major + ":" + minor, "stat");
            final String[] fields = Files.readString(statistics).strip().split(" +", -1);

            return fields.length > SECTORS_WRITTEN_FIELD ? SECTOR_BYTES * Long.parseLong(fields[SECTORS_WRITTEN_FIELD]) : 0;
        }
        catch (final IOException | NumberFormatException | UnsupportedOperationException ex)
        {
            return 0;
        }
    }
}
