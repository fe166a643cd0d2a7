package io.belay.bench.redis;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.bench.load.WholeBenchmark;
import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.Goal;
import io.belay.bench.result.RedisGoals;
import io.belay.bench.result.Results;
import io.belay.cli.Belay;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(value = 600, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class RedisCommandTest
{
    @TempDir
    private Path directory;
    private final StringWriter out = new StringWriter();

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "--warmup 0s | must be greater than 0",
        "--duration 0s | must be greater than 0",
        "--turn 0s | must be greater than 0",
        "--keys 0 | must be greater than 0",
        "--only put | choose from latency, set, get, xadd"})
    void shouldRefuseInvalidOptionsBeforeStartingAnything(final String options, final String message)
    {
        assertEquals(2, run(options), out::toString);
        assertTrue(out.toString().contains(message), out::toString);
        assertFalse(Files.exists(directory.resolve("run")));
    }

    @Test
    void shouldDivideTheGatewayByItsBaselineInEachGoal()
    {
        final Results results = new Results(List.of(), List.of(
            figure(RedisGoals.LATENCY, 160), figure(RedisGoals.LATENCY_JAVA, 100),
            figure(RedisGoals.SET, 300), figure(RedisGoals.SET_VALKEY, 100),
            figure(RedisGoals.GET, 40), figure(RedisGoals.GET_VALKEY, 100),
            figure(RedisGoals.XADD_IDMP, 27),
            figure(RedisGoals.XADD, 30), figure(RedisGoals.XADD_BATCHED, 100), figure(RedisGoals.XADD_UNBATCHED, 10)), false);
        final List<Goal> goals =
            List.of(RedisGoals.latency(results), RedisGoals.set(results), RedisGoals.get(results), RedisGoals.xadd(results));

        assertEquals(List.of(1.5, 1.0, 0.4, 0.4), goals.stream().map(Goal::must).toList());
        assertEquals(List.of(1.2, 3.0, 1.0, 0.8), goals.stream().map(Goal::aim).toList());
        assertEquals(List.of(Goal.MISSED, Goal.AIM, Goal.MUST, Goal.MISSED), goals.stream().map(Goal::met).toList());
        assertEquals(Goal.MUST, RedisGoals.xaddIdmp(results).met());
        assertEquals(3.0, RedisGoals.xaddAgainstUnbatched(results).median());
    }

    private static BenchFile.Figure figure(final String name, final double value)
    {
        return new BenchFile.Figure(name, 1, value, "", name);
    }

    @Test
    @Tag("slow")
    @WholeBenchmark
    void shouldMeasureOnlyTheGatewayAndMeetNoGoalWithoutValkey() throws IOException
    {
        final BenchFile found = measure("get", 1);

        assertTrue(found.figures().stream().anyMatch((each) -> RedisGoals.GET.equals(each.name())), out::toString);
        assertEquals(List.of(Goal.UNKNOWN), found.goals().stream().map(Goal::met).toList());
        assertEquals(0, found.goals().get(0).rounds());
        assertTrue(out.toString().matches("(?s).*not measured, get: [^\n]*install Valkey.*"), out::toString);
    }

    @Test
    @Tag("slow")
    @WholeBenchmark
    void shouldMeasureThePartsThatNeedNoValkeyAndLeaveNothingBehind() throws IOException
    {
        final BenchFile found = measure("latency,xadd", 0);

        // The goal for IDMP has no value if a busy machine completes no plain XADD within these short slices.
        assertEquals(3, found.goals().size(), out::toString);
        assertEquals(List.of(1, 1), found.goals().stream().limit(2).map(Goal::rounds).toList(), out::toString);
        assertTrue(found.figures().stream().anyMatch((each) -> RedisGoals.XADD_IDMP.equals(each.name())), out::toString);
        try (Stream<Path> remaining = Files.list(directory.resolve("run")))
        {
            assertEquals(List.of(), remaining.toList());
        }
    }

    private BenchFile measure(final String parts, final int exitCode) throws IOException
    {
        final Path json = directory.resolve("found.json");
        assertEquals(exitCode, run("--quick --warmup 100ms --duration 200ms --keys 100 --only " + parts,
            "--valkey", directory.resolve("none").toString(), "--json", json.toString()), out::toString);

        return BenchJson.readBench(json);
    }

    private int run(final String options, final String... more)
    {
        final List<String> arguments = new ArrayList<>(List.of("bench", "redis", "--dir", directory.resolve("run").toString()));
        arguments.addAll(List.of(options.split(" ", -1)));
        arguments.addAll(List.of(more));

        return Belay.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(out))
            .execute(arguments.toArray(String[]::new));
    }
}
