package io.belay.system;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.GAMMA;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;

import io.belay.client.BelayClient;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.client.SnapshotOutcome;
import io.belay.client.SnapshotResult;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.fixture.SharedCluster;
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import io.belay.wire.Entry;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An application stores its state at real nodes, and gets it back. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class SnapshotTest
{
    private static final long TIMEOUT_NS = 60_000_000_000L;

    @RegisterExtension
    final SharedCluster shared = new SharedCluster();

    @TempDir
    private Path directory;
    private Cluster cluster;
    private String marketName;
    private RunningNode alpha;
    private BelayClient client;

    @BeforeEach
    void start()
    {
        use(shared.cluster(), shared.newMarket());
    }

    /** Continues on a cluster whose nodes the test may stop. */
    private void useOwnCluster()
    {
        use(shared.cluster().closeLater(Cluster.withDriver(directory)).withGamma().startNodes(), Cluster.BTC);
    }

    private void use(final Cluster running, final String name)
    {
        cluster = running;
        marketName = name;
        alpha = cluster.alpha();
        client = cluster.connect(ALPHA);
    }

    private long append(final int count)
    {
        final Market market = client.market(marketName);
        long txid = 0;
        for (int i = 0; i < count; i++)
        {
            final Outcome outcome = market.appendAndAwait(new UnsafeBuffer(new byte[100]), 0, 100);
            assertTrue(outcome.isDurable(), outcome::toString);
            txid = outcome.txid();
        }

        return txid;
    }

    private static byte[] state(final long seed, final int length)
    {
        final byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);

        return bytes;
    }

    private SnapshotOutcome store(final String market, final long txid, final byte[] bytes)
    {
        return client.snapshot(market, txid, new UnsafeBuffer(bytes), 0, bytes.length, TIMEOUT_NS);
    }

    @Test
    void shouldReportWhySnapshotIsRefused()
    {
        final long last = append(3);

        assertEquals(SnapshotResult.NOT_COMMITTED, store(marketName, last + 1, new byte[10]).result());
        assertEquals(SnapshotResult.BAD_REQUEST, store(marketName, 0, new byte[10]).result());
        assertEquals(SnapshotResult.UNKNOWN_MARKET, store("XRP-USD", 1, new byte[10]).result());
        assertTrue(store(marketName, last, new byte[10]).isStored());
        assertEquals(SnapshotResult.OLDER, store(marketName, last - 1, new byte[10]).result());
        client = cluster.connect(BETA);
        assertEquals(SnapshotResult.NOT_OWNER, store(marketName, last, new byte[10]).result());
    }

    @Test
    void shouldRestoreStoredSnapshotAndRecordItInMarket() throws IOException
    {
        final long txid = append(5);
        final byte[] bytes = state(1, 3_000_000);
        final SnapshotOutcome outcome = store(marketName, txid, bytes);
        assertTrue(outcome.isStored(), outcome::toString);
        append(2);

        Await.until("status shows it", () -> txid == alpha.market(marketName).snapshotTxid(), () -> alpha.status().markets());
        assertEquals(bytes.length, alpha.market(marketName).snapshotBytes());
        final Path file = directory.resolve("state");
        final CommandRun restore =
            CommandRun.of("restore", alpha.directory().toString(), "--market", marketName, "--out", file.toString());
        assertEquals(0, restore.code(), restore::toString);
        assertTrue(restore.out().contains("replay=txid:" + (txid + 1)), restore::out);
        assertTrue(restore.out().contains(outcome.sha256()), restore::out);
        assertArrayEquals(bytes, Files.readAllBytes(file));
        assertEquals(1, JournalContent.of(alpha.directory()).entries(marketName).stream()
            .filter((item) -> Entry.SNAPSHOT_MARK == item.templateId()).count());
    }

    @Test
    void shouldStoreAndRestoreFromTheShell() throws IOException
    {
        final long txid = append(1);
        final Path file = Files.write(directory.resolve("state"), state(2, 100_000));
        final CommandRun none = CommandRun.of(
            "restore", alpha.directory().toString(), "--market", marketName, "--out", directory.resolve("back").toString());
        assertEquals(1, none.code(), none::toString);
        final CommandRun missing = CommandRun.of(
            "snapshot", "--aeron-dir", cluster.aeronDirectory(), "--node", ALPHA, "--market", marketName, "--txid", "1",
            directory.resolve("missing").toString());
        assertEquals(6, missing.code(), missing::toString);
        assertTrue(missing.err().lines().count() <= 1 && missing.err().contains("there is no such file"), missing::toString);

        final CommandRun empty = CommandRun.of(
            "snapshot", "--aeron-dir", cluster.aeronDirectory(), "--node", ALPHA, "--market", marketName, "--txid",
            Long.toString(txid), Files.createFile(directory.resolve("empty")).toString());
        assertEquals(6, empty.code(), empty::toString);
        assertTrue(empty.err().contains("is empty"), empty::toString);

        final CommandRun stored = CommandRun.of(
            "snapshot", "--aeron-dir", cluster.aeronDirectory(), "--node", ALPHA, "--market", marketName, "--txid",
            Long.toString(txid), file.toString());
        assertEquals(0, stored.code(), stored::toString);
        assertTrue(stored.out().contains("STORED, 100,000 bytes, sha256 "), stored::out);
        final CommandRun nowhere = CommandRun.of("restore", alpha.directory().toString(), "--market", marketName, "--out",
            directory.resolve("missing").resolve("back").toString());
        assertEquals(6, nowhere.code(), nowhere::toString);
        assertTrue(nowhere.err().contains("there is no directory"), nowhere::toString);
        final CommandRun early = CommandRun.of(
            "snapshot", "--aeron-dir", cluster.aeronDirectory(), "--node", ALPHA, "--market", marketName, "--txid", "99",
            "--format", "json", file.toString());
        assertEquals(1, early.code(), early::toString);
        assertTrue(early.out().contains("\"result\":\"NOT_COMMITTED\""), early::out);
        assertTrue(early.out().contains("txid 99 is not committed: wait for the DURABLE outcome of its append"), early::out);
    }

    @Test
    void shouldKeepASnapshotOverARestart()
    {
        useOwnCluster();
        final long txid = append(3);
        assertTrue(store(marketName, txid, new byte[77]).isStored());
        alpha.close();
        alpha = cluster.start(ALPHA);

        Await.until("status shows it", () -> txid == alpha.market(marketName).snapshotTxid(), () -> alpha.status().markets());
    }

    @Test
    void shouldRestoreSnapshotToWipedOwnerFromCurrentStandby() throws IOException
    {
        useOwnCluster();
        append(1);
        final RunningNode gamma = cluster.start(GAMMA);
        Await.until("gamma is the standby", () ->
            client.operator().assign(marketName, GAMMA, false, false, TIMEOUT_NS).isDone(), gamma::err);
        final long txid = append(1);
        assertTrue(store(marketName, txid, state(3, 1_000)).isStored());
        Await.until("gamma has a copy", () -> txid == gamma.market(marketName).snapshotTxid(), gamma::err);
        client.close();
        alpha.close();
        IoUtil.delete(cluster.directoryOf(ALPHA).toFile(), false);

        final RunningNode emptied = cluster.start(ALPHA);
        Await.until("it has a copy", () -> txid == emptied.market(marketName).snapshotTxid(), emptied::err);
    }
}
