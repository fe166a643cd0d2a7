package io.belay.bench.build;

import static io.belay.bench.build.FakeSystem.BUILD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code scripts/test} and {@code .ci/run} on a {@link FakeSystem}. */
@Tag("slow")
class TestScriptTest
{
    private static final String PASSED = "<testcase name=\"passes\" classname=\"x.A\" time=\"0.1\"/>\n";
    private static final String FAILED = """
        <testcase name="fails" classname="x.A">
          <failure message="expected: &lt;1&gt;"><![CDATA[expected: <1> <testcase name="text"> <skipped/>]]></failure>
        </testcase>
        <testcase name="" classname="x.B"><error type="E"/><error type="E"/></testcase>
        """;
    private static final String SKIPPED = """
        <testcase name="mounts(Kind)[1]" classname="x.A">
          <skipped type="org.opentest4j.TestAbortedException"><![CDATA[org.opentest4j.TestAbortedException: \
        Assumption failed: needs root
            at x.A.<init>(A.java:1)]]></skipped>
        </testcase>
        """;

    private FakeSystem system;

    @BeforeEach
    void createSystem(@TempDir final Path directory) throws IOException
    {
        system = new FakeSystem(directory);
        system.with("JAVA_HOME", system.javaHome("jdk", "25.0.3").toString()).program("mvn", BUILD).program("git", """
            case $1 in
                merge-base) echo f00d ;;
                diff) echo "$CHANGED" ;;
                ls-files) echo "$UNTRACKED" ;;
            esac""");
    }

    @Test
    void shouldFailWhenAReportIsTruncatedOrMissing() throws Exception
    {
        report(PASSED, 0);
        system.file("report.xml", PASSED);
        assertTrue(run(1, "scripts/test").err().contains("incomplete; is the disk full? a/target/surefire-reports/TEST-A.xml"));

        report(PASSED, 0);
        system.module("c", "C", "none");
        assertTrue(run(1, "scripts/test").err().contains("no test ran in these classes: x.CTest\n"));
    }

    /** Surefire names the report after JUnit's engine if a test class is invalid. */
    @Test
    void shouldCountAReportWithASpaceInItsName() throws Exception
    {
        system.file("report.xml", PASSED + FAILED + "</testsuite>\n");
        system.program("mvn",
            BUILD + " a/target/surefire-reports\ncp report.xml 'a/target/surefire-reports/TEST-JUnit Jupiter.xml'");

        final FakeSystem.Outcome outcome = run(1, "scripts/test");

        assertTrue(outcome.out().endsWith("\n1 passed, 2 failed, 0 skipped\n"), outcome::toString);
    }

    @Test
    void shouldFailWhenAClassWithoutAnExcludedTagHasNoResults() throws Exception
    {
        report("<testcase name=\"passes\" classname=\"x.RanTest$Inner\"/>\n", 0);
        system.file("a/src/test/java/x/RanTest.java", "class RanTest");
        system.file("a/src/test/java/x/BaseTest.java", "abstract class BaseTest");
        system.file("a/src/test/java/x/SlowTest.java", "@Tag(\"slow\")\nclass SlowTest");
        system.file("a/src/test/java/x/WholeTest.java", "@WholeBenchmark\nclass WholeTest");

        run(0, "scripts/test");
        assertTrue(run(1, "scripts/test", "--all").err().contains("these classes: x.SlowTest\n"));
        assertTrue(run(1, "scripts/test", "--benchmarks").err().contains("these classes: x.SlowTest x.WholeTest\n"));

        system.file("a/src/test/java/x/SlowTest.java", "class SlowTest\n    @Tag(\"slow\")");
        assertTrue(run(1, "scripts/test").err().contains("these classes: x.SlowTest\n"), "a method's tag exempts no class");
    }

    @Test
    void shouldRunTheSuiteOfHeavyTestsOnlyIfTheSelectionNamesIt() throws Exception
    {
        report(PASSED, 0);

        run(0, "scripts/test", "-Dtest=*Test", "-o");
        assertMavenGot("-Dtest=*Test,!HeavySuiteTest -o");
        run(0, "scripts/test", "-Dtest=HeavySuiteTest");
        assertMavenGot("-Dtest=HeavySuiteTest");
    }

    @Test
    void shouldCountATestThatPassedOnlyWhenRepeatedAsFailed() throws Exception
    {
        report("<testcase name=\"passes\" classname=\"x.A\"><flakyFailure type=\"E\"/></testcase>\n", 0);

        assertTrue(run(1, "scripts/test").out().endsWith("\n0 passed, 1 failed, 0 skipped\n"));
    }

    @Test
    void shouldReadTheReportsBeforeAnotherRunCanDeleteThem() throws Exception
    {
        system.program("awk", "flock -n target/build.lock sh -c : || echo locked");

        assertTrue(run(0, "scripts/test").out().endsWith("locked\n"));
    }

    @Test
    void shouldFailCiWhenAToolCannotBeInstalled() throws Exception
    {
        system.program("id", "echo 0").program("apt-get", "case $* in *install*) exit 100 ;; esac");

        final FakeSystem.Outcome outcome = run(6, ".ci/run");

        assertTrue(outcome.err().contains("could not be installed: prometheus"), outcome.err());
        assertTrue(system.lastCall().startsWith("apt-get "), system.lastCall());
    }

    @ParameterizedTest
    @CsvSource({
        "'', 1", "'# x.A: needs root', 1", "x.A: needs a disk, 1", "x.A.mount: needs root, 1", "x.B: needs root, 1",
        "x.A: root, 0", "x.A.mounts: needs root, 0"})
    void shouldFailCiUnlessASkipAndItsReasonAreListed(final String list, final int status) throws Exception
    {
        system.program("id", "echo 0").program("apt-get", "").file(".ci/allowed-skips.txt", list + "\n");
        report(PASSED + SKIPPED, 0);

        final String out = run(status, ".ci/run").out();

        assertEquals(1 == status, out.contains("not listed in"), out);
        assertTrue(out.endsWith("  x.A.mounts(Kind)[1]: needs root\n\n1 passed, 0 failed, 1 skipped\n"), out);
        assertMavenGot("-Plint -T 3", "-Dbelay.test.all=true -DexcludedGroups=benchmark,soak verify");
    }

    @Test
    void shouldFailWhenNoTestMatchesTheSelection() throws Exception
    {
        assertTrue(run(1, "scripts/test", "-Dtest=Typo").err().contains("no test matches"));
    }

    @Test
    void shouldRejectChangedAndLintAllFilesOutsideAGitClone() throws Exception
    {
        system.program("git", "exit 128");

        assertTrue(run(6, "scripts/test", "--changed").err().contains("must be a git clone"));
        assertTrue(run(0, "scripts/test").err().contains("so all files are linted"));
        assertMavenGot("-Plint -T 3");
    }

    @Test
    void shouldSayWhenThereIsNoBaseCommit() throws Exception
    {
        system.program("git", "[ $1 != merge-base ]");

        assertTrue(run(0, "scripts/test").err().contains("there is no commit origin/main"));
    }

    @Test
    void shouldSummarizeOnlyThisRunAndExitWithTheStatusOfMaven() throws Exception
    {
        system.file("engine/b/target/surefire-reports/TEST-Stale.xml", PASSED);
        report(PASSED.repeat(5) + FAILED + SKIPPED +
            "<testcase name=\"off\" classname=\"x.C\"><skipped message=\"no &quot;git&quot; &amp; no tar\"/></testcase>", 7);

        final FakeSystem.Outcome outcome = run(7, "scripts/test", "-o");

        assertEquals("""
            built by Maven

            Skipped:
              x.A.mounts(Kind)[1]: needs root
              x.C.off: no "git" & no tar

            Failed:
              x.A.fails
              x.B

            5 passed, 2 failed, 2 skipped
            """, outcome.out());
        assertMavenGot("-Dbelay.test.all=false -DexcludedGroups=slow,benchmark,soak verify -o");
        assertTrue(outcome.err().contains("the summary omits the tests of"), outcome.err());
    }

    @Test
    void shouldRunLaterModulesAfterAFailedTestAndStillFail() throws Exception
    {
        report(PASSED + FAILED, 0);

        run(1, "scripts/test", "-Dtest=A");

        assertMavenGot("-Dmaven.test.failure.ignore=true", "-DexcludedGroups=");
    }

    @Test
    void shouldListTheThirtySlowestClasses() throws Exception
    {
        report(IntStream.rangeClosed(1, 40).mapToObj((i) -> "<testsuite name=\"C" + i + "\"\n time=\"" + i + ".5\"/>")
            .collect(Collectors.joining()), 0);

        assertEquals(
            IntStream.range(0, 30).mapToObj((i) -> "    " + (40 - i) + ".5 s  C" + (40 - i)).toList(),
            run(0, "scripts/test", "--all").out().lines().filter((line) -> line.contains(" s  ")).toList());
    }

    @Test
    void shouldRecompileAndLintChangedFilesByDefaultAndAllFilesWithAll() throws Exception
    {
        final Path changed = system.file("a/target/classes/A.class", "");
        final Path unchanged = system.file("engine/b/target/classes/B.class", "");
        run(0, "scripts/test");
        assertFalse(system.lastCall().contains("lint"), system.lastCall());

        system.with("CHANGED", "a/src/main/A.java").with("UNTRACKED", "engine/b/src/test/T.java");
        run(0, "scripts/test");
        assertMavenGot("-Plint -Dlint.included=**/A.java,**/T.java -Dlint.excluded=.*/(A[^/.]|T[^/.]|[^/AT])[^/]*");
        assertEquals(List.of(unchanged), Stream.of(changed, unchanged).filter(Files::exists).toList());

        run(0, "scripts/test", "--all");
        assertMavenGot("-Plint -T 3");
        assertFalse(Files.exists(unchanged));
    }

    @Test
    void shouldTestOnlyTheChangedModulesAndTheirDependents() throws Exception
    {
        system.module("a", "A", "none");
        system.module("bench/system-tests", "S", "A");
        system.module("engine/b", "B", "A");
        system.module("c", "C", "B");
        system.module("d", "D", "C");
        final Path excluded = system.project().toRealPath().resolve("target/tests-left-out");

        system.with("CHANGED", "engine/b/src/main/x/Gone.java").with("UNTRACKED", "README.md");
        final String err = run(0, "scripts/test", "--changed", "-o").err();
        assertTrue(err.contains("testing these modules: bench/system-tests c d engine/b"), err);
        assertMavenGot("verify -pl scripts/checkstyle,bench/system-tests,c,d,engine/b -am",
            "-Dsurefire.excludesFile=" + excluded + " -o");
        assertEquals("x/ATest.java\n", Files.readString(excluded));

        system.with("CHANGED", "pom.xml");
        run(0, "scripts/test", "--changed");
        assertMavenGot("-pl scripts/checkstyle,a,bench/peers,bench/system-tests,c,d,engine/b -am");
        assertEquals("", Files.readString(excluded));
    }

    @Test
    void shouldCountNothingWhenNoModuleDiffers() throws Exception
    {
        system.file("a/target/surefire-reports/TEST-A.xml", FAILED);

        assertEquals("\n0 passed, 0 failed, 0 skipped\n", run(0, "scripts/test", "--changed").out());
    }

    @Test
    void shouldRunWholeBenchmarksOnRequestOrWhenTheyHaveChanged() throws Exception
    {
        run(0, "scripts/test", "--benchmarks");
        assertMavenGot("-DexcludedGroups=soak");

        system.with("CHANGED", "bench/peers/src/main/P.java");
        run(0, "scripts/test", "--changed");
        assertMavenGot("-DexcludedGroups=soak");
    }

    @Test
    void shouldRunEveryTestWithMoreRoundsInASoak() throws Exception
    {
        run(0, "scripts/test", "--soak", "-Dbelay.test.rounds=7");
        assertMavenGot("-DexcludedGroups= verify", "-Dbelay.test.soak=true", "-Dbelay.test.cuts=200");
        assertTrue(system.lastCall().endsWith(" -Dbelay.test.rounds=7"), "Maven uses the last value: " + system.lastCall());

        final String help = run(0, "scripts/test", "--help").out();
        assertTrue(help.contains("--soak") && !help.contains("#") && !help.contains("set -eu"), help);
    }

    /** Makes Maven write a test report, and exit with the given status. */
    private void report(final String xml, final int status)
    {
        system.file("report.xml", xml + "</testsuite>\n");
        system.program("mvn",
            BUILD + " a/target/surefire-reports\ncp report.xml a/target/surefire-reports/TEST-A.xml\nexit " + status);
    }

    private FakeSystem.Outcome run(final int status, final String script, final String... args) throws Exception
    {
        final FakeSystem.Outcome outcome = system.run(
            Stream.concat(Stream.of(system.project().resolve(script).toString()), Stream.of(args)).toArray(String[]::new));
        assertEquals(status, outcome.exitCode(), outcome::toString);

        return outcome;
    }

    private void assertMavenGot(final String... arguments) throws IOException
    {
        for (final String argument : arguments)
        {
            assertTrue((system.lastCall() + " ").contains(" " + argument + " "), argument + " in " + system.lastCall());
        }
    }
}
