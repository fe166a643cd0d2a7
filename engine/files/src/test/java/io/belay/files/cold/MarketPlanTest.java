package io.belay.files.cold;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

import io.belay.fanout.Archive;
import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.journal.FileSnapshotStore;
import io.belay.journal.MarketHistory;
import io.belay.journal.MemoryJournal;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotHeadCodec;
import io.belay.journal.SnapshotStore;
import io.belay.wire.Entry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MarketPlanTest extends ColdRig
{
    private final MarketHistoryFixture node = MarketHistoryFixture.of(20).handOver(2).to(60);

    private static RebuildGoal toTxid(final long txid)
    {
        return new RebuildGoal(txid, RebuildGoal.ALL, false);
    }

    private RebuildGoal toTimeOf(final long position, final long step)
    {
        return new RebuildGoal(RebuildGoal.ALL, Entry.hlc(node.entry(position), 0) + step, false);
    }

    private void assertRefused(final RebuildGoal goal, final String words) throws IOException
    {
        final String refusal = plan(goal).failureReason();

        assertTrue(null != refusal && refusal.contains(words), refusal);
    }

    @Test
    void shouldRefuseAMarketWithoutEntries() throws IOException
    {
        assertRefused(ALL, "no entries");
    }

    @Test
    void shouldRejectTargetBeforeFirstEntryOrAfterLastTxid() throws IOException
    {
        write(node);

        assertRefused(toTimeOf(1, -1), "before the market's first entry");
        assertTrue(plan(toTimeOf(1, -1)).isCreatedAfterGoal());
        assertFalse(plan(toTimeOf(1, 0)).isCreatedAfterGoal());
        assertRefused(toTxid(57), "txid 57 is after the last txid in the cold tier, 56");
        assertEquals(node.entries(1, 60), rebuilt(toTxid(56)));
        assertEquals(node.entries(1, 60), rebuilt(toTimeOf(60, 1L << 40)));
    }

    @Test
    void shouldReportGapAndSkipItOnlyOnRequest() throws IOException
    {
        node.put(store, 1, 16);
        node.put(store, 33, 48);

        assertEquals(List.of("positions 17 to 32 are missing, with txids 15 to 28"), plan(ALL).gaps());
        assertRefused(ALL, "txids 15 to 28, and no snapshot covers them");
        assertRefused(toTxid(20), "--to txid:14 to stop before the gap");
        assertEquals(node.entries(1, 16), rebuilt(toTxid(14)));
        assertEquals(node.entries(33, 48), rebuilt(new RebuildGoal(RebuildGoal.ALL, RebuildGoal.ALL, true)));
    }

    @Test
    void shouldRefuseAMarketWithoutItsBeginning() throws IOException
    {
        node.put(store, 17, 32);

        assertRefused(ALL, "positions 1 to 16 are missing, with txids 1 to 14");
    }

    @Test
    void shouldRejectSegmentOfAnotherClusterWithMatchingName() throws IOException
    {
        node.put(store, 1, 16);
        MarketHistoryFixture.of(5).mark().to(20).put(store, 17, 20);

        assertTrue(assertThrows(CorruptObjectException.class, () -> rebuilt(ALL)).getMessage().contains("another cluster"));
    }

    @Test
    void shouldEndAtAnyTxidAndAnyTime() throws IOException
    {
        write(node);

        for (int position = 3; position <= 60; position++)
        {
            assertEquals(node.entries(1, position), rebuilt(toTimeOf(position, 0)));
            if (position < 21 || position > 22)
            {
                assertEquals(node.entries(1, position), rebuilt(toTxid(Entry.txid(node.entry(position), 0))));
            }
        }
    }

    @Test
    void shouldDeduplicateEntriesOfOverlappingObjects() throws IOException
    {
        node.put(store, 1, 10);
        node.put(store, 4, 25);
        node.put(store, 6, 8);
        node.put(store, 19, 60);

        assertRebuilt(node, 1);
    }

    @Test
    void shouldUseSharedPrefixFromObjectOfDiscardedHistory() throws IOException
    {
        final MarketHistoryFixture live = node.upTo(18).force().to(30);
        node.put(store, 1, 32);
        live.put(store, 19, 30);

        assertRebuilt(live, 1);
        assertEquals(live.history.lastEpoch(), plan(toTxid(3)).highestEpoch());
    }

    @Test
    void shouldNotFillGapWithDiscardedEntries() throws IOException
    {
        node.put(store, 1, 32);
        node.upTo(18).force().to(40).put(store, 30, 40);

        assertRefused(ALL, "no snapshot covers them");
    }

    @Test
    void shouldStartFromOldestSnapshotAndCopySnapshotsUpToTarget(@TempDir final Path directory) throws IOException
    {
        write(node.store(40));
        write(node.store(50));
        final SnapshotStore target = snapshotsIn(directory);

        assertRefused(toTxid(35), "before the market's oldest snapshot, of txid 36");
        assertEquals(List.of(), rebuilt(toTxid(36)));
        assertRebuilt(node, 41);
        assertEquals(36, plan(ALL).txidBefore());
        assertEquals(36, plan(ALL).copySnapshots(target, 49));
        assertEquals(46, plan(ALL).copySnapshots(snapshotsIn(Files.createDirectory(directory.resolve("all"))), 60));

        final MemoryJournal journal = new MemoryJournal(7);
        plan(ALL).appendTo(journal, () -> { });
        final MarketHistory history = journal.markets().get(MarketHistoryFixture.MARKET_ID);
        assertEquals(60, history.lastPosition());
        assertEquals(node.history.chain().ownerJournalId(0), history.chain().ownerJournalId(0), "it is the same market");
    }

    @Test
    void shouldReadTheEndFromTheNewestSnapshotUpToATime() throws IOException
    {
        write(node.store(40));
        write(node.store(50));
        final MarketPlan plan = plan(ALL);

        assertEquals(46, plan.startingBy(Entry.hlc(node.entry(50), 0)).txidBefore());
        assertEquals(36, plan.startingBy(Entry.hlc(node.entry(50), 0) - 1).txidBefore());
        assertEquals(plan.hlcBefore(), plan.startingBy(0).hlcBefore());
        assertEquals(plan.last(), plan.startingBy(Long.MAX_VALUE).last());
    }

    @Test
    void shouldFindAnEarlierSnapshotForAPlanThatStartsAtTheNewest() throws IOException
    {
        writeSnapshots(40, 42);
        final MarketPlan plan = plan(new RebuildGoal(RebuildGoal.ALL, RebuildGoal.ALL, Long.MAX_VALUE, false, true));

        assertEquals(42, plan.positionBefore());
        assertEquals(41, plan.startingBy(Entry.hlc(node.entry(41), 0)).positionBefore());
        assertEquals(0, plan.startingBy(0).positionBefore());
    }

    /** A search that takes longer than the writer leaves between two deletions would start again for ever. */
    @Test
    void shouldFindASnapshotByTimeWithFewRequests() throws IOException
    {
        writeSnapshots(30, 60);

        for (long position = 29; position <= 60; position++)
        {
            final MarketPlan plan = planInPlace();
            final int callCount = store.callCount();

            assertEquals(position < 30 ? 0 : position, plan.startingBy(Entry.hlc(node.entry(position), 0)).positionBefore());
            assertTrue(store.callCount() - callCount <= 8, (store.callCount() - callCount) + " requests for " + position);
        }
    }

    /** The search for a store's consistent point asks again after it has read the entries, which can take minutes. */
    @Test
    void shouldFindTheSameSnapshotAgainAfterAWriterHasDeletedTheObjects() throws IOException
    {
        writeSnapshots(40, 50);
        final MarketPlan plan = planInPlace();
        final long hlc = Entry.hlc(node.entry(42), 0);
        plan.startingBy(hlc);

        store.objects.clear();

        assertEquals(42, plan.startingBy(hlc).positionBefore());
    }

    @Test
    void shouldNeverStartAtACorruptOrLaterSnapshotIfAHeaderIsAltered() throws IOException
    {
        writeSnapshots(40, 42);
        final byte[] bytes = store.objects.get(object("41-41.snapshot"));

        for (int i = 0; i < SnapshotHeadCodec.FIXED_LENGTH; i++)
        {
            for (final byte value : new byte[]{0, Byte.MAX_VALUE})
            {
                final byte[] altered = bytes.clone();
                altered[i] = value == bytes[i] ? (byte)~value : value;
                store.objects.put(object("41-41.snapshot"), altered);
                try
                {
                    assertEquals(40, plan(ALL).startingBy(Entry.hlc(node.entry(41), 0)).positionBefore(), "byte " + i);
                }
                catch (final CorruptObjectException ex)
                {
                    assertEquals(41, ex.name().last());
                }
            }
        }
    }

    @Test
    void shouldNotStartAtALaterSnapshotIfItsTimestampWasReadWrongOnce() throws IOException
    {
        writeSnapshots(40, 41);
        final String name = object("41-41.snapshot");
        final byte[] intact = store.objects.get(name);
        final Iterator<byte[]> versions = List.of(new byte[intact.length]).iterator();
        final MarketPlan plan = planInPlace();
        store.beforeEachRead((read) ->
            store.objects.put(name, name.equals(read) && versions.hasNext() ? versions.next() : intact));

        assertEquals(40, plan.startingBy(Entry.hlc(node.entry(40), 0)).positionBefore());
    }

    private void writeSnapshots(final long first, final long last) throws IOException
    {
        config = new ColdConfig(16, 1 << 20, PARTIAL_INTERVAL_NS, 0, 0);
        for (long position = first; position <= last; position++)
        {
            write(node.store(position));
        }
    }

    /** Returns a plan that reads the rig's own store, and not a copy. */
    private MarketPlan planInPlace() throws IOException
    {
        final long marketId = MarketHistoryFixture.MARKET_ID;

        return new MarketPlan(store, marketId, ObjectName.list(store, marketId, 0), ALL);
    }

    @Test
    void shouldKeepReadingAfterAWriterHasMergedObjects() throws IOException
    {
        node.put(store, 1, 30);
        node.put(store, 31, 40);
        try (Archive.Entries entries = planInPlace().openEntries(1, 35, 2))
        {
            store.objects.pollLastEntry();
            node.put(store, 31, 50);

            for (long position = 1; position <= 35; position++)
            {
                assertEquals(position, Entry.position(entries.next(), 0));
            }

            assertNull(entries.next());
        }
    }

    @Test
    void shouldNotContinueInAnotherHistoryAfterAWriterHasMergedObjectsIntoALaterEpoch() throws IOException
    {
        node.upTo(20).to(70).put(store, 1, 70);
        final String merged = node.put(store, 1, 40).toString();
        try (Archive.Entries entries = planInPlace().openEntries(30, 35, 2))
        {
            store.objects.remove(merged);
            node.handOver(1).put(store, 1, 62);

            assertThrows(NoSuchFileException.class, entries::next);
        }
    }

    @Test
    void shouldRefuseASnapshotWithAnyByteAlteredOrCutOff(@TempDir final Path directory) throws IOException
    {
        write(node.store(60));
        final Map.Entry<String, byte[]> file = store.objects.lastEntry();
        final SnapshotStore target = snapshotsIn(directory);

        for (int i = 0; i < file.getValue().length; i++)
        {
            final byte[] altered = file.getValue().clone();
            altered[i] ^= (byte)0x80;
            for (final byte[] bytes : List.of(altered, Arrays.copyOf(file.getValue(), i)))
            {
                store.objects.put(file.getKey(), bytes);
                assertThrows(CorruptObjectException.class, () -> plan(ALL).copySnapshots(target, 60), "byte " + i);
            }
        }

        assertEquals(List.of(), target.list(MarketHistoryFixture.MARKET_ID));
    }

    @Test
    void shouldSkipSnapshotOfDiscardedHistory(@TempDir final Path directory) throws IOException
    {
        write(node.store(30));
        write(node.upTo(25).force().to(40));

        assertEquals(0, plan(ALL).copySnapshots(snapshotsIn(directory), 40));
    }

    private static SnapshotStore snapshotsIn(final Path directory)
    {
        return FileSnapshotStore.open(new SnapshotConfig(directory, 2, 0), (error) -> assertNull(error));
    }
}
