package io.belay.cli.append;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Commands.jsonValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.fixture.SharedCluster;
import io.belay.system.CommandRun;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** What {@code belay append} prints and stores with a live pair. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class AppendCommandTest
{
    @RegisterExtension
    final SharedCluster shared = new SharedCluster();

    @TempDir
    private Path directory;
    private Cluster cluster;
    private String market;

    @BeforeEach
    void start()
    {
        cluster = shared.cluster();
        market = shared.newMarket();
    }

    private CommandRun append(final String lines, final String... more) throws IOException
    {
        final Path file = Files.writeString(directory.resolve("lines"), lines);
        final List<String> args = new ArrayList<>(List.of(
            "append", "--market", market, "--aeron-dir", cluster.aeronDirectory(), "--timeout", "20s", file.toString()));
        args.addAll(List.of(more));

        return CommandRun.of(args.toArray(new String[0]));
    }

    @Test
    void shouldStopAtTheFirstLineThatIsNotDurableWhenAsked() throws Exception
    {
        final CommandRun run = append("one\n" + "x".repeat(Cluster.FRAME_LENGTH_MAX + 1) + "\nthree\nfour\n",
            "--node", ALPHA, "--stop");
        assertEquals(5, run.code(), run.err());
        assertEquals(List.of("DURABLE", "REFUSED"),
            run.out().lines().map((line) -> line.substring(0, line.indexOf(' '))).toList());
        assertEquals("belay: 1 DURABLE, 0 UNKNOWN, 1 REFUSED; line 3 and later lines were not sent", run.err().strip());
        assertEquals(1, JournalContent.of(cluster.alpha().directory()).frames(market).size());
    }

    @Test
    void shouldAppendEachLineAndReportNonDurableOnes() throws Exception
    {
        final CommandRun run = append("one\n\n" + "x".repeat(Cluster.FRAME_LENGTH_MAX + 1) + "\nzwölf\n",
            "--node", ALPHA);
        assertEquals(5, run.code(), run.err());
        assertTrue(Pattern.compile("""
            DURABLE txid=1 w=2 us=\\d+
            DURABLE txid=2 w=2 us=\\d+
            REFUSED FRAME_TOO_LONG line=3
            DURABLE txid=3 w=2 us=\\d+
            """).matcher(run.out()).matches(), run::out);
        assertEquals("belay: 3 DURABLE, 0 UNKNOWN, 1 REFUSED; all input was processed", run.err().strip());
        assertEquals(List.of("one", "", "zwölf"), JournalContent.of(cluster.alpha().directory()).frames(market).stream()
            .map((frame) -> new String(frame.bytes(), StandardCharsets.UTF_8)).toList());

        final CommandRun json = append("four\n", "--format", "json", "--node", ALPHA);
        assertEquals(0, json.code(), json.err());
        assertEquals("\"DURABLE\"", jsonValue(json.out(), "outcome"));
        assertEquals("1", jsonValue(json.out(), "line"));
        assertEquals("", json.err());
        assertEquals("4", jsonValue(json.out(), "txid"));

        final CommandRun atStandby = append("five\n", "--node", BETA);
        assertEquals(0, atStandby.code(), atStandby.err());
        assertTrue(atStandby.out().startsWith("DURABLE txid=5 w=2 "), atStandby::out);
        final CommandRun several = append("six\n");
        assertEquals(2, several.code(), several.err());
        assertTrue(several.err().contains("alpha, beta"), several::err);
    }
}
