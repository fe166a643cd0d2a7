package io.belay.replication;

import io.belay.wire.MarketId;
import io.belay.replication.log.OwnerState;
import io.belay.replication.internal.machine.LocalMachine;
import io.belay.replication.internal.machine.LocalMachine.Readiness;
import io.belay.sbe.client.Command;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

import static io.belay.replication.TestNodes.ALPHA;
import static io.belay.replication.TestNodes.BETA;
import static io.belay.replication.TestNodes.DELTA;
import static io.belay.replication.TestNodes.GAMMA;
import static io.belay.replication.TestNodes.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The two markets of a state machine choose the same follower as their standby, and one that has a ready replica. */
class MachineFollowersTest
{
    private static final String COMMANDS = "commands";
    private static final String OUTPUTS = "outputs";

    private final TestNodes nodes = new TestNodes(DELTA);

    @BeforeEach
    void addCommandMarket()
    {
        addMarket(COMMANDS, ALPHA, BETA);
    }

    @ParameterizedTest
    @ValueSource(ints = {GAMMA, DELTA})
    void shouldChooseTheFollowerWithAReadyReplicaAtAFailover(final int readyNodeId)
    {
        addMarket(OUTPUTS, ALPHA, BETA);
        start(BETA, readyNodeId);
        nodes.pass(SECOND_NS);

        nodes.node(ALPHA).kill();
        nodes.pass(3 * SECOND_NS);

        assertPair(BETA, readyNodeId);
    }

    @Test
    void shouldReplaceAStandbyWithoutAReplicaOnlyAfterAWhile()
    {
        addMarket(OUTPUTS, ALPHA, BETA);
        start(DELTA);

        nodes.pass(4 * SECOND_NS);
        assertPair(ALPHA, BETA);

        nodes.pass(3 * SECOND_NS);
        assertPair(ALPHA, DELTA);
    }

    @ParameterizedTest
    @ValueSource(ints = {ALPHA, DELTA})
    void shouldBringAnOutputMarketBackFromOtherNodes(final int ownerNodeId)
    {
        addMarket(OUTPUTS, ownerNodeId, GAMMA);
        start(BETA, GAMMA, DELTA);

        nodes.pass(14 * SECOND_NS);

        assertPair(ALPHA, BETA);
    }

    @ParameterizedTest
    @CsvSource({"commands, start a replica", "outputs, command market commands"})
    void shouldWarnOfAnAssignmentThatWillBeUndone(final String market, final String remedy)
    {
        final String answer = assign(market, DELTA);
        assertTrue(answer.contains("will replace this standby") && answer.contains(remedy), answer);

        nodes.pass(7 * SECOND_NS);
        assertEquals(BETA, nodes.node(ALPHA).view(market).partnerNodeId());
    }

    @Test
    void shouldNotWarnOfAnAssignmentThatLasts()
    {
        final String answer = assign(COMMANDS, GAMMA);
        assertFalse(answer.contains("will replace"), answer);

        nodes.pass(7 * SECOND_NS);
        assertPair(ALPHA, GAMMA);
    }

    private String assign(final String market, final int nodeId)
    {
        addMarket(OUTPUTS, ALPHA, BETA);
        start(BETA, GAMMA);
        nodes.pass(SECOND_NS);

        return nodes.node(ALPHA).command(Command.ASSIGN, market, nodeId);
    }

    private void addMarket(final String name, final int ownerNodeId, final int standbyNodeId)
    {
        nodes.markets.add(new MarketDefinition(
            name, MarketId.of(name), ownerNodeId, standbyNodeId, 2, 0, SECOND_NS, 0, List.of(ALPHA, BETA, GAMMA, DELTA), 2));
    }

    private void start(final int... standbyNodeIds)
    {
        nodes.startAll();
        nodes.nodes.forEach(TestNode::runMachines);
        runReplica(ALPHA, Readiness.PRIMARY);
        for (final int nodeId : standbyNodeIds)
        {
            runReplica(nodeId, Readiness.STANDBY);
        }
    }

    private void runReplica(final int nodeId, final Readiness readiness)
    {
        nodes.node(nodeId).runMachines(new LocalMachine(MarketId.of(COMMANDS), MarketId.of(OUTPUTS), readiness));
    }

    private void assertPair(final int ownerNodeId, final int standbyNodeId)
    {
        for (final String market : List.of(COMMANDS, OUTPUTS))
        {
            final OwnerView view = nodes.node(ownerNodeId).view(market);
            assertEquals(List.of(OwnerState.LIVE, 2, standbyNodeId), List.of(view.state(), view.w(), view.partnerNodeId()),
                () -> market + nodes);
        }
    }
}
