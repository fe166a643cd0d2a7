package io.belay.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.belay.bench.load.WholeBenchmark;
import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.Goals;
import io.belay.bench.result.LinkGoals;
import io.belay.cli.Belay;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Three real pairs of nodes, as real processes. */
@Timeout(value = 600, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
@WholeBenchmark
class LinksCommandTest
{
    @TempDir
    private Path directory;

    /** A short run on a shared machine cannot show whether the goals are met. */
    @Test
    void shouldMeasureEveryGoalWithEncryptedLinks() throws Exception
    {
        final StringWriter output = new StringWriter();
        final Path json = directory.resolve("links.json");

        final int code = Belay.commandLine().setOut(new PrintWriter(output)).setErr(new PrintWriter(output)).execute(
            "bench", "links", "--rounds", "1", "--warmup", "300ms", "--duration", "600ms",
            "--dir", directory.resolve("run").toString(), "--json", json.toString());

        assertTrue(code <= 1, output::toString);
        final BenchFile found = BenchJson.readBench(json);
        assertEquals(5, found.goals().size(), output::toString);
        assertTrue(found.goals().get(2).value() > 0, output::toString); // On a busy machine, an open loop may end with requests
                                                                      // outstanding.
        assertEquals("sealed", found.settings().get(LinkGoals.ENCRYPTED).get("belay.link"));
        assertNull(found.settings().get(Goals.BELAY).get("belay.link"));
    }
}
