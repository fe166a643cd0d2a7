package io.belay.replication.term;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;

import io.belay.replication.MarketDefinition;
import io.belay.replication.TestNode;
import io.belay.replication.TestNodes;
import io.belay.replication.log.OwnerState;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;

/** A node that starts while its disk is busy, as it is with thousands of markets. */
class BusyDiskTest
{
    private static final String BTC = "BTC-USD";

    private static final long SYNC_NS = 1_500_000_000L;

    private final TestNodes nodes = new TestNodes(2);
    private final TestNode alpha = nodes.node(TestNodes.ALPHA);
    private final TestNode beta = nodes.node(TestNodes.BETA);

    /** Returns the number of terms until the market is live, if each fsync takes 1.5 s. */
    private int termsOfAStart(final TestNode node)
    {
        final int before = node.history(BTC).chain().size();
        node.start();
        while (OwnerState.LIVE != node.view(BTC).state())
        {
            node.isDiskBusy = true;
            nodes.pass(SYNC_NS);
            node.isDiskBusy = false;
            nodes.step();
        }

        return node.history(BTC).chain().size() - before;
    }

    @Test
    void shouldStartOnlyOneTermForMarketWithoutStandby()
    {
        nodes.markets.add(new MarketDefinition(BTC, MarketId.of(BTC), TestNodes.ALPHA, MarketDefinition.NOBODY, 1));

        assertEquals(1, termsOfAStart(alpha));
        assertEquals("DURABLE W=1", alpha.append(BTC, "a"));
        alpha.kill();
        assertEquals(1, termsOfAStart(alpha));
        assertEquals(List.of(), alpha.errors);
    }

    @Test
    void shouldStartOnlyOneTermForMarketDegradedSinceFailover()
    {
        nodes.markets.add(new MarketDefinition(
            BTC, MarketId.of(BTC), TestNodes.ALPHA, TestNodes.BETA, 2, 0, TestNodes.SECOND_NS, 0));
        nodes.startAll();
        alpha.kill();
        nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state());
        assertEquals("DURABLE W=1", beta.append(BTC, "a"));
        beta.kill();
        beta.errors.clear();

        assertEquals(1, termsOfAStart(beta));
        final String away = "market BTC-USD: the standby is unavailable; this node runs degraded (W=1)";
        assertEquals(1, beta.errors.stream().filter(away::equals).count(), beta.errors::toString);
    }
}
