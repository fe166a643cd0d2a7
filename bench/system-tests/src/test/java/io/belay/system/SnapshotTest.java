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
import io.belay.node.RunningNode;
import io.belay.transport.Await;
import io.belay.wire.Entry;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An application stores its state at real nodes, and gets it back. */
@Timeout(value = 300, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class SnapshotTest
{
    private static final String BTC = "BTC-USD";
    private static final long TIMEOUT_NS = 60_000_000_000L;

    @TempDir
    private Path directory;
    private Cluster cluster;
    private RunningNode alpha;
    private BelayClient client;

    @BeforeEach
    void start()
    {
        cluster = Cluster.withDriver(directory).withGamma();
        alpha = cluster.start(ALPHA);
        cluster.start(BETA);
        alpha.awaitLive(BTC);
        client = cluster.connect(ALPHA);
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private long append(final int count)
    {
        final Market market = client.market(BTC);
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

        assertEquals(SnapshotResult.NOT_COMMITTED, store(BTC, last + 1, new byte[10]).result());
        assertEquals(SnapshotResult.BAD_REQUEST, store(BTC, 0, new byte[10]).result());
        assertEquals(SnapshotResult.UNKNOWN_MARKET, store("XRP-USD", 1, new byte[10]).result());
        assertTrue(store(BTC, last, new byte[10]).isStored());
        assertEquals(SnapshotResult.OLDER, store(BTC, last - 1, new byte[10]).result());
        client = cluster.connect(BETA);
        assertEquals(SnapshotResult.NOT_OWNER, store(BTC, last, new byte[10]).result());
    }

    @Test
    void shouldRestoreStoredSnapshotAndRecordItInMarket() throws IOException
    {
        final long txid = append(5);
        final byte[] bytes = state(1, 3_000_000);
        final SnapshotOutcome outcome = store(BTC, txid, bytes);
        assertTrue(outcome.isStored(), outcome::toString);
        append(2);

        Await.until("status shows it", () -> txid == alpha.market(BTC).snapshotTxid(), () -> alpha.status().markets());
        assertEquals(bytes.length, alpha.market(BTC).snapshotBytes());
        final Path file = directory.resolve("state");
        final CommandRun restore =
            CommandRun.of("restore", alpha.directory().toString(), "--market", BTC, "--out", file.toString());
        assertEquals(0, restore.code(), restore::toString);
        assertTrue(restore.out().contains("replay=txid:" + (txid + 1)), restore::out);
        assertTrue(restore.out().contains(outcome.sha256()), restore::out);
        assertArrayEquals(bytes, Files.readAllBytes(file));
        assertEquals(1, JournalContent.of(alpha.directory()).entries(BTC).stream()
            .filter((item) -> Entry.SNAPSHOT_MARK == item.templateId()).count());
    }

    @Test
    void shouldStoreAndRestoreFromTheShell() throws IOException
    {
        final long txid = append(1);
        final Path file = Files.write(directory.resolve("state"), state(2, 100_000));
        final CommandRun none = CommandRun.of(
            "restore", alpha.directory().toString(), "--market", BTC, "--out", directory.resolve("back").toString());
        assertEquals(1, none.code(), none::toString);
        final CommandRun missing = CommandRun.of(
            "snapshot", "--aeron-dir", cluster.aeronDirectory(), "--node", ALPHA, "--market", BTC, "--txid", "1",
            directory.resolve("missing").toString());
        assertEquals(6, missing.code(), missing::toString);
        assertTrue(missing.err().lines().count() <= 1 && missing.err().contains("there is no such file"), missing::toString);

        final CommandRun empty = CommandRun.of(
            "snapshot", "--aeron-dir", cluster.aeronDirectory(), "--node", ALPHA, "--market", BTC, "--txid",
            Long.toString(txid), Files.createFile(directory.resolve("empty")).toString());
        assertEquals(6, empty.code(), empty::toString);
        assertTrue(empty.err().contains("is empty"), empty::toString);

        final CommandRun stored = CommandRun.of(
            "snapshot", "--aeron-dir", cluster.aeronDirectory(), "--node", ALPHA, "--market", BTC, "--txid",
            Long.toString(txid), file.toString());
        assertEquals(0, stored.code(), stored::toString);
        assertTrue(stored.out().contains("STORED, 100,000 bytes, sha256 "), stored::out);
        final CommandRun nowhere = CommandRun.of("restore", alpha.directory().toString(), "--market", BTC, "--out",
            directory.resolve("missing").resolve("back").toString());
        assertEquals(6, nowhere.code(), nowhere::toString);
        assertTrue(nowhere.err().contains("there is no directory"), nowhere::toString);
        final CommandRun early = CommandRun.of(
            "snapshot", "--aeron-dir", cluster.aeronDirectory(), "--node", ALPHA, "--market", BTC, "--txid", "99",
            "--format", "json", file.toString());
        assertEquals(1, early.code(), early::toString);
        assertTrue(early.out().contains("\"result\":\"NOT_COMMITTED\""), early::out);
        assertTrue(early.out().contains("txid 99 is not committed: wait for the DURABLE outcome of its append"), early::out);
    }

    @Test
    void shouldKeepASnapshotOverARestart()
    {
        final long txid = append(3);
        assertTrue(store(BTC, txid, new byte[77]).isStored());
        alpha.close();
        alpha = cluster.start(ALPHA);

        Await.until("status shows it", () -> txid == alpha.market(BTC).snapshotTxid(), () -> alpha.status().markets());
    }

    @Test
    void shouldRestoreSnapshotToWipedOwnerFromCurrentStandby() throws IOException
    {
        append(1);
        final RunningNode gamma = cluster.start(GAMMA);
        Await.until("gamma is the standby", () ->
            client.operator().assign(BTC, GAMMA, false, false, TIMEOUT_NS).isDone(), gamma::err);
        final long txid = append(1);
        assertTrue(store(BTC, txid, state(3, 1_000)).isStored());
        Await.until("gamma has a copy", () -> txid == gamma.market(BTC).snapshotTxid(), gamma::err);
        client.close();
        alpha.close();
        IoUtil.delete(cluster.directoryOf(ALPHA).toFile(), false);

        final RunningNode emptied = cluster.start(ALPHA);
        Await.until("it has a copy", () -> txid == emptied.market(BTC).snapshotTxid(), emptied::err);
    }
}
