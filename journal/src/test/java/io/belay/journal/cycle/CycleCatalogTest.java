package io.belay.journal.cycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.nio.file.Path;
import java.util.List;

import io.belay.journal.Cycle;
import io.belay.journal.CycleSummary;
import io.belay.sbe.wal.Alone;
import org.junit.jupiter.api.Test;

class CycleCatalogTest
{
    private static final long MARKET = 77;
    private static final long OTHER = 78;

    private final CycleCatalog catalog = new CycleCatalog();

    @Test
    void shouldLookFurtherBackWhenACycleHoldsOnlyASupersedingEntry()
    {
        add(1, 7, market(1, 7, 7));
        add(8, 20, market(0, 5, 1)); // Positions 6 and 7 are superseded.
        add(21, 30, market(6, 9, 4));

        assertEquals(1, catalog.sequenceNotAfter(MARKET, 1));
        assertEquals(1, catalog.sequenceNotAfter(MARKET, 5));
        assertEquals(21, catalog.sequenceNotAfter(MARKET, 6));
        assertEquals(21, catalog.sequenceNotAfter(MARKET, 9));
    }

    @Test
    void shouldNotMistakeSupersededEntryOfEarlierCycleForLiveEntry()
    {
        add(1, 100, market(1, 100, 100));
        add(101, 101, market(0, 49, 1)); // Positions 50 to 100 are superseded.
        add(102, 122, market(50, 70, 21));
        add(123, 163, market(30, 69, 41)); // And positions 30 to 70.

        assertEquals(1, catalog.sequenceNotAfter(MARKET, 29));
        assertEquals(123, catalog.sequenceNotAfter(MARKET, 30));
        assertEquals(123, catalog.sequenceNotAfter(MARKET, 60));
        assertEquals(164, catalog.sequenceNotAfter(MARKET, 70), "superseded in every file, so not written yet");
    }

    @Test
    void shouldSearchPastCyclesThatEndBeforePosition()
    {
        add(1, 10, new CycleSummary.Market(OTHER, 1, 10, 1, 10, 1, 1, 0, 1, 10, 0, 0, 0));
        catalog.add(new Cycle(Path.of("open"), 2, 11, null));

        assertEquals(1, catalog.sequenceNotAfter(OTHER, 10));
        assertEquals(11, catalog.sequenceNotAfter(OTHER, 11));
        assertEquals(11, catalog.sequenceNotAfter(MARKET, 1), "a market that the summary does not name is younger");
    }

    @Test
    void shouldDistinguishFirstPositionFromFirstFrameAfterRetentionDeletesControlEntries()
    {
        add(101, 110, new CycleSummary.Market(MARKET, 4, 9, 1, 5, 1, 1, 0, 1, 6, 0, 0, 0));
        add(111, 120, new CycleSummary.Market(OTHER, 1, 10, 1, 9, 1, 1, 0, 1, 10, 0, 0, 0));

        assertEquals(1, catalog.firstTxid(MARKET));
        assertEquals(4, catalog.firstPosition(MARKET), "positions 1 to 3 began the market's first epoch");
        assertEquals(1, catalog.firstPosition(OTHER));
        assertEquals(1, catalog.firstPosition(OTHER + 1), "a market that no summary names is younger");
    }

    @Test
    void shouldKeepOneCopyOfIdleMarketsAndUnchangedEpochs()
    {
        catalog.replaceAll(List.of(
            new Cycle(Path.of("1"), 1, 1, withIdleMarket(1)),
            new Cycle(Path.of("2"), 2, 2, withIdleMarket(2)),
            new Cycle(Path.of("3"), 3, 3, null)));
        catalog.seal(withIdleMarket(3));

        final CycleSummary first = catalog.all().get(0).summary();
        for (final Cycle cycle : catalog.all())
        {
            assertEquals(withIdleMarket(cycle.cycle()), cycle.summary());
            assertSame(first.market(OTHER), cycle.summary().market(OTHER));
            assertSame(first.epochs(), cycle.summary().epochs());
        }
    }

    private static CycleSummary withIdleMarket(final int cycle)
    {
        return new CycleSummary(
            101, cycle, cycle, cycle, 100, 1, null,
            List.of(market(cycle, cycle, 1), new CycleSummary.Market(OTHER, 0, 10, 0, 9, 1, 1, 0, 1, 0, 0, 0, 0)),
            List.of(new CycleSummary.LiveEpoch(MARKET, 1, 1, 1, true, 101, 102, 1, 2, 2, Alone.NONE)));
    }

    private static CycleSummary.Market market(
        final long firstPosition, final long lastPosition, final long entries)
    {
        return new CycleSummary.Market(
            MARKET, firstPosition, lastPosition, firstPosition, lastPosition, 1, 1, 0, 1, entries, 0, 0, 0);
    }

    private void add(final long firstSequence, final long lastSequence, final CycleSummary.Market market)
    {
        final int cycle = catalog.all().size() + 1;
        final CycleSummary summary =
            new CycleSummary(101, cycle, firstSequence, lastSequence, 100, 1, null, List.of(market), List.of());
        catalog.add(new Cycle(Path.of("cycle-" + cycle), cycle, firstSequence, summary));
    }
}
