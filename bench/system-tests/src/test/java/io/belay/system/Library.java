package io.belay.system;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

import io.belay.bench.build.Repository;

/**
 * A library that {@code scripts/belay client} installs. Its POM has the property {@code belay.module}.
 *
 * @param artifact     the Maven artifact id.
 * @param jar          the jar that this build has made.
 * @param dependencies the other artifacts of Belay that its POM depends on.
 */
record Library(String artifact, Path jar, List<String> dependencies)
{
    /** Returns the libraries, sorted by artifact id. */
    static List<Library> all() throws IOException
    {
        return below(Repository.root()).stream().sorted(Comparator.comparing(Library::artifact)).toList();
    }

    /** Returns the binary names of all classes in the jar, sorted. */
    List<String> classNames()
    {
        try (ZipFile file = new ZipFile(jar.toFile()))
        {
            return file.stream().map(ZipEntry::getName)
                .filter((name) -> name.endsWith(".class") && !name.endsWith("package-info.class"))
                .map((name) -> name.substring(0, name.lastIndexOf('.')).replace('/', '.')).sorted().toList();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private static List<Library> below(final Path directory) throws IOException
    {
        final String pom = Files.readString(directory.resolve("pom.xml"));
        final List<Library> libraries = new ArrayList<>();
        if (pom.contains("<belay.module>"))
        {
            // The parent's id comes first, and then the library's own.
            final List<String> artifacts = find(pom, "<artifactId>(belay.*)</");
            final String jar = artifacts.get(1) + "-" + find(pom, "<version>(.*)</").get(0) + ".jar";
            libraries.add(
                new Library(artifacts.get(1), directory.resolve("target").resolve(jar), artifacts.subList(2, artifacts.size())));
        }

        for (final String module : find(pom, "<module>(.*)</"))
        {
            libraries.addAll(below(directory.resolve(module)));
        }

        return libraries;
    }

    private static List<String> find(final String pom, final String regex)
    {
        return Pattern.compile(regex).matcher(pom).results().map((match) -> match.group(1)).toList();
    }
}
