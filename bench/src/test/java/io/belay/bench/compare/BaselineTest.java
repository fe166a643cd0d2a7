package io.belay.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.bench.files.FilesCommand;
import io.belay.bench.load.LoadException;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.SpeedUps;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class BaselineTest
{
    @ParameterizedTest
    @CsvSource({"belay-client-0.2.0.jar, false", "belay-kv-client-0.2.0.jar, true", "belay-kv-client-0.3.0.jar, false"})
    void shouldRecognizeTheReleaseOfTheSpeedUps(final String jar, final boolean isExpected, @TempDir final Path directory)
        throws IOException
    {
        Files.createFile(Files.createDirectory(directory.resolve("lib")).resolve(jar));

        assertEquals(isExpected, new Baseline(directory).isSpeedUpReference());
    }

    @Test
    void shouldRefuseABuildWithoutStateMachinesForTheirBenchmark(@TempDir final Path directory) throws IOException
    {
        final Baseline baseline = new Baseline(directory);
        assertTrue(assertThrows(LoadException.class, baseline::requireStateMachines).getMessage().contains("0.3.0 or later"));

        Files.createFile(Files.createDirectory(directory.resolve("lib")).resolve("belay-runner-0.3.0.jar"));
        assertEquals(baseline, baseline.requireStateMachines());
    }

    /** No process starts, because the system's directory is not empty. */
    @Test
    void shouldMarkTheRoundsOfAComparison(@TempDir final Path directory) throws IOException
    {
        Files.createDirectories(directory.resolve("run/round-1/baseline/occupied"));

        assertMarksRounds(directory, new CompareCommand(), "--only", "baseline", "--link", "loopback");
    }

    /** No process starts, because the disk has no space for that many files. */
    @Test
    void shouldMarkTheRoundsOfAddingFiles(@TempDir final Path directory) throws IOException
    {
        assumeTrue(directory.toFile().getUsableSpace() < 1L << 45, "the disk has space for two billion files");

        assertMarksRounds(directory, new FilesCommand(), "--only", "add", "--added", "2000000000");
    }

    private static void assertMarksRounds(final Path directory, final Object command, final String... options) throws IOException
    {
        final Path build = directory.resolve("build");
        Files.createFile(Files.createDirectories(build.resolve("lib")).resolve("belay-client-0.3.0.jar"));
        Files.createFile(build.resolve("belay.jar"));
        final Path json = directory.resolve("run.json");
        final List<String> words = new ArrayList<>(List.of(options));
        words.addAll(List.of("--baseline", build.toString(), "--rounds", "2", "--dir", directory.resolve("run").toString(),
            "--json", json.toString()));
        final StringWriter out = new StringWriter();

        final int status = new CommandLine(command).setOut(new PrintWriter(out)).setErr(new PrintWriter(out))
            .execute(words.toArray(String[]::new));

        assertEquals(1, status, out::toString);
        assertEquals(List.of(SpeedUps.otherBaseline(1), SpeedUps.otherBaseline(2)), BenchJson.readBench(json).figures());
    }
}
