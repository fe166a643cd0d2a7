package io.belay.bench.engine;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.bench.floor.PeerCommand;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.WholeBenchmark;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.Goal;
import io.belay.cli.Belay;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(value = 900, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class EngineCommandTest
{
    @TempDir
    private Path directory;
    private final StringWriter out = new StringWriter();

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "--warmup 0s | must be greater than 0",
        "--duration 0s | must be greater than 0",
        "--rounds 0 | --rounds must be greater than 0",
        "--snapshot-mb 0 | --snapshot-mb must be from 1 to 500, but is 0",
        "--snapshot-mb 501 | --snapshot-mb must be from 1 to 500, but is 501",
        "--rate 0 | --rate must be from 1 to 1000000, but is 0",
        "--only put | choose from latency, cluster, rate, sessions, allocation, snapshot, failover, baseline",
        "--only baseline | --only baseline needs another build",
        "--baseline /nonexistent | /nonexistent does not contain belay.jar"})
    void shouldRefuseInvalidOptionsBeforeStartingAnything(final String options, final String message)
    {
        assertEquals(2, run(options), out::toString);
        assertTrue(out.toString().contains(message), out::toString);
        assertFalse(Files.exists(directory.resolve("run")));
    }

    @ParameterizedTest
    @CsvSource({"7, 7", "7, 9", "6, 8", "8, 9"})
    void shouldRejectAReplyThatShowsALostDuplicatedOrReorderedRequest(final long number, final long count)
    {
        CounterClient.verify(7, reply(7, 8));

        assertThrows(LoadException.class, () -> CounterClient.verify(7, reply(number, count)));
    }

    private static UnsafeBuffer reply(final long number, final long count)
    {
        final UnsafeBuffer reply = new UnsafeBuffer(new byte[2 * Long.BYTES]);
        reply.putLong(0, number);
        reply.putLong(Long.BYTES, count);

        return reply;
    }

    @Test
    @Tag("slow")
    @WholeBenchmark
    void shouldMeasureEveryPartAndSkipAeronClusterIfItIsNotBuilt() throws IOException
    {
        final Path json = directory.resolve("found.json");
        final Path html = directory.resolve("page.html");
        System.setProperty(PeerCommand.JAR_PROPERTY, directory.resolve("not-built.jar").toString());
        try
        {
            assertEquals(0, run("--quick --warmup 200ms --duration 200ms --snapshot-mb 1 --rate 500",
                "--json", json.toString(), "--html", html.toString()), out::toString);
        }
        finally
        {
            System.clearProperty(PeerCommand.JAR_PROPERTY);
        }

        final List<Goal> goals = BenchJson.readBench(json).goals();
        assertEquals(List.of(1.3, 0.6, 0.6, 1.2, 0.3, 0.0, 2.0, 800.0), goals.stream().map(Goal::must).toList());
        assertEquals(List.of(1.1, 0.3, 0.9, 1.0, 0.1, 0.0, 1.1, 550.0), goals.stream().map(Goal::aim).toList());
        assertEquals(List.of(1, 0, 1, 1, 1, 1, 1, 1), goals.stream().map(Goal::rounds).toList(), out::toString);
        assertTrue(goals.get(1).note().contains("not-built.jar is missing"), out::toString);
        assertTrue(goals.get(7).value() > 100, out::toString);
        assertTrue(Files.readString(html).contains(goals.get(0).name()));
        try (Stream<Path> remaining = Files.list(directory.resolve("run")))
        {
            assertEquals(List.of(), remaining.toList());
        }
    }

    @Test
    @Tag("slow")
    @WholeBenchmark
    void shouldCompareTwoBuilds() throws IOException
    {
        final Path json = directory.resolve("found.json");

        assertEquals(0, run("--quick --only baseline --warmup 200ms --duration 400ms", "--json", json.toString(),
            "--baseline", Path.of("../target/belay").toString()), out::toString);

        assertEquals(List.of(1, 1), BenchJson.readBench(json).goals().stream().map(Goal::rounds).toList(), out::toString);
    }

    private int run(final String options, final String... more)
    {
        final List<String> arguments = new ArrayList<>(List.of("bench", "engine", "--dir", directory.resolve("run").toString()));
        arguments.addAll(List.of(options.split(" ", -1)));
        arguments.addAll(List.of(more));

        return Belay.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(out))
            .execute(arguments.toArray(String[]::new));
    }
}
