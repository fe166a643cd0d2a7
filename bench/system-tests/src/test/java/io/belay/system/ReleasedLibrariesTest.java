package io.belay.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Release 0.3.0 promised all public types of its libraries. Checks that they remain, including those now marked internal. */
class ReleasedLibrariesTest
{
    private static final Release RELEASE = Release.FOURTH;
    private static final Set<String> NOT_LIBRARIES = Set.of("belay", "belay-kv", "belay-redis");
    /** It is in belay.jar, although its package belongs to belay-node. */
    private static final String OLD_MAIN_CLASS = "io.belay.node.cli.Belay";

    private static Map<String, String> artifactByPackage;
    private static JarComparison comparison;

    @BeforeAll
    static void compare() throws IOException
    {
        artifactByPackage = RELEASE.lines("packages.txt").stream().map((line) -> line.split(" ", 2))
            .filter((words) -> !NOT_LIBRARIES.contains(words[0]))
            .collect(Collectors.toMap((words) -> words[1], (words) -> words[0]));
        comparison = new JarComparison(RELEASE.jar(), Library.all().stream().map(Library::jar).toList(),
            (name) -> null != releasedArtifactOf(name) && !OLD_MAIN_CLASS.equals(name));
    }

    @Test
    void shouldKeepAllPublicAndProtectedTypesAndMembers()
    {
        assertEquals(List.of(), comparison.breaks(), "deprecate these instead");
    }

    @Test
    void shouldKeepEachTypeInItsJar() throws IOException
    {
        final Map<String, String> artifactByType = new HashMap<>();
        Library.all().forEach((library) -> library.classNames().forEach((name) -> artifactByType.put(name, library.artifact())));

        assertTrue(comparison.releasedTypes().contains("io.belay.testkit.TestCluster"));
        for (final String name : comparison.releasedTypes())
        {
            assertEquals(releasedArtifactOf(name), artifactByType.get(name), name);
        }
    }

    /** Also fails if japicmp has skipped an internal type, because that type then looks new. */
    @Test
    void shouldAddPublicInternalTypesOnlyToPackagesNamedInternal() throws IOException
    {
        final Set<String> released = comparison.releasedTypes();

        assertEquals(List.of(), JavaApi.accessibleTypes().stream()
            .filter((type) -> !JavaApi.isApi(type) && !JavaApi.isGenerated(type)).map(Class::getName)
            .filter((name) -> !released.contains(name) && !name.contains(".internal.")).toList(),
            "make these package-private, or move them to a package named internal");
    }

    @Test
    void shouldReportPlantedBreaksButNotCompatibleChanges(@TempDir final Path directory) throws IOException
    {
        final Path before = jar(directory.resolve("before"), """
            public class A extends Base implements Cloneable {
                public int field;
                public A(int x) {}
                public void renamed() {}
                public void narrowed() {}
                public void throwing() {}
                public int widened() { return 0; }
                protected void hook() {}
                public void pulledUp() {}
                public void deprecated() {}
                void packagePrivate() {}
                public interface Removed {}
                public interface Hidden {}
                public interface Handler {}
                public enum Kind { KEPT, DROPPED }
            }
            class Base { public static void inherited() {} }
            class Helper { public interface Unreachable {} }
            """);
        final Path after = jar(directory.resolve("after"), """
            public class A extends Base {
                public A(long x) {}
                public void newName() {}
                void narrowed() {}
                public void throwing() throws java.io.IOException {}
                public long widened() { return 0; }
                @Deprecated public void deprecated() {}
                interface Hidden {}
                public interface Handler { void added(); }
                public enum Kind { KEPT, ADDED }
            }
            class Base { public void pulledUp() {} }
            """);

        assertEquals(List.of(
            "p.A class METHOD_REMOVED_IN_SUPERCLASS",
            "p.A field FIELD_REMOVED",
            "p.A hook METHOD_REMOVED",
            "p.A java.lang.Cloneable INTERFACE_REMOVED",
            "p.A narrowed METHOD_LESS_ACCESSIBLE",
            "p.A new CONSTRUCTOR_REMOVED",
            "p.A renamed METHOD_REMOVED",
            "p.A throwing METHOD_NOW_THROWS_CHECKED_EXCEPTION",
            "p.A widened METHOD_RETURN_TYPE_CHANGED",
            "p.A$Handler added METHOD_ADDED_TO_INTERFACE",
            "p.A$Hidden class CLASS_LESS_ACCESSIBLE",
            "p.A$Hidden class CLASS_NO_LONGER_PUBLIC",
            "p.A$Kind DROPPED FIELD_REMOVED",
            "p.A$Removed class CLASS_REMOVED",
            "p.A$Removed extends SUPERCLASS_REMOVED"),
            new JarComparison(before, List.of(after), (name) -> true).breaks());
    }

    private static String releasedArtifactOf(final String type)
    {
        return artifactByPackage.get(type.substring(0, Math.max(0, type.lastIndexOf('.'))));
    }

    private static Path jar(final Path directory, final String source) throws IOException
    {
        final Path file = Files.writeString(Files.createDirectory(directory).resolve("A.java"), "package p;\n" + source);
        final Path jar = directory.resolve("a.jar");
        JdkTool.run("javac", "-proc:none", "-cp", directory, "-d", directory, file);
        JdkTool.run("jar", "cf", jar, "-C", directory, "p");

        return jar;
    }
}
