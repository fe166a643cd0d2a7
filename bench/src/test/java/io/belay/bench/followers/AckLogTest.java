package io.belay.bench.followers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.BitSet;
import java.util.List;

import io.belay.bench.audit.Frame;
import org.junit.jupiter.api.Test;

class AckLogTest
{
    private static final long CLIENT = 7;
    private static final long FIRST = 11;
    private static final long SECOND = 22;

    private final AckLog acks = new AckLog(CLIENT, 2);

    @Test
    void shouldEndAPauseOnlyWhenEveryMarketAcknowledgesInANewEpochAtW2()
    {
        acks.onDurable(1, FIRST, 1, 100, 2, 10);
        assertFalse(acks.hasAllMarkets());
        acks.onDurable(2, SECOND, 1, 100, 2, 20);
        assertTrue(acks.hasAllMarkets());

        acks.expectNewEpochs(List.of(FIRST, SECOND));
        acks.onDurable(3, FIRST, 2, 100, 2, 30);
        acks.onDurable(4, SECOND, 2, 300, 2, 40);
        acks.onDurable(5, FIRST, 3, 200, 1, 50);
        assertFalse(acks.hasResumed());

        acks.onDurable(6, FIRST, 4, 300, 2, 60);
        acks.onDurable(7, FIRST, 5, 300, 2, 70);
        assertTrue(acks.hasResumed());
        assertEquals(60, acks.resumedNs());
        assertEquals(1, acks.degradedCount());
    }

    @Test
    void shouldMatchOnlyTheFrameThatWasAcknowledged()
    {
        final BitSet found = new BitSet();
        acks.onDurable(2, FIRST, 5, 100, 2, 10);

        acks.match(frame(FIRST, 6, CLIENT, 2), found);
        acks.match(frame(SECOND, 5, CLIENT, 2), found);
        acks.match(frame(FIRST, 5, CLIENT + 1, 2), found);
        acks.match(frame(FIRST, 4, CLIENT, 1), found);
        acks.match(frame(FIRST, 7, CLIENT, 3), found);
        assertTrue(found.isEmpty(), found::toString);

        acks.match(frame(FIRST, 5, CLIENT, 2), found);
        assertEquals("{2}", found.toString());
    }

    private static Frame frame(final long marketId, final long txid, final long clientId, final long sequence)
    {
        return new Frame(marketId, txid, txid, 100, 0, clientId, sequence, 0, 0, 0);
    }
}
