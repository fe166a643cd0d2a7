package io.belay.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.belay.bench.process.JavaCommand;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the class data archive of the crash harness.
 */
@Tag("slow")
class ClassArchiveTest
{
    @TempDir
    private Path directory;

    private static String version(final JavaCommand java) throws IOException
    {
        return SystemProgram.run(java.with(List.of("--version")).toArray(new String[0]));
    }

    @Test
    void shouldArchiveTheClassesOfTheFirstProcessForLaterOnes() throws IOException, InterruptedException
    {
        final Path assembled = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .filter((entry) -> entry.endsWith("belay.jar")).map(Path::of).findFirst().orElseThrow();
        final Path jar = Files.copy(assembled, directory.resolve("belay.jar"));
        Files.createSymbolicLink(directory.resolve("lib"), assembled.resolveSibling("lib"));
        final ClassArchive classes = new ClassArchive(directory, JavaCommand.ofThisProcess().with(List.of(), jar.toString()),
            List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
        final String first = version(classes.java());
        classes.make();
        assertTrue(Files.exists(directory.resolve("belay.jar.jsa")));

        // With this flag a JVM does not start when it cannot use the archive.
        final JavaCommand later = classes.java();
        assertEquals(first, version(later.with(List.of("-Xshare:on"), later.classPath())));
    }
}
