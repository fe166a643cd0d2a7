package io.belay.bench.change;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.bench.floor.PeerCommand;
import io.belay.bench.load.WholeBenchmark;
import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.ChangeGoals;
import io.belay.cli.Belay;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Hand-overs, promotions and failovers of real processes: every append is durable or goes to the other node. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ChangesCommandTest
{
    @TempDir
    private Path directory;
    private final StringWriter out = new StringWriter();

    @Test
    void shouldRejectNonEmptyDirectory() throws Exception
    {
        Files.writeString(directory.resolve("note"), "mine");
        final StringWriter err = new StringWriter();

        assertEquals(6, Belay.commandLine().setErr(new PrintWriter(err))
            .execute("bench", "changes", "--dir", directory.toString()));
        assertTrue(err.toString().contains("is not empty"), err::toString);
    }

    @Test
    void shouldRejectInvalidFailoverCount()
    {
        final StringWriter err = new StringWriter();

        assertEquals(2, Belay.commandLine().setErr(new PrintWriter(err)).execute(
            "bench", "changes", "--dir", directory.resolve("run").toString(), "--failovers", "-1"));
        assertTrue(err.toString().contains("--failovers must be 0 or more, but is -1"), err::toString);
        assertFalse(Files.exists(directory.resolve("run")));
    }

    @Test
    @WholeBenchmark
    void shouldLoseNothingAndShowThePauses() throws Exception
    {
        final BenchFile found = run("--handovers", "3", "--promotions", "2", "--failovers", "0", "--rate", "1000");

        assertTrue(out.toString().contains("to the new owner's first    n=3 "), out::toString);
        assertTrue(out.toString().matches("(?s).*W=1 +n=2 .*"), out::toString);
        assertTrue(out.toString().matches("(?s).*W=2 +n=2 .*"), out::toString);
        assertEquals(15, found.figures().size());
        assertEquals("300ms of appends, then 3 hand-overs", found.settings().get("belay").get("warm-up"));
        assertTrue(found.goals().stream().limit(2).allMatch((goal) -> goal.value() > 0), out::toString);
        assertTrue(found.goals().stream().skip(2).allMatch((goal) -> "unknown".equals(goal.met())), out::toString);
    }

    @Test
    @WholeBenchmark
    void shouldFailOverAutomaticallyWithoutLoss() throws Exception
    {
        final BenchFile found;
        System.setProperty(PeerCommand.JAR_PROPERTY, directory.resolve("not-built.jar").toString());
        try
        {
            found = run("--handovers", "0", "--promotions", "0", "--failovers", "2", "--restarts", "1", "--pressure", "1s");
        }
        finally
        {
            System.clearProperty(PeerCommand.JAR_PROPERTY);
        }

        assertTrue(out.toString().matches("(?s).*to the new owner's first +n=2 .*"), out::toString);
        assertTrue(out.toString().matches("(?s).*planned restart: longest pause between two terms +n=2 .*"), out::toString);
        assertTrue(out.toString().contains("audit of both journals: no violations"), out::toString);
        assertTrue(out.toString().contains("Aeron Cluster is skipped: "), out::toString);
        assertEquals(0, found.figures().stream().filter((each) -> each.name().startsWith(ChangeGoals.LOST))
            .mapToDouble(BenchFile.Figure::value).findFirst().orElseThrow());
        final double p50Ms = found.goals().get(2).value();
        assertTrue(p50Ms > 100 && p50Ms < 30_000, out::toString);
        assertFalse(Files.exists(directory.resolve("run/failovers/alpha")));
    }

    private BenchFile run(final String... options) throws IOException
    {
        final StringWriter err = new StringWriter();
        final Path json = directory.resolve("found.json");
        final List<String> arguments = new ArrayList<>(List.of("bench", "changes", "--dir", directory.resolve("run").toString(),
            "--warmup", "300ms", "--json", json.toString(), "--html", directory.resolve("page.html").toString()));
        arguments.addAll(List.of(options));
        final int code = Belay.commandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(err))
            .execute(arguments.toArray(String[]::new));

        assertEquals(0, code, () -> out + "\n" + err);

        return BenchJson.readBench(json);
    }
}
