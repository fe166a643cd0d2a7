package io.belay.bench.build;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Finds packages of one module that need each other in a circle, so that none of them can be read, tested or replaced alone.
 * <p>
 * A type that programs have by its name cannot move, whatever work it does. Such a type is told here to count elsewhere.
 */
final class PackageCircles
{
    private final Map<String, String> homesByType;
    private final List<SourceFile> sources = new ArrayList<>();
    private final Set<String> types = new HashSet<>();
    private final Map<String, Map<String, Path>> uses = new TreeMap<>();

    /** With the package in which each type counts that does not count in its own. */
    PackageCircles(final Map<String, String> homesByType)
    {
        this.homesByType = homesByType;
    }

    void add(final SourceFile source)
    {
        sources.add(source);
        types.add(source.typeName());
    }

    /** A line for each step of a circle, with one of the sources that take the step. */
    List<String> violations()
    {
        for (final SourceFile source : sources)
        {
            final String user = homeOf(source.typeName());
            source.namedTypes().stream()
                .filter(types::contains)
                .map(this::homeOf)
                .filter((used) -> !used.equals(user))
                .forEach((used) -> uses.computeIfAbsent(user, (name) -> new TreeMap<>()).putIfAbsent(used, source.path()));
        }

        final List<String> violations = new ArrayList<>();
        uses.forEach((user, usedPackages) -> usedPackages.forEach((used, path) ->
        {
            if (needs(used, user, new HashSet<>()))
            {
                violations.add(path + " speaks of " + used + ", which needs " + user + " itself: a circle");
            }
        }));

        return violations;
    }

    private String homeOf(final String type)
    {
        return homesByType.getOrDefault(type, type.substring(0, type.lastIndexOf('.')));
    }

    private boolean needs(final String user, final String used, final Set<String> seen)
    {
        return user.equals(used) || (seen.add(user) &&
            uses.getOrDefault(user, Map.of()).keySet().stream().anyMatch((next) -> needs(next, used, seen)));
    }
}
