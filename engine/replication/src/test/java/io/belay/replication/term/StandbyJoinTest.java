package io.belay.replication.term;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.belay.replication.MarketDefinition;
import io.belay.replication.TestNode;
import io.belay.replication.TestNodes;
import io.belay.replication.log.OwnerState;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A degraded market returns to W=2 while appends continue. */
class StandbyJoinTest
{
    private static final String BTC = "BTC-USD";
    private static final long DEGRADE_NS = 500_000_000L;

    private final TestNodes nodes = new TestNodes(2);
    private TestNode alpha;
    private TestNode beta;

    @BeforeEach
    void goAlone()
    {
        nodes.markets.add(
            new MarketDefinition(BTC, MarketId.of(BTC), TestNodes.ALPHA, TestNodes.BETA, 2, DEGRADE_NS));
        nodes.startAll();
        alpha = nodes.node(TestNodes.ALPHA);
        beta = nodes.node(TestNodes.BETA);
        beta.kill();
        nodes.runUntil(() -> 1 == alpha.view(BTC).w() && OwnerState.LIVE == alpha.view(BTC).state());
    }

    private boolean isPair()
    {
        return 2 == alpha.view(BTC).w() && OwnerState.LIVE == alpha.view(BTC).state();
    }

    @Test
    void shouldNotPauseAppendsForBrieflyStalledStandbyThatIsFarBehind()
    {
        for (int i = 0; i < 12_000; i++)
        {
            alpha.append(BTC, "missed");
        }

        beta.start();
        nodes.runUntil(() -> !beta.frames(BTC).isEmpty());
        beta.isDiskBusy = true;
        for (int i = 0; i < 20; i++)
        {
            final int answered = alpha.client.outcomes.size();
            nodes.nowNs += 21_000_000L;
            nodes.step();
            alpha.client.append(BTC, "a");
            for (int step = 0; step < 5; step++)
            {
                nodes.step();
            }

            assertEquals(answered + 1, alpha.client.outcomes.size(), "append " + i);
        }

        beta.isDiskBusy = false;
        nodes.runUntil(this::isPair);
    }

    /** Each duty cycle takes longer than it should, and brings more appends. */
    @Test
    void shouldAddStandbyToQuorumOnOverloadedMachine()
    {
        beta.start();
        int count = 0;
        while (!isPair() && count < 200)
        {
            alpha.client.append(BTC, "a");
            nodes.nowNs += 60_000_000L;
            nodes.step();
            count++;
        }

        assertTrue(isPair(), "not within " + count + " cycles: " + nodes);
        nodes.pass(TestNodes.SECOND_NS);
        assertEquals(count, alpha.client.outcomes.size(), "an append waits for ever");
        assertEquals(List.of(), alpha.client.outcomes.values().stream().filter((o) -> !o.startsWith("DURABLE")).toList());
        assertEquals(alpha.frames(BTC), beta.frames(BTC));
    }
}
