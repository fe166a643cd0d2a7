package io.belay.files.cold;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import io.belay.files.segment.ObjectName;
import io.belay.files.store.RateLimiter;
import io.belay.files.store.SegmentStore;
import io.belay.journal.JournalReader;
import io.belay.journal.MemoryJournal;
import org.agrona.DirectBuffer;

/** The base class for tests of cold tier writers, with an in-memory object store and a clock. A segment has 16 positions. */
abstract class ColdRig
{
    static final long PARTIAL_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);
    static final RebuildGoal ALL = new RebuildGoal(RebuildGoal.ALL, RebuildGoal.ALL, false);

    final MemoryStore store = new MemoryStore();
    ColdConfig config = new ColdConfig(16, 1 << 20, PARTIAL_INTERVAL_NS, 2, 0);
    /** Starts just before overflow, because a monotonic clock may have any origin. */
    long nowNs = Long.MAX_VALUE - PARTIAL_INTERVAL_NS;

    SegmentStore writersStore()
    {
        return store;
    }

    /** Returns the full name of an object such as "1-16.segment". */
    String object(final String shortName)
    {
        return store.objects.keySet().stream().filter((name) -> shortNames(Stream.of(name)).equals(shortName)).findFirst()
            .orElseThrow();
    }

    ColdMarketWriter writer(final MarketHistoryFixture node)
    {
        return new ColdMarketWriter(
            new ColdTarget(config, writersStore(), MemorySpool::new, node.snapshots, RateLimiter.NONE),
            MarketHistoryFixture.MARKET);
    }

    ColdMarketWriter resume(final MarketHistoryFixture node) throws IOException
    {
        final ColdMarketWriter writer = writer(node);
        writer.resume(node.history, false, nowNs);

        return writer;
    }

    /** Passes the writer all entries after its current position. */
    ColdMarketWriter feed(final ColdMarketWriter writer, final MarketHistoryFixture node) throws IOException
    {
        return feed(writer, node.entries(writer.position().position() + 1, node.last()));
    }

    ColdMarketWriter feed(final ColdMarketWriter writer, final List<DirectBuffer> entries) throws IOException
    {
        for (final DirectBuffer entry : entries)
        {
            assertTrue(writer.onEntry(entry, nowNs));
        }

        return writer;
    }

    ColdMarketWriter flush(final ColdMarketWriter writer, final MarketHistoryFixture node) throws IOException
    {
        feed(writer, node).flush(nowNs);

        return writer;
    }

    /** Starts a writer, uploads the node's whole history, and closes the writer. */
    void write(final MarketHistoryFixture node) throws IOException
    {
        flush(resume(node), node).close();
    }

    /** Advances the clock, and runs one duty cycle of each writer per second. The owner may be null. */
    void runSeconds(final int seconds, final ColdMarketWriter owner, final ColdMarketWriter... standbys) throws IOException
    {
        for (int i = 0; i < seconds; i++)
        {
            nowNs += TimeUnit.SECONDS.toNanos(1);
            for (final ColdMarketWriter standby : standbys)
            {
                standby.doWork(nowNs, false);
            }

            if (null != owner)
            {
                owner.doWork(nowNs, true);
            }
        }
    }

    /** Lists the stored objects except the origin, as in "1-16.segment 17-20.rest". */
    String stored()
    {
        return shortNames(store.objects.keySet().stream());
    }

    static String shortNames(final Stream<String> names)
    {
        return String.join(" ", names.filter((name) -> !name.endsWith(".origin"))
            .map((name) -> name.replaceFirst(".*/0*(\\d+)-0*(\\d+)-\\w+", "$1-$2")).toList());
    }

    MarketPlan plan(final RebuildGoal goal) throws IOException
    {
        final MemoryStore now = store.copy();

        return new MarketPlan(now, MarketHistoryFixture.MARKET_ID, ObjectName.list(now, MarketHistoryFixture.MARKET_ID, 0), goal);
    }

    /** Rebuilds a journal, and returns its entries without the history base. */
    List<DirectBuffer> rebuilt(final RebuildGoal goal) throws IOException
    {
        final MarketPlan plan = plan(goal);
        assertNull(plan.failureReason(), this::stored);
        final MemoryJournal journal = new MemoryJournal(7);
        plan.appendTo(journal, () -> { });
        journal.sync();
        final List<DirectBuffer> entries = new ArrayList<>();
        try (JournalReader reader = journal.newReader(plan.beginsWithSnapshot() ? 2 : 1))
        {
            reader.poll((sequence, buffer, offset, length) -> entries.add(MarketHistoryFixture.copyOf(buffer, offset, length)),
                1_000);
        }

        return entries;
    }

    void assertRebuilt(final MarketHistoryFixture node, final long first) throws IOException
    {
        assertEquals(node.entries(first, node.last()), rebuilt(ALL), this::stored);
    }
}
