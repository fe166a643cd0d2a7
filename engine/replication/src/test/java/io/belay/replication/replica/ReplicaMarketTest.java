package io.belay.replication.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.belay.journal.MarketHistory;
import io.belay.replication.log.SharedMarketStates;
import org.junit.jupiter.api.Test;

class ReplicaMarketTest
{
    @Test
    void shouldNotReuseEpochThatExistsOnlyAsSupersededEntry()
    {
        final MarketHistory history = new MarketHistory(1);
        history.restore(3, 1, 1 << 16 | 1, 9 << 16 | 1, 1, 1, 0);

        assertEquals(9L << 16 | 1, history.highestEpoch());
        assertEquals(9L << 16 | 1, new ReplicaMarket(1, "BTC-USD", history, new SharedMarketStates().get(1), 1).fenceEpoch);
    }
}
