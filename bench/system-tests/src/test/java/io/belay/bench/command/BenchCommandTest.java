package io.belay.bench.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

import io.belay.bench.load.WholeBenchmark;
import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.StageFigures;
import io.belay.bench.system.BelayTarget;
import io.belay.bench.system.LoopbackStandby;
import io.belay.cli.Belay;
import io.belay.node.config.ClusterConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/**
 * The command as a user calls it, with real processes where it measures.
 */
@Tag("slow")
class BenchCommandTest
{
    @TempDir
    private Path directory;
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(final String... arguments)
    {
        final CommandLine belay = Belay.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err));

        return belay.execute(arguments);
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "bench",
        "bench latency --rate 0",
        "bench latency --rate -5",
        "bench latency --burst 0",
        "bench latency --bytes 0",
        "bench latency --duration 5",
        "bench latency --duration 5x",
        "bench throughput --in-flight 0",
        "bench throughput --in-flight 1,x",
        "bench throughput --in-flight 100000000",
        "bench sweep --rates 1000,0",
        "bench compare --only nobody",
        "bench compare --only baseline-defaults",
        "bench compare --only belay --mtu 1408",
        "bench compare --only belay --link ethernet",
        "bench compare --only baseline",
        "bench compare --only belay --baseline nowhere",
        "bench compare --only belay --rounds -1",
        "bench compare --only belay --rates -1",
        "bench compare --only belay --duration 0s",
        "bench latency --profile nope",
        "bench compare --profile nope",
        "bench floor --profile nope",
        "bench latency --standby 127.0.0.1",
        "bench latency --standby 127.0.0.1:70000",
        "bench latency --owner-port 7000",
        "bench standby --owner 127.0.0.1",
        "bench nonsense"
    })
    void shouldRejectInvalidLoadOptions(final String line)
    {
        assertEquals(2, run(line.split(" ", -1)), err.toString());
        assertTrue(err.toString().length() > 10, err.toString());
    }

    @Test
    void shouldExplainInvalidOption()
    {
        assertEquals(2, run("bench", "latency", "--rate", "1000/s"));
        assertTrue(err.toString().contains("'--rate': '1000/s' is not a number"), err.toString());
        assertEquals(2, run("bench", "latency", "--orders", "none.csv"));
        assertTrue(err.toString().contains("--orders: no such file: none.csv"), err.toString());
    }

    @Test
    void shouldRejectNonEmptyDirectory() throws Exception
    {
        Files.createDirectories(directory.resolve("round-1"));
        Files.writeString(directory.resolve("round-1").resolve("precious"), "result of a week");

        assertEquals(6, run("bench", "throughput", "--dir", directory.toString()), err.toString());
        assertTrue(err.toString().contains("is not empty"), err.toString());
        assertTrue(Files.exists(directory.resolve("round-1").resolve("precious")));
    }

    @Test
    void shouldReportNodeStartupFailure()
    {
        final int code = run("bench", "throughput", "--dir", directory.resolve("d").toString(),
            "--node-option", "belay.journal.cycle.lenght=64m");

        assertTrue(0 != code && 70 != code, "exit code " + code);
        assertTrue(err.toString().contains("belay.journal.cycle.lenght"), err.toString());
    }

    @Test
    void shouldPassPinningToTheDriver()
    {
        final int code = run("bench", "throughput", "--dir", directory.resolve("d").toString(),
            "--node-option", "belay.cpu.driver.sender=none");

        assertTrue(0 != code && err.toString().contains("driver (pid"), err.toString());
    }

    @Test
    void shouldMeasureClosedLoopsAndLeaveNoJournalBehind() throws Exception
    {
        final Path json = directory.resolve("out.json");
        final Path work = directory.resolve("work");

        final int code = run("bench", "throughput", "--in-flight", "1,16", "--batch", "--warmup", "300ms", "--duration", "400ms",
            "--dir", work.toString(), "--json", json.toString(), "--html", directory.resolve("page.html").toString());

        assertEquals(0, code, () -> err + "" + out);
        final BenchFile found = BenchJson.readBench(json);
        assertEquals(2, found.measurements().size());
        for (final Measurement each : found.measurements())
        {
            assertTrue(each.valid(), each.invalidReason());
            assertTrue(each.count() > 0 && each.p50Ns() > 0 && each.rate() > 0, each::toString);
            assertEquals(
                Set.of("sendDelay", "clientToOwner", "owner", "ownJournal", "standby", "outcomeToClient"),
                each.stages().stream().map(StageFigures::key).collect(Collectors.toSet()));
            each.stages().forEach((stage) -> assertEquals(each.count(), stage.count(), stage.key()));
        }
        assertEquals("true", found.settings().get("belay").get(BelayTarget.BATCH_SETTING));
        final List<String> figures = found.figures().stream().map(BenchFile.Figure::name).distinct().toList();
        assertTrue(figures.containsAll(
            List.of("allocated.client", "allocated.owner", "allocated.journal")), figures::toString);
        assertEquals(
            "300ms of 64 in flight, 256 bytes; 500ms of each load that counts", found.settings().get("belay").get("warm-up"));
        assertTrue(Files.readString(directory.resolve("page.html")).contains("\"warm-up\":\"300ms of 64 in flight"));
        assertTrue(!Files.exists(work.resolve("round-1").resolve("alpha")));
    }

    @Test
    @WholeBenchmark
    void shouldMeasureAnOpenLoopWithTheTimesOfAFileOfOrdersAndARemoteStandby() throws Exception
    {
        final Path orders = directory.resolve("orders.csv");
        Files.writeString(orders, """
            34200.000000001,1,11,100,5850000,1
            34200.010000001,1,12,100,5850100,1
            34200.030000001,3,11,100,5850000,1
            """);
        final Path json = directory.resolve("out.json");

        try (LoopbackStandby standby = new LoopbackStandby(directory.resolve("standby"), "127.0.0.1"))
        {
            final int code = run("bench", "latency", "--orders", orders.toString(), "--speed", "2", "--warmup", "300ms",
                "--duration", "500ms", "--dir", directory.resolve("work").toString(), "--json", json.toString(),
                "--standby", ClusterConfig.endpoint(standby.address()));

            assertEquals(0, code, () -> err + "" + out);
            assertTrue(Files.readString(directory.resolve("standby/run-1/log/beta.log")).contains("READY node=beta"));
            assertFalse(Files.exists(directory.resolve("standby/run-1/beta")), "the journal is deleted");
        }

        assertFalse(Files.exists(directory.resolve("work/round-1/log/beta.log")), "no local standby");
        assertEquals(LoopbackStandby.HOST, BenchJson.readBench(json).settings().get("belay").get("standby host"));
        final Measurement found = BenchJson.readBench(json).measurements().get(0);
        assertEquals("open-file", found.load().kind());
        assertTrue(found.count() >= 55 && found.count() <= 75, "three in 22.5 ms: " + found.count());
    }
}
