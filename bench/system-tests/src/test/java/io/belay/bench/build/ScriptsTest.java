package io.belay.bench.build;

import static io.belay.bench.build.FakeSystem.BUILD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.bench.process.RunProcesses;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the launcher and its build on a {@link FakeSystem}, in which Java, Maven and apt are shell scripts. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ScriptsTest
{
    private static final String COMPILER_STATUS = "target/maven-status/maven-compiler-plugin/";
    private static final String MAIN_COMPILED = COMPILER_STATUS + "compile/default-compile/createdFiles.lst";
    private static final String TESTS_COMPILED = COMPILER_STATUS + "testCompile/default-testCompile/createdFiles.lst";

    @TempDir
    private Path root;
    private FakeSystem system;
    private String belay;

    @BeforeEach
    void createSystem() throws IOException
    {
        system = new FakeSystem(root);
        belay = system.project().resolve("scripts/belay").toString();
    }

    @Test
    void shouldPrintInstallCommandWhenNotPermittedToInstall() throws IOException, InterruptedException
    {
        system.program("id", "echo 1000").program("apt-get", "");

        final FakeSystem.Outcome outcome = system.run(belay, "demo");

        assertEquals(6, outcome.exitCode(), outcome.err());
        assertTrue(outcome.err().contains("apt-get update && apt-get install -y openjdk-25-jdk-headless"), outcome.err());
        assertEquals("", outcome.out());
        assertEquals(List.of("id -u"), system.calls());
    }

    @Test
    void shouldReportMissingToolsWithoutApt() throws IOException, InterruptedException
    {
        final FakeSystem.Outcome outcome = system.run(belay, "demo");

        assertEquals(6, outcome.exitCode(), outcome.err());
        assertTrue(outcome.err().contains("JDK 25 or later is required"), outcome.err());
    }

    @Test
    void shouldNotInstallTheOldMavenOfTheDistribution() throws IOException, InterruptedException
    {
        final String home = system.javaHome("jdk", "25.0.3").toString();
        system.with("JAVA_HOME", home).program("id", "echo 0").program("apt-cache", "").program("apt-get", "");

        system.run(belay, "demo");

        assertFalse(system.calls().toString().contains("apt-get"), system.calls()::toString);
        assertTrue(system.lastCall().contains("MavenDownload.java"), system.lastCall());
    }

    @Test
    void shouldInstallTheRedisToolsOnlyForTestsAndRunTheTestsIfThatFails() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString()).program("mvn", BUILD)
            .program("id", "echo 0").program("apt-get", "case $* in *install*) exit 100 ;; esac");
        system.run(belay, "demo");
        assertFalse(system.calls().toString().contains("apt-get"), system.calls()::toString);

        final FakeSystem.Outcome outcome = system.run(system.project().resolve("scripts/test").toString());

        assertEquals(0, outcome.exitCode(), outcome.err());
        assertTrue(system.calls().toString().contains(" install -y --no-install-recommends redis-tools"),
            system.calls()::toString);
        assertTrue(outcome.err().contains("could not be installed: redis-tools"), outcome.err());
        assertTrue(system.lastCall().endsWith(" verify"), system.lastCall());
    }

    @Test
    void shouldSayWhatToDoIfAptHasNoRecentJdk() throws IOException, InterruptedException
    {
        system.program("id", "echo 0").program("apt-get", "").program("apt-cache", "[ \"$2\" = openjdk-17-jdk-headless ]");

        final FakeSystem.Outcome outcome = system.run(belay, "demo");

        assertEquals(6, outcome.exitCode(), outcome.err());
        assertTrue(outcome.err().contains("apt offers no JDK 25"), outcome.err());
        assertFalse(system.calls().toString().contains(" install "), system.calls()::toString);
    }

    @ParameterizedTest
    @CsvSource({"openjdk-25-jdk-headless", "temurin-25-jdk"})
    void shouldInstallTheJdkThatAptOffers(final String name) throws IOException, InterruptedException
    {
        system.program("id", "echo 0").program("apt-get", "").program("apt-cache", "[ \"$2\" = " + name + " ]");

        system.run(belay, "demo");

        assertTrue(system.calls().stream().anyMatch((call) -> call.endsWith("--no-install-recommends " + name)),
            system.calls()::toString);
    }

    @Test
    void shouldRefuseWhenTheBuildFails() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString()).program("mvn", "exit 1");

        final FakeSystem.Outcome outcome = system.run(belay, "demo");

        assertEquals(6, outcome.exitCode());
        assertTrue(outcome.err().contains("the build failed"), outcome.err());
    }

    @Test
    void shouldPrintOnlyBuildProgress() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString()).program("mvn",
            "echo '[INFO] Building Belay 0.3.0                              [1/9]'\n" +
            "echo '[INFO] Building Belay :: engine :: client 0.3.0          [4/9]'\n" +
            "echo '[INFO] Building jar: client.jar'\n" +
            "echo '[WARNING] JAR will be empty'\n" + BUILD);

        final List<String> lines = system.run(belay, "x").err().lines().toList();

        assertEquals(4, lines.size(), lines::toString);
        assertTrue(lines.get(0).startsWith("belay: building"), lines::toString);
        assertEquals(List.of("belay:   parent (1 of 9)", "belay:   client (4 of 9)"), lines.subList(1, 3));
        assertTrue(system.calls().get(0).contains(" -Dmaven.test.skip=true "), "nobody waits for tests to be compiled");
    }

    @Test
    void shouldShowCompilerWarningsWhenBuildFails() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString())
            .program("mvn", "echo '[WARNING] A.java: [rawtypes]'; echo '[ERROR] warnings found'; exit 1");

        final FakeSystem.Outcome outcome = system.run(belay, "x");

        assertEquals(6, outcome.exitCode());
        assertTrue(outcome.err().contains("[rawtypes]"), outcome.err());
    }

    @Test
    void shouldInstallLibrariesWithoutTestsAndPrintCoordinates() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString()).program("mvn", "");

        final FakeSystem.Outcome outcome = system.run(belay, "client", "-o");
        assertEquals(0, outcome.exitCode());
        assertTrue(outcome.out().contains("<artifactId>belay-client</artifactId>"), outcome.out());
        assertTrue(outcome.out().contains("<artifactId>belay-testkit</artifactId>"), outcome.out());

        assertEquals(1, system.calls().size(), system.calls()::toString);
        assertTrue(system.lastCall().endsWith(
            " -Dmaven.test.skip=true -Pclient install -pl engine/kv/client,engine/files,engine/testkit -am -o"),
            system.lastCall());
    }

    @Test
    void shouldPrintHelpOfSourceOnlyCommandsWithoutBuilding() throws IOException, InterruptedException
    {
        for (final String command : List.of("client", "package", "image"))
        {
            final FakeSystem.Outcome outcome = system.run(belay, command, "--help");

            assertEquals(0, outcome.exitCode(), outcome.err());
            assertTrue(outcome.out().startsWith("Usage: scripts/belay " + command + " ["), outcome.out());
            assertEquals(List.of(), outcome.out().lines().filter((line) -> line.length() > 80 || line.endsWith("-")).toList(),
                "neither the text nor a terminal may break a line inside a name");
        }

        assertEquals(List.of(), system.calls());
    }

    @Test
    void shouldNameTheLibrariesInTheHelpOfClient() throws IOException, InterruptedException
    {
        final String help = system.run(belay, "client", "--help").out();

        for (final String library : List.of(
            "belay-client", "belay-fanout", "belay-runner", "belay-kv-client", "belay-files", "belay-testkit"))
        {
            assertTrue(help.contains("  " + library + " "), help);
        }
    }

    @Test
    void shouldRejectInvalidImageArgumentsBeforeBuilding() throws IOException, InterruptedException
    {
        for (final List<String> words : List.of(
            List.of("here", "--base"), List.of("--base", "none.tar"), List.of("here", "--push"), List.of("here", "there")))
        {
            final FakeSystem.Outcome outcome = system.run(belay, "image", words.get(0), words.get(1));

            assertEquals(2, outcome.exitCode(), outcome.err());
            assertTrue(outcome.err().contains(words.get(1)), outcome.err());
        }

        assertEquals(List.of(), system.calls());
    }

    @Test
    void shouldSkipJavaThatIsTooOld() throws IOException, InterruptedException
    {
        final Path recent = system.javaHome("recent", "25.0.3");
        system.with("JAVA_HOME", system.javaHome("old", "21.0.2").toString())
            .with("PATH", root.resolve("bin") + ":" + recent.resolve("bin"))
            .program("mvn", BUILD);

        assertEquals(0, system.run(belay, "x").exitCode());
        assertTrue(system.lastCall().startsWith("recent "), system.lastCall());
    }

    @Test
    void shouldFindRecentJavaDespiteOlderDefault() throws IOException, InterruptedException
    {
        system.javaHome("jvm/java-21", "21.0.2");
        system.javaHome("jvm/java-25", "25.0.3");
        system.with("PATH", root.resolve("bin") + ":" + root.resolve("jvm/java-21/bin")).program("mvn", BUILD);

        assertEquals(0, system.run(belay, "x").exitCode());
        assertTrue(system.lastCall().startsWith("jvm/java-25 "), system.lastCall());
    }

    /** It is enough to run, as with the package. */
    @Test
    void shouldUseJavaOfVersionManager() throws IOException, InterruptedException
    {
        system.program("manager", "echo '    java.specification.version = 25' >&2");
        final Path shims = Files.createDirectory(root.resolve("shims"));
        final Path java = Files.createSymbolicLink(shims.resolve("java"), root.resolve("bin/manager"));

        final FakeSystem.Outcome outcome = system.with("PATH", shims + ":" + root.resolve("bin"))
            .run("/bin/sh", "-c", ". " + system.project().resolve("scripts/launch.sh") + "; find_java; echo \"$JAVA\"");

        assertEquals(java + "\n", outcome.out(), outcome.err());
    }

    @Test
    void shouldRebuildOnlyWhenSourceChangesOrIsDeleted() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString()).program("mvn", BUILD);

        final FakeSystem.Outcome first = system.run(belay, "a");
        assertEquals("", first.out(), "what the build says does not belong to the command");
        assertTrue(first.err().contains("built by Maven"), first.err());
        system.run(belay, "b");
        assertEquals(1, builds());

        final Path source = system.project().resolve("engine/b/src/main/B.java");
        Files.setLastModifiedTime(source, FileTime.from(Instant.now().plusSeconds(5)));
        final Path stamp = system.project().resolve("bench/target/belay/.built");
        system.run(belay, "c");
        assertEquals(2, builds());

        Files.delete(source);
        Files.setLastModifiedTime(source.getParent(), FileTime.from(Instant.now().plusSeconds(9)));
        system.run(belay, "d");
        assertEquals(3, builds());
        assertTrue(Files.exists(stamp));
    }

    @Test
    void shouldBuildABenchmarksModuleOnlyWhenItsCommandIsCalled() throws IOException, InterruptedException
    {
        final Path source = Files.createDirectories(system.project().resolve("bench/jmh/src/main")).resolve("P.java");
        Files.writeString(source, "");
        Files.writeString(system.project().resolve("bench/jmh/pom.xml"), "");
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString()).program("mvn", BUILD);

        system.run(belay, "bench", "latency");
        assertEquals(1, builds());
        assertTrue(system.calls().get(0).endsWith(" package -pl bench -am"), system.calls()::toString);

        system.run(belay, "bench", "parts", "--list");
        assertEquals(2, builds());
        assertTrue(system.calls().stream().anyMatch((call) -> call.endsWith(" package -pl bench/jmh -am")),
            system.calls()::toString);
        assertTrue(system.lastCall().endsWith("belay.jar bench parts --list"), system.lastCall());

        system.run(belay, "bench", "parts");
        assertEquals(2, builds());
        Files.setLastModifiedTime(source, FileTime.from(Instant.now().plusSeconds(5)));
        system.run(belay, "demo");
        assertEquals(2, builds(), "it is not part of the product");
        system.run(belay, "bench", "parts");
        assertEquals(3, builds());
    }

    @Test
    void shouldBuildOnceWhenTwoStartTogether() throws IOException, InterruptedException
    {
        // The first build lasts until the second launcher had every chance to begin its own.
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString())
            .program("mvn", "read -r line <\"$GATE_DIR/gate\"\n" + BUILD)
            .with("GATE_DIR", root.toString());
        assertEquals(0, new ProcessBuilder("mkfifo", root.resolve("gate").toString()).start().waitFor());

        final Process first = system.start(root, belay, "first");
        final Process second = system.start(root, belay, "second");
        Files.writeString(root.resolve("gate"), "go\n");

        assertEquals(0, first.waitFor());
        assertEquals(0, second.waitFor());
        assertEquals(1, builds());
    }

    @Test
    void shouldPassArgumentsAndFlagsUnchangedThroughSymlink() throws IOException, InterruptedException
    {
        final Path link = Files.createSymbolicLink(root.resolve("link"), Path.of(belay));
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString())
            .with("JVM_OPTS", "-Xmx2g -Da=b").with("JAVA_OPTS", "-Dc=d").program("mvn", BUILD);

        assertEquals(0, system.run(link.toString(), "append", "--", "a  b", "*").exitCode());

        final Path jar = system.project().toRealPath().resolve("bench/target/belay/belay.jar");
        assertTrue(system.lastCall().endsWith(" -Xmx2g -Da=b -Dc=d -jar " + jar + " append -- a  b *"), system.lastCall());
    }

    @Test
    void shouldAllowUnsafeMemoryAccess() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "25").toString()).program("mvn", BUILD);

        system.run(belay, "x");

        assertTrue(system.lastCall().startsWith("jdk --sun-misc-unsafe-memory-access=allow "), system.lastCall());
    }

    /** Installed commands start by the same function. */
    @Test
    void shouldStartCoordinatorsAndShortCommandsWithC1Only() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString()).program("mvn", BUILD);

        for (final String[] command : new String[][]{{"coordinator", "node"}, {"status", "node"}, {"kv", "get"}})
        {
            system.run(belay, command[0], command[1]);
            assertTrue(system.lastCall().contains(" -XX:TieredStopAtLevel=1 "), system.lastCall());
        }

        system.run(belay, "demo", "--shards", "--kv");
        assertTrue(system.lastCall().contains(" -XX:TieredStopAtLevel=1 "), system.lastCall());

        for (final String[] command : new String[][]{
            {"node", "coordinator"}, {"verify", "status"}, {"kv", "serve"}, {"demo", "--keep"}})
        {
            system.run(belay, command[0], command[1]);
            assertFalse(system.lastCall().contains("TieredStopAtLevel"), system.lastCall());
        }
    }

    @Test
    void shouldStartCommandsWithTheFlagsThatTheirBenchmarksMeasure() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString()).program("mvn", BUILD);
        system.program("nice", "shift 2; exec \"$@\"").run(belay, "bench");
        final List<String> ofAll = List.of(system.lastCall().split(" ", -1));

        system.run(belay, "metrics");
        assertEquals(RunProcesses.MONITORING_FLAGS, lastFlagsBeyond(ofAll));

        system.run(belay, "files", "add");
        assertEquals(RunProcesses.FILES_ADD_FLAGS, lastFlagsBeyond(ofAll));

        system.run(belay, "node");
        assertEquals(RunProcesses.NODE_FLAGS, lastFlagsBeyond(ofAll));

        system.run(belay, "redis");
        assertEquals(RunProcesses.REDIS_FLAGS, lastFlagsBeyond(ofAll));
    }

    private List<String> lastFlagsBeyond(final List<String> usual) throws IOException
    {
        return Stream.of(system.lastCall().split(" ", -1))
            .filter((word) -> word.startsWith("-") && !usual.contains(word)).toList();
    }

    @Test
    void shouldLowerThePriorityOfFilesRunButNotOfOtherFileCommands() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString()).program("mvn", BUILD);
        system.program("nice", "step=$2; shift 2; exec \"$@\" \"nice=$step\"").run(belay, "files", "add");
        assertFalse(system.lastCall().contains("nice="), system.lastCall());

        system.run(belay, "files", "run");
        assertTrue(system.lastCall().endsWith("nice=10"), system.lastCall());
    }

    @Test
    void shouldBuildWithoutLinters() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString()).program("mvn", BUILD).run(belay, "demo");

        assertEquals(1, builds());
        assertFalse(system.calls().get(0).contains("lint"), system.calls()::toString);
    }

    @Test
    void shouldDownloadMavenOnlyIfItIsMissingOrTooOld() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString()).run(belay, "demo");
        assertTrue(system.lastCall().contains("MavenDownload.java"), system.lastCall());

        system.program("mvn", BUILD).with("VERSION", "Apache Maven 3.9.16").run(belay, "demo");
        assertEquals(List.of(system.lastCall(), system.lastCall()), system.calls());

        assertEquals(0, system.with("VERSION", "Apache Maven 3.10.0").run(belay, "demo").exitCode());
        assertEquals(1, builds());
    }

    @ParameterizedTest
    @CsvSource({
        "README.md, ''",
        "pom.xml, a/classes a/test-classes c/classes c/test-classes",
        "a/src/test/resources/new, a/test-classes",
        "c/src/main/resources/new, c/classes",
        "c/pom.xml, c/classes c/test-classes"})
    void shouldDeleteOnlyTheClassesThatMavenWouldLeaveStale(final String newer, final String expected)
        throws IOException, InterruptedException
    {
        system.module("a", "A", "none");
        system.module("c", "C", "none");
        final FileTime compiled = FileTime.from(Instant.now().plusSeconds(100));
        final List<Path> outputs = new ArrayList<>();
        for (final String module : List.of("a/", "c/"))
        {
            outputs.add(system.file(module + "target/classes/X.class", "").getParent());
            outputs.add(system.file(module + "target/test-classes/X.class", "").getParent());
            Files.setLastModifiedTime(system.file(module + MAIN_COMPILED, ""), compiled);
            Files.setLastModifiedTime(system.file(module + TESTS_COMPILED, ""), compiled);
        }

        system.file(newer, "");
        touch(newer, 200);
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString()).program("mvn", BUILD).run(belay, "demo");

        assertEquals(expected, String.join(" ", outputs.stream().filter(Files::notExists)
            .map((output) -> system.project().relativize(output).toString().replace("target/", "")).toList()));
    }

    @Test
    void shouldNotRebuildAfterTests() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString()).program("mvn", BUILD);

        assertEquals(0, system.run(system.project().resolve("scripts/test").toString()).exitCode());
        assertEquals(0, system.run(belay, "x").exitCode());
        assertEquals(0, system.run(belay, "bench", "compare").exitCode());
        assertEquals(0, system.run(belay, "crash", "--rounds", "1").exitCode());
        assertTrue(system.lastCall().endsWith("bench/crash/target/crash/belay-crash.jar crash --rounds 1"), system.lastCall());
        assertEquals(0, system.run(system.project().resolve("scripts/belay-sim").toString(), "--seed", "4").exitCode());
        assertTrue(system.lastCall().endsWith("bench/simulator/target/simulator/belay-sim.jar --seed 4"), system.lastCall());
        assertEquals(1, builds());
    }

    @Test
    void shouldReportFailureToBuildPeers() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString())
            .program("mvn", "echo no such artifact; exit 1");

        final FakeSystem.Outcome outcome = system.run(belay, "bench", "compare");

        assertEquals(6, outcome.exitCode());
        assertTrue(outcome.err().contains("no such artifact") && outcome.err().contains("the build failed"), outcome.err());
        assertEquals("", outcome.out());
    }

    @Test
    void shouldBuildPeersOnlyForComparison() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString()).program("mvn", BUILD);

        system.run(belay, "demo");
        system.run(belay, "bench", "latency");
        system.run(belay, "bench", "compare", "--help");
        assertEquals(1, builds());
        assertTrue(system.calls().get(0).contains("package -pl bench -am"), system.calls()::toString);

        assertEquals(0, system.run(belay, "bench", "compare", "--html", "out").exitCode());
        assertEquals(2, builds());
        assertTrue(system.lastCall().endsWith("bench compare --html out"), system.lastCall());
        assertTrue(system.calls().stream().anyMatch((call) -> call.contains("package -pl bench/peers -am")),
            system.calls()::toString);
        system.run(belay, "bench", "compare");
        system.run(belay, "demo");
        assertEquals(2, builds());
    }

    @Test
    void shouldRebuildPeersWhenTheyOrProductChange() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString()).program("mvn", BUILD);
        system.run(belay, "bench", "changes");
        assertEquals(2, builds(), "the product, then what it is compared with");

        touch("bench/peers/src/main/P.java", 5);
        system.run(belay, "demo");
        assertEquals(2, builds(), "it is not part of the product");
        system.run(belay, "bench", "compare");
        assertEquals(3, builds());

        touch("bench/peers/src/main/P.java", -5);
        system.run(belay, "bench", "compare");
        assertEquals(3, builds());

        touch("engine/b/src/main/B.java", 0);
        system.run(belay, "demo");
        assertEquals(4, builds());
        system.run(belay, "bench", "compare");
        assertEquals(5, builds(), "its jars hold a copy of the product's");
        system.run(belay, "bench", "compare");
        assertEquals(5, builds());
    }

    @Test
    void shouldRebuildTheSimulatorWhenATestFixtureChanges() throws IOException, InterruptedException
    {
        final String simulator = system.project().resolve("scripts/belay-sim").toString();
        system.file("a/src/test/Fixture.java", "");
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString()).program("mvn", BUILD).run(simulator);
        touch("a/src/test/Fixture.java", 5);

        system.run(simulator);

        assertEquals(2, builds());
    }

    private void touch(final String source, final long seconds) throws IOException
    {
        Files.setLastModifiedTime(
            system.project().resolve(source), FileTime.from(Instant.now().plusSeconds(seconds)));
    }

    private long builds() throws IOException
    {
        return system.calls().stream().filter((call) -> call.startsWith("mvn ")).count();
    }
}
