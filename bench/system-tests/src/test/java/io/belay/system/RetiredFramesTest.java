package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import io.belay.wire.MarketId;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node loses its disk after retention has deleted the other node's oldest frames, so it is resynchronised from a snapshot. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class RetiredFramesTest
{
    private static final String BTC = "BTC-USD";
    /** An idle market. Retention deletes its only entries with the other market's frames, and it has no frame for a snapshot. */
    private static final String UNUSED = "ETH-USD";
    private static final int FRAME_LENGTH = 900_000;

    @TempDir
    private Path directory;
    private Cluster cluster;
    private RunningNode alpha;
    private RunningNode beta;

    @BeforeEach
    void start()
    {
        cluster = Cluster.withDriver(directory).with("belay.journal.retention.bytes", "4m")
            .with("belay.markets", BTC + "," + UNUSED);
        alpha = cluster.start(ALPHA);
        beta = cluster.start(BETA);
        alpha.awaitLive(BTC);
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private long append(final int count)
    {
        long txid = 0;
        try (BelayClient client = BelayClient.connect(cluster.context(ALPHA)))
        {
            final Market market = client.market(BTC);
            final byte[] bytes = new byte[FRAME_LENGTH];
            for (int i = 0; i < count; i++)
            {
                new Random(i).nextBytes(bytes);
                final Outcome outcome = market.appendAndAwait(new UnsafeBuffer(bytes), 0, bytes.length);
                assertTrue(outcome.isDurable(), outcome::toString);
                assertEquals(2, outcome.w());
                txid = outcome.txid();
            }
        }

        return txid;
    }

    private void store(final long txid, final int length)
    {
        final byte[] state = new byte[length];
        new Random(txid).nextBytes(state);
        try (BelayClient client = BelayClient.connect(cluster.context(ALPHA)))
        {
            final var outcome = client.snapshot(BTC, txid, new UnsafeBuffer(state), 0, length, 60_000_000_000L);
            assertTrue(outcome.isStored(), outcome::toString);
        }
    }

    /** Waits until retention has deleted a node's first frame. */
    private void awaitRetired(final RunningNode node)
    {
        Await.until("the first frames are retired", () -> 1 < JournalContent.of(node.directory()).frames(BTC).get(0).txid());
    }

    private static void empty(final RunningNode node)
    {
        node.close();
        IoUtil.delete(node.directory().toFile(), false);
    }

    private long partLength(final RunningNode node)
    {
        final Path folder = node.directory().resolve("snapshots").resolve(MarketId.toHex(MarketId.of(BTC)));
        if (!Files.isDirectory(folder))
        {
            return 0;
        }

        try (Stream<Path> files = Files.list(folder))
        {
            return files.filter((file) -> file.toString().endsWith(".part")).mapToLong((file) -> file.toFile().length()).sum();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Asserts that both journals have the same frames after the snapshot's txid. */
    private void assertSameAfter(final long txid, final long last)
    {
        final List<JournalContent.Item> there = framesAfter(alpha, txid);
        assertEquals(there, framesAfter(beta, txid));
        assertEquals(last, there.get(there.size() - 1).txid());
        assertEquals(last - txid, there.size());
        for (final RunningNode node : List.of(alpha, beta))
        {
            final CommandRun verify = CommandRun.of("verify", node.directory().toString());
            assertEquals(0, verify.code(), verify::toString);
        }
    }

    private static List<JournalContent.Item> framesAfter(final RunningNode node, final long txid)
    {
        return JournalContent.of(node.directory()).frames(BTC).stream().filter((item) -> item.txid() > txid).toList();
    }

    @Test
    void shouldReportMissingFramesAndResumeOnceSnapshotExists()
    {
        final long last = append(16);
        awaitRetired(alpha);
        final CommandRun restore = CommandRun.of("restore", alpha.directory().toString(), "--market", BTC, "--out",
            directory.resolve("state").toString());
        assertEquals(1, restore.code(), restore::toString);
        assertTrue(restore.err().contains("retention has deleted all frames before sequence "), restore::toString);
        empty(beta);
        beta = cluster.start(BETA);
        Await.until("beta says why", () -> beta.err().contains("store a snapshot"), () -> beta.err() + alpha.err());
        beta.awaitState(BTC, "BEHIND");
        alpha.awaitLive(UNUSED);

        store(last, 1_000);
        alpha.awaitLive(BTC);
        assertSameAfter(last, append(1));
    }

    @Test
    void shouldResyncWipedStandbyFromSnapshotDespiteRestartMidway()
    {
        final long txid = append(12);
        store(txid, 48_000_000);
        append(5);
        awaitRetired(alpha);
        empty(beta);
        beta = cluster.start(BETA);
        Await.until("a part is there", () -> partLength(beta) > 0, () -> beta.err() + alpha.err());
        beta.close();
        final long part = partLength(beta);
        beta = cluster.start(BETA);

        alpha.awaitLive(BTC);
        assertTrue(part > 0, "no partial file was left to resume from");
        assertSameAfter(txid, append(2));
        beta.close();
        beta = cluster.start(BETA);
        alpha.awaitLive(BTC);
        assertSameAfter(txid, append(1));
    }

    @Test
    void shouldResyncWipedOwnerFromSnapshotOfStandby()
    {
        final long txid = append(12);
        store(txid, 100_000);
        append(3);
        awaitRetired(beta);
        Await.until("the standby has a copy", () -> txid == beta.market(BTC).snapshotTxid(), beta::err);
        empty(alpha);
        alpha = cluster.start(ALPHA);

        alpha.awaitLive(BTC);
        alpha.awaitLive(UNUSED);
        assertSameAfter(txid, append(2));
    }
}
