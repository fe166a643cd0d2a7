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
 * The classes of the processes under test, read and laid out once, so that each of the many that are started later takes
 * a third of the processor's time for it. Of one thread.
 * <p>
 * The first processes write down what they load. The archive of an assembled jar stays beside it for later runs. What
 * cannot be made here is done without.
 */
final class ClassArchive
{
    private final Path folder;
    private final JavaCommand java;
    private final List<Path> lists = new ArrayList<>();
    private final Path archive;
    private boolean isThere;
    private boolean isTried;

    /**
     * @param folder for the archive.
     * @param java   of this process.
     * @param flags  of all processes under test.
     * @throws IOException when it cannot be told how old an archive is that is there.
     */
    ClassArchive(final Path folder, final JavaCommand java, final List<String> flags) throws IOException
    {
        this.folder = folder;
        this.java = java.withFlags(flags);
        final Path jar = Path.of(java.classPath().split(File.pathSeparator, -1)[0]).toAbsolutePath();
        isTried = java.classPath().contains(File.pathSeparator); // A build's tests have one by themselves.
        archive = Files.isWritable(jar.getParent()) ?
            jar.resolveSibling(jar.getFileName() + ".jsa") : folder.resolve("classes.jsa");
        isThere = Files.exists(archive) &&
            Files.getLastModifiedTime(archive).compareTo(Files.getLastModifiedTime(jar)) > 0;
    }

    /** The command that starts one more process. */
    JavaCommand java()
    {
        if (isThere)
        {
            return java.withFlags(List.of("-XX:SharedArchiveFile=" + archive));
        }

        if (isTried)
        {
            return java;
        }

        lists.add(folder.resolve("loaded-" + lists.size() + ".txt"));

        return java.withFlags(List.of("-XX:DumpLoadedClassList=" + lists.get(lists.size() - 1)));
    }

    /** Makes it of all that was loaded by now, the first time that it is called. */
    void make() throws IOException, InterruptedException
    {
        if (isThere || isTried)
        {
            return;
        }

        isTried = true;
        final Path list = folder.resolve("loaded.txt");
        Files.write(list, loaded(), StandardCharsets.UTF_8, StandardOpenOption.CREATE);
        try
        {
            Jvm.createArchive(java.with(List.of()), list, archive);
            isThere = true;
        }
        catch (final IOException ignore)
        {
            // Another Java may know no such archive.
        }
    }

    /** The last line of a process that was killed may have been cut. */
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
