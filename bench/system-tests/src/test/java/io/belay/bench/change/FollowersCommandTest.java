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
import io.belay.cli.Belay;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FollowersCommandTest
{
    private final StringWriter output = new StringWriter();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"--kills 0", "--journal-mb=-1", "--timeout 100ms", "--timeout 1m", "--duration 0s"})
    void shouldRefuseWrongOptionsBeforeANodeIsStarted(final String options)
    {
        assertEquals(2, bench(options), output::toString);
        assertTrue(output.toString().contains("must be"), output::toString);
        assertFalse(Files.exists(directory.resolve("run")));
    }

    /** The other parts need the jar of the peers, on which this module does not depend. */
    @Test
    @WholeBenchmark
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void shouldMeasureEveryGoalThatNeedsNoPeer() throws IOException
    {
        final String unsupportedReason = EthernetSwitch.unsupportedReason("192.0.2.1");
        assumeTrue(null == unsupportedReason, unsupportedReason);

        assertEquals(0, bench("--quick --only swap,markets,kills,lag,frozen"), output::toString);

        final BenchFile found = BenchJson.readBench(directory.resolve("followers.json"));
        assertEquals(10, found.goals().stream().filter((goal) -> 1 == goal.rounds()).count(), output::toString);
        assertTrue(found.figures().stream().anyMatch(
            (each) -> "lag.p50".equals(each.name()) && each.value() > 18), output::toString);
    }

    private int bench(final String options)
    {
        final List<String> words = new ArrayList<>(List.of(("bench followers " + options).split(" ", -1)));
        words.addAll(List.of("--dir=" + directory.resolve("run"), "--json=" + directory.resolve("followers.json")));

        return Belay.commandLine().setOut(new PrintWriter(output)).setErr(new PrintWriter(output))
            .execute(words.toArray(String[]::new));
    }
}
