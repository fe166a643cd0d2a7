package io.belay.system;

import io.belay.cli.common.BackupPurge;
import io.belay.client.Operator;
import io.belay.files.cold.ColdConfig;
import io.belay.files.cold.ColdTierStatus;
import io.belay.files.internal.markets.ColdMarketList;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.DirectoryObjectStore;
import io.belay.fixture.Cluster;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.node.ConfigReloads;
import io.belay.node.Settings;
import io.belay.node.config.FilesKeys;
import io.belay.node.internal.BackupNeeds;
import io.belay.transport.Await;
import io.belay.wire.MarketId;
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
import java.util.Properties;
import java.util.Set;
import java.util.stream.Stream;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BTC;
import static io.belay.fixture.Commands.belay;
import static io.belay.fixture.Commands.expect;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The backup follows the files in its node's directory, which some of these tests write in place of the node. */
@Tag("slow")
class MarketListBackupTest
{
    private static final long ID = MarketId.of(BTC);

    @TempDir
    private Path directory;
    private Path cold;
    private Cluster cluster;

    @BeforeEach
    void prepare() throws IOException
    {
        cold = Files.createDirectory(directory.resolve("cold"));
        cluster = Cluster.withDriver(directory).with(FilesKeys.COLD, cold.toString()).with("belay.files.cold.interval", "1h");
    }

    @AfterEach
    void stop()
    {
        cluster.close();
    }

    private ColdTierStatus status()
    {
        return assertDoesNotThrow(() -> ColdTierStatus.read(cluster.directoryOf(ALPHA)));
    }

    private String refusal(final long lastTxid)
    {
        return new BackupNeeds(cluster.directoryOf(ALPHA), true).refusal(Map.of(ID, lastTxid), (id) -> BTC);
    }

    @Test
    void shouldUploadAClosedMarketAtOnceAndNeverReviveADeletedOne() throws IOException
    {
        cluster.startNodes();
        assertNull(refusal(0));
        assertNotNull(refusal(1));
        cluster.market(BTC).append(ALPHA, 1, 100);
        cluster.files().start(ALPHA);
        Await.until("the first upload", () -> null == refusal(1), this::status);
        final long last = cluster.market(BTC).append(ALPHA, 10, 100);
        assertNotNull(refusal(last));

        final MarketListFile file = new MarketListFile(cluster.directoryOf(ALPHA));
        file.append(List.of(MarketRecord.advanced(ID, BTC, MarketRecord.State.CLOSED, 0)));
        Await.until("the last upload", () -> null == refusal(last), this::status);
        expect(0, "stay closed: " + BTC, belay("rebuild", directory.resolve("closed"), "--from", cold, "--accept-loss"));
        assertFalse(MarketListFile.read(directory.resolve("closed")).get(ID).isOpen());

        file.append(List.of(MarketRecord.advanced(ID, BTC, MarketRecord.State.DELETED, 0)));
        Await.until("the tombstone", () -> belay("files", "check", "--from", cold).out().contains("markets=0"), this::status);
        expect(6, "is deleted", belay("rebuild", directory.resolve("read"), "--from", cold, "--accept-loss", "--market", BTC));
        expect(0, "lastTxid=" + last, belay("rebuild", directory.resolve("read"), "--from", cold, "--market", BTC));
        assertTrue(new BackupPurge(Settings.of(cluster.properties(ALPHA))).purge(List.of(BTC)) > 0);
        expect(0, "are deleted, and are not rebuilt: " + BTC,
            belay("rebuild", directory.resolve("deleted"), "--from", cold, "--accept-loss", "--config", cluster.file(ALPHA)));
        assertTrue(MarketListFile.read(directory.resolve("deleted")).isDeleted(ID));
    }

    private CommandRun market(final Object... arguments)
    {
        return belay(Stream.concat(Stream.of("market"), Stream.concat(Stream.of(arguments),
            Stream.of("--aeron-dir", cluster.aeronDirectory()))).toArray());
    }

    /** redpanda-data/redpanda#7460: a topic was deleted while its object store could not be reached. */
    @Test
    void shouldDeleteOnlyWhatIsBackedUpUnlessForcedAndThenPurgeIt() throws IOException
    {
        cluster.with("belay.markets.dynamic", "OPT-*").startNodes();
        final List<String> names = List.of("OPT-1", "OPT-2");
        for (final String name : names)
        {
            expect(0, "create: DONE", market("create", name));
            cluster.market(name).append(ALPHA, 3, 100);
            expect(0, "close: DONE", market("close", name));
        }

        expect(1, "the backup of market 'OPT-1' is not known to reach txid 3", market("delete", "OPT-1", "--timeout", "1s"));
        expect(0, "delete: DONE", market("delete", "OPT-2", "--force"));
        cluster.files().start(ALPHA);
        Await.until("the backup has it", () -> 0 == market("delete", "OPT-1").code(), this::status);
        expect(0, "lastTxid=3", belay("rebuild", directory.resolve("read"), "--from", cold, "--market", "OPT-1"));

        expect(0, "backup objects purged", market("delete", "OPT-1", "--purge-backup", "--config", cluster.file(ALPHA)));
        assertEquals(List.of(), ObjectName.list(new DirectoryObjectStore(cold), MarketId.of("OPT-1"), 0));
    }

    @Test
    void shouldTakeEachRetentionSettingFromItsNarrowestScope()
    {
        cluster.with("belay.files.cold.keep", "1s").with("belay.market.OPT-*.cold.keep", "2s")
            .with("belay.market.OPT-*.snapshots", "NONE").with("belay.market.OPT-1.cold.snapshots", "0");
        final ColdConfig config = new FilesKeys(Settings.of(cluster.properties(ALPHA))).cold();

        assertEquals(ColdConfig.of(config.intervalNs(), 2, 1_000), config.forMarket(BTC));
        assertEquals(ColdConfig.of(config.intervalNs(), 0, 2_000).withPlainStreams(Set.of("OPT-1")), config.forMarket("OPT-1"));
    }

    private long storedSnapshots()
    {
        return assertDoesNotThrow(() -> ObjectName.list(new DirectoryObjectStore(cold), ID, 0)).stream()
            .filter((name) -> ObjectName.Kind.SNAPSHOT == name.kind()).count();
    }

    @Test
    void shouldPruneOneMarketAfterAReloadAlthoughTheDefaultKeepsEverything() throws IOException
    {
        cluster.with("belay.files.cold.snapshots", "0").startNodes().files().start(ALPHA);
        for (final int count : new int[]{1, 2})
        {
            cluster.market(BTC).snapshot(ALPHA, cluster.market(BTC).append(ALPHA, 5, 100));
            Await.until("the snapshot is uploaded", () -> count == storedSnapshots(), this::status);
        }

        final Path file = cluster.with("belay.market.BTC-*.cold.snapshots", "1").file(ALPHA);
        ConfigReloads.publish(cluster.directoryOf(ALPHA), Settings.load(List.of(file), Map.of(), new Properties()));
        Await.until("the older snapshot is pruned", () -> 1 == storedSnapshots(), cluster::log);
    }

    @Test
    void shouldNotUploadTheTombstonesOfARehearsalThatHasDeletedAllItsMarkets() throws IOException
    {
        cluster.startNodes();
        cluster.market(BTC).append(ALPHA, 1, 100);
        cluster.files().start(ALPHA);
        Await.until("the first upload", () -> null == refusal(1), this::status);
        try (Cluster drill = Cluster.withDriver(Files.createDirectory(directory.resolve("drill"))))
        {
            expect(0, "", belay("rebuild", drill.directoryOf(ALPHA), "--from", cold, "--rehearsal", "--node-id", 1));
            drill.with(FilesKeys.COLD, cold.toString()).startNodes();
            drill.market(BTC).append(ALPHA, 1, 100);
            final Operator operator = drill.connect(ALPHA).operator();
            assertTrue(operator.closeMarkets(List.of(BTC), Cluster.TIMEOUT_NS).isDone(), drill::log);
            assertTrue(operator.deleteMarkets(List.of(BTC), true, Cluster.TIMEOUT_NS).isDone(), drill::log);
            drill.files().start(ALPHA)
                .awaitLine("belay: cold tier: the market list is not backed up: this cluster is a rehearsal").close();
        }

        assertNull(new ColdMarketList(new DirectoryObjectStore(cold)).read().get(ID));
    }
}
