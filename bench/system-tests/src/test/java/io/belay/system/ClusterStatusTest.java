package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of a pair, both live and after an incident. */
@Tag("slow")
class ClusterStatusTest
{
    private static final String BTC = "BTC-USD";

    @TempDir
    Path directory;
    private Cluster cluster;

    @BeforeEach
    void begin()
    {
        cluster = Cluster.withDriver(directory).with("belay.market.failover.after", "300ms");
    }

    @AfterEach
    void end()
    {
        cluster.close();
    }

    private CommandRun status(final String... more)
    {
        return CommandRun.of(Stream.concat(
            Stream.of("cluster", "status", "--config", cluster.file(BETA).toString()), Stream.of(more)).toArray(String[]::new));
    }

    private List<String> kinds(final String node)
    {
        return CommandRun.of("events", cluster.directoryOf(node).toString(), "--format", "json").out().lines()
            .map((line) -> JsonParser.parseString(line).getAsJsonObject().get("kind").getAsString()).toList();
    }

    private void awaitKinds(final String node, final String... kinds)
    {
        Await.until("the history of " + node, () -> List.of(kinds).equals(kinds(node)),
            () -> CommandRun.of("events", cluster.directoryOf(node).toString()));
    }

    @Test
    void shouldRejectEmptyConfigurationAndInvalidEventsArguments() throws IOException
    {
        final CommandRun empty =
            CommandRun.of("cluster", "status", "--config", Files.writeString(directory.resolve("empty"), "").toString());
        assertEquals(2, empty.code());
        assertTrue(empty.err().contains("no node and no coordinator is configured"), empty::err);
        assertEquals(4, CommandRun.of("events", directory.toString()).code());
        assertEquals(2, CommandRun.of("events", directory.toString(), "--since", "1234").code());
    }

    @Test
    void shouldShowKilledOwnerAndRecordEvents()
    {
        final RunningNode beta = cluster.start(BETA);
        try (Child alpha = Child.belay("node", cluster.file(ALPHA).toString()).awaitLine("READY"))
        {
            Await.until("the cluster is healthy", () -> 0 == status().code(), this::status);
            assertTrue(status().out().matches("(?s)WELL .*BTC-USD +alpha +beta +2 +LIVE +\\d+ +stops if beta\n"),
                () -> status().out());
            try (Child watch = Child.belay("cluster", "status", "--watch", "--config", cluster.file(BETA).toString()))
            {
                watch.awaitLine("WELL");
                alpha.kill();
                watch.awaitLine("- BTC-USD: running degraded (W=1) on beta");
                assertTrue(watch.output().contains("NO ANSWER"), watch::output);
            }
        }

        final CommandRun json = status("--format", "json");
        final JsonObject view = JsonParser.parseString(json.out()).getAsJsonObject();
        assertEquals(1, json.code());
        assertEquals("at-risk", view.get("verdict").getAsString());
        assertEquals("NO ANSWER", view.getAsJsonArray("nodes").get(0).getAsJsonObject().get("state").getAsString());
        assertEquals("loses data", view.getAsJsonArray("markets").get(0).getAsJsonObject().get("oneMoreLoss").getAsString());

        cluster.start(ALPHA);
        beta.awaitOwner(BTC, 2);
        assertEquals(0, CommandRun.of(
            "handover", "--aeron-dir", cluster.aeronDirectory(), "--node", BETA, "--market", BTC, "--to", ALPHA).code());
        beta.close();
        awaitKinds(BETA, "start", "failover", "one-disk", "two-disks", "request", "stepped-down", "command", "stop");
        final String told = CommandRun.of("events", "--aeron-dir", cluster.aeronDirectory(), "--since", "1h").out();
        for (final String line : List.of(
            "beta +failover +BTC-USD: taken over from alpha \\(\\S+s\\); the owner was unresponsive for 300ms",
            "alpha start +started, pid \\d+ \\(\\S+s\\); the previous run did not stop cleanly",
                "beta +command +BTC-USD: handover --to alpha: DONE",
            "alpha owner +BTC-USD: taken over from beta"))
        {
            assertTrue(Pattern.compile(line).matcher(told).find(), () -> line + " in\n" + told);
        }

        assertEquals("", CommandRun.of("events", "--aeron-dir", cluster.aeronDirectory(), "--since", "2999-01-01").out());
    }

    @Test
    void shouldRecordEachStartupRefusalOnce()
    {
        cluster.start(BETA);
        for (int i = 0; i < 2; i++)
        {
            assertEquals(2, CommandRun.of("node", cluster.file(BETA).toString(), "-Dbelay.market.w=3").code());
        }

        assertThrows(RuntimeException.class, () -> cluster.start(BETA));
        awaitKinds(BETA, "start", "refused", "refused");
    }

    @Test
    void shouldFitManyMarketsWithLongNamesIntoEightyColumns()
    {
        cluster.with("belay.markets",
            IntStream.range(0, 300).mapToObj((i) -> "XETR.DE000BASF111.CONTINUOUS." + i).collect(Collectors.joining(",")))
            .with("belay.market.failover.after", "0");
        cluster.start(ALPHA);
        final RunningNode beta = cluster.start(BETA);
        Await.until("the cluster is healthy", () -> 0 == status().code(), this::status);
        assertTrue(status().out().contains("300 markets"), () -> status().out());
        final String all = status("--all").out();
        assertEquals(300, all.lines().filter((line) -> line.contains("CONTINUOUS.")).count(), all);

        beta.crash();
        Await.until("they stop", () -> 4 == status().code(), this::status);
        final String down = status().out();
        assertTrue(down.contains("- 300 markets: not accepting appends until beta has caught up"), down);
        assertEquals(List.of(), (all + down).lines().filter((line) -> line.length() > 80).toList());
    }
}
