package io.belay.files.cold;

import io.belay.clock.Hlc;
import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.SegmentStore;
import io.belay.journal.ClientWindows;
import io.belay.journal.DeduplicationTableDiff;
import io.belay.journal.MarketHistory;
import io.belay.journal.MemoryJournal;
import io.belay.journal.Remembered;
import io.belay.support.internal.log.Loggers;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.collections.Long2ObjectHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** What the writers delete, and how they behave if deletion is forbidden. */
class ColdRetentionTest extends ColdRig
{
    private final Set<String> corrupt = new HashSet<>();
    private final List<String> log = new ArrayList<>();

    @Override
    SegmentStore writersStore()
    {
        return new GuardedStore(store, config.mayDelete(), corrupt, Loggers.to(log::add));
    }

    @Test
    void shouldNeverAskForADeleteWhereNoneIsConfigured() throws IOException
    {
        config = new ColdConfig(16, 1 << 20, PARTIAL_INTERVAL_NS, 0, 0);
        store.refuseDeletes();
        final MarketHistoryFixture node = MarketHistoryFixture.of(4);
        for (final int position : new int[]{4, 8, 20, 40})
        {
            write(node.to(position).snapshot());
        }

        assertEquals(List.of(), log);
        assertRebuilt(node, 1);
    }

    @Test
    void shouldKeepUploadingWhenDeletesAreRefused() throws IOException
    {
        store.refuseDeletes();
        final MarketHistoryFixture node = MarketHistoryFixture.of(4);
        final ColdMarketWriter writer = resume(node);
        for (final int position : new int[]{4, 8, 20, 40, 60})
        {
            flush(writer, node.to(position).snapshot());
        }

        assertEquals(1, log.size(), log::toString);
        assertRebuilt(node, 1);
    }

    @Test
    void shouldReportRefusedDeleteUntilOneSucceedsUnlessDeletesAreDisabled() throws IOException
    {
        final String name = new ObjectName(ObjectName.Kind.REST, MarketId.of("TICKS"), 1, 2, 1).toString();
        final GuardedStore archive = new GuardedStore(store, false, corrupt, Loggers.to(log::add));
        final GuardedStore pruned = new GuardedStore(store, true, corrupt, Loggers.to(log::add));
        store.refuseDeletes();
        archive.delete(name);
        pruned.delete(name);
        pruned.retryDeletes();

        assertEquals(name + " is locked", pruned.deleteRefusal("TICKS").getMessage());
        assertNull(pruned.deleteRefusal("OTHER"));
        assertNull(archive.deleteRefusal("TICKS"));

        store.allowDeletes();
        pruned.delete(name);
        assertNull(pruned.deleteRefusal("TICKS"));
    }

    /** Frames are a second apart. */
    @Test
    void shouldKeepAWindowOfTimeHoweverManySnapshotsItHolds() throws IOException
    {
        config = new ColdConfig(16, 1 << 20, PARTIAL_INTERVAL_NS, 2, 30_000);
        final MarketHistoryFixture node = MarketHistoryFixture.of(10);
        final ColdMarketWriter writer = resume(node);
        for (int position = 10; position <= 100; position += 5)
        {
            flush(writer, node.to(position).snapshot());
            final long windowStart = Hlc.of(Hlc.millis(Entry.hlc(node.entry(position), 0)) - 30_000, 0);
            final RebuildGoal goal = new RebuildGoal(RebuildGoal.ALL, windowStart, false);
            assertTrue(position < 45 || null == plan(goal).failureReason(), this::stored);
        }

        assertTrue(stored().startsWith("49-64.segment 60-60.snapshot"), this::stored);
    }

    /** As in restic #3023, pruning must stop if an object that would remain is corrupt. */
    @Test
    void shouldPruneNothingBeforeATruncatedSnapshot() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(20);
        write(node.snapshot());
        store.objects.compute(object("20-20.snapshot"), (name, bytes) -> Arrays.copyOf(bytes, bytes.length - 1));

        assertThrows(CorruptObjectException.class, () -> write(node.to(40).snapshot()));
        assertTrue(stored().startsWith("1-16.segment"), this::stored);
    }

    @Test
    void shouldLetNeitherOfTwoClustersPrune() throws IOException
    {
        final MarketHistoryFixture production = MarketHistoryFixture.of(20);
        final MarketHistoryFixture other = production.upTo(20).force().to(24);
        write(other);
        for (final int position : new int[]{36, 52, 70})
        {
            write(production.to(position).snapshot());
            write(other.to(position).snapshot());
        }

        assertTrue(stored().startsWith("1-16.segment"), this::stored);
        assertRebuilt(other, 1);
    }

    @Test
    void shouldReplaceACorruptSegment() throws IOException
    {
        final MarketHistoryFixture node = corruptSecondSegment();
        write(node);

        assertEquals(Set.of(), corrupt);
        assertRebuilt(node, 1);
    }

    /** After pgBackRest #2686, where a corrupt backup that could not be deleted stopped all later ones. */
    @Test
    void shouldWriteASecondObjectBesideACorruptOneThatIsLocked() throws IOException
    {
        final MarketHistoryFixture node = corruptSecondSegment();
        store.refuseDeletes();
        write(node);
        assertEquals("1-16.segment 17-32.rest 17-32.segment 33-40.rest", stored());

        store.objects.remove(object("17-32.segment"));
        assertRebuilt(node, 1);
    }

    private MarketHistoryFixture corruptSecondSegment() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(40);
        write(node);
        store.objects.put(object("17-32.segment"), new byte[0]);
        corrupt.add(object("17-32.segment"));

        return node;
    }

    private void declareStream(final int snapshotsKept, final long keepMs)
    {
        config = new ColdConfig(16, 1 << 20, PARTIAL_INTERVAL_NS, snapshotsKept, keepMs, Set.of(MarketHistoryFixture.MARKET));
    }

    @Test
    void shouldExpireNothingUnlessAStreamHasAWindowAndMayDelete() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(60);
        config = new ColdConfig(16, 1 << 20, PARTIAL_INTERVAL_NS, 2, 1_000);
        write(node);
        declareStream(1, 0);
        write(node.to(70).snapshot());
        declareStream(0, 1_000);
        write(node.to(90));

        assertRebuilt(node, 1);
    }

    @Test
    void shouldExpireAStreamByAgeAlsoWhenItBecomesIdle() throws IOException
    {
        declareStream(2, 30_000);
        final MarketHistoryFixture node = MarketHistoryFixture.of(10);
        final ColdMarketWriter writer = resume(node);
        flush(writer, node.handOver(2).to(45));
        assertRebuilt(node, 1);

        flush(writer, node.to(70));
        assertEquals("32-32.snapshot 33-48.segment 49-64.segment 65-70.rest", stored());
        assertRebuilt(node, 33);
        assertEquals(2, new SnapshotObject(store, ObjectName.parse(object("32-32.snapshot"))).head.chain().size());

        write(node.raiseCeiling(Hlc.millis(node.history.lastHlc()) + 60_000));
        assertRebuilt(node, 65);
    }

    /** The writer starts on an empty node, on one whose last entries are later superseded, or after all entries. */
    @ParameterizedTest
    @ValueSource(ints = {0, 30, 70})
    void shouldKeepTheClientsOfExpiredFramesAndAcceptNewOnes(final int resumedAt) throws IOException
    {
        declareStream(2, 30_000);
        final MarketHistoryFixture node = MarketHistoryFixture.of(20).handOver(2).to(70);
        flush(resume(30 == resumedAt ? MarketHistoryFixture.of(30) : 0 == resumedAt ? node.upTo(1) : node), node);
        assertTrue(plan(ALL).beginsWithPlaceholder());

        final MemoryJournal journal = new MemoryJournal(7);
        plan(ALL).appendTo(journal, () -> { });

        final MarketHistory rebuilt = journal.markets().get(MarketHistoryFixture.MARKET_ID);
        assertEquals(Remembered.NEW, rebuilt.clients().find(8, 1));
        assertArrayEquals(node.history.clientsAsOf(70, 66), rebuilt.clientsAsOf(70, 66));
    }

    @Test
    void shouldPassVerificationAfterARecoveryToLongBeforeThePlaceholderWasWritten() throws IOException
    {
        declareStream(2, 5_000_000);
        write(MarketHistoryFixture.of(5_040));
        final MemoryJournal journal = new MemoryJournal(7);
        plan(new RebuildGoal(50, RebuildGoal.ALL, false)).appendTo(journal, () -> { });
        final MarketHistory base = new MarketHistory(MarketHistoryFixture.MARKET_ID);
        new SnapshotObject(store, ObjectName.parse(object("32-32.snapshot"))).head.restore(base);
        final Long2ObjectHashMap<ClientWindows> tables = new Long2ObjectHashMap<>();
        tables.put(base.marketId(), base.clients());

        assertNull(DeduplicationTableDiff.of(tables, new MarketHistory(base.marketId()), 51));
        assertEquals(Remembered.TOO_OLD, journal.markets().get(base.marketId()).clients().find(7, 1));
    }

    @Test
    void shouldStartAStreamAfterRetentionButCoverNoLaterGapUntilItExpires() throws IOException
    {
        declareStream(2, 100_000);
        final MarketHistoryFixture node = MarketHistoryFixture.of(40);
        writeAfterRetention(node, 20);
        assertRebuilt(node, 20);

        final ColdMarketWriter writer = writeAfterRetention(node.to(145), 50);
        assertTrue(plan(ALL).failureReason().contains("positions 41 to 49 are missing"), this::stored);

        flush(writer, node.to(158));
        assertRebuilt(node, 50);
    }

    @Test
    void shouldMoveASnapshotAcrossMissingControlEntriesButNotAcrossAFrame() throws IOException
    {
        final MarketHistoryFixture node = MarketHistoryFixture.of(5).snapshot().handOver(2).handOver(1).to(14);
        writeAfterRetention(node, 12);
        assertNotNull(plan(ALL).failureReason());

        store.objects.clear();
        writeAfterRetention(node, 10);
        assertRebuilt(node, 10);
        ObjectCheck.readAll(store, ObjectName.parse(object("9-9.snapshot")));
        assertEquals("state 5", new String(plan(ALL).openState().readAllBytes(), UTF_8));
    }

    private ColdMarketWriter writeAfterRetention(final MarketHistoryFixture node, final long first) throws IOException
    {
        final ColdMarketWriter writer = writer(node);
        writer.resume(node.history, true, nowNs);
        feed(writer, node.entries(first, node.last())).flush(nowNs);

        return writer;
    }
}
