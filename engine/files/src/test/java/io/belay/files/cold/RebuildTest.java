package io.belay.files.cold;

import io.belay.files.segment.ObjectName;
import io.belay.journal.JournalFiles;
import io.belay.journal.JournalReader;
import io.belay.journal.MemoryJournal;
import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.support.internal.log.Loggers;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A rebuild beside a writer that still runs. The command's other cases are in the node's {@code RebuildCommandTest}. */
class RebuildTest extends ColdRig
{
    private final MarketHistoryFixture node = MarketHistoryFixture.of(60);
    private final List<String> log = new ArrayList<>();

    @TempDir
    private Path directory;

    private RebuildPlan planAll() throws IOException
    {
        return new RebuildPlan(store, new RebuildPlan.Request(
            List.of(), List.of(), List.of(MarketHistoryFixture.MARKET), (market) -> ALL, (market) -> HistoryChoice.NONE), false);
    }

    private Rebuild.Rebuilt run(final RebuildPlan plan) throws IOException
    {
        return new Rebuild(plan, new RebuildDirectory(directory), null, Loggers.to(log::add), (count) -> { }).run()
            .get(MarketHistoryFixture.MARKET);
    }

    @Test
    void shouldFailIfTheEndIsDeletedAfterPlanningAndResumeOnceItIsBack() throws IOException
    {
        node.put(store, 1, 32);
        final ObjectName end = node.put(store, 33, 60);
        final RebuildPlan plan = planAll();
        store.delete(end.toString());

        assertTrue(assertThrows(IOException.class, () -> run(plan)).getMessage().contains("while it was needed"));
        assertFalse(Files.exists(directory.resolve(Rebuild.JOURNAL)));

        node.put(store, 33, 60);
        assertEquals(58, run(planAll()).lastTxid());
        assertEquals(List.of("resuming the rebuild in " + directory + " after 32 entries"), log);
    }

    @Test
    void shouldFollowPartialSegmentMergedAfterPlanning() throws IOException
    {
        node.put(store, 1, 32);
        final ObjectName rest = node.put(store, 33, 40);
        final RebuildPlan plan = planAll();
        node.put(store, 33, 60);
        store.delete(rest.toString());

        assertEquals(58, run(plan).lastTxid());
    }

    @Test
    void shouldExtendTheEndOnlyOnceForAWriterThatKeepsMerging() throws IOException
    {
        node.put(store, 1, 20);
        final RebuildPlan plan = planAll();
        final Replanner planner = new Replanner(plan, plan.markets().get(MarketHistoryFixture.MARKET), new MemoryJournal(7));
        for (final int end : new int[]{40, 60})
        {
            store.objects.clear();
            node.put(store, 1, end);
            planner.replan(new NoSuchFileException("merged"));
        }

        assertEquals(40, planner.lastPosition());
    }

    @Test
    void shouldContinueAtASnapshotIfRetentionDeletesEntriesAfterPlanning() throws IOException
    {
        write(node);
        final RebuildPlan plan = planAll();
        write(node.store(40));
        write(node.store(50));

        assertEquals(new Rebuild.Rebuilt(58, node.history.lastHlc(), 48, true), run(plan));
        assertEquals(38, plan.markets().get(MarketHistoryFixture.MARKET).plan().txidBefore());
    }

    private List<DirectBuffer> rebuildMarkets(final List<String> names, final Runnable afterPlanning) throws IOException
    {
        final RebuildPlan plan = new RebuildPlan(
            store, new RebuildPlan.Request(List.of(), List.of(), names, (market) -> ALL, (market) -> HistoryChoice.NONE), false);
        afterPlanning.run();
        run(plan);
        final List<DirectBuffer> entries = new ArrayList<>();
        try (JournalReader reader = JournalFiles.open(directory.resolve(Rebuild.JOURNAL)).newReader(1))
        {
            reader.poll((sequence, buffer, offset, length) -> entries.add(MarketHistoryFixture.copyOf(buffer, offset, length)),
                Integer.MAX_VALUE);
        }

        return entries;
    }

    @Test
    void shouldMergeMarketsByTimeAlsoIfOneIsPlannedAgain() throws IOException
    {
        final MarketHistoryFixture other = MarketHistoryFixture.of("ETH-USD", 10).pause(20_500).to(50);
        other.put(store, 1, 50);
        node.put(store, 1, 32);
        final ObjectName damaged = node.put(store, 30, 60);
        node.put(store, 33, 60);

        final List<DirectBuffer> entries = rebuildMarkets(List.of(MarketHistoryFixture.MARKET, "ETH-USD"),
            () -> store.objects.compute(damaged.toString(), (name, bytes) -> Arrays.copyOf(bytes, bytes.length - 1)));

        assertEquals(Stream.concat(node.entries(1, 60).stream(), other.entries(1, 50).stream())
            .sorted(Comparator.comparingLong((entry) -> Entry.hlc(entry, 0))).toList(), entries);
    }

    @Test
    void shouldWriteTheObjectsOfFurtherMarketsWholeAtTheTimeOfTheirLastEntry() throws IOException
    {
        final List<String> names = IntStream.rangeClosed(0, MergedEntries.OPEN_MARKETS_MAX)
            .mapToObj((index) -> "M" + (1000 + index)).toList();
        for (final String name : names)
        {
            MarketHistoryFixture.of(name, 8).put(store, 1, 6);
            MarketHistoryFixture.of(name, 8).put(store, 5, 8);
        }

        final List<DirectBuffer> entries = rebuildMarkets(names, () -> { });

        final MarketHistoryFixture last = MarketHistoryFixture.of(names.get(names.size() - 1), 8);
        assertEquals(6 * MergedEntries.OPEN_MARKETS_MAX, Collections.indexOfSubList(entries, last.entries(1, 4)));
        assertEquals(last.entries(5, 8), entries.subList(8 * names.size() - 4, entries.size()));
    }

    @Test
    void shouldReadObjectsInRangesOfAnyLength() throws IOException
    {
        final int length = store.objects.get(node.put(store, 1, 60).toString()).length;
        for (final int rangeLength : new int[]{1, 100, length - 1, length, length + 1})
        {
            try (RunReader reader = plan(ALL).read(1, rangeLength))
            {
                for (final DirectBuffer entry : node.entries(1, 60))
                {
                    assertEquals(entry, reader.next());
                }

                assertNull(reader.next());
            }
        }
    }

    @Test
    void shouldPredictEndForEveryRecoveryTarget() throws IOException
    {
        node.put(store, 1, 10);
        node.put(store, 4, 25);
        node.put(store, 19, 60);

        for (int txid = 1; txid <= 58; txid++)
        {
            assertEquals(txid + 2, plan(new RebuildGoal(txid, RebuildGoal.ALL, false)).last().position());
        }
    }

    @Test
    void shouldRestoreTheListWithoutRevivingOrRestartingAMarket() throws IOException
    {
        final MarketList list = new MarketList();
        for (final String name : List.of("OPEN", "CLOSED", "DELETED", "EXCLUDED"))
        {
            list.merge(MarketRecord.created(name, 1, 2));
            MarketHistoryFixture.of(name, 8).put(store, 1, 8);
        }
        list.merge(MarketRecord.created("EMPTY", 1, 2));
        list.merge(MarketRecord.advanced(MarketId.of("CLOSED"), "CLOSED", MarketRecord.State.CLOSED, 0));
        list.merge(MarketRecord.advanced(MarketId.of("DELETED"), "", MarketRecord.State.DELETED, 0));
        final RebuildPlan plan = new RebuildPlan(store, new RebuildPlan.Request(
            List.of(), List.of("EXCLUDED"), List.of("DELETED"), (market) -> ALL, (market) -> HistoryChoice.NONE), true, list);
        run(plan);

        assertEquals(List.of("CLOSED", "OPEN"), List.copyOf(plan.markets().keySet()));
        final MarketList restored = MarketListFile.read(directory);
        assertNull(restored.get(MarketId.of("EXCLUDED")));
        Stream.of("OPEN", "CLOSED", "DELETED", "EMPTY").map(MarketId::of)
            .forEach((id) -> assertEquals(list.get(id), restored.get(id)));
    }
}
