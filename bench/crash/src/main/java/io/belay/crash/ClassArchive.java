package io.belay.crash;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.bench.process.JavaCommand;
import io.belay.support.child.Jvm;

/**
 * A class data sharing (CDS) archive for the processes under test, which cuts the CPU time of each later start to a third. Not
 * thread-safe.
 * <p>
 * The first processes record the classes that they load. The archive of an assembled jar is kept next to the jar for later runs.
 * If no archive can be created, processes start without one.
 */
final class ClassArchive
{
    private final Path directory;
    private final JavaCommand java;
    private final List<Path> lists = new ArrayList<>();
    private final Path archive;
    private boolean exists;
    private boolean isTried;

    /**
     * @param directory directory for the archive.
     * @param java   command that started this process.
     * @param flags  JVM flags of all processes under test.
     * @throws IOException if the modification time of an existing archive cannot be read.
     */
    ClassArchive(final Path directory, final JavaCommand java, final List<String> flags) throws IOException
    {
        this.directory = directory;
        this.java = java.withFlags(flags);
        final Path jar = Path.of(java.classPath().split(File.pathSeparator, -1)[0]).toAbsolutePath();
        isTried = java.classPath().contains(File.pathSeparator); // The tests of a build have their own archive.
        archive = Files.isWritable(jar.getParent()) ?
            jar.resolveSibling(jar.getFileName() + ".jsa") : directory.resolve("classes.jsa");
        exists = Files.exists(archive) &&
            Files.getLastModifiedTime(archive).compareTo(Files.getLastModifiedTime(jar)) > 0;
    }

    /** Returns the command for starting the next process. */
    JavaCommand java()
    {
        if (exists)
        {
            return java.withFlags(List.of("-XX:SharedArchiveFile=" + archive));
        }

        if (isTried)
        {
            return java;
        }

        lists.add(directory.resolve("loaded-" + lists.size() + ".txt"));

        return java.withFlags(List.of("-XX:DumpLoadedClassList=" + lists.get(lists.size() - 1)));
    }

    /** Creates the archive from the classes loaded so far. Only the first call has an effect. */
    void make() throws IOException, InterruptedException
    {
        if (exists || isTried)
        {
            return;
        }

        isTried = true;
        final Path list = directory.resolve("loaded.txt");
        Files.write(list, loaded(), StandardCharsets.UTF_8, StandardOpenOption.CREATE);
        try
        {
            Jvm.createArchive(java.with(List.of()), list, archive);
            exists = true;
        }
        catch (final IOException ignore)
        {
            // Other JVMs may not support CDS archives.
        }
    }

    /** Returns the recorded classes, ignoring an incomplete last line, which a killed process may leave. */
    private List<String> loaded() throws IOException
    {
        final List<String> all = new ArrayList<>();
        for (final Path list : lists)
        {
            final String text = Files.exists(list) ? Files.readString(list) : "";
            try (Stream<String> lines = text.substring(0, text.lastIndexOf('\n') + 1).lines())
            {
                all.addAll(lines.toList());
            }
        }

        return all.stream().distinct().collect(Collectors.toList());
    }
}
