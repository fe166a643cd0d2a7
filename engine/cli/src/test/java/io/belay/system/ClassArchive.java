package io.belay.system;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

import io.belay.cli.Belay;
import io.belay.node.Cluster;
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

    /** When it is first asked for. The two processes that make it ask, too, and hear that it is not there. */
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
            catch (final IOException ex)
            {
                throw new UncheckedIOException(ex);
            }
        }

        private static void make() throws IOException
        {
            final Path directory = Files.createTempDirectory("classes");
            final Path list = directory.resolve("list");
            final Path made = ARCHIVE.resolveSibling("classes.new"); // Half of one would kill who uses it.
            final Cluster cluster = new Cluster(directory)
                .with("belay.market.w", "1").with("belay.market.standby", "")
                .with("belay.driver.embedded", "true").with("aeron.dir", directory.resolve("aeron").toString());
            try (Child node = java(CLASS_PATH, List.of("-XX:DumpLoadedClassList=" + list), cluster.file(Cluster.ALPHA)))
            {
                node.awaitLine("READY").terminate();
            }

            try (Child dump = java(JARS, List.of("-Xshare:dump", "-XX:SharedClassListFile=" + list,
                "-XX:SharedArchiveFile=" + made, "-Xlog:disable"), list))
            {
                assertEquals(0, dump.awaitExit(), dump::output);
            }

            Files.writeString(Path.of(ARCHIVE + ".path"), JARS);
            Files.move(made, ARCHIVE, StandardCopyOption.REPLACE_EXISTING);
            IoUtil.delete(directory.toFile(), true);
        }

        private static Child java(final String classPath, final List<String> flags, final Path file)
        {
            final ProcessBuilder java = Child.javaOn(classPath, Belay.class.getName(), "node", file.toString());
            java.command().addAll(1, flags);

            return Child.start(java.redirectErrorStream(true));
        }
    }
}
