package io.belay.replication.term;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.belay.clock.Hlc;
import io.belay.journal.JournalReader;
import io.belay.journal.MemoryJournal;
import io.belay.replication.TestCluster;
import io.belay.replication.TestNode;
import io.belay.replication.TestNodes;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.Command;
import io.belay.sbe.wal.EpochStartDecoder;
import io.belay.sbe.wal.MessageHeaderDecoder;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;

/** Operator commands that change the owner or standby among three nodes, including when a node does not respond. */
class ChangeTest
{
    private static final String BTC = "BTC-USD";
    private static final String ETH = "ETH-USD";

    private final TestNodes nodes = TestNodes.live(3, BTC, ETH);
    private final TestNode alpha = nodes.node(TestNodes.ALPHA);
    private final TestNode beta = nodes.node(TestNodes.BETA);
    private final TestNode gamma = nodes.node(TestNodes.GAMMA);

    private void kill(final TestNode node)
    {
        node.kill();
        nodes.pass(2 * TestCluster.REPLICA_TIMEOUT_NS);
    }

    @Test
    void shouldAnnounceNextOwnerToClientsWhileStillAcceptingAppends()
    {
        alpha.client.openMarket(BTC);
        nodes.runUntil(() -> List.of("alpha").equals(alpha.client.owners));
        alpha.client.command(Command.HANDOVER, MarketId.of(BTC), "beta", false, false);
        nodes.runUntil(() -> alpha.client.owners.contains("beta"));

        assertEquals("DURABLE W=2", alpha.append(BTC, "b"));
        assertEquals(List.of(), alpha.client.answers);

        nodes.runUntil(() -> !alpha.client.answers.isEmpty());
        assertAnswer("DONE W=2", alpha.client.answers.get(0));
    }

    /** Returns the operator's confirmations that the newest EpochStart records. */
    private static String operatorFlags(final TestNode node)
    {
        final EpochStartDecoder start = new EpochStartDecoder();
        final String[] flags = {""};
        try (JournalReader reader = node.journal.newReader(1))
        {
            reader.poll((sequence, buffer, offset, length) ->
            {
                if (Entry.EPOCH_START == Entry.templateId(buffer, offset) &&
                    MarketId.of(BTC) == Entry.marketId(buffer, offset))
                {
                    start.wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
                    flags[0] = "lossAccepted=" + start.lossAccepted() + " vouched=" + start.vouched();
                }

                return true;
            }, Integer.MAX_VALUE);
        }

        return flags[0];
    }

    private static void assertAnswer(final String expected, final String answer)
    {
        assertTrue(answer.startsWith(expected) || answer.contains(expected), answer);
    }

    @Test
    void shouldRefuseToAssignUnresponsiveNode()
    {
        kill(gamma);

        assertAnswer("'gamma' is unresponsive", alpha.command(Command.ASSIGN, BTC, TestNodes.GAMMA));
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
    }

    /** The response quotes the name, and must still fit into a small stream. */
    @Test
    void shouldRespondToCommandWithOversizedNodeName()
    {
        alpha.client.responses().messageLengthMax(8 << 10);

        assertAnswer("REFUSED", alpha.command(Command.ASSIGN, BTC, "x".repeat(65_500), false, false));
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
    }

    @Test
    void shouldRefuseToReleaseUnresponsiveStandbyThatMayRunDegraded()
    {
        kill(beta);

        assertAnswer("REFUSED", alpha.command(Command.ASSIGN, BTC, TestNodes.GAMMA));
    }

    @Test
    void shouldKeepOldStandbyWhenItTimesOutDuringRelease()
    {
        alpha.client.command(Command.ASSIGN, MarketId.of(BTC), "gamma", false, false);
        nodes.step();
        beta.kill();
        nodes.runUntil(() -> !alpha.client.answers.isEmpty());
        assertAnswer("FAILED", alpha.client.answers.get(0));

        beta.start();
        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(BTC).state());
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        assertEquals(List.of("1:a"), beta.frames(BTC));
    }

    /** The standby has accepted its release, but the owner's journal has failed to store the request. */
    @Test
    void shouldContinueWithOldStandbyWhenLocalDiskFillsDuringRelease()
    {
        alpha.client.command(Command.ASSIGN, MarketId.of(BTC), "gamma", false, false);
        nodes.step();
        alpha.journal.full(true);
        nodes.runUntil(() -> beta.history(BTC).lastPosition() > alpha.history(BTC).lastPosition());
        alpha.kill();
        alpha.journal.full(false);
        alpha.start();

        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(BTC).state());
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
    }

    /** As above, but the standby has a new disk that no epoch names. It is resynchronised and released in one step. */
    @Test
    void shouldContinueWithOldStandbyWhenItsDiskWasAlsoReplaced()
    {
        beta.kill();
        beta.journal = new MemoryJournal(500);
        alpha.client.command(Command.ASSIGN, MarketId.of(BTC), "gamma", false, false);
        nodes.step();
        alpha.journal.full(true);
        beta.start();
        nodes.runUntil(() -> beta.history(BTC).lastPosition() > alpha.history(BTC).lastPosition());
        alpha.journal.full(false);

        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(BTC).state() && !alpha.client.answers.isEmpty());
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"), nodes::toString);
    }

    /** Both replicas have stored the start of the epoch that releases the standby, but only the standby has stored its end. */
    @Test
    void shouldContinueWithOldStandbyWhenOnlyItPersistedItsRelease()
    {
        alpha.client.command(Command.ASSIGN, MarketId.of(BTC), "gamma", false, false);
        final long startPosition = alpha.history(BTC).lastPosition() + 1;
        nodes.runUntil(() -> startPosition == alpha.history(BTC).lastPosition());
        alpha.journal.full(true);
        nodes.runUntil(() -> startPosition < beta.history(BTC).lastPosition());
        alpha.kill();
        alpha.journal.full(false);
        alpha.start();

        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(BTC).state());
        assertEquals("DURABLE", alpha.append(BTC, "a").substring(0, 7));
    }

    @Test
    void shouldAbortWhenNewStandbyTimesOutBeforeCatchingUp()
    {
        alpha.client.command(Command.ASSIGN, MarketId.of(BTC), "gamma", false, false);
        nodes.runUntil(() -> 1 == alpha.view(BTC).w());
        gamma.kill();
        nodes.runUntil(() -> !alpha.client.answers.isEmpty());

        assertAnswer("W=1", alpha.client.answers.get(0));
        assertEquals("DURABLE W=1", alpha.append(BTC, "a"));
    }

    @Test
    void shouldReplaceTheStandby()
    {
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        assertAnswer("DONE W=2", alpha.command(Command.ASSIGN, BTC, TestNodes.GAMMA));
        assertEquals("DURABLE W=2", alpha.append(BTC, "b"));

        assertEquals(List.of("1:a", "2:b"), gamma.frames(BTC));
        assertEquals(List.of("1:a"), beta.frames(BTC));
        assertAnswer("REFUSED", beta.command(Command.PROMOTE, BTC, TestNodes.BETA));
    }

    @Test
    void shouldReleaseDeadStandbyWhenOperatorConfirmsDiskIsWiped()
    {
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        kill(beta);
        assertEquals("REFUSED NO_QUORUM", alpha.append(BTC, "b"));

        assertAnswer("DONE W=1", alpha.command(Command.ASSIGN, BTC, "", false, true));
        assertEquals("DURABLE W=1", alpha.append(BTC, "b"));
        assertEquals("lossAccepted=F vouched=T", operatorFlags(alpha));
    }

    /** A former replica has entries that both current replicas have since lost. */
    @Test
    void shouldRefuseForcedPromotionWhenAnotherNodeHasMoreEntries()
    {
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        assertAnswer("DONE W=2", alpha.command(Command.ASSIGN, BTC, TestNodes.GAMMA));
        assertEquals("DURABLE W=2", alpha.append(BTC, "b"));
        assertAnswer("DONE W=2", alpha.command(Command.ASSIGN, BTC, TestNodes.BETA));
        kill(alpha);
        beta.kill();
        beta.journal = new MemoryJournal(500);
        beta.start();

        final String refused = beta.command(Command.PROMOTE, BTC, "beta", true, false);
        assertAnswer("REFUSED", refused);
        assertAnswer("node 'gamma' has a more recent log", refused);
        assertAnswer("this node has nothing, 'alpha' does not respond, 'gamma' txid 2 of epoch ", refused);

        assertAnswer("'beta' nothing", gamma.command(Command.PROMOTE, BTC, "gamma", true, false));
        assertEquals("lossAccepted=T vouched=F", operatorFlags(gamma));
        assertEquals("DURABLE W=1", gamma.append(BTC, "c"));
        assertEquals(List.of("1:a", "2:b", "3:c"), gamma.frames(BTC));
    }

    @Test
    void shouldNotReplicateToReleasedStandbyAfterRestart()
    {
        assertAnswer("DONE W=1", alpha.command(Command.ASSIGN, BTC, "", false, false));
        nodes.pass(5 * TestNodes.SECOND_NS);
        assertEquals(1, alpha.view(BTC).w(), "fed without a restart");

        alpha.kill();
        nodes.pass(TestNodes.SECOND_NS / 2);
        alpha.start();
        nodes.pass(5 * TestNodes.SECOND_NS);
        assertEquals("DURABLE W=1", alpha.append(BTC, "a"));
        assertEquals(List.of(), beta.frames(BTC));
        assertEquals("DURABLE W=2", alpha.append(ETH, "a"));
    }

    @Test
    void shouldRejectHandoverFromNonOwner()
    {
        final PeerPublisher fromGamma = new PeerPublisher(TestNodes.GAMMA, TestNodes.BETA,
            gamma.peerStreamTo(TestNodes.BETA));
        sendPass(fromGamma);
        nodes.pass(TestNodes.SECOND_NS);

        assertEquals(OwnerState.FOLLOWING, beta.view(BTC).state());
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
    }

    /** The owner is slow, and a third node claims to hand over the market. */
    @Test
    void shouldRejectHandoverFromNodeOtherThanRequestedOne()
    {
        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, true);
        beta.client.command(Command.PROMOTE, MarketId.of(BTC), "beta", false, false);
        nodes.step();
        sendPass(new PeerPublisher(TestNodes.GAMMA, TestNodes.BETA, gamma.peerStreamTo(TestNodes.BETA)));
        nodes.runUntil(() -> !beta.client.answers.isEmpty());

        assertAnswer("DONE W=1", beta.client.answers.get(0));
    }

    private void sendPass(final PeerPublisher publisher)
    {
        publisher.pass(4711, MarketId.of(BTC), alpha.view(BTC).epoch(), alpha.view(BTC).position(), 0, 0);
    }

    private String appendWhenLive(final TestNode owner)
    {
        nodes.runUntil(() -> OwnerState.LIVE == owner.view(BTC).state());

        return owner.append(BTC, "a");
    }

    /** A hand-over is cancelled while its target is paused. The target then resumes and accepts it. */
    @Test
    void shouldStampAboveTheCeilingOfAnOwnerThatItDidNotStepDownFor()
    {
        alpha.client.command(Command.HANDOVER, MarketId.of(BTC), "beta", false, false);
        nodes.runAloneUntil(alpha, () -> OwnerState.PASSING == alpha.view(BTC).state());
        alpha.walTo(TestNodes.BETA).block(true);
        nodes.runAloneUntil(alpha, () -> !alpha.client.answers.isEmpty());
        assertAnswer("FAILED", alpha.client.answers.get(0));
        assertEquals("DURABLE W=2", appendWhenLive(beta));
        final long ceilingMs = alpha.history(BTC).ceilingMs();

        alpha.client.command(Command.PROMOTE, MarketId.of(BTC), "alpha", false, false);
        nodes.runUntil(() -> "promoted".equals(alpha.view(BTC).problem()));
        alpha.walTo(TestNodes.BETA).block(false);
        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(BTC).state());

        assertTrue(Hlc.millis(alpha.history(BTC).lastHlc()) > ceilingMs, "stamped below what beta may have stamped");
    }

    @Test
    void shouldReportNoErrorDuringHandover()
    {
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        assertAnswer("DONE W=2", alpha.command(Command.HANDOVER, BTC, TestNodes.BETA));
        nodes.runUntil(() -> OwnerState.FOLLOWING == alpha.view(BTC).state());

        assertEquals(List.of(), alpha.errors);
    }

    @Test
    void shouldAddThirdNodeToQuorumAfterOwnerDies()
    {
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        kill(alpha);
        assertAnswer("DONE W=1", beta.command(Command.PROMOTE, BTC, TestNodes.BETA));
        nodes.runUntil(() -> 2 == beta.view(BTC).w() && OwnerState.LIVE == beta.view(BTC).state());

        assertEquals("DURABLE W=2", beta.append(BTC, "b"));
        assertEquals(List.of("1:a", "2:b"), gamma.frames(BTC));
    }

    @Test
    void shouldRefuseToPromoteOwnerThatIsNotAcceptingAppends()
    {
        assertEquals("DONE W=2 this node is already the owner", alpha.command(Command.PROMOTE, BTC, TestNodes.ALPHA));
        kill(beta);

        assertAnswer("REFUSED W=2 this node is already the owner; the market accepts no appends until node 'beta' has caught " +
            "up. If",
            alpha.command(Command.PROMOTE, BTC, "alpha", true, false));
        assertAnswer("DONE W=1", alpha.command(Command.ASSIGN, BTC, "", false, true));
        assertEquals(
            "DONE W=1 this node is already the owner, running on one replica", alpha.command(Command.PROMOTE, BTC,
                TestNodes.ALPHA));
    }

    @Test
    void shouldExplainInvalidTargetNode()
    {
        assertEquals("REFUSED W=2 node 'delta' is not configured here; the configured nodes are alpha, beta, gamma. Add the " +
            "node to this node's configuration file, and run 'belay config reload'",
            alpha.command(Command.ASSIGN, BTC, "delta", false, false));
        assertEquals("REFUSED W=2 node 'alpha' owns the market, and cannot be its standby too; name another node",
            alpha.command(Command.ASSIGN, BTC, TestNodes.ALPHA));
        assertEquals("REFUSED W=0 node 'delta' is not configured here; the configured nodes are alpha, beta, gamma. Add the " +
            "node to this node's configuration file, and run 'belay config reload'", promoteAllOf("delta"));
        assertEquals("REFUSED W=0 node 'gamma' owns no market that this node knows", promoteAllOf("gamma"));
        assertEquals("DONE W=0 2 of 2 markets", promoteAllOf("alpha"));
        assertEquals("REFUSED W=0 node 'beta' is the node being promoted; name the node that currently owns the markets",
            promoteAllOf("beta"));
    }

    private String promoteAllOf(final String owner)
    {
        final int count = beta.client.answers.size();
        beta.client.command(Command.PROMOTE, 0, owner, false, false);
        nodes.runUntil(() -> beta.client.answers.size() > count);

        return beta.client.answers.get(count);
    }

    /** Both the node's configuration and the owner that it knew at startup are out of date. */
    @Test
    void shouldReportCurrentReplicaSetInRefusal()
    {
        assertAnswer("DONE W=2", beta.command(Command.PROMOTE, BTC, TestNodes.BETA));
        beta.kill();
        beta.start();
        nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state());
        assertAnswer("DONE W=2", beta.command(Command.HANDOVER, BTC, TestNodes.ALPHA));
        assertEquals("alpha/beta", placementWhenRefused(beta));

        assertAnswer("DONE W=2", alpha.command(Command.ASSIGN, BTC, TestNodes.GAMMA));
        assertAnswer("DONE W=2", alpha.command(Command.HANDOVER, BTC, TestNodes.GAMMA));
        assertAnswer("DONE W=2", gamma.command(Command.ASSIGN, BTC, TestNodes.BETA));
        assertEquals("gamma/beta", placementWhenRefused(beta));
    }

    private static String placementWhenRefused(final TestNode node)
    {
        assertAnswer("REFUSED", node.command(Command.HANDOVER, BTC, TestNodes.ALPHA));

        return node.client.placements.get(node.client.placements.size() - 1);
    }

    @Test
    void shouldNotLetOtherMarketsWaitForOneThatIsBeingHandedOver()
    {
        beta.kill(); // Not detected yet, so the hand-over waits for the appends in flight.
        alpha.client.append(BTC, "a");
        nodes.step();
        alpha.client.command(Command.HANDOVER, MarketId.of(BTC), "beta", false, false);
        final long held = alpha.client.append(BTC, "b");
        final long refused = alpha.client.append("XRP-USD", "c");
        for (int i = 0; i < 10; i++)
        {
            nodes.step();
        }

        assertEquals("REFUSED UNKNOWN_MARKET", alpha.client.outcomes.get(refused));
        assertEquals(null, alpha.client.outcomes.get(held));
    }
}
