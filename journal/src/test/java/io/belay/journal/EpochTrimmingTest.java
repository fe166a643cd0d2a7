package io.belay.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Random;

import io.belay.wire.Entry;
import org.agrona.ExpandableArrayBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EpochTrimmingTest
{
    private static final long ORIGIN = 11;
    private static final long FORCED = 1 << 24;
    private static final int MARKET_COUNT = 300;
    private static final int EPOCH_COUNT = 220;

    private final Frames frames = new Frames();

    @Test
    void shouldNotTakeAnotherBranchOrClusterForAnEarlierState()
    {
        final EpochChain forced = grow(grow(chain(20), 1, FORCED), 40, 1);
        forced.trimBefore(55);
        final EpochChain foreign = new EpochChain();
        foreign.add(1 << 16, 1, 1, ORIGIN + 1, 0);

        assertFalse(CommonPoint.isTrimmedPrefix(chain(25), forced), "it went on while the other node was promoted");
        assertFalse(CommonPoint.isTrimmedPrefix(grow(grow(chain(20), 1, FORCED + 1), 5, 1), forced), "both were promoted");
        assertFalse(CommonPoint.isTrimmedPrefix(grow(foreign, 9, 1), forced));
        assertEquals(200, CommonPoint.position(chain(25), 250, forced, 610));
        assertTrue(CommonPoint.isTrimmedPrefix(chain(10), forced));
        assertTrue(CommonPoint.isTrimmedPrefix(grow(grow(chain(20), 1, FORCED), 5, 1), forced));
    }

    @Test
    void shouldLetAnOwnerThatEndsInTrimmedEpochsCompareTheEntireChains()
    {
        final EpochChain replica = grow(grow(chain(20), 1, FORCED), 40, 1);
        replica.trimBefore(55);
        final EpochChain owner = grow(grow(chain(20), 1, FORCED), 5, 1);

        assertTrue(CommonPoint.hasDiverged(replica, chain(25)), "it went on while the other node was promoted");
        assertFalse(CommonPoint.hasDiverged(replica, owner));
        assertEquals(0, CommonPoint.firstIndexToSend(replica, owner));
    }

    @Test
    void shouldFindTheSameCommonPointUnlessItIsTrimmedAndNeverALaterOne()
    {
        final Random random = new Random(69);
        for (int i = 0; i < 5_000; i++)
        {
            final int sharedCount = 1 + random.nextInt(20);
            final EpochChain a = grow(chain(sharedCount), random.nextInt(8), 1);
            final EpochChain b = grow(chain(sharedCount), random.nextInt(8), random.nextBoolean() ? FORCED : 100);
            final long common = 10L * sharedCount;
            List.of(a, b, a, b).forEach((chain) -> chain.trimBefore(random.nextInt(chain.size())));

            final long found = CommonPoint.position(a, end(a), b, end(b));

            assertTrue((a.isTrimmedAt(common) || b.isTrimmedAt(common)) ? found < common : found == common, "round " + i);
            assertEquals(found, CommonPoint.position(b, end(b), a, end(a)));
            assertEquals(ORIGIN, CommonPoint.origin(b));
        }
    }

    @Test
    void shouldKeepTheLastFrameOfAnIdleMarketAndTheNewestEstablishedEpoch()
    {
        final EpochChain chain = chain(10);
        for (int i = 10; i < 50; i++)
        {
            chain.add((i + 1L) << 16, 10L * i + 1, 11, ORIGIN, 0);
        }
        chain.establish(30L << 16);

        chain.trimBefore(49);

        assertEquals(7, chain.size());
        assertEquals(100, CommonPoint.position(chain(10), 100, chain, 500));
        assertEquals(30L << 16, chain.epoch(chain.newestEstablished()));
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 65_534, 65_535})
    void shouldFitAnyChainIntoASnapshotAndIntoTheShortestEntry(final int count)
    {
        final MarketHistory history = new MarketHistory(1);
        final long end = end(grow(history.chain(), count, 1));
        final SnapshotHead head =
            SnapshotHeadCodec.decode(SnapshotHeadCodec.encode(SnapshotHead.ofEntries(history, end, count, ORIGIN)).array());
        final ExpandableArrayBuffer base = new ExpandableArrayBuffer();
        final MarketHistory restored = new MarketHistory(1);

        assertTrue(head.encodeBase(base, 4096) <= 4096);
        restored.onEntry(Entry.HISTORY_BASE, base, 0);

        assertEquals(count > 65_534, head.chain().isTrimmed(1));
        assertEquals(end, CommonPoint.position(history.chain(), end, restored.chain(), restored.lastPosition()));
        assertEquals(ORIGIN, CommonPoint.origin(restored.chain()));
    }

    @Test
    @Tag("slow")
    void shouldTrimOnlyDeletedEpochsInMemoryAndInSummaries(@TempDir final Path directory)
    {
        final JournalConfig config = new Journals(WriteMode.DIRECT).small(directory).withCycleBytes(4 << 20).withRetention(1, 0);
        try (ChronicleJournal journal = ChronicleJournal.open(config, () -> 1_800_000_000_000L))
        {
            journal.retainFrom(1);
            for (int market = 2; market <= MARKET_COUNT; market++)
            {
                appendEpochs(journal, market);
            }
            roll(journal, 2);
            journal.retainFrom(journal.appendedSequence());
            Journals.runHousekeeping(journal);
            appendEpochs(journal, 1);

            roll(journal, 3);

            assertEquals(EPOCH_COUNT, journal.markets().get(1).chain().size(), "its entries are retained");
            assertTrimmed(journal);
            final List<Cycle> cycles = journal.cycles();
            assertSame(newestEpoch(cycles.get(0)), newestEpoch(cycles.get(cycles.size() - 2)));
        }

        try (ChronicleJournal journal = ChronicleJournal.open(config, () -> 1_800_000_000_000L))
        {
            assertEquals(EPOCH_COUNT, journal.markets().get(1).chain().size());
            assertTrimmed(journal);
        }
    }

    private static CycleSummary.LiveEpoch newestEpoch(final Cycle cycle)
    {
        return cycle.summary().epochs().get(cycle.summary().epochs().size() - 1);
    }

    private static void assertTrimmed(final Journal journal)
    {
        for (int market = 2; market <= MARKET_COUNT; market++)
        {
            final EpochChain chain = journal.markets().get(market).chain();
            assertEquals(2 + EpochChain.STATED_COUNT_MAX, chain.size());
            assertEquals(ORIGIN, CommonPoint.origin(chain));
            assertTrue(chain.mayGoAlone(22));
        }
    }

    private void appendEpochs(final Journal journal, final int market)
    {
        for (long i = 1; i <= EPOCH_COUNT; i++)
        {
            journal.append(frames.buffer(), 0, frames.epochStart(market, i << 16, 2 * i - 1, 1));
            journal.append(frames.buffer(), 0, frames.epochEstablished(market, i << 16, 2 * i, 0));
        }
    }

    private void roll(final ChronicleJournal journal, final int count)
    {
        final int target = journal.cycles().get(journal.cycles().size() - 1).cycle() + count;
        while (journal.cycles().get(journal.cycles().size() - 1).cycle() < target)
        {
            final long number = journal.markets().getOrCreate(Frames.MARKET).lastTxid() + 1;
            journal.append(frames.buffer(), 0, frames.frame(number, 8_000));
            journal.sync();
            Journals.runHousekeeping(journal);
        }
    }

    private static EpochChain chain(final int count)
    {
        return grow(new EpochChain(), count, 1);
    }

    /** Adds established epochs of ten entries and one frame each. */
    private static EpochChain grow(final EpochChain chain, final int count, final long step)
    {
        for (int i = 0; i < count; i++)
        {
            final long epoch = (chain.isEmpty() ? 0 : chain.epoch(chain.size() - 1)) + (step << 16);
            chain.add(epoch, 10L * chain.size() + 1, chain.size() + 1, ORIGIN, 0);
            chain.establish(epoch);
        }

        return chain;
    }

    private static long end(final EpochChain chain)
    {
        return chain.position(chain.size() - 1) + 9;
    }
}
