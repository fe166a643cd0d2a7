package io.belay.system;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

import io.belay.cli.Belay;
import io.belay.node.Cluster;
import io.belay.support.child.Jvm;
import org.agrona.IoUtil;

/**
 * The classes that a node loads from jars, read and laid out once a build by the first test that needs them: so each of the many
 * children starts in two thirds of the time. An archive holds no classes of folders, and wants its jars first.
 */
final class ClassArchive
{
    /** Of the tests, with their jars first. */
    static final String CLASS_PATH;

    private static final String JARS;
    /** Of this Java. Another one would not know it, and might say so. */
    private static final Path ARCHIVE = Path.of(System.getProperty("test.class.archive", "target/classes.jsa")).toAbsolutePath();

    static
    {
        final List<String> places = Arrays.stream(System.getProperty(
            "surefire.test.class.path", System.getProperty("java.class.path")).split(File.pathSeparator))
            .filter((place) -> !place.isEmpty()).toList();
        JARS = places.stream().filter((place) -> !Files.isDirectory(Path.of(place)))
            .collect(Collectors.joining(File.pathSeparator));
        CLASS_PATH = JARS + places.stream().filter((place) -> Files.isDirectory(Path.of(place)))
            .map((place) -> File.pathSeparator + place).collect(Collectors.joining());
    }

    private ClassArchive()
    {
    }

    /** What a JVM with a class path is told to use it. Classes that the test's own process verifies are not verified again. */
    static List<String> flags(final String classPath)
    {
        final String verification = "-XX:" + (CLASS_PATH.equals(classPath) ? '-' : '+') + "BytecodeVerificationRemote";

        return classPath.startsWith(JARS) && Made.IS_THERE ?
            List.of("-XX:SharedArchiveFile=" + ARCHIVE, "-XX:+UnlockDiagnosticVMOptions", verification) : List.of();
    }

    /** Creates the archive when it is first needed. */
    private static final class Made
    {
        static final boolean IS_THERE = isMade();

        private static boolean isMade()
        {
            try (FileChannel channel = FileChannel.open(
                ARCHIVE.resolveSibling("classes.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE))
            {
                channel.lock(); // Of the test processes that run side by side one makes it.
                if (Arrays.stream(JARS.split(File.pathSeparator))
                    .anyMatch((jar) -> new File(jar).lastModified() >= ARCHIVE.toFile().lastModified()))
                {
                    make();
                }

                return true;
            }
            catch (final IOException | InterruptedException ex)
            {
                throw new AssertionError("cannot create " + ARCHIVE, ex);
            }
        }

        private static void make() throws IOException, InterruptedException
        {
            final Path directory = Files.createTempDirectory("classes");
            final Path list = directory.resolve("list");
            final Cluster cluster = new Cluster(directory)
                .with("belay.market.w", "1").with("belay.market.standby", "")
                .with("belay.driver.embedded", "true").with("aeron.dir", directory.resolve("aeron").toString());
            final List<String> node =
                Jvm.small(CLASS_PATH, Belay.class.getName(), "node", cluster.file(Cluster.ALPHA).toString());
            node.add(1, "-XX:DumpLoadedClassList=" + list);
            try (Child child = Child.start(new ProcessBuilder(node).redirectErrorStream(true)))
            {
                child.awaitLine("READY").terminate();
            }

            Files.writeString(Path.of(ARCHIVE + ".path"), JARS);
            Jvm.createArchive(Jvm.small(JARS, Belay.class.getName()), list, ARCHIVE);
            IoUtil.delete(directory.toFile(), true);
        }
    }
}
