package io.belay.replication.term;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.journal.MarketHistory;
import io.belay.replication.MarketDefinition;
import io.belay.replication.TestCluster;
import io.belay.replication.TestEntries;
import io.belay.replication.client.PendingAppends;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What happens to pending appends when the local journal reports its history. */
class ReplacedHistoryTest
{
    private static final long MARKET = 77;
    private static final long FIRST = Epoch.next(Epoch.NONE, TestCluster.ALPHA);
    private static final long OTHERS = Epoch.next(FIRST, TestCluster.BETA);

    private final TestEntries entries = new TestEntries(MARKET);
    private final OwnerFixture alpha = new OwnerFixture(1, 1, () -> 1);
    private OwnerMarket market;
    private PendingAppends pending;

    /** Two pending frames follow the start of the first epoch. */
    @BeforeEach
    void awaitTwoFrames()
    {
        final MarketHistory written =
            history(entries.start(FIRST, 1, 1), entries.frame(FIRST, 2, 1), entries.frame(FIRST, 3, 2));
        market = alpha.markets.add(new MarketDefinition("BTC-USD", MARKET, TestCluster.BETA, TestCluster.ALPHA, 2, 0), written);
        pending = market.clients.outcomes.pending();
        pending.add(2, FIRST, 1, 0, 1);
        pending.add(3, FIRST, 2, 0, 1);
    }

    private static MarketHistory history(final UnsafeBuffer... held)
    {
        final MarketHistory history = new MarketHistory(MARKET);
        for (final UnsafeBuffer entry : held)
        {
            history.onEntry(Entry.templateId(entry, 0), entry, 0);
        }

        return history;
    }

    @Test
    void shouldClearPendingAppendsWhenAnotherOwnerExtendedLog()
    {
        market.reports.replaceHistory(history(
            entries.start(FIRST, 1, 1), entries.frame(FIRST, 2, 1), entries.frame(FIRST, 3, 2), entries.start(OTHERS, 4, 3)), 1);

        assertTrue(pending.isEmpty());
        pending.add(5, OTHERS, 0, 0, 1); // This owner's next entry.
    }

    @Test
    void shouldClearPendingAppendsWhenAnotherOwnerReplacedThem()
    {
        market.reports.replaceHistory(history(
            entries.start(FIRST, 1, 1), entries.start(OTHERS, 2, 1), entries.frame(OTHERS, 3, 1)), 1);

        assertTrue(pending.isEmpty());
    }

    @Test
    void shouldKeepOnlyPendingAppendsThatJournalStillHas()
    {
        market.reports.replaceHistory(history(entries.start(FIRST, 1, 1), entries.frame(FIRST, 2, 1)), 1);

        assertEquals(2, pending.lastPosition());
    }
}
