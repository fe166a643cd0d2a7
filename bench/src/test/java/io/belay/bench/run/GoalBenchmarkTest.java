package io.belay.bench.run;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.belay.bench.load.LoadException;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.FileGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Load;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.SpeedUps;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The exit code of a benchmark with one goal of speed, one of correctness, and optionally a speed-up. */
class GoalBenchmarkTest
{
    private final StringWriter out = new StringWriter();

    @TempDir
    private Path directory;
    private double pullSeconds = 1;
    private int missingFiles;
    private int failedRequests;
    private boolean isBroken;
    private boolean hasSpeedUp;
    private boolean isOtherBaseline;

    @Command(name = "fake")
    private final class Fake extends GoalBenchmark
    {
        @Override
        protected int measure(final Findings found) throws IOException, InterruptedException
        {
            found.figure(FileGoals.PULL_FLOOR, 1, 1, "s", "copy");
            found.figure(FileGoals.PULL, 1, pullSeconds, "s", "pull");
            found.figure(FileGoals.MISSING, 1, missingFiles, "", "missing");
            found.add(new Measurement("belay", new Load("closed", 1, 0, 1, 256, 1, ""), 1, "", 1, 1, failedRequests, 1,
                0 == failedRequests, null, false, 0, 0, 0, 1, 1, 1, 1, 1, "", List.of(), List.of(), null));
            found.attempt("peer", () ->
            {
                if (isBroken)
                {
                    throw new LoadException("it did not start");
                }
            });

            if (isOtherBaseline)
            {
                found.add(SpeedUps.otherBaseline(1));
            }

            final List<Goal> goals =
                new ArrayList<>(List.of(FileGoals.pull(found.results(), 1), FileGoals.many(found.results(), 9, 32)));
            if (hasSpeedUp)
            {
                found.figure(FileGoals.ADD, 1, 100, "files/s", "add");
                found.figure(FileGoals.ADD_BASELINE, 1, 100, "files/s", "add of the baseline");
                goals.add(FileGoals.add(found.results(), 1));
            }

            return conclude(found, 1, goals);
        }
    }

    @Test
    void shouldPassWhenAllGoalsAreMet()
    {
        assertEquals(0, run(), out::toString);
    }

    @Test
    void shouldEvaluateSpeedInAFullRunOnly() throws IOException
    {
        pullSeconds = 10;

        assertEquals(1, run(), out::toString);
        assertEquals(List.of("missed", "aim"), outcomes());
        assertEquals(0, run("--quick"), out::toString);
        assertEquals(List.of("unknown", "aim"), outcomes());
        assertTrue(out.toString().matches("(?s).* 0\\.100 x [^\\n]*unknown: not evaluated in a quick run.*"), out::toString);
    }

    @Test
    void shouldEvaluateCorrectnessInAQuickRunToo()
    {
        missingFiles = 1;

        assertEquals(1, run("--quick"), out::toString);
    }

    @Test
    void shouldFailAQuickRunWhenARequestHasFailed()
    {
        failedRequests = 1;

        assertEquals(1, run("--quick"), out::toString);
    }

    @Test
    void shouldFailWhenASystemThatNoGoalNeedsHasFailed()
    {
        isBroken = true;

        assertEquals(1, run(), out::toString);
        assertEquals(1, run("--quick"), out::toString);
        assertTrue(out.toString().contains("not measured, peer: it did not start"), out::toString);
    }

    @Test
    void shouldIgnoreOnlyTheTargetsThatReferToAnotherBaseline() throws IOException
    {
        hasSpeedUp = true;
        assertEquals(1, run(), out::toString);
        assertEquals(List.of("aim", "aim", "missed"), outcomes());

        isOtherBaseline = true;
        assertEquals(0, run(), out::toString);
        assertEquals(List.of("aim", "aim", "unknown"), outcomes());

        pullSeconds = 10;
        assertEquals(1, run(), out::toString);
    }

    private List<String> outcomes() throws IOException
    {
        return BenchJson.readBench(directory.resolve("run.json")).goals().stream().map(Goal::met).toList();
    }

    private int run(final String... options)
    {
        final List<String> words = new ArrayList<>(List.of(options));
        words.addAll(List.of("--dir", directory.toString(), "--json", directory.resolve("run.json").toString()));

        return new CommandLine(new Fake()).setOut(new PrintWriter(out)).setErr(new PrintWriter(out))
            .execute(words.toArray(String[]::new));
    }
}
