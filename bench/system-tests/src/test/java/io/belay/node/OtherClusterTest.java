package io.belay.node;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.client.BelayClient;
import io.belay.client.Change;
import io.belay.client.Outcome;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.transport.Await;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts a node on the directory of another cluster, which has the same node names, markets and epochs. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class OtherClusterTest
{
    private static final String BTC = "BTC-USD";
    private static final String WHY = "its journal belongs to another cluster";
    private static final long TIMEOUT_NS = 20_000_000_000L;

    @TempDir
    private Path directory;
    private Cluster cluster;

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private static void append(final BelayClient client, final String text)
    {
        final Outcome outcome = client.market(BTC).appendAndAwait(
            new UnsafeBuffer(text.getBytes(StandardCharsets.US_ASCII)), 0, text.length());
        assertTrue(outcome.isDurable(), outcome::toString);
    }

    /** Runs a cluster, appends frames, and stops it. */
    private void live(final String name, final int count)
    {
        final RunningNode alpha = start(name);
        cluster.start(BETA);
        alpha.awaitLive(BTC);
        final BelayClient client = cluster.connect(ALPHA);
        for (int i = 0; i < count; i++)
        {
            append(client, name);
        }

        cluster.close();
    }

    private RunningNode start(final String name)
    {
        cluster = Cluster.withDriver(directory.resolve(name));

        return cluster.start(ALPHA);
    }

    /** Runs a cluster whose standby is promoted while its owner is down. */
    private void liveAndPromoteBeta(final boolean isOldOwnerBack)
    {
        live("there", 2);
        cluster = Cluster.withDriver(directory.resolve("there"));
        final RunningNode beta = cluster.start(BETA);
        final BelayClient client = cluster.connect(BETA);
        final Change change = client.operator().promote(BTC, false, TIMEOUT_NS);
        assertTrue(change.isDone(), change::toString);
        append(client, "there");
        if (isOldOwnerBack)
        {
            cluster.start(ALPHA).awaitState(BTC, "FOLLOWING");
            Await.until("two disks", () -> 2 == beta.market(BTC).w(), beta::err);
        }

        cluster.close();
    }

    /** Starts a node on its directory from the other cluster. */
    private void assertRefused(final String node) throws IOException
    {
        final Path foreign = directory.resolve("there").resolve(node);
        final Path own = directory.resolve("here").resolve(node);
        final List<JournalContent.Item> there = JournalContent.of(foreign).frames(BTC);
        final List<JournalContent.Item> here = JournalContent.of(own).frames(BTC);
        IoUtil.delete(own.toFile(), false);
        Files.move(foreign, own);

        final RunningNode alpha = start("here");
        final RunningNode beta = cluster.start(BETA);
        Await.until("both say why", () -> alpha.err().contains("beta: " + WHY) && beta.err().contains("alpha: " + WHY),
            () -> alpha.err() + beta.err());
        assertNotEquals("LIVE", alpha.market(BTC).state(), alpha::err);

        final RunningNode wrong = ALPHA.equals(node) ? alpha : beta;
        wrong.close();
        assertEquals(there, JournalContent.of(own).frames(BTC));
        Files.move(own, foreign);
        final RunningNode emptied = cluster.start(node);
        final RunningNode owner = ALPHA.equals(node) ? emptied : alpha;
        owner.awaitLive(BTC);
        cluster.close();
        assertEquals(here, JournalContent.of(cluster.directoryOf(ALPHA)).frames(BTC));
        assertEquals(here, JournalContent.of(cluster.directoryOf(BETA)).frames(BTC));
    }

    @Test
    void shouldRejectStandbyWithShorterLogOfAnotherCluster() throws IOException
    {
        live("there", 2);
        live("here", 5);
        assertRefused(BETA);
    }

    @Test
    void shouldRejectStandbyWithLongerLogOfAnotherCluster() throws IOException
    {
        live("there", 5);
        live("here", 2);
        assertRefused(BETA);
    }

    @Test
    void shouldNotStepDownForOwnerOfAnotherCluster() throws IOException
    {
        liveAndPromoteBeta(false);
        live("here", 5);
        assertRefused(BETA);
    }

    @Test
    void shouldExplainMissingOwnerWhenItsLogIsFromAnotherCluster() throws IOException
    {
        liveAndPromoteBeta(true);
        live("here", 5);
        assertRefused(ALPHA);
    }
}
