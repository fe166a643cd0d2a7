package io.belay.cli.doctor;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A file system as the kernel lists it.
 *
 * @param device  its numbers, which are the same wherever it is mounted.
 * @param point   where it is mounted.
 * @param type    as {@code ext4}.
 * @param options of the mount and of the file system.
 */
record Mount(String device, Path point, String type, List<String> options)
{
    private static final Pattern LINE = Pattern.compile("\\S+ \\S+ (\\S+) \\S+ (\\S+) (\\S+) (?:\\S+ )*?- (\\S+) \\S* (\\S+)");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    /** The one that holds a path without links: the deepest, and of two in one place the later. */
    static Optional<Mount> of(final SystemFiles files, final Path path)
    {
        return files.text("/proc/self/mountinfo").orElse("").lines().map(LINE::matcher).filter(Matcher::matches)
            .flatMap(Mount::read)
            .filter((mount) -> path.startsWith(mount.point))
            .reduce((one, later) -> later.point.getNameCount() >= one.point.getNameCount() ? later : one);
    }

    private static Stream<Mount> read(final Matcher line)
    {
        final String point = ESCAPE.matcher(line.group(2))
            .replaceAll((code) -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
        try
        {
            return Stream.of(new Mount(
                line.group(1), Path.of(point), line.group(4), List.of((line.group(3) + "," + line.group(5)).split(",", -1))));
        }
        catch (final InvalidPathException ex)
        {
            return Stream.empty(); // Not in the letters of this process, so nothing that it names lies there.
        }
    }
}
