package io.belay.bench.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.bench.load.LoadException;
import io.belay.bench.load.WholeBenchmark;
import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchJson;
import io.belay.cli.Belay;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs real processes. A small run on a shared machine cannot show whether the goals are met. */
@Timeout(value = 600, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class KvCommandTest
{
    private final StringWriter output = new StringWriter();

    @TempDir
    private Path directory;

    private int bench(final String options, final String... more)
    {
        return Belay.commandLine().setOut(new PrintWriter(output)).setErr(new PrintWriter(output)).execute(Stream.of(
            Stream.of("bench", "kv", "--dir", directory.resolve("run").toString()), Stream.of(options.split(" ", -1)),
            Stream.of(more)).flatMap((each) -> each).toArray(String[]::new));
    }

    private BenchFile measure(final String parts) throws IOException
    {
        final Path json = directory.resolve("kv.json");
        final int code = bench("--quick --warmup 100ms --duration 1s --keys 250 --versions 2000 --only " + parts,
            "--json", json.toString());
        assertTrue(code <= 1, output::toString);

        return BenchJson.readBench(json);
    }

    @Test
    void shouldRefuseWrongOptionsBeforeAnythingIsStarted()
    {
        for (final String options : List.of("--only gets", "--rounds 0", "--keys 1", "--versions 999", "--duration 0s",
            "--turn 0s", "--rows 999", "--steady-duration 0s", "--move-keys 0", "--shards 24", "--shards 272",
            "--only baseline", "--only put --baseline ../target/belay"))
        {
            assertEquals(2, bench(options), output::toString);
        }

        assertTrue(Files.notExists(directory.resolve("run")));
    }

    @Test
    void shouldSayHowToInstallEtcdUntilItIsOnThePath() throws IOException
    {
        final Path etcd = Files.createFile(directory.resolve("etcd"));
        final String path = directory.resolve("none") + "::" + directory;

        assertTrue(assertThrows(LoadException.class, () -> Etcd.find(path)).getMessage().contains("apt install etcd-server"));

        assertTrue(etcd.toFile().setExecutable(true));
        assertEquals(etcd, Etcd.find(path));
    }

    @Test
    @WholeBenchmark
    void shouldMeasurePutScanAndSizeAndLeaveNothingBehind() throws IOException
    {
        final BenchFile found = measure("put,scan,size");

        assertFalse(output.toString().contains("not measured"), output::toString);
        assertEquals(5, found.goals().stream().filter((goal) -> goal.value() > 0).count(), output::toString);
        assertEquals(figure(found, "put.belay") / figure(found, "put.floor"), found.goals().get(0).value(), 1e-6);
        try (Stream<Path> left = Files.list(directory.resolve("run")))
        {
            assertEquals(List.of(), left.toList());
        }
    }

    /** The client of etcd is built after this module, and has its test there. */
    @Test
    @WholeBenchmark
    void shouldMeasureStoreAndBaselineInRateTxnAndIdleParts() throws IOException
    {
        final BenchFile found = measure("rate,txn,idle");

        for (final String name : List.of(
            "rate.belay", "rate.floor", "txn.belay", "txn.expect", "txn.put", "txn.floor", "idle.belay", "idle.floor"))
        {
            assertTrue(figure(found, name) > 0, output::toString);
        }
    }

    @Test
    @WholeBenchmark
    void shouldMeasureGetsAddsAndWatches() throws IOException
    {
        assertMeasured(
            measure("get,add,watch"), "get.belay", "get.applied", "get.leased", "add.belay", "add.puts", "watch.belay");
    }

    @Test
    @WholeBenchmark
    void shouldMeasureFailoversWithAndWithoutLeases() throws IOException
    {
        assertMeasured(measure("failover"), "failover.leases-on", "failover.leases-off");
    }

    @Test
    @WholeBenchmark
    void shouldCompareTwoBuilds() throws IOException
    {
        assertMeasured(measure("baseline --baseline ../target/belay"),
            "baseline.put.belay", "baseline.get.baseline", "baseline.reading-transaction.belay", "baseline.submit.baseline");
    }

    @Test
    @WholeBenchmark
    void shouldMeasureImports() throws IOException
    {
        assertMeasured(measure("import"), "import.row.large", "import.row.small", "import.heap.large", "import.heap.small");
    }

    @Test
    @WholeBenchmark
    void shouldRefuseNothingUnderASteadyLoad() throws IOException
    {
        final BenchFile found = measure("steady --steady-duration 1s");

        assertMeasured(found, "steady.p50", "steady.history");
        assertTrue(found.goals().get(0).isMet(), output::toString);
    }

    @Test
    @WholeBenchmark
    void shouldMeasureEveryGoalOfSharding() throws IOException
    {
        final BenchFile found = measure("shards,cross,move,pairs,sampler,routing");

        assertEquals(10, found.goals().stream().filter((goal) -> goal.value() > 0).count(), output::toString);
        assertMeasured(found, "cross.batch", "move.time", "move.pause.before");
    }

    private void assertMeasured(final BenchFile found, final String... names)
    {
        for (final String name : names)
        {
            assertTrue(figure(found, name) > 0, () -> name + " is missing: " + output);
        }
    }

    private static double figure(final BenchFile found, final String name)
    {
        return found.figures().stream().filter((each) -> name.equals(each.name())).mapToDouble(BenchFile.Figure::value).sum();
    }
}
