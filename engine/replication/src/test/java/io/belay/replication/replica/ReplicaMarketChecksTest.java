package io.belay.replication.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.belay.journal.MarketHistory;
import io.belay.replication.log.SharedMarketStates;
import io.belay.wire.Epoch;
import org.junit.jupiter.api.Test;

class ReplicaMarketChecksTest
{
    private static final long LOWER = 8L << 16 | 1;
    private static final long HIGHER = 9L << 16 | 1;

    @Test
    void shouldKeepItsFenceWhenAskedToLowerIt()
    {
        final ReplicaMarket market = new ReplicaMarket(1, "BTC-USD", new MarketHistory(1), new SharedMarketStates().get(1), 1);
        market.raiseFence(HIGHER, 1);
        market.raiseFence(HIGHER, 2);

        assertEquals(
            "market BTC-USD: the fence cannot be lowered from epoch " + Epoch.toString(HIGHER) + " to " + Epoch.toString(LOWER),
            assertThrows(IllegalStateException.class, () -> market.raiseFence(LOWER, 3)).getMessage());
        assertEquals(HIGHER, market.fenceEpoch);
        assertEquals(2, market.fenceInstance);
    }
}
