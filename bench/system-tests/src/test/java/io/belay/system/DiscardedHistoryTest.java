package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import io.belay.client.BelayClient;
import io.belay.client.Change;
import io.belay.client.Outcome;
import io.belay.client.SnapshotOutcome;
import io.belay.fixture.Cluster;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A degraded owner stores a snapshot and dies, and an operator accepts the data loss. When that node returns, its discarded state
 * must not reappear.
 */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class DiscardedHistoryTest
{
    private static final String BTC = "BTC-USD";
    private static final long TIMEOUT_NS = 20_000_000_000L;

    @TempDir
    private Path directory;
    private Cluster cluster;

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private static void append(final BelayClient client, final long txid)
    {
        final Outcome outcome = client.market(BTC).appendAndAwait(new UnsafeBuffer(new byte[8]), 0, 8);
        assertTrue(outcome.isDurable() && txid == outcome.txid(), outcome::toString);
    }

    private static void store(final BelayClient client, final long txid, final String state)
    {
        final byte[] bytes = state.getBytes(StandardCharsets.UTF_8);
        final SnapshotOutcome outcome =
            client.snapshot(BTC, txid, new UnsafeBuffer(bytes), 0, bytes.length, TIMEOUT_NS);
        assertTrue(outcome.isStored(), outcome::toString);
    }

    private void assertRestored(final RunningNode node, final long txid, final String state) throws IOException
    {
        Await.until("its snapshot is the newest", () -> txid == node.market(BTC).snapshotTxid(), node::err);
        final Path file = directory.resolve("state-" + node.directory().getFileName());
        final CommandRun run =
            CommandRun.of("restore", node.directory().toString(), "--market", BTC, "--out", file.toString());
        assertEquals(0, run.code(), run::toString);
        assertArrayEquals(state.getBytes(StandardCharsets.UTF_8), Files.readAllBytes(file));
    }

    @Test
    void shouldNotRestoreSnapshotOfDiscardedHistory() throws IOException
    {
        cluster = Cluster.withDriver(directory)
            .with("belay.market.standby.lost", "DEGRADE").with("belay.market.degrade.after", "200ms");
        RunningNode alpha = cluster.start(ALPHA);
        RunningNode beta = cluster.start(BETA);
        alpha.awaitLive(BTC);
        final BelayClient atAlpha = cluster.connect(ALPHA);
        append(atAlpha, 1);
        store(atAlpha, 1, "both know it");
        assertRestored(beta, 1, "both know it");
        beta.crash();
        final RunningNode alone = alpha;
        Await.until("alone", () -> 1 == alone.market(BTC).w() && "LIVE".equals(alone.market(BTC).state()));
        append(atAlpha, 2);
        append(atAlpha, 3);
        store(atAlpha, 3, "discarded");
        alpha.crash();

        beta = cluster.start(BETA);
        final BelayClient atBeta = cluster.connect(BETA);
        assertTrue(atBeta.operator().promote(BTC, true, TIMEOUT_NS).isDone());
        append(atBeta, 2);
        alpha = cluster.start(ALPHA);
        alpha.awaitState(BTC, "DIVERGED");
        assertRestored(beta, 1, "both know it");
        store(atBeta, 2, "continued");
        assertRestored(beta, 2, "continued");
        assertRestored(alpha, 3, "discarded");

        final Change change = atBeta.operator().assign(BTC, ALPHA, true, false, TIMEOUT_NS);
        assertTrue(change.isDone(), change::toString);
        assertRestored(alpha, 2, "continued");
        assertTrue(alpha.err().contains("as of txid 3 belongs to a discarded history"), alpha::err);
    }
}
