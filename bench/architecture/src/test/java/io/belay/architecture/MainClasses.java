package io.belay.architecture;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Imports the main classes of all modules into ArchUnit, including those of modules that are not on the class path. */
final class MainClasses
{
    private static final int MAX_MODULE_DEPTH = 3;

    private MainClasses()
    {
    }

    /** Omits generated code. Fails if a module has not been compiled. */
    static JavaClasses under(final Path root) throws IOException
    {
        final List<Path> directories;
        try (Stream<Path> paths = Files.walk(root, MAX_MODULE_DEPTH))
        {
            directories = paths
                .filter((path) -> Files.isDirectory(path.resolve("src/main/java")))
                .filter((module) -> !root.relativize(module).toString().contains("target/"))
                .map((module) -> module.resolve("target/classes"))
                .toList();
        }
        directories.forEach((directory) -> assertTrue(Files.isDirectory(directory), directory + " has not been built"));

        // The rules need only the names of other classes, and reading them would take longer than the import itself.
        return ArchConfiguration.withThreadLocalScope((configuration) ->
        {
            configuration.setResolveMissingDependenciesFromClassPath(false);

            return new ClassFileImporter()
                .withImportOption((location) -> !location.contains("/io/belay/sbe/") && !location.contains("/jmh_generated/"))
                .importPaths(directories);
        });
    }

    static String topLevelName(final JavaClass type)
    {
        final String name = type.getBaseComponentType().getName();
        final int end = name.indexOf('$');

        return end < 0 ? name : name.substring(0, end);
    }
}
