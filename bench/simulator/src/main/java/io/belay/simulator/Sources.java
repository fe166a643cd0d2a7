package io.belay.simulator;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds the source files that planted faults change.
 */
final class Sources
{
    private static final Path MARKER_DIRECTORY = Path.of("engine", "replication", "src", "main", "java");
    private static final List<Path> SOURCE_ROOTS = List.of(
        MARKER_DIRECTORY, Path.of("engine", "client", "src", "main", "java"), Path.of("engine", "fanout", "src", "main", "java"),
        Path.of("engine", "coordination", "src", "main", "java"), Path.of("journal", "src", "main", "java"),
        Path.of("engine", "files", "src", "main", "java"), Path.of("engine", "kv", "client", "src", "main", "java"),
        Path.of("engine", "kv", "store", "src", "main", "java"), Path.of("engine", "runner", "src", "main", "java"),
        Path.of("engine", "node", "src", "main", "java"));
    private static final Map<Path, List<Path>> FILES_BY_ROOT = new HashMap<>();

    private Sources()
    {
    }

    /** Returns the root directory of the repository in which this program was built. */
    static Path root()
    {
        try
        {
            final Path program = Path.of(Sources.class.getProtectionDomain().getCodeSource().getLocation().toURI());
            for (Path path = program; null != path; path = path.getParent())
            {
                if (Files.isDirectory(path.resolve(MARKER_DIRECTORY)))
                {
                    return path;
                }
            }

            throw new IllegalStateException("no Belay sources found in any parent directory of " + program + "; planted faults " +
                "need them");
        }
        catch (final URISyntaxException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    /** Finds a source file by name in any package, so that moving a class does not break its planted faults. */
    static Path find(final Path root, final String name) throws IOException
    {
        final List<Path> found = filesOf(root).stream().filter((path) -> path.endsWith(name)).toList();
        if (1 != found.size())
        {
            throw new IllegalStateException("expected exactly one source file named " + name + ": " + found);
        }

        return found.get(0);
    }

    private static synchronized List<Path> filesOf(final Path root) throws IOException
    {
        if (!FILES_BY_ROOT.containsKey(root))
        {
            final List<Path> found = new ArrayList<>();
            for (final Path sourceRoot : SOURCE_ROOTS)
            {
                try (Stream<Path> files = Files.walk(root.resolve(sourceRoot)))
                {
                    files.forEach(found::add);
                }
            }

            FILES_BY_ROOT.put(root, found);
        }

        return FILES_BY_ROOT.get(root);
    }
}
