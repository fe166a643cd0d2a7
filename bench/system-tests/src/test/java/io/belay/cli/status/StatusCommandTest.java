package io.belay.cli.status;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Commands.jsonValue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;

import io.belay.client.Market;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.node.RunningNode;
import io.belay.system.CommandRun;
import io.belay.transport.Await;
import io.belay.wire.MarketId;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * What {@code belay status} prints about a live pair.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StatusCommandTest
{
    private static final String BTC = "BTC-USD";

    @TempDir
    private Path directory;
    private Cluster cluster;
    private RunningNode alpha;

    @BeforeEach
    void start()
    {
        cluster = Cluster.withDriver(directory);
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    /** Uses a long replica timeout, because a busy disk can delay the standby. */
    private void startPair()
    {
        cluster.with("belay.replica.timeout", "30s");
        alpha = cluster.start(ALPHA);
        cluster.start(BETA);
        alpha.awaitLive(BTC);
    }

    private CommandRun status(final String node, final String... more)
    {
        final String[] args = new String[2 + more.length];
        args[0] = "status";
        args[1] = cluster.directoryOf(node).toString();
        System.arraycopy(more, 0, args, 2, more.length);

        return CommandRun.of(args);
    }

    /** Retries until the output matches, because several threads update the fields one by one. */
    private CommandRun awaitStatus(final Predicate<String> isShown, final String... more)
    {
        final CommandRun[] last = new CommandRun[1];
        Await.until("the status matches", () ->
        {
            last[0] = status(ALPHA, more);

            return isShown.test(last[0].out());
        }, () -> last[0]);

        return last[0];
    }

    /** Returns the last position in the owner's journal. A CeilingLease may follow the frames. */
    private String lastPosition()
    {
        final List<JournalContent.Item> entries = JournalContent.of(alpha.directory()).entries(BTC);

        return Long.toString(entries.get(entries.size() - 1).position());
    }

    @Test
    void shouldExitWith1WhileStandbyIsMissing()
    {
        alpha = cluster.start(ALPHA);
        alpha.awaitState(BTC, "OPENING_STANDBY");
        Await.until("the status shows the reason", () -> status(ALPHA).out().contains("standby beta has not responded yet"));
        final CommandRun run = status(ALPHA);
        assertEquals(1, run.code(), run.err());
        assertTrue(run.out().contains("OPENING_STANDBY"), run::out);
        Await.until("the reason is logged", () -> !alpha.err().isEmpty());
        assertEquals(1, alpha.err().lines().count(), alpha.err());
        assertFalse(run.out().contains("the node is healthy now"), run::out);
        assertTrue(run.out().contains("\nnotice 1 times") && run.out().contains("  errors 0\n"), run::out);

        cluster.start(BETA);
        alpha.awaitLive(BTC);
        awaitStatus((out) -> !out.contains("has not responded yet"));
    }

    @Test
    void shouldShowOwnerAndStandbyAsTextAndAsJson()
    {
        startPair();
        final Market market = cluster.connect(ALPHA).market(BTC);
        for (int i = 0; i < 3; i++)
        {
            market.appendAndAwait(new UnsafeBuffer(new byte[10]), 0, 10);
        }

        Await.until("the standby shows all", () -> jsonValue(status(BETA, "--format", "json").out(), "txid").equals("3"));
        final CommandRun json = awaitStatus((out) ->
            jsonValue(out, "committedTxid").equals("3") && jsonValue(out, "clients").equals("1") &&
            jsonValue(out, "position").equals(lastPosition()) &&
            jsonValue(out, "standbyPosition").equals(jsonValue(out, "position")), "--format", "json");
        assertEquals(0, json.code(), json.err());
        assertEquals(1, json.out().lines().count());
        assertEquals("\"alpha\"", jsonValue(json.out(), "node"));
        assertEquals("true", jsonValue(json.out(), "alive"));
        assertEquals("false", jsonValue(json.out(), "starting"));
        assertEquals("0", jsonValue(json.out(), "refusedTries"));
        assertEquals("\"BTC-USD\"", jsonValue(json.out(), "market"));
        assertEquals('"' + MarketId.toHex(MarketId.of(BTC)) + '"', jsonValue(json.out(), "id"));
        assertEquals("\"owner\"", jsonValue(json.out(), "role"));
        assertEquals("\"LIVE\"", jsonValue(json.out(), "state"));
        assertEquals("2", jsonValue(json.out(), "w"));
        assertEquals("3", jsonValue(json.out(), "txid"));
        assertEquals("0", jsonValue(json.out(), "standbyLag"));
        assertEquals("0", jsonValue(json.out(), "errorCount"));

        final CommandRun text = awaitStatus((out) ->
            Pattern.compile("BTC-USD +owner +LIVE +1\\.1 +2 +3 +3 +" + lastPosition() + " +0").matcher(out).find());
        assertEquals(0, text.code(), text::toString);
        assertTrue(text.out().contains("node alpha  pid " + ProcessHandle.current().pid() + " alive"), text::out);
        final CommandRun standby = status(BETA);
        assertEquals(0, standby.code(), standby.err());
        assertTrue(Pattern.compile("BTC-USD +standby +FOLLOWING").matcher(standby.out()).find(), standby::out);
    }

    @Test
    void shouldShowErrors()
    {
        alpha = cluster.start(ALPHA);
        final RunningNode beta = cluster.start(BETA);
        alpha.awaitLive(BTC);
        beta.crash();
        alpha.awaitState(BTC, "REPAIRING");
        Await.until(
            "the error is shown", () -> !jsonValue(status(ALPHA, "--format", "json").out(), "errorCount").equals("0"));
        final CommandRun run = status(ALPHA);
        assertEquals(1, run.code());
        assertTrue(run.out().contains("standby beta is unresponsive"), run::out);
        final CommandRun json = status(ALPHA, "--format", "json");
        assertTrue(json.out().contains("\"text\":\"standby beta is unresponsive\""), json::out);

        cluster.start(BETA);
        awaitStatus((out) -> out.contains("the node is healthy now; reported earlier:\nerror "));
    }

    @Test
    void shouldShowJournalStateOfStoppedNode()
    {
        startPair();
        cluster.market(BTC).append(ALPHA, 2, 8);
        final String position = lastPosition();
        alpha.close();
        // The node's process is this JVM, so only the release of its counters shows that it has stopped.
        Await.until("the driver has released the counters", () -> !alpha.status().alive());
        final CommandRun run = status(ALPHA);
        assertEquals(4, run.code());
        assertTrue(run.out().contains("NOT RUNNING"), run::out);
        assertTrue(Pattern.compile("BTC-USD +owner +- +1\\.1 +2 +2 +- +" + position + " .* read from the journal")
            .matcher(run.out()).find(), run::out);
    }
}
