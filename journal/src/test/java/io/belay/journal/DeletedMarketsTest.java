package io.belay.journal;

import io.belay.journal.disk.KernelDisk;
import io.belay.journal.internal.NewestSnapshotFile;
import io.belay.journal.internal.OfflineRepair;
import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.journal.tools.WalEntries;
import io.belay.journal.tools.read.AbsentMarkets;
import io.belay.wire.Entry;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

class DeletedMarketsTest
{
    private final MarketList list = new MarketList();
    private final WalEntries expired = new WalEntries("EXPIRED");
    @TempDir
    Path directory;
    private RepairRig rig;

    @BeforeEach
    void open()
    {
        rig = new RepairRig(directory, WriteMode.DIRECT, new KernelDisk());
        rig.isDeleted = list::isDeleted;
        rig.restart(rig.config);
        rig.append(expired.epochStart(1));
        rig.append(expired.epochEstablished());
        for (int i = 0; i < 100; i++)
        {
            rig.append(expired.frame("expired"));
            rig.append(rig.markets.get(0).frame("live"));
        }
    }

    @AfterEach
    void close()
    {
        rig.close();
    }

    private void storeTombstones(final List<Long> marketIds) throws IOException
    {
        final List<MarketRecord> records =
            marketIds.stream().map((id) -> MarketRecord.advanced(id, "", MarketRecord.State.DELETED, 0)).toList();
        new MarketListFile(directory).append(records);
        records.forEach(list::merge);
    }

    private void delete(final long marketId) throws IOException
    {
        storeTombstones(List.of(marketId));
        rig.journal.forgetMarket(marketId);
        rig.snapshots.removeMarket(marketId);
        rig.seal();
    }

    private void assertOnlyLiveMarkets() throws IOException
    {
        assertEquals(3, rig.journal.markets().count());
        assertEquals(3, JournalFiles.open(rig.config.directory()).replayWithClients().count());
        rig.journal.cycles().stream().map(Cycle::summary).filter(Objects::nonNull)
            .forEach((summary) -> assertEquals(3, summary.markets().size()));
        assertEquals(0, Verification.of(rig.config.directory()).exitCode());
    }

    @Test
    void shouldNotVerifyASummaryThatOmitsAMarketWithoutATombstone() throws IOException
    {
        delete(expired.marketId());
        rig.fill(1).close();
        Files.delete(directory.resolve(MarketListFile.FILE));

        assertNotEquals(0, Verification.of(rig.config.directory()).exitCode());
        ChronicleJournal.open(rig.config, () -> rig.nowMs).close();
    }

    @Test
    void shouldNotReplaceALostLocalEntryOfALiveMarketWithAFiller() throws IOException
    {
        delete(expired.marketId());
        rig.supersede(rig.markets.get(0), 1);
        final long sequence = rig.journal.appendedSequence() - 1;
        final Cycle cycle = rig.fill(1).cycle(1);
        RepairRig.Fault.FLIPPED_BIT.apply(cycle.path(), RepairRig.offsetOf(cycle, sequence) + 50);
        rig.pass();

        assertTrue(rig.scrubber.damage().get(0).isRefused());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void shouldForgetAMarketThatAppendsAfterItsTombstone(final int filesBefore) throws IOException
    {
        rig.fill(filesBefore);
        storeTombstones(List.of(expired.marketId()));
        rig.fill(1).append(expired.frame("late"));
        assertEquals(101, rig.journal.markets().get(expired.marketId()).lastTxid());
        delete(expired.marketId());
        assertOnlyLiveMarkets();
        rig.restart(rig.config);
        rig.fill(1).pass();

        assertOnlyLiveMarkets();
        rig.assertWhole();
        final LongHashSet wanted = new LongHashSet();
        wanted.add(expired.marketId());
        assertTrue(AbsentMarkets.of(JournalFiles.open(rig.config.directory()), wanted).isEmpty());
    }

    @Test
    void shouldIndexAMarketThatIsAddedWhileAnotherIsRemoved() throws IOException
    {
        final WalEntries added = new WalEntries("ADDED");
        rig.append(added.epochStart(1));
        final long sequence = rig.journal.appendedSequence();
        delete(expired.marketId());
        rig.fill(2);

        assertTrue(rig.journal.sequenceNotAfter(added.marketId(), 1) <= sequence);
    }

    @ParameterizedTest
    @CsvSource({"0, ZEROED_SECTOR", "1, ZEROED_SECTOR", "0, MISSING"})
    void shouldRepairWithoutTheEntriesOfADeletedMarket(final int filesBefore, final RepairRig.Fault fault) throws IOException
    {
        rig.fill(filesBefore);
        delete(expired.marketId());
        rig.fill(1);
        for (int i = 0; i < 2; i++) // The second time, fillers are lost.
        {
            damage(fault);
            rig.pass();
            rig.heal();
            assertEquals(i + 1, rig.found.size());
            assertEquals(List.of(), rig.scrubber.damage());
            assertOnlyLiveMarkets();
        }
    }

    @Test
    void shouldRepairAnUnsealedFileWithoutTheEntriesOfADeletedMarket() throws IOException
    {
        delete(expired.marketId());
        rig.close();
        damage(RepairRig.Fault.ZEROED_SECTOR);

        assertEquals(new OfflineRepair.Result(1, 0),
            OfflineRepair.run(rig.config.directory(), List.of(rig::supply), System.getLogger("repair")));
        rig.restart(rig.config);
        rig.fill(1);
        assertOnlyLiveMarkets();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRepairAlthoughTheMarketListIsDamaged(final boolean isOffline) throws IOException
    {
        delete(expired.marketId());
        final Path file = directory.resolve(MarketListFile.FILE);
        final long offset = Files.size(file);
        storeTombstones(List.of(1L));
        RepairRig.Fault.FLIPPED_BIT.apply(file, offset);
        assertThrows(IOException.class, () -> MarketListFile.read(directory));
        if (isOffline)
        {
            rig.close();
            damage(RepairRig.Fault.ZEROED_SECTOR);
            assertEquals(new OfflineRepair.Result(1, 0),
                OfflineRepair.run(rig.config.directory(), List.of(rig::supply), System.getLogger("repair")));
        }
        else
        {
            rig.fill(1);
            damage(RepairRig.Fault.ZEROED_SECTOR);
            rig.pass();
            rig.heal();
            assertEquals(1, rig.found.size());
            assertEquals(List.of(), rig.scrubber.damage());
        }
    }

    private void damage(final RepairRig.Fault fault) throws IOException
    {
        rig.entries.removeIf((entry) -> expired.marketId() == Entry.marketId(new UnsafeBuffer(entry), 0));
        fault.apply(rig.cycle(1).path(), RepairRig.offsetOf(rig.cycle(1), 100));
    }

    @Test
    @Tag("slow")
    void shouldKeepNothingOfAHundredThousandMarkets() throws IOException
    {
        delete(expired.marketId());
        for (int round = 0; round < 20; round++)
        {
            final List<Long> marketIds = new ArrayList<>();
            final Frames frames = new Frames();
            for (long id = 1 + round * 5_000L; marketIds.size() < 5_000; id++)
            {
                marketIds.add(id);
                rig.journal.append(frames.buffer(), 0, frames.epochStart(id, 1, 1, 1));
                rig.journal.append(frames.buffer(), 0, frames.frame(id, 2, 1, 8));
            }
            rig.seal();
            storeTombstones(marketIds);
            marketIds.forEach(rig.journal::forgetMarket);
        }
        rig.fill(1);

        assertNull(rig.journal.refusal());
        assertOnlyLiveMarkets();
    }

    private StoredSnapshot storeSnapshot(final long txid)
    {
        try (SnapshotWriter writer = rig.snapshots.begin(SnapshotRig.head(txid), 0))
        {
            return writer.commit(null);
        }
    }

    /** In redpanda-data/redpanda#3287, files of other kinds kept the directory from being deleted. */
    @Test
    void shouldRemoveEveryKindOfSnapshotAndRefuseLateOnes() throws IOException
    {
        rig.snapshots.setAside(storeSnapshot(1));
        storeSnapshot(2);
        final Path damaged = rig.snapshots.setAsideDamaged(storeSnapshot(3));
        rig.pass();
        assertEquals(1, rig.scrubber.damage().size());
        try (SnapshotWriter writer = rig.snapshots.begin(SnapshotRig.head(4), 0))
        {
            delete(SnapshotRig.MARKET_ID);
            assertThrows(SnapshotException.class, () -> writer.commit(null));
        }
        assertEquals(SnapshotException.Reason.GONE, assertThrows(SnapshotException.class, () -> storeSnapshot(5)).reason());
        rig.pass();

        rig.assertWhole();
        assertEquals(List.of(), rig.snapshots.marketIds());
        assertFalse(Files.exists(damaged.getParent()));
    }

    /** Orphans remained in redpanda-data/redpanda#8396, and live data was taken for orphans in nats-io/nats-server#4410. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRemoveSnapshotsAtTheStartOnlyForATombstone(final boolean isDeleted) throws IOException
    {
        final StoredSnapshot snapshot = storeSnapshot(1);
        final NewestSnapshotFile newest =
            new NewestSnapshotFile(rig.config.directory(), directory.resolve("snapshots"), (error) -> fail(error));
        newest.removeDeleted(list::isDeleted);
        newest.write(snapshot.marketId(), snapshot);
        storeTombstones(List.of(isDeleted ? snapshot.marketId() : expired.marketId()));
        newest.removeDeleted(list::isDeleted);
        rig.restart(rig.config);
        newest.detectLoss(snapshot.marketId());

        assertEquals(isDeleted, Files.notExists(rig.snapshots.file(snapshot).getParent()));
    }
}
