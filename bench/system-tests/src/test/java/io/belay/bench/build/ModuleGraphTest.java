package io.belay.bench.build;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

import org.junit.jupiter.api.Test;

/** Compares the module graph in {@code design/modules.md} with the POMs. */
class ModuleGraphTest
{
    private static final Pattern MODULE = Pattern.compile("<module>(.+?)</module>");
    private static final Pattern DEPENDENCY = Pattern.compile("<dependency>(.+?)</dependency>", Pattern.DOTALL);
    private static final Pattern ARTIFACT = Pattern.compile("<artifactId>belay-(.+?)</artifactId>");
    private static final Pattern IGNORED = Pattern.compile("<(parent|exclusions|build|profiles)>.+?</\\1>", Pattern.DOTALL);

    @Test
    void shouldDrawEachDependencyThatNoLongerPathImplies() throws IOException
    {
        final Map<String, Set<String>> dependencies = new TreeMap<>();
        read(Repository.root(), dependencies);

        final Set<String> expected = new TreeSet<>();
        dependencies.forEach((module, direct) -> direct.stream()
            .filter((target) -> direct.stream().noneMatch((other) -> reaches(dependencies, other, target)))
            .forEach((target) -> expected.add(module + " --> " + target)));

        assertEquals(expected, arrows(Files.readAllLines(Repository.manual().resolve("design/modules.md"))));
    }

    /** Adds the main dependencies of a module, or of the modules that a POM aggregates. Leaves out tools and tests. */
    private static void read(final Path directory, final Map<String, Set<String>> dependencies) throws IOException
    {
        final String pom = IGNORED.matcher(Files.readString(directory.resolve("pom.xml"))).replaceAll("");
        for (final String module : groups(MODULE, pom))
        {
            if (!module.matches("(bench|scripts)/.+"))
            {
                read(directory.resolve(module), dependencies);
            }
        }

        if (!pom.contains("<packaging>pom</packaging>"))
        {
            dependencies.put(groups(ARTIFACT, pom).get(0), new TreeSet<>(groups(DEPENDENCY, pom).stream()
                .filter((dependency) -> !dependency.contains("<scope>test</scope>"))
                .flatMap((dependency) -> groups(ARTIFACT, dependency).stream()).toList()));
        }
    }

    private static boolean reaches(final Map<String, Set<String>> dependencies, final String from, final String target)
    {
        return dependencies.get(from).stream().anyMatch((next) -> next.equals(target) || reaches(dependencies, next, target));
    }

    /** Expands each line of the form {@code a & b --> c & d}. An arrow may have more hyphens, which make it longer. */
    private static Set<String> arrows(final List<String> page)
    {
        final Set<String> arrows = new TreeSet<>();
        for (final String line : page)
        {
            final String[] ends = line.strip().split(" --+> ", -1);
            for (final String source : 2 == ends.length ? ends[0].split(" & ", -1) : new String[0])
            {
                List.of(ends[1].split(" & ", -1)).forEach((target) -> arrows.add(source + " --> " + target));
            }
        }

        return arrows;
    }

    private static List<String> groups(final Pattern pattern, final String text)
    {
        return pattern.matcher(text).results().map((match) -> match.group(1)).toList();
    }
}
