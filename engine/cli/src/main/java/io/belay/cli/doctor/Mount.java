package io.belay.cli.doctor;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A mounted file system, as listed in {@code /proc/self/mountinfo}.
 *
 * @param device  the major and minor device number, which are the same for every mount of the file system.
 * @param point   the mount point.
 * @param type    the file system type, such as {@code ext4}.
 * @param options the options of both the mount and the file system.
 */
record Mount(String device, Path point, String type, List<String> options)
{
    private static final Pattern LINE = Pattern.compile("\\S+ \\S+ (\\S+) \\S+ (\\S+) (\\S+) (?:\\S+ )*?- (\\S+) \\S* (\\S+)");
    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    /**
     * Returns the mount that contains a path, which must be free of symbolic links. The deepest mount point wins; of two mounts
     * at the same point, the later one wins.
     */
    static Optional<Mount> of(final SystemFiles files, final Path path)
    {
        return files.text("/proc/self/mountinfo").orElse("").lines().map(LINE::matcher).filter(Matcher::matches)
            .flatMap(Mount::read)
            .filter((mount) -> path.startsWith(mount.point))
            .reduce((one, later) -> later.point.getNameCount() >= one.point.getNameCount() ? later : one);
    }

    boolean isInMemory()
    {
        return type.matches("tmpfs|ramfs|devtmpfs");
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
            // The mount point cannot be represented in this JVM's file name encoding, so no path of this process is under it.
            return Stream.empty();
        }
    }
}
