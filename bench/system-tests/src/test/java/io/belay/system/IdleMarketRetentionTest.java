package io.belay.system;

import io.belay.client.SnapshotResult;
import io.belay.fanout.BelayReader;
import io.belay.fanout.ReadPosition;
import io.belay.fanout.ReaderException;
import io.belay.fixture.Child;
import io.belay.fixture.Cluster;
import io.belay.fixture.JournalContent;
import io.belay.fixture.MarketActions;
import io.belay.node.ConfigException;
import io.belay.node.NodeConfig;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.Settings;
import io.belay.node.config.FilesKeys;
import io.belay.transport.Await;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Cluster.STORE;
import static io.belay.fixture.Cluster.TIMEOUT_NS;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Retention deletes all entries of an idle market, and whatever uses that market continues. */
@Tag("slow")
class IdleMarketRetentionTest
{
    private static final String IDLE = "IDLE";

    @TempDir
    private Path directory;

    private Cluster cluster;

    @BeforeEach
    void configure() throws IOException
    {
        cluster = Cluster.withDriver(directory).withFiles().with("belay.markets", BTC + "," + IDLE)
            .with(FilesKeys.COLD, Files.createDirectory(directory.resolve("cold")).toString());
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    @Test
    void shouldNeverTreatTheMarketOfAStoreAsAPlainStream()
    {
        cluster.withStore(STORE).with("belay.market.snapshots", "NONE").with("belay.market.IDLE.snapshots", "APPLICATION");
        for (final String market : List.of(STORE, "MISSPELLED"))
        {
            final String key = "belay.market." + market + ".snapshots";
            assertTrue(assertThrows(ConfigException.class, () -> cluster.start(ALPHA, key, "NONE")).getMessage().contains(key));
        }

        assertEquals(Set.of(BTC), NodeConfig.from(Settings.of(cluster.properties(ALPHA))).plainStreams());
        NodeConfig.from(Settings.of(cluster.properties(ALPHA))).checkDefaultStreams();
    }

    @Test
    void shouldRetainNothingForIdleMarketWithSnapshotOrForPlainStream()
    {
        cluster.with("belay.journal.retention.bytes", "4m").with("belay.market." + BTC + ".snapshots", "NONE").startNodes();
        final MarketActions idle = cluster.market(IDLE);
        idle.snapshot(ALPHA, idle.append(ALPHA, 1, 8));
        final BelayReader paused = reader(ALPHA, ReadPosition.before(1));
        assertEquals(1, nextTxid(paused));
        final ReadPosition position = paused.positions().get(IDLE);
        handOverAndBack();
        cluster.market(BTC).append(ALPHA, 16, 900_000);
        awaitDeleted();

        assertRetired(reader(ALPHA, ReadPosition.before(1)));
        expect(6, "txids 1 to 1 are no longer in the journal", replay(1));
        expect(0, "", replay(2));
        expect(0, "", belay("verify", cluster.directoryOf(ALPHA), "--market", IDLE));
        awaitCaughtUp(paused);
        awaitCaughtUp(reader(BETA, position));
        assertEquals(SnapshotResult.BAD_REQUEST,
            cluster.connect(ALPHA).snapshot(BTC, 16, new UnsafeBuffer(new byte[1]), 0, 1, TIMEOUT_NS).result());
        idle.snapshot(ALPHA, 1);

        replaceDisk(ALPHA);
        replaceDisk(BETA);
        handOverAndBack();
        assertEquals(2, idle.append(ALPHA, 1, 8));
        assertEquals(17, cluster.market(BTC).append(ALPHA, 1, 8));
        assertEquals(2, nextTxid(reader(BETA, position)));
        assertTrue(JournalContent.of(cluster.directoryOf(BETA)).frames(BTC).size() > 1, "the retained frames were copied");
        expect(0, "", belay("verify", cluster.directoryOf(BETA)));

        cluster.files().start(ALPHA);
        Await.until("the backup is complete", () -> rebuild("--dry-run").out().matches("(?s).*storedTxid=17 .*storedTxid=2 .*"),
            () -> rebuild("--dry-run") + cluster.log());
        expect(0, "", rebuild("--format=text"));
        expect(0, "", belay("verify", directory.resolve("copy")));
        expect(0, "txid=1 ", belay("restore", directory.resolve("copy"), "--market", IDLE, "--out", directory.resolve("state")));
    }

    @Test
    void shouldRetainControlEntriesOnlyUntilADropCopyHasThem()
    {
        cluster.with("belay.journal.retention.bytes", "4m").startNodes();
        final MarketActions idle = cluster.market(IDLE);
        idle.snapshot(ALPHA, idle.append(ALPHA, 1, 8));
        final BelayReader.Context context = context(ALPHA).name("audit").wholeEntries(true);
        try (BelayReader reader = BelayReader.connect(context))
        {
            Await.until("the frame is read", () -> reader.poll((frame) -> { }, 9) > 0);
            context.positions(reader.positions());
        }

        handOverAndBack();
        cluster.market(BTC).append(ALPHA, 12, 900_000);
        Await.until("the reader is named",
            () -> belay("status", cluster.directoryOf(ALPHA)).out().contains("reader audit retains"));

        final BelayReader resumed = cluster.closeLater(BelayReader.connect(context));
        Await.until("the files are released", () -> 0 == resumed.poll((frame) -> { }, 9) &&
            0 == cluster.alpha().status().value(NodeField.JOURNAL_EXPIRED_BYTES));
    }

    @Test
    void shouldExpireFramesOnBothNodesWithoutFurtherAppends()
    {
        cluster.with("belay.journal.retention.age", "1s").with("belay.market.IDLE.snapshots", "NONE").startNodes();
        cluster.market(BTC).append(ALPHA, 1, 8);
        cluster.market(IDLE).append(ALPHA, 3, 8);
        awaitDeleted();
        Await.until("the missing snapshot is named",
            () -> belay("status", cluster.directoryOf(ALPHA)).out().contains("market BTC-USD has deleted frames"));
        cluster.market(BTC).snapshot(ALPHA, 1);

        replaceDisk(BETA);
        cluster.alpha().crash();
        assertTrue(assertThrows(ConfigException.class, () -> cluster.start(ALPHA, "belay.market.snapshots", "NONE"))
            .getMessage().contains("would discard the snapshots of market 'BTC-USD'"));
        cluster.market(IDLE).operate("promote", BETA);
        assertRetired(reader(BETA, ReadPosition.before(1)));
        assertEquals(4, cluster.market(IDLE).append(BETA, 1, 8));
    }

    @Test
    @Tag("soak")
    void shouldKeepFilesForAReaderOfTheLastRelease()
    {
        cluster.with("belay.journal.retention.bytes", "4m").startNodes();
        cluster.market(IDLE).snapshot(ALPHA, cluster.market(IDLE).append(ALPHA, 1, 8));
        try (Child reader = Child.belayOn(Release.FOURTH.classPath(),
            "read", "--all", "--aeron-dir", cluster.aeronDirectory(), "--node", ALPHA, "--market", IDLE, "--format", "json"))
        {
            reader.awaitLines("{", 1);
            handOverAndBack();
            cluster.market(BTC).append(ALPHA, 12, 900_000);
            Await.until("the reader is named",
                () -> belay("status", cluster.directoryOf(ALPHA)).out().contains("reader with pid"));
            cluster.alpha().crash();
            cluster.start(ALPHA).awaitOwner(IDLE, 2);
            cluster.market(IDLE).append(ALPHA, 1, 8);
            reader.awaitLines("{", 2);
        }
    }

    @Test
    void shouldKeepFilesForAReleasedReaderThatIsAwayDuringTheUpgrade() throws IOException
    {
        cluster.with("belay.journal.retention.bytes", "4m").startNodes();
        final MarketActions idle = cluster.market(IDLE);
        idle.snapshot(ALPHA, idle.append(ALPHA, 1, 8));
        cluster.alpha().crash();
        Files.delete(cluster.directoryOf(ALPHA).resolve("reader-markets")); // No release has written this file.
        cluster.start(ALPHA).awaitOwner(IDLE, 2);
        cluster.alpha().awaitOwner(BTC, 2);
        cluster.market(BTC).append(ALPHA, 12, 900_000);
        final Path hold = cluster.directoryOf(ALPHA).resolve("reader-snapshots");
        Await.until("the remedy is named", () -> belay("status", cluster.directoryOf(ALPHA)).out().contains("delete " + hold));
        assertEquals(1, JournalContent.of(cluster.directoryOf(ALPHA)).frames(IDLE).size());

        Files.delete(hold);
        awaitDeleted();
    }

    @Test
    void shouldNameALostSnapshotThatStopsRetentionUntilThePeerReturns() throws IOException
    {
        cluster.with("belay.journal.retention.bytes", "4m").startNodes();
        cluster.market(IDLE).snapshot(ALPHA, cluster.market(IDLE).append(ALPHA, 2, 8) - 1);
        Await.until("the snapshot is replicated", () -> 1 == cluster.beta().market(IDLE).snapshotTxid());
        cluster.market(BTC).append(ALPHA, 12, 900_000);
        cluster.beta().crash();
        try (Stream<Path> files = Files.walk(cluster.directoryOf(ALPHA).resolve("snapshots")))
        {
            Files.delete(files.filter((file) -> file.toString().endsWith(".snapshot")).findFirst().orElseThrow());
        }

        Await.until("the damage is named",
            () -> belay("status", cluster.directoryOf(ALPHA)).out().contains("expired files: its snapshot is damaged"));
        cluster.start(BETA);
        Await.until("the snapshot is fetched", () -> 1 == cluster.alpha().status().value(NodeField.FILES_REPAIRED));
    }

    @Test
    @Tag("soak")
    void shouldRestartAStoreWhoseEntriesAreAllDeleted()
    {
        cluster.with("belay.journal.retention.bytes", "4m").with("belay.kv.limits.markets", IDLE)
            .with("belay.kv.limits.size", "64m").startNodes();
        cluster.stores().serve(ALPHA);
        cluster.stores().connect(STORE).put("a", "1");
        cluster.stores().closeClients();
        cluster.stores().stop(ALPHA);
        // No store can load this snapshot, so the replica has to continue from its own state.
        cluster.market(IDLE).snapshot(ALPHA, JournalContent.of(cluster.directoryOf(ALPHA)).frames(IDLE).size());
        handOverAndBack();
        cluster.market(BTC).append(ALPHA, 12, 900_000);
        awaitDeleted();

        cluster.stores().serve(ALPHA);
        assertNotNull(cluster.stores().connect(STORE).get("a"));
    }

    private void handOverAndBack()
    {
        cluster.market(IDLE).operate("handover", ALPHA, "--to", BETA);
        cluster.beta().awaitOwner(IDLE, 2);
        cluster.market(IDLE).operate("handover", BETA, "--to", ALPHA);
        cluster.alpha().awaitOwner(IDLE, 2);
    }

    private void replaceDisk(final String node)
    {
        cluster.node(node).crash();
        IoUtil.delete(cluster.directoryOf(node).toFile(), false);
        cluster.start(node);
        for (final String market : cluster.markets())
        {
            cluster.beta().awaitWell(market);
            cluster.alpha().awaitOwner(market, 2);
        }
    }

    private void awaitDeleted()
    {
        Await.until("the idle market's frames are deleted", () ->
            Stream.of(ALPHA, BETA).allMatch((node) -> JournalContent.of(cluster.directoryOf(node)).frames(IDLE).isEmpty()),
            () -> belay("status", cluster.directoryOf(ALPHA)));
    }

    private CommandRun replay(final long txid)
    {
        return belay("replay", cluster.directoryOf(ALPHA), "--market", IDLE, "--from", "txid:" + txid);
    }

    private CommandRun rebuild(final String option)
    {
        return belay("rebuild", directory.resolve("copy"), "--from", directory.resolve("cold"), option);
    }

    private BelayReader.Context context(final String node)
    {
        return new BelayReader.Context().aeronDirectoryName(cluster.aeronDirectory()).node(node).markets(IDLE);
    }

    private BelayReader reader(final String node, final ReadPosition from)
    {
        return cluster.closeLater(BelayReader.connect(context(node).positions(Map.of(IDLE, from))));
    }

    private static long nextTxid(final BelayReader reader)
    {
        Await.until("a frame is read", () -> reader.poll((frame) -> { }, 1) > 0);

        return reader.positions().get(IDLE).txid();
    }

    private static void assertRetired(final BelayReader reader)
    {
        assertEquals(ReaderException.Code.RETIRED, assertThrows(ReaderException.class, () -> nextTxid(reader)).code());
    }

    private static void awaitCaughtUp(final BelayReader reader)
    {
        Await.until("the reader has caught up", () -> 0 == reader.poll((frame) -> { }, 100) && reader.isCaughtUp());
    }
}
