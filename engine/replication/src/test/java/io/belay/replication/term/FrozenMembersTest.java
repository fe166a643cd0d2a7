package io.belay.replication.term;

import static io.belay.replication.TestCluster.HEARTBEAT_NS;
import static io.belay.replication.TestCluster.REPLICA_TIMEOUT_NS;
import static io.belay.replication.TestNodes.ALPHA;
import static io.belay.replication.TestNodes.BETA;
import static io.belay.replication.TestNodes.GAMMA;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Random;

import io.belay.journal.EpochChain;
import io.belay.replication.MarketDefinition;
import io.belay.replication.TestNode;
import io.belay.replication.TestNodes;
import io.belay.replication.log.Arbiter;
import io.belay.wire.MarketId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** On an overloaded machine, the members of a market with a minimum W of 2 stop and continue at any moment. */
class FrozenMembersTest
{
    private static final String MARKET = "BTC-USD";
    private static final int SEEDS = Integer.getInteger("seeds", 10);
    private static final int TICKS = 2_000;
    private static final long TICK_NS = HEARTBEAT_NS / 10;

    /** Only the owner asks, because the market has no automatic failover. */
    private static final class GrantingArbiter implements Arbiter
    {
        @Override
        public boolean tryAcquirePermit(final long marketId, final long journalId, final EpochChain chain)
        {
            return true;
        }

        @Override
        public void releasePermit(final long marketId, final long journalId, final EpochChain chain)
        {
            // There is no state.
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAnswerEveryAppendAlthoughOneNodeStaysFrozen(final boolean swaps)
    {
        for (int seed = 0; seed < SEEDS; seed++)
        {
            final TestNodes nodes = new TestNodes(3);
            nodes.arbiter = new GrantingArbiter();
            nodes.markets.add(new MarketDefinition(MARKET, MarketId.of(MARKET), ALPHA, BETA, 2,
                swaps ? REPLICA_TIMEOUT_NS : 0, swaps ? 3_600 * REPLICA_TIMEOUT_NS : 0, 0, List.of(ALPHA, BETA, GAMMA), 2));
            nodes.startAll();
            final TestNode owner = nodes.node(ALPHA);
            final long lastSequence = appendWhileNodesFreeze(nodes, new Random(seed));

            final TestNode survivor = nodes.node(swaps && 0 == seed % 2 ? GAMMA : BETA);
            runPair(nodes, survivor);
            assertEquals(lastSequence, owner.client.outcomes.size(), "seed " + seed + nodes);
            final long sequence = owner.client.append(MARKET, "order");
            runPair(nodes, survivor);
            assertEquals("DURABLE W=2", owner.client.outcomes.get(sequence), "seed " + seed + nodes);
        }
    }

    private static long appendWhileNodesFreeze(final TestNodes nodes, final Random random)
    {
        final long[] thawNs = new long[GAMMA + 1];
        long sequence = 0;
        for (int tick = 0; tick < TICKS; tick++)
        {
            nodes.nowNs += TICK_NS;
            sequence = 0 == tick % 10 ? nodes.node(ALPHA).client.append(MARKET, "order") : sequence;
            for (final TestNode node : nodes.nodes)
            {
                if (nodes.nowNs >= thawNs[node.nodeId])
                {
                    node.step();
                    thawNs[node.nodeId] = 0 == random.nextInt(100) ? nodes.nowNs + random.nextLong(2 * REPLICA_TIMEOUT_NS) : 0;
                }
            }
        }

        return sequence;
    }

    private static void runPair(final TestNodes nodes, final TestNode other)
    {
        final long endNs = nodes.nowNs + 5 * REPLICA_TIMEOUT_NS;
        while (nodes.nowNs < endNs)
        {
            nodes.nowNs += TICK_NS;
            nodes.node(ALPHA).step();
            other.step();
        }
    }
}
