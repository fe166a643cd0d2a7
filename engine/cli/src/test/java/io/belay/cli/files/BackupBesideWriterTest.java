package io.belay.cli.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

import io.belay.cli.journal.output.Format;
import io.belay.files.PublishedFilesCheck;
import io.belay.files.cold.HistoryChoice;
import io.belay.files.cold.MarketHistoryFixture;
import io.belay.files.cold.MarketPlan;
import io.belay.files.cold.MemoryStore;
import io.belay.files.cold.Rebuild;
import io.belay.files.cold.RebuildDirectory;
import io.belay.files.cold.RebuildGoal;
import io.belay.files.cold.RebuildPlan;
import io.belay.support.internal.IoErrors;
import io.belay.support.internal.log.Loggers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Reads a cold tier whose writer prunes snapshots and merges segments meanwhile. */
class BackupBesideWriterTest
{
    private static final List<String> MARKETS = List.of("first", "second");

    private final MemoryStore store = new MemoryStore();
    /** The snapshots of the first market, oldest first. They are not those of a store, so they cover no consistent point. */
    private final Deque<String> snapshots = new ArrayDeque<>();

    /** Returns the name of the object with the last entries of the first market. */
    private String putMarkets() throws IOException
    {
        historyOf("second").put(store, 1, 40);
        final MarketHistoryFixture first = historyOf("first");
        for (long position = 5; position <= 30; position++)
        {
            snapshots.add(first.putSnapshot(store, position));
        }

        first.put(store, 1, 35);

        return first.put(store, 36, 40).toString();
    }

    private static MarketHistoryFixture historyOf(final String market)
    {
        return MarketHistoryFixture.of(market, 30).pause(TimeUnit.HOURS.toMillis(1)).to(40);
    }

    private RebuildPlan plan(final List<String> markets) throws IOException
    {
        return new RebuildPlan(store, new RebuildPlan.Request(markets, List.of(), List.of(),
            (market) -> new RebuildGoal(RebuildGoal.ALL, RebuildGoal.ALL, false), (market) -> HistoryChoice.NONE), false);
    }

    @Test
    void shouldFindTheConsistentPointIfASnapshotIsPrunedWheneverTheNewestOneIsRead() throws IOException
    {
        putMarkets();
        final int snapshotCount = snapshots.size();
        store.beforeEachRead((name) ->
        {
            if (name.equals(snapshots.getLast()) && snapshots.size() > 1)
            {
                store.objects.remove(snapshots.removeFirst());
            }
        });

        assertEquals(38, StorePoint.after(null, plan(MARKETS), "store", MARKETS).txidOf("first"));
        assertTrue(snapshots.size() < snapshotCount);
    }

    @Test
    void shouldExamineAMarketWhoseSnapshotsWerePrunedAfterThePlanWasMade() throws IOException
    {
        putMarkets();
        final RebuildPlan plan = plan(MARKETS);
        snapshots.removeLast();
        snapshots.forEach(store.objects::remove);
        final List<String> unknown = new ArrayList<>();

        StorePoint.findStores(plan, unknown::addAll);

        assertEquals(List.of(), unknown);
    }

    @Test
    void shouldAdviseAnotherAttemptIfEveryListingIsOutdated() throws IOException
    {
        final String last = putMarkets();
        store.freezeListings(true);
        store.objects.remove(last);

        final String reason = IoErrors.describe(plan(MARKETS).failures().get("first"));

        assertTrue(reason.startsWith(last + ": listed, but missing") && reason.endsWith("try again"), reason);
    }

    @Test
    void shouldWarnIfARebuildEndsAfterThePrintedPlan(@TempDir final Path directory) throws IOException
    {
        final String last = putMarkets();
        final RebuildPlan plan = plan(MARKETS);
        final StringWriter messages = new StringWriter();
        final RebuildReport report = new RebuildReport(new CommandLine(new RebuildCommand())
            .setOut(new PrintWriter(Writer.nullWriter())).setErr(new PrintWriter(messages)),
            Format.TEXT.newLine(), (market) -> null);
        report.plan(plan, List.of(), false);
        store.objects.remove(last);
        historyOf("first").to(45).put(store, 36, 45);

        final RebuildDirectory target = new RebuildDirectory(directory);
        report.rebuilt(plan, new Rebuild(plan, target, null, Loggers.to(report::warn), (count) -> { }).run(), null, target);

        assertEquals(List.of("'first' ends at txid 43 instead of the planned 38"), messages.toString().lines()
            .filter((line) -> line.contains("WARNING")).map((line) -> line.replaceAll(".*WARNING market |, because.*", ""))
            .toList());
    }

    @Test
    void shouldReadThePublishedFilesAfterTheLastSegmentHasBeenReplaced() throws IOException
    {
        final String last = putMarkets();
        final MarketPlan plan = plan(List.of("first")).markets().get("first").plan();
        store.objects.remove(last);
        historyOf("first").to(45).put(store, 36, 45);

        assertTrue(PublishedFilesCheck.publishedBy(plan).all().isEmpty());
    }
}
