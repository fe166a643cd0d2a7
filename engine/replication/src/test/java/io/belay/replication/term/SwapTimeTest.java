package io.belay.replication.term;

import static io.belay.replication.TestCluster.HEARTBEAT_NS;
import static io.belay.replication.TestCluster.REPLICA_TIMEOUT_NS;
import static io.belay.replication.TestNodes.ALPHA;
import static io.belay.replication.TestNodes.BETA;
import static io.belay.replication.TestNodes.GAMMA;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.belay.journal.EpochChain;
import io.belay.replication.MarketDefinition;
import io.belay.replication.OwnerView;
import io.belay.replication.TestNode;
import io.belay.replication.TestNodes;
import io.belay.replication.log.Arbiter;
import io.belay.replication.log.OwnerState;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** No timer, and no request to the arbiter, adds to the failure timeout in a swap. */
class SwapTimeTest
{
    private static final String FIRST = "market-0";
    private static final long GRANT_NS = REPLICA_TIMEOUT_NS / 3;

    private final TestNodes nodes = new TestNodes(3);
    private final Map<Long, Request> requests = new HashMap<>();

    private record Request(long journalId, long timeNs)
    {
    }

    /** Grants a market's permit to the first requester, after a delay. */
    private final class SlowArbiter implements Arbiter
    {
        @Override
        public boolean tryAcquirePermit(final long marketId, final long journalId, final EpochChain chain)
        {
            final Request first = requests.computeIfAbsent(marketId, (id) -> new Request(journalId, nodes.nowNs));

            return journalId == first.journalId && nodes.nowNs - first.timeNs >= GRANT_NS;
        }

        @Override
        public void releasePermit(final long marketId, final long journalId, final EpochChain chain)
        {
            requests.computeIfPresent(marketId, (id, first) -> journalId == first.journalId ? null : first);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100, 200})
    void shouldRestoreTwoReplicasSoonAfterTheTimeout(final int marketCount)
    {
        start(marketCount);
        int owner = ALPHA;
        int standby = BETA;
        for (int i = 0; i < 6; i++)
        {
            nodes.pass(i * HEARTBEAT_NS / 5);
            assertEquals("DURABLE W=2", nodes.node(owner).append(FIRST, "order"));
            final int follower = ALPHA + BETA + GAMMA - owner - standby;
            final TestNode victim = nodes.node(0 == i % 2 ? standby : owner);
            owner = 0 == i % 2 ? owner : standby;
            standby = follower;

            final long pauseNs = killUntilSwapped(victim, nodes.node(owner), standby);

            final long grantNs = marketCount > 100 ? GRANT_NS : 0; // So many permits are not requested early.
            assertTrue(pauseNs < REPLICA_TIMEOUT_NS + grantNs + HEARTBEAT_NS * 3 / 4, "kill " + i + ": " + pauseNs + " ns");
            victim.start();
            nodes.pass(4 * REPLICA_TIMEOUT_NS);
        }
    }

    @Test
    void shouldReleaseThePermitIfTheStandbyRespondsInTime()
    {
        start(1);
        final long pauseNs = nodes.nowNs;
        final long epoch = nodes.node(ALPHA).history(FIRST).lastEpoch();
        while (nodes.nowNs - pauseNs < REPLICA_TIMEOUT_NS * 3 / 4)
        {
            nodes.nowNs += HEARTBEAT_NS / 10;
            nodes.node(ALPHA).step();
            nodes.node(GAMMA).step();
        }

        assertEquals(1, requests.size());

        nodes.pass(2 * HEARTBEAT_NS);
        assertEquals(Map.of(), requests);
        assertEquals(epoch, nodes.node(ALPHA).history(FIRST).lastEpoch());
    }

    @Test
    void shouldNotRequestThePermitEarlyWithoutAnAvailableFollower()
    {
        start(1);
        nodes.node(GAMMA).kill();
        nodes.pass(2 * REPLICA_TIMEOUT_NS);

        nodes.node(BETA).kill();
        nodes.pass(2 * REPLICA_TIMEOUT_NS);

        assertEquals(Map.of(), requests);
    }

    private void start(final int marketCount)
    {
        nodes.arbiter = new SlowArbiter();
        for (int i = 0; i < marketCount; i++)
        {
            final String name = "market-" + i;
            nodes.markets.add(new MarketDefinition(name, MarketId.of(name), ALPHA, BETA, 2, 5 * REPLICA_TIMEOUT_NS,
                REPLICA_TIMEOUT_NS, 0, List.of(ALPHA, BETA, GAMMA), 2));
        }

        nodes.startAll();
        nodes.pass(2 * REPLICA_TIMEOUT_NS);
    }

    private long killUntilSwapped(final TestNode victim, final TestNode owner, final int standbyNodeId)
    {
        final long killNs = nodes.nowNs;
        victim.kill();
        nodes.runUntil(() -> nodes.markets.stream().allMatch((market) ->
        {
            final OwnerView view = owner.view(market.name());

            return OwnerState.LIVE == view.state() && 2 == view.w() && standbyNodeId == view.partnerNodeId();
        }));

        return nodes.nowNs - killNs;
    }
}
