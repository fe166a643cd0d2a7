package io.belay.bench.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.bench.process.RunProcesses;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the scripts on a system made up for the purpose, where Java, Maven and apt are what the test says. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ScriptsTest
{
    private static final String BUILD = """
        mkdir -p bench/target/belay
        echo built >bench/target/belay/belay.jar
        echo 'built by Maven'
        mkdir -p bench/jmh/target bench/peers/target bench/crash/target bench/simulator/target""";

    @TempDir
    private Path folder;
    private FakeSystem system;
    private String belay;

    @BeforeEach
    void furnish() throws IOException
    {
        system = new FakeSystem(folder);
        belay = system.project().resolve("scripts/belay").toString();
    }

    @Test
    void shouldNameTheExactCommandWhenItMayNotInstall() throws IOException, InterruptedException
    {
        system.program("id", "echo 1000").program("apt-get", "");

        final FakeSystem.Outcome outcome = system.run(belay, "demo");

        assertEquals(6, outcome.exitCode(), outcome.err());
        assertTrue(outcome.err().contains("apt-get update && apt-get install -y openjdk-17-jdk-headless maven"), outcome.err());
        assertEquals("", outcome.out());
        assertEquals(List.of("id -u"), system.calls());
    }

    @Test
    void shouldSayWhatIsMissingWhenThereIsNoApt() throws IOException, InterruptedException
    {
        final FakeSystem.Outcome outcome = system.run(belay, "demo");

        assertEquals(6, outcome.exitCode(), outcome.err());
        assertTrue(outcome.err().contains("JDK 17 or later and Maven are required"), outcome.err());
    }

    @Test
    void shouldInstallOnlyWhatIsMissing() throws IOException, InterruptedException
    {
        final String home = system.javaHome("jdk", "21.0.2").toString();
        system.with("JAVA_HOME", home).program("id", "echo 0").program("apt-cache", "").program("apt-get", "");

        system.run(belay, "demo");

        final List<String> installs = system.calls().stream().filter((call) -> call.contains(" install ")).toList();
        assertEquals(1, installs.size(), system.calls()::toString);
        assertTrue(installs.get(0).endsWith("--no-install-recommends maven"), installs.get(0));
    }

    @Test
    void shouldInstallTheRedisToolsOnlyForTestsAndRunTheTestsIfThatFails() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString()).program("mvn", BUILD)
            .program("id", "echo 0").program("apt-get", "case $* in *install*) exit 100 ;; esac");
        system.run(belay, "demo");
        assertFalse(system.calls().toString().contains("apt-get"), system.calls()::toString);

        final FakeSystem.Outcome outcome = system.run(system.project().resolve("scripts/test").toString());

        assertEquals(0, outcome.exitCode(), outcome.err());
        assertTrue(system.calls().toString().contains(" install -y --no-install-recommends redis-tools"),
            system.calls()::toString);
        assertTrue(outcome.err().contains("could not be installed: redis-tools"), outcome.err());
        assertTrue(lastCall().endsWith(" verify"), lastCall());
    }

    @Test
    void shouldTakeANewerJdkWhenTheSystemHasNo17() throws IOException, InterruptedException
    {
        system.program("id", "echo 0").program("apt-get", "").program("apt-cache", "[ \"$2\" = openjdk-21-jdk-headless ]");

        system.run(belay, "demo");

        assertTrue(
            system.calls().stream().anyMatch((call) -> call.endsWith("openjdk-21-jdk-headless maven")),
            system.calls()::toString);
    }

    @Test
    void shouldRefuseWhenTheBuildFails() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString()).program("mvn", "exit 1");

        final FakeSystem.Outcome outcome = system.run(belay, "demo");

        assertEquals(6, outcome.exitCode());
        assertTrue(outcome.err().contains("the build failed"), outcome.err());
    }

    @Test
    void shouldSayHowFarTheBuildIsAndNothingElseOfIt() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString()).program("mvn",
            "echo '[INFO] Building Belay :: engine :: client 0.3.0          [4/9]'\n" +
            "echo '[INFO] Building jar: client.jar'\n" +
            "echo '[WARNING] JAR will be empty'\n" + BUILD);

        final List<String> lines = system.run(belay, "x").err().lines().toList();

        assertEquals(3, lines.size(), lines::toString);
        assertTrue(lines.get(0).startsWith("belay: building"), lines::toString);
        assertEquals("belay:   client (4 of 9)", lines.get(1));
        assertTrue(system.calls().get(0).contains(" -Dmaven.test.skip=true "), "nobody waits for tests to be compiled");
    }

    @Test
    void shouldShowWarningsWhenTheBuildFailsSinceTheCompilerTakesThemForErrors() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString())
            .program("mvn", "echo '[WARNING] A.java: [rawtypes]'; echo '[ERROR] warnings found'; exit 1");

        final FakeSystem.Outcome outcome = system.run(belay, "x");

        assertEquals(6, outcome.exitCode());
        assertTrue(outcome.err().contains("[rawtypes]"), outcome.err());
    }

    @Test
    void shouldInstallWhatProgramsNeedWithoutTestsAndSayHowToNameIt() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString()).program("mvn", "");

        final FakeSystem.Outcome outcome = system.run(belay, "client", "-o");
        assertEquals(0, outcome.exitCode());
        assertTrue(outcome.out().contains("<artifactId>belay-client</artifactId>"), outcome.out());
        assertTrue(outcome.out().contains("<artifactId>belay-testkit</artifactId>"), outcome.out());

        assertEquals(1, system.calls().size(), system.calls()::toString);
        assertTrue(lastCall().endsWith(
            " -Dmaven.test.skip=true -Pclient install -pl engine/kv/client,engine/files,engine/testkit -am -o"), lastCall());
    }

    @Test
    void shouldHelpWithWhatOnlyTheSourcesHaveAndDoNothing() throws IOException, InterruptedException
    {
        for (final String command : List.of("client", "package", "image"))
        {
            final FakeSystem.Outcome outcome = system.run(belay, command, "--help");

            assertEquals(0, outcome.exitCode(), outcome.err());
            assertTrue(outcome.out().startsWith("Usage: scripts/belay " + command + " ["), outcome.out());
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
    void shouldRefuseWrongWordsForAnImageBeforeItBuilds() throws IOException, InterruptedException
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
    void shouldPassOverAJavaThatIsTooOld() throws IOException, InterruptedException
    {
        final Path recent = system.javaHome("recent", "17.0.15");
        system.with("JAVA_HOME", system.javaHome("old", "11.0.20").toString())
            .with("PATH", folder.resolve("bin") + ":" + recent.resolve("bin"))
            .program("mvn", BUILD);

        assertEquals(0, system.run(belay, "x").exitCode());
        assertTrue(lastCall().startsWith("recent "), lastCall());
    }

    @Test
    void shouldFindARecentJavaBesideAnOlderDefault() throws IOException, InterruptedException
    {
        system.javaHome("jvm/java-11", "11.0.20");
        system.javaHome("jvm/java-17", "17.0.15");
        system.with("PATH", folder.resolve("bin") + ":" + folder.resolve("jvm/java-11/bin")).program("mvn", BUILD);

        assertEquals(0, system.run(belay, "x").exitCode());
        assertTrue(lastCall().startsWith("jvm/java-17 "), lastCall());
    }

    /** It is enough to run, as with the package. */
    @Test
    void shouldTakeTheJavaOfAVersionManager() throws IOException, InterruptedException
    {
        system.program("manager", "echo '    java.specification.version = 21' >&2");
        final Path shims = Files.createDirectory(folder.resolve("shims"));
        final Path java = Files.createSymbolicLink(shims.resolve("java"), folder.resolve("bin/manager"));

        final FakeSystem.Outcome outcome = system.with("PATH", shims + ":" + folder.resolve("bin"))
            .run("/bin/sh", "-c", ". " + system.project().resolve("scripts/launch.sh") + "; find_java; echo \"$JAVA\"");

        assertEquals(java + "\n", outcome.out(), outcome.err());
    }

    @Test
    void shouldBuildOnceAndAgainWhenASourceChangesOrGoes() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString()).program("mvn", BUILD);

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
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString()).program("mvn", BUILD);

        system.run(belay, "bench", "latency");
        assertEquals(1, builds());
        assertTrue(system.calls().get(0).endsWith(" package -pl bench -am"), system.calls()::toString);

        system.run(belay, "bench", "parts", "--list");
        assertEquals(2, builds());
        assertTrue(system.calls().stream().anyMatch((call) -> call.endsWith(" package -pl bench/jmh -am")),
            system.calls()::toString);
        assertTrue(lastCall().endsWith("belay.jar bench parts --list"), lastCall());

        system.run(belay, "bench", "parts");
        assertEquals(2, builds());
        Files.setLastModifiedTime(source, FileTime.from(Instant.now().plusSeconds(5)));
        system.run(belay, "demo");
        assertEquals(2, builds(), "it is no part of the product");
        system.run(belay, "bench", "parts");
        assertEquals(3, builds());
    }

    @Test
    void shouldBuildOnceWhenTwoStartTogether() throws IOException, InterruptedException
    {
        // The first build lasts until the second launcher had every chance to begin its own.
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString())
            .program("mvn", "read -r line <\"$ROOM/gate\"\n" + BUILD)
            .with("ROOM", folder.toString());
        assertEquals(0, new ProcessBuilder("mkfifo", folder.resolve("gate").toString()).start().waitFor());

        final Process first = system.start(folder, belay, "first");
        final Process second = system.start(folder, belay, "second");
        Files.writeString(folder.resolve("gate"), "go\n");

        assertEquals(0, first.waitFor());
        assertEquals(0, second.waitFor());
        assertEquals(1, builds());
    }

    @Test
    void shouldHandOverArgumentsAndFlagsUntouchedThroughASymlink() throws IOException, InterruptedException
    {
        final Path link = Files.createSymbolicLink(folder.resolve("link"), Path.of(belay));
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString())
            .with("JVM_OPTS", "-Xmx2g -Da=b").with("JAVA_OPTS", "-Dc=d").program("mvn", BUILD);

        assertEquals(0, system.run(link.toString(), "append", "--", "a  b", "*").exitCode());

        final Path jar = system.project().toRealPath().resolve("bench/target/belay/belay.jar");
        assertTrue(lastCall().endsWith(" -Xmx2g -Da=b -Dc=d -jar " + jar + " append -- a  b *"), lastCall());
        assertFalse(lastCall().contains("unsafe-memory-access"), lastCall());
    }

    @Test
    void shouldAllowUnsafeMemoryAccessWhereJavaKnowsThatFlag() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "25").toString()).program("mvn", BUILD);

        system.run(belay, "x");

        assertTrue(lastCall().startsWith("jdk --sun-misc-unsafe-memory-access=allow "), lastCall());
    }

    /** Installed commands start by the same function. */
    @Test
    void shouldStartACoordinatorAloneWithTheFirstCompilerOnly() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString()).program("mvn", BUILD);

        system.run(belay, "coordinator", "node");
        assertTrue(lastCall().contains(" -XX:TieredStopAtLevel=1 "), lastCall());
        system.run(belay, "node", "coordinator");
        assertFalse(lastCall().contains("TieredStopAtLevel"), lastCall());
    }

    @Test
    void shouldStartCommandsWithTheFlagsThatTheirBenchmarksMeasure() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString()).program("mvn", BUILD);
        system.program("nice", "shift 2; exec \"$@\"").run(belay, "bench");
        final List<String> ofAll = List.of(lastCall().split(" ", -1));

        system.run(belay, "metrics");
        assertEquals(RunProcesses.MONITORING_FLAGS, lastFlagsBeyond(ofAll));

        system.run(belay, "files", "add");
        assertEquals(RunProcesses.FILES_ADD_FLAGS, lastFlagsBeyond(ofAll));

        system.run(belay, "redis");
        assertEquals(RunProcesses.REDIS_FLAGS, lastFlagsBeyond(ofAll));
    }

    private List<String> lastFlagsBeyond(final List<String> usual) throws IOException
    {
        return Stream.of(lastCall().split(" ", -1)).filter((word) -> word.startsWith("-") && !usual.contains(word)).toList();
    }

    @Test
    void shouldLowerThePriorityOfFilesRunButNotOfOtherFileCommands() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString()).program("mvn", BUILD);
        system.program("nice", "step=$2; shift 2; exec \"$@\" \"nice=$step\"").run(belay, "files", "add");
        assertFalse(lastCall().contains("nice="), lastCall());

        system.run(belay, "files", "run");
        assertTrue(lastCall().endsWith("nice=10"), lastCall());
    }

    @Test
    void shouldCountWhatRanAndAnswerMavensExitCode() throws IOException, InterruptedException
    {
        final Path reports = system.project().resolve("a/target/surefire-reports");
        Files.createDirectories(reports);
        Files.writeString(reports.resolve("TEST-Stale.xml"), "<testsuite tests=\"100\" errors=\"0\" failures=\"0\">");
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString()).program("mvn",
            "mkdir -p a/target/surefire-reports engine/b/target/surefire-reports\n" +
            "echo '<testsuite name=\"A\" tests=\"5\" errors=\"1\"\n skipped=\"1\" failures=\"1\">' " +
            ">a/target/surefire-reports/TEST-A.xml\n" +
            "echo '<testsuite tests=\"3\" errors=\"0\" skipped=\"0\" failures=\"0\"/>' " +
            ">engine/b/target/surefire-reports/TEST-B.xml\n" +
            "exit 7");

        final FakeSystem.Outcome outcome = system.run(system.project().resolve("scripts/test").toString(), "-o");

        assertEquals(7, outcome.exitCode(), outcome.err());
        final List<String> lines = outcome.out().lines().toList();
        assertEquals("5 passed, 2 failed, 1 skipped", lines.get(lines.size() - 1));
        assertTrue(lastCall().endsWith(" -DexcludedGroups=slow verify -o"), lastCall());
        assertTrue(outcome.err().contains("the summary omits the tests of"), outcome.err());
    }

    @Test
    void shouldRunLaterModulesAfterAFailedTestAndStillFail() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString()).program("mvn", """
            mkdir -p a/target/surefire-reports
            echo '<testsuite tests="2" errors="0" skipped="0" failures="1"/>' >a/target/surefire-reports/TEST-A.xml""");

        final FakeSystem.Outcome outcome = system.run(system.project().resolve("scripts/test").toString(), "-Dtest=A");

        assertEquals(1, outcome.exitCode(), outcome.err());
        assertTrue(lastCall().contains(" -Dmaven.test.failure.ignore=true "), lastCall());
        assertFalse(lastCall().contains("excludedGroups"), lastCall());
    }

    @Test
    void shouldTestOnlyTheChangedModulesAndTheirDependents() throws IOException, InterruptedException
    {
        for (final String test : List.of(
            "a/src/test/java/x/ATest.java", "engine/b/src/test/java/BTest.java", "bench/src/test/java/CTest.java",
            "c/src/test/java/DTest.java", "d/src/test/java/ETest.java"))
        {
            Files.createDirectories(system.project().resolve(test).getParent());
            Files.writeString(system.project().resolve(test), "");
        }

        writePom("bench", "bench", "a");
        writePom("engine/b", "b", "a");
        writePom("c", "c", "b");
        writePom("d", "d", "c");

        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString()).program("mvn", "").program("git", """
            case $1 in
                merge-base) echo f00d ;;
                diff) echo "$CHANGED" ;;
                ls-files) echo README.md ;;
            esac""");
        final String test = system.project().resolve("scripts/test").toString();

        final FakeSystem.Outcome outcome = system.with("CHANGED", "engine/b/src/main/x/Gone.java").run(test, "--changed", "-o");
        assertEquals(0, outcome.exitCode(), outcome.err());
        assertTrue(outcome.err().contains("testing these modules: bench c d engine/b"), outcome.err());
        assertTrue(lastCall().contains(" verify -pl engine,bench,c,d,engine/b -am -Dsurefire.excludesFile="), lastCall());
        assertTrue(lastCall().endsWith(" -o"), lastCall());
        assertEquals("x/ATest.java\n", Files.readString(system.project().resolve("target/tests-left-out")));

        system.with("CHANGED", "pom.xml").run(test, "--changed");
        assertTrue(lastCall().contains(" -pl engine,a,bench,c,d,engine/b -am "), lastCall());
        assertEquals("", Files.readString(system.project().resolve("target/tests-left-out")));
    }

    private void writePom(final String module, final String artifact, final String dependency) throws IOException
    {
        Files.writeString(system.project().resolve(module).resolve("pom.xml"),
            "  <artifactId>" + artifact + "</artifactId>\n      <artifactId>" + dependency + "</artifactId>\n");
    }

    @Test
    void shouldCountNothingWhenNoModuleDiffers() throws IOException, InterruptedException
    {
        final Path report = system.project().resolve("a/target/surefire-reports/TEST-A.xml");
        Files.createDirectories(report.getParent());
        Files.writeString(report, "<testsuite tests=\"7\" errors=\"1\" failures=\"0\" skipped=\"0\">\n");
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString()).program("mvn", "").program("git", "exit 0");

        final FakeSystem.Outcome outcome = system.run(system.project().resolve("scripts/test").toString(), "--changed");

        assertEquals(0, outcome.exitCode(), outcome.err());
        assertTrue(outcome.out().endsWith("0 passed, 0 failed, 0 skipped\n"), outcome.out());
    }

    @Test
    void shouldRunWholeBenchmarksInCi() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString()).program("mvn", BUILD);
        final Path ci = Files.createDirectories(system.project().resolve(".ci")).resolve("run");
        Files.copy(Repository.root().resolve(".ci/run"), ci, StandardCopyOption.COPY_ATTRIBUTES,
            StandardCopyOption.REPLACE_EXISTING);

        assertEquals(0, system.run(ci.toString()).exitCode());
        assertTrue(lastCall().endsWith("=true -Dtest.benchmarks=true verify"), lastCall());
    }

    @Test
    void shouldAskForMoreOfWhatIsRandomWhenItSoaks() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString()).program("mvn", "");
        final String test = system.project().resolve("scripts/test").toString();

        assertEquals(0, system.run(test, "--soak", "-Dbelay.test.rounds=7").exitCode());
        assertTrue(lastCall().contains(" verify ") && lastCall().contains(" -Dbelay.test.cuts="), lastCall());
        assertTrue(lastCall().contains(" -Dtest.benchmarks=true "), lastCall());
        assertTrue(lastCall().endsWith(" -Dbelay.test.rounds=7"), "what Maven is told last counts: " + lastCall());

        final FakeSystem.Outcome help = system.run(test, "--help");
        assertEquals(0, help.exitCode());
        assertTrue(help.out().contains("--soak") && !help.out().contains("#") && !help.out().contains("set -eu"), help.out());
    }

    @Test
    void shouldNotBuildAgainWhatWasTested() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString()).program("mvn", BUILD);

        assertEquals(0, system.run(system.project().resolve("scripts/test").toString()).exitCode());
        assertEquals(0, system.run(belay, "x").exitCode());
        assertEquals(0, system.run(belay, "bench", "compare").exitCode());
        assertEquals(0, system.run(belay, "crash", "--rounds", "1").exitCode());
        assertTrue(lastCall().endsWith("bench/crash/target/crash/belay-crash.jar crash --rounds 1"), lastCall());
        assertEquals(0, system.run(system.project().resolve("scripts/belay-sim").toString(), "--seed", "4").exitCode());
        assertTrue(lastCall().endsWith("bench/simulator/target/simulator/belay-sim.jar --seed 4"), lastCall());
        assertEquals(1, builds());
    }

    @Test
    void shouldSayWhyWhenTheSystemsToCompareWithCannotBeBuilt() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString())
            .program("mvn", "echo no such artifact; exit 1");

        final FakeSystem.Outcome outcome = system.run(belay, "bench", "compare");

        assertEquals(6, outcome.exitCode());
        assertTrue(outcome.err().contains("no such artifact") && outcome.err().contains("the build failed"), outcome.err());
        assertEquals("", outcome.out());
    }

    @Test
    void shouldBuildTheSystemsToCompareWithForAComparisonOnly() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString()).program("mvn", BUILD);

        system.run(belay, "demo");
        system.run(belay, "bench", "latency");
        system.run(belay, "bench", "compare", "--help");
        assertEquals(1, builds());
        assertTrue(system.calls().get(0).contains("package -pl bench -am"), system.calls()::toString);

        assertEquals(0, system.run(belay, "bench", "compare", "--html", "out").exitCode());
        assertEquals(2, builds());
        assertTrue(lastCall().endsWith("bench compare --html out"), lastCall());
        assertTrue(system.calls().stream().anyMatch((call) -> call.contains("package -pl bench/peers -am")),
            system.calls()::toString);
        system.run(belay, "bench", "compare");
        system.run(belay, "demo");
        assertEquals(2, builds());
    }

    @Test
    void shouldBuildTheSystemsToCompareWithAgainWhenTheyOrTheProductChange() throws IOException, InterruptedException
    {
        system.with("JAVA_HOME", system.javaHome("jdk", "17.0.15").toString()).program("mvn", BUILD);
        system.run(belay, "bench", "changes");
        assertEquals(2, builds(), "the product, then what it is compared with");

        touch("bench/peers/src/main/P.java", 5);
        system.run(belay, "demo");
        assertEquals(2, builds(), "it is no part of the product");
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

    private void touch(final String source, final long seconds) throws IOException
    {
        Files.setLastModifiedTime(
            system.project().resolve(source), FileTime.from(Instant.now().plusSeconds(seconds)));
    }

    private String lastCall() throws IOException
    {
        final List<String> calls = system.calls();

        return calls.get(calls.size() - 1);
    }

    private long builds() throws IOException
    {
        return system.calls().stream().filter((call) -> call.startsWith("mvn ")).count();
    }
}
