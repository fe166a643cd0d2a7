package io.belay.cli.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;

import io.belay.node.MarketField;
import io.belay.node.NodeBackups;
import io.belay.node.NodeStatus;
import io.belay.node.SeenCoordinators;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.wal.Alone;
import org.junit.jupiter.api.Test;

/** Readiness of node beta in states that running nodes pass through too quickly to be observed. */
class ReadinessRulesTest
{
    private static final long OWNER = 1;
    private static final long STANDBY = 2;
    private static final long ALPHA = 1;
    private static final long BETA = 2;
    private static final long FOLLOWING = 2;
    private static final SeenCoordinators DECIDING = new SeenCoordinators(List.of("c1", "c2", "c3"), "c1", false, List.of("c3"));
    private static final SeenCoordinators SILENT = new SeenCoordinators(List.of("c1", "c2", "c3"), "", true);

    @Test
    void shouldNotBeReadyWhenTheNodeOrItsMarketsCannotBeRead()
    {
        assertEquals(List.of("permission denied"),
            Readiness.problems(new MonitoredNodes.NodeSample(Path.of("beta"), null, "permission denied")));
        assertEquals(List.of("node beta reports no markets: belay status beta"), problems(DECIDING, List.of()));
    }

    @Test
    void shouldBeReadyAsAStandbyOnlyWhileEachCommitNeedsIt()
    {
        for (long state = 0; state < 10; state++)
        {
            assertEquals(FOLLOWING == state, isReady(DECIDING, market(STANDBY, state, 2, BETA)), "state " + state);
        }

        assertEquals(false, isReady(DECIDING, market(STANDBY, FOLLOWING, 1, BETA)), "it is still catching up");
        assertEquals(false, isReady(DECIDING, market(STANDBY, FOLLOWING, 2, 3)), "another node is the standby");
    }

    @Test
    void shouldBeReadyAsAnOwnerOnlyWhileItIsLive()
    {
        for (final OwnerState state : OwnerState.values())
        {
            assertEquals(OwnerState.LIVE == state, isReady(DECIDING, market(OWNER, state.code(), 2, ALPHA)), state::name);
        }
    }

    @Test
    void shouldNeedCoordinatorsOnlyForAFailover()
    {
        assertEquals(false, isReady(SILENT, market(STANDBY, FOLLOWING, 2, BETA)));
        assertTrue(isReady(SILENT, market(OWNER, OwnerState.LIVE.code(), 1, ALPHA)));
    }

    @Test
    void shouldNotBeReadyWhenBothNodesRunMarketDegraded()
    {
        assertEquals(1, problems(DECIDING,
            List.of(market(OWNER, OwnerState.LIVE.code(), 1, ALPHA), market(STANDBY, FOLLOWING, 1, BETA))).size());
    }

    @Test
    void shouldListOnlyTheFirstMarkets()
    {
        final List<String> problems = problems(DECIDING, Collections.nCopies(1000, market(STANDBY, 0, 2, BETA)));

        assertEquals(11, problems.size());
        assertEquals("node beta is not ready for 990 more markets: belay status beta", problems.get(10));
    }

    private static NodeStatus.Market market(final long role, final long state, final long w, final long standby)
    {
        return new NodeStatus.Market("BTC-USD", 1,
            Map.of(MarketField.ROLE, role, MarketField.STATE, state, MarketField.W, w, MarketField.CONFIGURED_W, 2L,
                MarketField.STANDBY_NODE, standby, MarketField.ALONE, (long)Alone.ARBITER.value()),
            Map.of(1, "alpha", 2, "beta", 3, "gamma"));
    }

    private static boolean isReady(final SeenCoordinators coordinators, final NodeStatus.Market market)
    {
        return problems(coordinators, List.of(market)).isEmpty();
    }

    private static List<String> problems(final SeenCoordinators coordinators, final List<NodeStatus.Market> markets)
    {
        return Readiness.problems(
            new MonitoredNodes.NodeSample(Path.of("beta"), new NodeStatus("beta", 1, true, false, 100, 0, "", 0, 0,
            false, 0, 0, 0, 0, 0, Map.of(), markets, List.of(), coordinators, List.of(), NodeBackups.NONE), ""));
    }
}
