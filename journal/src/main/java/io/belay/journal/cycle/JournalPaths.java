package io.belay.journal.cycle;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The locations of a journal's files.
 *
 * @param directory the journal's root directory.
 */
public record JournalPaths(Path directory)
{
    public static final String LOCK = "lock";
    public static final String QUEUE = "queue";
    public static final String CYCLES = "cycles";
    public static final String IDENTITY = "identity";
    public static final String CLEAN_STOP = "clean-stop";
    public static final String RETAINED_FROM = "retained-from";
    public static final String AGES = "ages";

    /**
     * Lists the cycle files in several directories, oldest first. If a name occurs twice, the later directory wins. A file that
     * is linked into a later directory before it is removed from an earlier one is always found.
     */
    public static List<Path> cycleFilesIn(final Path... directories) throws IOException
    {
        final Map<String, Path> byName = new TreeMap<>();
        for (final Path searched : directories)
        {
            if (Files.isDirectory(searched))
            {
                try (Stream<Path> paths = Files.list(searched))
                {
                    paths.filter((path) -> CycleName.parse(path, CycleName.SUFFIX) != -1)
                        .forEach((path) -> byName.put(String.valueOf(path.getFileName()), path));
                }
                catch (final NoSuchFileException ignore)
                {
                    // The directory was removed concurrently, along with its files.
                }
                catch (final UncheckedIOException ex)
                {
                    throw ex.getCause();
                }
            }
        }

        return List.copyOf(byName.values());
    }

    public Path cycles()
    {
        return directory.resolve(CYCLES);
    }

    public Path queue()
    {
        return directory.resolve(QUEUE);
    }

    public Path identity()
    {
        return directory.resolve(IDENTITY);
    }

    public Path retainedFrom()
    {
        return directory.resolve(RETAINED_FROM);
    }

    public Path ages()
    {
        return directory.resolve(AGES);
    }

    public Path cleanStop()
    {
        return directory.resolve(CLEAN_STOP);
    }

    /** Lists the journal's cycle files, oldest first. Recovery moves them from {@link #queue()} to {@link #cycles()}. */
    public List<Path> cycleFiles() throws IOException
    {
        return cycleFilesIn(queue(), cycles());
    }

    /**
     * Returns whether a file is in {@link #cycles()}, where recovery puts files that it has validated or repaired, and fsynced.
     */
    public boolean isRecovered(final Path path)
    {
        return cycles().equals(path.getParent());
    }
}
