package io.belay.journal.cycle;

import java.io.IOException;
import java.nio.file.Path;

import io.belay.journal.disk.Disk;
import io.belay.journal.disk.NumberFile;

/**
 * A marker file: a {@link NumberFile} with two numbers. Used for the identity, clean-stop and retention markers.
 *
 * @param first  the first number, which is the journal id.
 * @param second the second number, whose meaning depends on the marker.
 */
public record MarkerFile(long first, long second)
{
    /** Reads a marker. Returns null if the file is missing or corrupt. */
    public static MarkerFile read(final Path path) throws IOException
    {
        final long[] numbers = NumberFile.read(path, 2);

        return null == numbers || 2 != numbers.length ? null : new MarkerFile(numbers[0], numbers[1]);
    }

    /** Writes the marker atomically, and blocks until it is fsynced. */
    public void write(final Path path, final Disk disk) throws IOException
    {
        NumberFile.write(path, disk, first, second);
    }
}
