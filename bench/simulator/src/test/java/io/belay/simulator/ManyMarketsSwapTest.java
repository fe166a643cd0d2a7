package io.belay.simulator;

import static io.belay.simulator.SimFollowerScript.LONG_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.function.Consumer;

import io.belay.replication.MarketDefinition;
import io.belay.replication.log.OwnerState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Swaps of so many markets that the nodes allow for each other's backlog. */
@Tag("slow")
class ManyMarketsSwapTest
{
    private static final int MARKET_COUNT = 200;
    private static final long BACKLOG_NS = MARKET_COUNT * 4_000_000L;

    @Test
    void shouldNotTakeOverFromAnOwnerThatIsLateJustAfterASwap()
    {
        playAfterSwap((s) -> assertNoChangeAfterPause(s, s.beta, SimWorld.FAILOVER_NS));
    }

    @Test
    void shouldNotGiveUpAStandbyThatIsLateJustAfterASwap()
    {
        playAfterSwap((s) -> assertNoChangeAfterPause(s, s.gamma, SimNode.REPLICA_TIMEOUT_NS));
    }

    @Test
    void shouldSurviveASecondFailureJustAfterASwap()
    {
        playAfterSwap((s) ->
        {
            s.run(SimFollowerScript.SWAP_NS); // Until the coordinators know the new pair.
            s.world.kill(s.beta);
            s.start(s.alpha);
            awaitPairs(s, s.gamma, s.alpha);
            s.start(s.beta);
        });
    }

    private static void assertNoChangeAfterPause(final SimFollowerScript s, final SimNode node, final long timeoutNs)
    {
        final List<Long> epochs = markets(s).stream().map((id) -> s.beta.owned.get(id).epoch()).toList();
        node.pause(timeoutNs + BACKLOG_NS / 2);
        for (long ns = 0; ns < timeoutNs + BACKLOG_NS; ns += SimNode.HEARTBEAT_NS)
        {
            s.run(SimNode.HEARTBEAT_NS);
            assertEquals(markets(s).size(), pairCount(s, s.beta, s.gamma));
        }

        assertEquals(epochs, markets(s).stream().map((id) -> s.beta.owned.get(id).epoch()).toList());
        s.start(s.alpha);
    }

    /** Kills the owner of a calm cluster, whose timeout is not extended. The follower lacks a frame of each market. */
    private static void playAfterSwap(final Consumer<SimFollowerScript> steps)
    {
        FollowerWorlds.play(Mix.FOLLOWERS, (world) ->
        {
            world.endFaults();
            world.addMarketsOfAlpha(MARKET_COUNT);
        }, (s) ->
        {
            s.run(2 * BACKLOG_NS);
            s.blockFeed(s.gamma);
            final SimClient client = s.connect(s.alpha, 0);
            markets(s).forEach((id) -> s.await("an append is durable", LONG_NS, client.append(id)::isDurable));
            s.world.kill(s.alpha);
            s.await("the takeover begins", SimWorld.FAILOVER_NS + BACKLOG_NS / 2,
                () -> markets(s).stream().anyMatch(s.beta::owns));
            awaitPairs(s, s.beta, s.gamma);
            steps.accept(s);
        });
    }

    private static void awaitPairs(final SimFollowerScript s, final SimNode owner, final SimNode standby)
    {
        s.await("all markets run at W=2", LONG_NS, () -> markets(s).size() == pairCount(s, owner, standby));
    }

    private static long pairCount(final SimFollowerScript s, final SimNode owner, final SimNode standby)
    {
        return markets(s).stream().map(owner.owned::get)
            .filter((view) -> OwnerState.LIVE == view.state() && 2 == view.w() && standby.nodeId == view.partnerNodeId()).count();
    }

    private static List<Long> markets(final SimFollowerScript s)
    {
        return s.world.markets().stream()
            .filter((market) -> SimWorld.ALPHA == market.ownerNodeId()).map(MarketDefinition::marketId).toList();
    }
}
