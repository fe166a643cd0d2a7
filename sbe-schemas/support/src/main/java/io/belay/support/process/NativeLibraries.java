package io.belay.support.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

import org.agrona.IoUtil;

/** Provides jffi and LMDB, which extract their native code before loading it, with a directory that allows execution. */
public final class NativeLibraries
{
    private static final String USER_PROPERTY = "lmdbjava.extract.dir";
    private static final List<String> PROPERTIES = List.of(USER_PROPERTY, "jffi.extract.dir");

    private NativeLibraries()
    {
    }

    public static Path temporaryDirectory()
    {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }

    /**
     * Runs a loader, and then deletes the files that it extracted. Loaded code stays in memory, so a process that is killed later
     * leaves no files behind.
     *
     * @param library     the name of the library, for messages.
     * @param directories the directories to try in order, unless the user has specified one.
     * @throws IOException if no directory allows execution.
     */
    public static synchronized void load(final String library, final List<Path> directories, final Runnable loader)
        throws IOException
    {
        final String named = System.getProperty(USER_PROPERTY);
        final Path unpacked = createExecutableDirectory(library, null == named ? directories : List.of(Path.of(named)));
        final Locale format = Locale.getDefault(Locale.Category.FORMAT);
        final Map<String, String> before = new HashMap<>();
        try
        {
            Locale.setDefault(Locale.Category.FORMAT, Locale.ROOT); // jffi formats a file name with the locale's digits.
            PROPERTIES.forEach((property) -> before.put(property, System.setProperty(property, unpacked.toString())));
            loader.run();
        }
        finally
        {
            Locale.setDefault(Locale.Category.FORMAT, format);
            before.forEach((property, value) -> System.getProperties().compute(property, (key, ours) -> value));
            IoUtil.delete(unpacked.toFile(), true);
        }
    }

    /** Returns a new subdirectory of the first directory that is writable and allows execution. */
    private static Path createExecutableDirectory(final String library, final List<Path> candidates) throws IOException
    {
        for (final Path candidate : candidates.stream().filter(Files::isWritable).toList())
        {
            final Path directory = Files.createTempDirectory(candidate, "belay-native-");
            final Path probe = Files.createFile(
                directory.resolve("probe"), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            if (Files.isExecutable(probe))
            {
                return directory;
            }

            IoUtil.delete(directory.toFile(), true);
        }

        throw new IOException(library + " needs to extract native code, which cannot be written and executed in " +
            candidates.stream().map(Path::toString).collect(Collectors.joining(" or ")) +
            " (mounted noexec?). Specify a directory " +
            "that allows it: JAVA_OPTS=-D" + USER_PROPERTY + "=DIR");
    }
}
