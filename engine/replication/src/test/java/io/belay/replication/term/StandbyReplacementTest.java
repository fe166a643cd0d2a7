package io.belay.replication.term;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.replication.MarketDefinition;
import io.belay.replication.TestNode;
import io.belay.replication.TestNodes;
import io.belay.replication.log.OwnerState;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;

/** A standby dies while a third node is available. */
class StandbyReplacementTest
{
    private static final String BTC = "BTC-USD";
    private static final long DEGRADE_NS = 500_000_000L;
    private static final long REPLACE_NS = 10 * TestNodes.SECOND_NS;

    private final TestNodes nodes = new TestNodes(3);
    private final TestNode alpha = nodes.node(TestNodes.ALPHA);
    private final TestNode beta = nodes.node(TestNodes.BETA);
    private final TestNode gamma = nodes.node(TestNodes.GAMMA);

    private void loseStandby(final long replaceAfterNs)
    {
        nodes.markets.add(new MarketDefinition(
            BTC, MarketId.of(BTC), TestNodes.ALPHA, TestNodes.BETA, 2, DEGRADE_NS, 0, replaceAfterNs));
        nodes.startAll();
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        beta.kill();
        nodes.runUntil(() -> 1 == alpha.view(BTC).w() && OwnerState.LIVE == alpha.view(BTC).state());
    }

    private boolean isStandby(final int nodeId)
    {
        return new MarketDefinition(BTC, MarketId.of(BTC), TestNodes.ALPHA, nodeId, 2).isKeptAs(alpha.view(BTC).chain());
    }

    @Test
    void shouldNotReplaceStandbyAutomaticallyUnlessConfigured()
    {
        loseStandby(0);
        nodes.pass(60 * TestNodes.SECOND_NS);

        assertEquals("DURABLE W=1", alpha.append(BTC, "b"));
    }

    @Test
    void shouldWaitForRestartingStandby()
    {
        loseStandby(REPLACE_NS);
        nodes.pass(REPLACE_NS / 2);
        assertEquals("DURABLE W=1", alpha.append(BTC, "b"));
        beta.start();
        nodes.pass(2 * REPLACE_NS);

        assertEquals("DURABLE W=2", alpha.append(BTC, "c"));
        assertTrue(isStandby(TestNodes.BETA));
    }

    @Test
    void shouldStayDegradedWhileNoSpareIsAvailable()
    {
        loseStandby(REPLACE_NS);
        gamma.kill();
        nodes.pass(2 * REPLACE_NS);
        assertEquals("DURABLE W=1", alpha.append(BTC, "b"));

        gamma.start();
        nodes.pass(TestNodes.SECOND_NS);
        assertEquals("DURABLE W=2", alpha.append(BTC, "c"));
    }

    @Test
    void shouldResyncSpareUnderLiveTraffic()
    {
        loseStandby(REPLACE_NS);
        for (int i = 0; i < 200 && 1 == alpha.view(BTC).w(); i++)
        {
            nodes.pass(REPLACE_NS / 100);
            assertEquals("DURABLE", alpha.append(BTC, "b").substring(0, 7));
        }

        assertTrue(isStandby(TestNodes.GAMMA));
        beta.start();
        nodes.pass(TestNodes.SECOND_NS);
        assertEquals("DURABLE W=2", alpha.append(BTC, "c"));
        assertTrue(isStandby(TestNodes.GAMMA), "the one that was replaced is free now");
    }
}
