package io.belay.replication.term;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.belay.journal.EpochChain;
import io.belay.replication.MarketDefinition;
import io.belay.replication.TestCluster;
import io.belay.replication.TestNode;
import io.belay.replication.TestNodes;
import io.belay.replication.log.Arbiter;
import io.belay.replication.log.OwnerState;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;

/** A market that either node may run degraded if an arbiter permits it. */
class ArbiterTest
{
    private static final String BTC = "BTC-USD";
    private static final long AFTER_NS = 500_000_000L;

    private final TestNodes nodes = new TestNodes(2);
    private final TestNode alpha = nodes.node(TestNodes.ALPHA);
    private final TestNode beta = nodes.node(TestNodes.BETA);

    /** Grants the permit to the first requester, until it is released. */
    private final class FirstCome implements Arbiter
    {
        private long thinkingNs;
        private long holderJournalId;
        private long takenNs;

        @Override
        public boolean tryAcquirePermit(final long marketId, final long journalId, final EpochChain chain)
        {
            takenNs = 0 == holderJournalId ? nodes.nowNs : takenNs;
            holderJournalId = 0 == holderJournalId ? journalId : holderJournalId;

            return journalId == holderJournalId && nodes.nowNs - takenNs >= thinkingNs;
        }

        @Override
        public void releasePermit(final long marketId, final long journalId, final EpochChain chain)
        {
            holderJournalId = journalId == holderJournalId ? 0 : holderJournalId;
        }
    }

    private void live()
    {
        nodes.markets.add(new MarketDefinition(
            BTC, MarketId.of(BTC), TestNodes.ALPHA, TestNodes.BETA, 2, AFTER_NS, AFTER_NS, 0));
        nodes.startAll();
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
    }

    @Test
    void shouldNotRunDegradedWithoutArbiterPermission()
    {
        live();
        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, true);
        nodes.pass(60 * TestNodes.SECOND_NS);
        assertEquals(OwnerState.REPAIRING, alpha.view(BTC).state());
        assertEquals(OwnerState.FOLLOWING, beta.view(BTC).state());

        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, false);
        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(BTC).state());
        assertEquals("DURABLE W=2", alpha.append(BTC, "b"));
    }

    @Test
    void shouldLetOnlyOneNodeContinueInPartition()
    {
        nodes.arbiter = new FirstCome();
        live();
        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, true);
        nodes.pass(10 * TestNodes.SECOND_NS);
        final boolean isAlphaLive = OwnerState.LIVE == alpha.view(BTC).state();
        final TestNode owner = isAlphaLive ? alpha : beta;
        final TestNode other = isAlphaLive ? beta : alpha;
        assertEquals("DURABLE W=1", owner.append(BTC, "b"));
        assertEquals("REFUSED", other.append(BTC, "c").substring(0, 7));

        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, false);
        nodes.runUntil(() -> OwnerState.LIVE == owner.view(BTC).state() && 2 == owner.view(BTC).w());
        assertEquals(List.of("1:a", "2:b"), other.frames(BTC));
    }

    @Test
    void shouldContinueOnEitherSurvivingNode()
    {
        nodes.arbiter = new FirstCome();
        live();
        beta.kill();
        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(BTC).state() && 1 == alpha.view(BTC).w());
        assertEquals("DURABLE W=1", alpha.append(BTC, "b"));

        beta.start();
        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(BTC).state() && 2 == alpha.view(BTC).w());
        alpha.kill();
        nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state());
        assertEquals("DURABLE W=1", beta.append(BTC, "c"));

        alpha.start();
        nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state() && 2 == beta.view(BTC).w());
        assertEquals(List.of("1:a", "2:b", "3:c"), alpha.frames(BTC));
    }

    /** The failover comes after half a second. Asking the arbiter must not add to that. */
    @Test
    void shouldRequestPermissionBeforeFailoverTimeoutExpires()
    {
        final FirstCome slow = new FirstCome();
        slow.thinkingNs = AFTER_NS / 3;
        nodes.arbiter = slow;
        live();
        alpha.kill();
        final long killNs = nodes.nowNs;
        nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state());

        final long tookNs = nodes.nowNs - killNs;
        assertTrue(tookNs < AFTER_NS + TestCluster.HEARTBEAT_NS, () -> tookNs / 1_000_000 + " ms");
    }
}
