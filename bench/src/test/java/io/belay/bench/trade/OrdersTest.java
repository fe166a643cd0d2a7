package io.belay.bench.trade;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.belay.bench.flow.EventSchedule;
import io.belay.bench.flow.GeneratedFlow;
import io.belay.bench.flow.MarketFlows;
import io.belay.bench.flow.OrderEvent;
import org.junit.jupiter.api.Test;

/** The send schedule of a trading process. One event is due every millisecond. */
class OrdersTest
{
    private static final long MS = 1_000_000;

    private static Orders orders(final long lateNsMax, final int lengthMax)
    {
        return new Orders(new MarketFlows(List.of(new GeneratedFlow(1, 1000)), 40), EventSchedule.fixedRate(1000), lateNsMax,
            lengthMax, 1);
    }

    /** Sends all orders that are due, and returns their number. */
    private static int send(final Orders orders, final long nowNs)
    {
        int count = 0;
        while (orders.isDue(nowNs, false, false))
        {
            orders.sent();
            count++;
        }

        return count;
    }

    @Test
    void shouldMeasureLatencyFromDueTimeHoweverLate()
    {
        final Orders orders = orders(0, OrderEvent.LENGTH);
        final long startNs = System.nanoTime() + MS;
        assertTrue(orders.isDue(startNs, true, false), "it is due now in any case");
        orders.sent();

        assertFalse(orders.isDue(startNs + MS - 1, false, false));
        assertTrue(orders.isDue(startNs + 500 * MS, false, false));
        assertEquals(startNs + MS, orders.latencyStartNs(startNs + 500 * MS));
        assertEquals(41, orders.number());
        assertEquals(500, send(orders, startNs + 500 * MS));
    }

    @Test
    void shouldNotCatchUpAfterLongPauseWhenScheduleMaySlip()
    {
        final Orders orders = orders(10 * MS, OrderEvent.LENGTH);
        final long nowNs = System.nanoTime() + 500 * MS;

        assertEquals(11, send(orders, nowNs));
        assertEquals(nowNs, orders.latencyStartNs(nowNs));
        assertEquals(5, send(orders, nowNs + 5 * MS));
    }

    @Test
    void shouldAddAttachmentsUpToLengthLimit()
    {
        final Orders orders = orders(0, 100);
        final long nowNs = System.nanoTime();
        assertTrue(orders.isDue(nowNs, true, true));
        assertEquals(100, orders.length());
        int longer = 0;
        for (int i = 0; i < 100; i++)
        {
            orders.sent();
            assertTrue(orders.isDue(nowNs, true, false));
            longer += orders.length() > OrderEvent.LENGTH ? 1 : 0;
        }

        assertTrue(longer > 0 && longer < 50, () -> "of 100 events some have an attachment");
    }
}
