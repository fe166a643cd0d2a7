package io.belay.bench.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.bench.process.LineProtocol;
import io.belay.support.child.ChildProcess;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@EnabledIf("hasGit")
class BaselineScriptTest
{
    /** A clone whose launcher, in place of a build, records which version of the sources it was run from. */
    private static final String CLONE = """
        set -e; cd "$1"; mkdir scripts; cp "$0/scripts/baseline" "$0/scripts/launch.sh" scripts
        echo 'cd "$(dirname "$0")/.."; mkdir -p bench/target/belay; tee bench/target/belay/built <version' >scripts/belay
        chmod +x scripts/belay; echo committed >version
        git init -q; git add .; git -c user.name=t -c user.email=t@example.com -c commit.gpgsign=false commit -qm first
        echo edited >version
        """;

    @TempDir
    private Path directory;

    static boolean hasGit()
    {
        return Stream.of(System.getenv("PATH").split(":")).anyMatch((folder) -> Files.isExecutable(Path.of(folder, "git")));
    }

    @Test
    void shouldExplainAMissingCommit()
    {
        final String output = run("scripts/baseline 2>&1");

        assertTrue(output.contains("git fetch --unshallow"), output);
    }

    @Test
    void shouldBuildTheCommitAndPrintOnlyItsDirectory()
    {
        assertEquals("committed", run("cat \"$(scripts/baseline HEAD)/built\""));
    }

    @Test
    void shouldLetAReleaseBuildDespiteTheWarningsOfALaterJdk()
    {
        assertEquals("<arg>-g</arg>", run("""
            mkdir .mvn; touch .mvn/maven.config; printf '<arg>-g</arg>\\n<arg>-Werror</arg>\\n' >pom.xml
            git add .mvn pom.xml; git -c user.name=t -c user.email=t@example.com -c commit.gpgsign=false commit -qm second
            cat "$(scripts/baseline HEAD)/../../../pom.xml"
            """));
    }

    /** The clone lacks the released commits, so a tag of the same name stands for one. */
    @ParameterizedTest
    @CsvSource({"0.1.0,05fb119", "0.2.0-1,77afd287", "0.2.0-2,4599dc31", "0.3.0,f33dd25b", "'',f33dd25b"})
    void shouldBuildTheCommitOfAVersion(final String version, final String commit)
    {
        assertEquals("committed", run("git tag " + commit + "; cat \"$(scripts/baseline " + version + ")/built\""));
    }

    @ParameterizedTest
    @CsvSource({"0.2.0,name 0.2.0-1 or 0.2.0-2", "0.9.9,there is no release 0.9.9"})
    void shouldExplainAnAmbiguousOrUnknownVersion(final String version, final String message)
    {
        final String output = run("scripts/baseline " + version + " 2>&1");

        assertTrue(output.contains(message), output);
    }

    private String run(final String command)
    {
        try (ChildProcess shell = LineProtocol.start("shell",
            List.of("sh", "-c", CLONE + "echo result $(" + command + ")", Repository.root().toString(), directory.toString())))
        {
            return LineProtocol.await(shell, "result", TimeUnit.MINUTES.toNanos(1));
        }
    }
}
