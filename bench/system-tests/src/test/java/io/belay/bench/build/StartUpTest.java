package io.belay.bench.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.fixture.Child;
import io.belay.support.internal.HeapGrowthMonitor;
import io.belay.transport.Await;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the installed launcher starts a real JVM. A short class list keeps the class data archive small. */
@Timeout(value = 600, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class StartUpTest
{
    private static final String LOG_CLASSES = "JVM_OPTS=-Xlog:class+load::none ";

    @TempDir
    private Path home;

    /** Replaces {@code nice}, because a process with the lowest priority would starve next to the other tests. */
    @BeforeEach
    void install()
    {
        shell("""
            mkdir bin lib
            cp "$0/scripts/package/belay" bin
            cp "$0/scripts/launch.sh" "$0/scripts/class-archive.sh" lib
            cp "$0/bench/target/belay/belay.jar" .
            cp "$0"/bench/target/belay/lib/*.jar lib
            printf 'io/belay/cli/Belay\\nio/belay/Removed\\n' >lib/classes.lst
            printf '#!/bin/sh\\nshift 2\\nexec "$@"\\n' >bin/nice
            chmod +x bin/nice""");
    }

    @Test
    void shouldUseOnlyAnIntactAndCurrentArchive() throws IOException
    {
        final String version = shell("belay --version");
        assertTrue(version.matches("belay \\S+"), version);
        final Path archive = awaitArchiveOtherThan(null);
        assertTrue(usesArchive());

        final byte[] intact = Files.readAllBytes(archive);
        final byte[] damaged = intact.clone();
        Arrays.fill(damaged, intact.length / 8, intact.length / 2, (byte)0x55);
        Files.write(archive, damaged);
        assertEquals(version, shell("belay --version"));

        // Without a class list, the next archives cannot be created.
        Files.write(archive, Arrays.copyOf(intact, intact.length / 2));
        assertEquals(version, shell("flock belay.jar rm lib/classes.lst; belay --version"));
        Await.until("the truncated archive is deleted", () -> 0 == archive.toFile().length());
        shell("flock belay.jar true");
        Files.write(archive, intact);
        Files.createFile(Path.of(archive + "." + intact.length));
        assertTrue(usesArchive());

        shell("cp -p belay.jar new.jar; mv new.jar belay.jar"); // The new jar has the same size and modification time.
        assertFalse(usesArchive());
        assertEquals(0, Files.size(awaitArchiveOtherThan(archive)));
        assertFalse(Files.exists(archive));
        assertEquals(version, shell("belay --version"));
    }

    @Test
    void shouldListMostClassesThatTheCommandLineLoads() throws IOException
    {
        final Set<String> listed = Set.copyOf(Files.readAllLines(Repository.root().resolve("scripts/classes.lst")));

        final List<String> loaded = shell("JAVA_OPTS=-Xshare:auto " + LOG_CLASSES + "belay --help").lines()
            .filter((line) -> line.contains(" source: file:"))
            .map((line) -> line.substring(0, line.indexOf(' ')).replace('.', '/')).toList();

        final List<String> missing = loaded.stream().filter((name) -> !listed.contains(name)).toList();
        assertNotEquals(List.of(), loaded);
        assertTrue(missing.size() < loaded.size() / 10, () -> "run scripts/record-classes; the list lacks " + missing);
    }

    @Test
    void shouldUseUtf8IfTheLocaleIsNotInstalled()
    {
        final String output = shell("LANG=xx_XX.UTF-8 JAVA_OPTS=-Xshare:auto belay status $(printf 'Z\\303\\274rich') || :");

        assertTrue(output.contains("Zürich"), output);
    }

    @Test
    void shouldNotCollectTheHeapBecauseCodeWasCompiled()
    {
        final String command = "JAVA_OPTS='-Xshare:auto -XX:ReservedCodeCacheSize=24m -Xcomp -Xlog:gc %s' belay --version";

        assertTrue(shell(command.formatted("-XX:SweeperThreshold=15")).contains("CodeCache GC Threshold"), "Java's default");
        assertFalse(shell(command.formatted("")).contains("CodeCache GC"));
    }

    @Test
    void shouldMonitorTheGrowthOfTheHeap()
    {
        final String output = shell("JAVA_OPTS=-Xshare:auto " + LOG_CLASSES + "belay --version");

        assertTrue(output.contains(HeapGrowthMonitor.class.getName()));
    }

    @Test
    void shouldLimitTheFreeHeapUnlessTheUserSetsAMinimum()
    {
        final String command = "JAVA_OPTS='-Xshare:auto -XX:+PrintCommandLineFlags %s' belay --version";

        assertTrue(shell(command.formatted("")).contains("MaxHeapFreeRatio=50"));
        assertFalse(shell(command.formatted("-XX:MinHeapFreeRatio=60")).contains("MaxHeapFreeRatio=50"));
    }

    /** An update of Java replaces jspawnhelper, which then refuses the JVMs that are still running. */
    @Test
    void shouldLetASupervisorStartServicesWithoutJavasHelperProgram()
    {
        final String output = shell("JAVA_OPTS='-Xshare:auto -XshowSettings:properties' belay up --help");

        assertTrue(output.contains("jdk.lang.Process.launchMechanism = FORK"), output);
    }

    private boolean usesArchive()
    {
        return shell(LOG_CLASSES + "belay --version").contains("io.belay.cli.Belay source: shared objects file");
    }

    private Path awaitArchiveOtherThan(final Path outdated)
    {
        Await.until("a new archive exists", () -> archives().anyMatch((archive) -> !archive.equals(outdated)));

        return archives().findFirst().orElseThrow();
    }

    private Stream<Path> archives()
    {
        return Stream.of(home.toFile().list()).filter((name) -> name.endsWith(".jsa")).map(home::resolve);
    }

    private String shell(final String script)
    {
        final ProcessBuilder builder = new ProcessBuilder("sh", "-ec", script, Repository.root().toString())
            .directory(home.toFile()).redirectErrorStream(true);
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().merge("PATH", home.resolve("bin").toString(), (path, bin) -> bin + File.pathSeparator + path);
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        try (Child child = Child.start(builder))
        {
            assertEquals(0, child.awaitExit(), child::output);

            return child.output();
        }
    }
}
