package io.belay.bench.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.bench.load.WholeBenchmark;
import io.belay.bench.network.EthernetSwitch;
import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.FaultGoals;
import io.belay.cli.Belay;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class FaultsCommandTest
{
    private final StringWriter output = new StringWriter();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"--only fire", "--rounds 0", "--endurance 0s"})
    void shouldRefuseWrongOptionsBeforeANodeIsStarted(final String options)
    {
        assertEquals(2, bench(options), output::toString);
        assertFalse(Files.exists(directory.resolve("run")));
    }

    @Test
    @WholeBenchmark
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void shouldMeasureEveryGoal() throws IOException
    {
        assertEquals(0, bench("--quick"), output::toString);

        final BenchFile found = BenchJson.readBench(directory.resolve("faults.json"));
        assertEquals(14, found.goals().stream().filter((goal) -> 1 == goal.rounds()).count(), output::toString);
        assertTrue(found.measurements().stream().anyMatch(
            (each) -> "belay-delay".equals(each.system()) && each.p50Ns() > 36_000_000), output::toString);
        assertTrue(found.figures().stream().anyMatch(
            (each) -> "loss.dropped".equals(each.name()) && each.value() > 0), output::toString);
        assertTrue(found.figures().stream().anyMatch(
            (each) -> FaultGoals.CATCH_UP_BYTES.equals(each.name()) && each.value() > 1), output::toString);
    }

    private int bench(final String options)
    {
        final String unsupportedReason = EthernetSwitch.unsupportedReason("192.0.2.1");
        assumeTrue(null == unsupportedReason, unsupportedReason);
        final List<String> words = new ArrayList<>(List.of(("bench faults " + options).split(" ", -1)));
        words.addAll(List.of("--dir=" + directory.resolve("run"), "--json=" + directory.resolve("faults.json")));

        return Belay.commandLine().setOut(new PrintWriter(output)).setErr(new PrintWriter(output))
            .execute(words.toArray(String[]::new));
    }
}
