package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;

import io.belay.fixture.Cluster;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Planned starts and stops count no error, at the node or at its peer. A crash does. */
@Tag("slow")
class ErrorCountTest
{
    @TempDir
    Path directory;
    private Cluster cluster;
    private RunningNode alpha;
    private RunningNode beta;

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private static void awaitLog(final RunningNode node, final String text)
    {
        Await.until(text, () -> node.err().contains(text), node::err);
    }

    private void assertNoErrors(final RunningNode... nodes)
    {
        for (final RunningNode node : nodes)
        {
            final String metrics = CommandRun.of("metrics", "--once", node.directory().toString()).out();
            assertEquals(List.of(),
                metrics.lines().filter((line) -> line.matches("belay_(distinct_)?error.* [1-9]\\d*")).toList());
        }
    }

    private void awaitHealthyPairWithoutErrors()
    {
        ArbitratedPair.awaitPair(alpha, beta);
        assertNoErrors(alpha, beta);
        assertEquals(List.of(), alpha.status().errors());
        assertEquals(List.of(), beta.status().errors());
    }

    @Test
    void shouldCountACrashThatFollowsAPlannedRestart()
    {
        cluster = Cluster.withDriver(directory);
        alpha = cluster.start(ALPHA);
        beta = cluster.start(BETA);
        awaitHealthyPairWithoutErrors();
        beta.leave();
        beta = cluster.start(BETA);
        awaitHealthyPairWithoutErrors();

        beta.crash();
        Await.until("the crash is counted", () -> alpha.status().errorCount() > 0, alpha::err);
    }

    @Test
    void shouldCountNoErrorWhenNodesWaitForEachOther()
    {
        cluster = Cluster.withDriver(directory);
        alpha = cluster.start(ALPHA);
        awaitLog(alpha, "standby beta has not responded yet");
        beta = cluster.start(BETA);
        awaitHealthyPairWithoutErrors();

        beta.leave();
        awaitLog(alpha, "standby beta is unresponsive");
        assertNoErrors(alpha);
        beta = cluster.start(BETA);
        awaitHealthyPairWithoutErrors();

        alpha.leave();
        awaitLog(beta, "owner alpha is unresponsive");
        assertNoErrors(beta);
        beta.leave();
        beta = cluster.start(BETA);
        awaitLog(beta, "owner alpha is unresponsive");
        alpha = cluster.start(ALPHA);
        awaitHealthyPairWithoutErrors();
    }

    @Test
    void shouldCountNoErrorForARollingRestartWithFailback()
    {
        cluster = Cluster.withDriver(directory).with("belay.market.failover.after", "1h");
        alpha = cluster.start(ALPHA);
        beta = cluster.start(BETA);
        awaitHealthyPairWithoutErrors();

        beta.leave();
        awaitLog(alpha, "standby beta is unresponsive");
        beta = cluster.start(BETA);
        awaitHealthyPairWithoutErrors();

        alpha.leave();
        awaitLog(beta, "standby alpha is unresponsive");
        alpha = cluster.start(ALPHA);
        awaitHealthyPairWithoutErrors();
    }
}
