package io.belay.bench.change;

import io.belay.bench.load.WholeBenchmark;
import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchJson;
import io.belay.cli.Belay;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MarketsCommandTest
{
    private final StringWriter output = new StringWriter();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"--singles 0", "--singles 1001", "--churn 0", "--warmup 0s", "--duration 0s", "--rounds 0"})
    void shouldRefuseWrongOptionsBeforeANodeIsStarted(final String options)
    {
        assertEquals(2, bench(options), output::toString);
        assertTrue(output.toString().contains("must be"), output::toString);
        assertFalse(Files.exists(directory.resolve("run")));
    }

    @Test
    @WholeBenchmark
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void shouldMeasureEveryGoal() throws IOException
    {
        assertEquals(0, bench("--quick --churn 1500"), output::toString);

        final BenchFile found = BenchJson.readBench(directory.resolve("markets.json"));
        assertEquals(12, found.goals().stream().filter((goal) -> 1 == goal.rounds()).count(), output::toString);
        assertTrue(output.toString().contains("1,500 markets created and deleted"), output::toString);
    }

    private int bench(final String options)
    {
        final List<String> words = new ArrayList<>(List.of(("bench markets " + options).split(" ", -1)));
        words.addAll(List.of("--dir=" + directory.resolve("run"), "--json=" + directory.resolve("markets.json")));

        return Belay.commandLine().setOut(new PrintWriter(output)).setErr(new PrintWriter(output))
            .execute(words.toArray(String[]::new));
    }
}
