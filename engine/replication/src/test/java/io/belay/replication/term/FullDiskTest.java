package io.belay.replication.term;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;

import io.belay.replication.MarketDefinition;
import io.belay.replication.TestNode;
import io.belay.replication.TestNodes;
import io.belay.replication.log.OwnerState;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An owner whose disk is full leaves its markets to the node that has free space. */
class FullDiskTest
{
    private static final String BTC = "BTC-USD";

    private final TestNodes nodes = new TestNodes(3);
    private final TestNode alpha = nodes.node(TestNodes.ALPHA);
    private final TestNode beta = nodes.node(TestNodes.BETA);

    private void live(final long degradeAfterMs, final long failoverAfterMs)
    {
        live(degradeAfterMs, failoverAfterMs, 0);
    }

    private void live(final long degradeAfterMs, final long failoverAfterMs, final long replaceAfterNs)
    {
        nodes.markets.add(new MarketDefinition(BTC, MarketId.of(BTC), TestNodes.ALPHA, TestNodes.BETA, 2,
            degradeAfterMs * 1_000_000, failoverAfterMs * 1_000_000, replaceAfterNs));
        nodes.startAll();
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        nodes.pass(TestNodes.SECOND_NS);
    }

    /** Neither node may run this market degraded. */
    @Test
    void shouldKeepOwnershipOfMarketThatRequiresBothReplicas()
    {
        live(0, 0);
        alpha.journal.room(false);
        nodes.pass(10 * TestNodes.SECOND_NS);

        assertEquals("REFUSED JOURNAL_UNAVAILABLE", alpha.append(BTC, "b"));
        assertEquals(OwnerState.LIVE, alpha.view(BTC).state());
    }

    @Test
    void shouldKeepOwnershipWhenBothDisksAreFull()
    {
        live(0, 500);
        alpha.journal.room(false);
        beta.journal.room(false);
        nodes.pass(10 * TestNodes.SECOND_NS);
        assertEquals(OwnerState.LIVE, alpha.view(BTC).state());

        alpha.journal.room(true);
        nodes.pass(2 * TestNodes.SECOND_NS);
        assertEquals(1, alpha.view(BTC).w());
        assertEquals("DURABLE W=1", alpha.append(BTC, "b"));
    }

    @ParameterizedTest
    @CsvSource({"0, 500", "1500, 0"})
    void shouldHandOverMarketAndFailBackWhenSpaceIsFreed(final long degradeAfterMs, final long failoverAfterMs)
    {
        live(degradeAfterMs, failoverAfterMs);
        alpha.journal.room(false);
        nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state());
        assertEquals("DURABLE W=1", beta.append(BTC, "b"));
        nodes.pass(60 * TestNodes.SECOND_NS);
        assertEquals("DURABLE W=1", beta.append(BTC, "c"));

        alpha.journal.room(true);
        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(BTC).state() && 2 == alpha.view(BTC).w());
        assertEquals("DURABLE W=2", alpha.append(BTC, "d"));
        assertEquals(List.of("1:a", "2:b", "3:c", "4:d"), beta.frames(BTC));
    }

    @Test
    void shouldReplaceNodeWithFullDiskByThirdNode()
    {
        live(0, 500, 10 * TestNodes.SECOND_NS);
        alpha.journal.room(false);
        nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state());
        nodes.pass(12 * TestNodes.SECOND_NS);

        assertEquals("DURABLE W=2", beta.append(BTC, "b"));
        assertEquals(List.of("1:a", "2:b"), nodes.node(TestNodes.GAMMA).frames(BTC));
    }
}
