package io.belay.site;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Measures shared memory by the lengths of its files. Aeron's log buffers are sparse, and a slow stream takes hours to fill its
 * buffer, so the allocated pages rise without a leak.
 */
final class SharedMemorySize
{
    private static final Pattern DELETED_MAPPING =
        Pattern.compile("(?m)^(\\w+)-(\\w+) ...s (\\w+) \\S+ (\\d+) +(/.*) \\(deleted\\)$");
    private static final int HEXADECIMAL = 16;

    private SharedMemorySize()
    {
    }

    /** Returns the total length of the files in and below a directory. Files may disappear meanwhile. */
    static long fileBytes(final File directory)
    {
        return Stream.ofNullable(directory.listFiles()).flatMap(Stream::of)
            .mapToLong((file) -> file.isDirectory() ? fileBytes(file) : file.length()).sum();
    }

    /**
     * Returns the total length of the deleted files that the processes still map.
     *
     * @param directory the directory that had the files, as the processes name it.
     */
    static long deletedBytes(final Path directory, final Collection<Long> pids)
    {
        final Map<String, Long> lengthsByInode = new HashMap<>();
        for (final long pid : pids)
        {
            final Matcher mapping = DELETED_MAPPING.matcher(mappings(pid));
            while (mapping.find())
            {
                if (Path.of(mapping.group(5)).startsWith(directory))
                {
                    final long end = number(mapping, 3) + number(mapping, 2) - number(mapping, 1);
                    lengthsByInode.merge(mapping.group(4), end, Math::max);
                }
            }
        }

        return lengthsByInode.values().stream().mapToLong(Long::longValue).sum();
    }

    private static long number(final Matcher mapping, final int group)
    {
        return Long.parseUnsignedLong(mapping.group(group), HEXADECIMAL);
    }

    private static String mappings(final long pid)
    {
        try
        {
            return Files.readString(Path.of("/proc/" + pid + "/maps"));
        }
        catch (final IOException ex)
        {
            return ""; // The process has exited.
        }
    }
}
