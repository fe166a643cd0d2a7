package io.belay.bench.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.bench.load.WholeBenchmark;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.Goal;
import io.belay.cli.Belay;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs pairs of nodes and their file services as processes. */
@Timeout(value = 900, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class FilesCommandTest
{
    private final StringWriter output = new StringWriter();

    @TempDir
    private Path directory;

    private int bench(final String options, final String... more)
    {
        return Belay.commandLine().setOut(new PrintWriter(output)).setErr(new PrintWriter(output)).execute(Stream.of(
            Stream.of("bench", "files", "--dir", directory.resolve("run").toString()), Stream.of(options.split(" ", -1)),
            Stream.of(more)).flatMap((each) -> each).toArray(String[]::new));
    }

    /** A small run on a shared machine cannot show whether the goals are met. */
    @Test
    @WholeBenchmark
    void shouldMeasureEveryGoalAndLeaveNothingInTheColdTier() throws Exception
    {
        final Path json = directory.resolve("files.json");
        final Path cold = Files.createDirectory(directory.resolve("cold"));
        final Path other = Files.writeString(cold.resolve("other"), "not of the benchmark");

        final int code = bench("--quick --mib 2 --rate 256k --warmup 300ms --duration 600ms --files 20 --frames 1000",
            "--only", "pull,acks,many,rebuild,check", "--objects", "100", "--cold", cold.toString(), "--json", json.toString());

        assertTrue(code <= 1, output::toString);
        final List<Goal> goals = BenchJson.readBench(json).goals();
        assertEquals(7, goals.size(), output::toString);
        // In so short a window nothing may be uploaded, and then that round gives no ratio of acks. But the part must not fail.
        assertFalse(output.toString().contains("not measured, acks:"), output::toString);
        assertTrue(goals.get(0).value() > 0 && goals.get(3).isMet() && goals.get(4).value() > 0, output::toString);
        assertTrue(goals.get(5).value() > 0 && goals.get(6).value() > 0, output::toString);
        try (Stream<Path> left = Files.list(cold))
        {
            assertEquals(List.of(other), left.toList());
        }
    }

    @Test
    void shouldRefuseWrongOptionsBeforeAnythingIsStarted()
    {
        for (final String options : List.of("--only push", "--rounds 0", "--heap-mib 1", "--rate fast", "--cold ftp://there",
            "--only add", "--objects 9", "--baseline absent"))
        {
            assertEquals(2, bench(options), output::toString);
        }

        assertTrue(Files.notExists(directory.resolve("run")));
    }
}
