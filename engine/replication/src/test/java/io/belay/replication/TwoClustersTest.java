package io.belay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.belay.journal.EpochChain;
import io.belay.journal.MemoryJournal;
import io.belay.replication.log.Arbiter;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.Command;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node is started with the journal of another cluster, whose nodes and markets have the same names. */
class TwoClustersTest
{
    private static final String BTC = "BTC-USD";

    private TestNodes nodes;
    private TestNode alpha;
    private TestNode beta;
    private int journalCount;

    private MemoryJournal emptyJournal()
    {
        return new MemoryJournal(1000 + ++journalCount);
    }

    private void live(final long degradeAfterNs)
    {
        nodes = new TestNodes(2);
        nodes.markets.add(
            new MarketDefinition(BTC, MarketId.of(BTC), TestNodes.ALPHA, TestNodes.BETA, 2, degradeAfterNs));
        alpha = nodes.node(TestNodes.ALPHA);
        beta = nodes.node(TestNodes.BETA);
        alpha.journal = emptyJournal();
        beta.journal = emptyJournal();
        nodes.startAll();
    }

    /** Makes beta the owner, either degraded or with alpha as its standby. */
    private void liveAndPromoteBeta(final boolean isAlone)
    {
        live(0);
        assertEquals("DURABLE W=2", alpha.append(BTC, "there"));
        if (isAlone)
        {
            alpha.kill();
        }

        final String done = beta.command(Command.PROMOTE, BTC, TestNodes.BETA);
        assertTrue(done.startsWith("DONE"), done);
        assertTrue(beta.append(BTC, "there, too").startsWith("DURABLE"));
        stop();
    }

    /** Starts a cluster in which alpha owns one frame. Returns beta's journal from another cluster, where beta ran degraded. */
    private MemoryJournal liveBesideForeign(final long degradeAfterNs)
    {
        liveAndPromoteBeta(true);
        final MemoryJournal foreign = beta.journal;
        live(degradeAfterNs);
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));

        return foreign;
    }

    private void stop()
    {
        alpha.kill();
        beta.kill();
    }

    private void startWith(final TestNode node, final MemoryJournal journal)
    {
        stop();
        node.journal = journal;
        alpha.start();
        beta.start();
        for (int i = 0; i < 200; i++)
        {
            nodes.pass(TestNodes.SECOND_NS / 20);
            assertNotEquals(OwnerState.LIVE, alpha.view(BTC).state(), nodes::toString);
            assertNotEquals(OwnerState.LIVE, beta.view(BTC).state(), nodes::toString);
        }
    }

    private static void assertReportedOnce(final TestNode node, final String other)
    {
        assertEquals(
            1,
            node.errors.stream().filter((error) -> error.contains(other + ": its journal belongs to another cluster")).count(),
            node::toString);
        assertTrue(node.errors.stream().noneMatch((error) -> error.contains("accept-loss")), node::toString);
    }

    private void assertRecoversOnceWiped(final TestNode node)
    {
        node.kill();
        node.journal = emptyJournal();
        node.start();
        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(BTC).state());

        assertEquals("DURABLE W=2", alpha.append(BTC, "b"));
        assertEquals(List.of("1:a", "2:b"), alpha.frames(BTC));
        assertEquals(List.of("1:a", "2:b"), beta.frames(BTC));
    }

    @Test
    void shouldNotStepDownForAnOwnerOfAnotherCluster()
    {
        final MemoryJournal foreign = liveBesideForeign(0);
        startWith(beta, foreign);

        assertEquals(OwnerState.OPENING_STANDBY, alpha.view(BTC).state(), nodes::toString);
        assertReportedOnce(alpha, "beta");
        assertReportedOnce(beta, "alpha");
        assertEquals(List.of("1:a"), alpha.frames(BTC));
        assertEquals(List.of("1:there", "2:there, too"), beta.frames(BTC));
        assertRecoversOnceWiped(beta);
    }

    /** Each node would run degraded if it found no standby. */
    @Test
    void shouldNotHaveTwoOwnersWhenBothMayRunDegraded()
    {
        final MemoryJournal foreign = liveBesideForeign(TestNodes.SECOND_NS / 2);
        startWith(beta, foreign);

        beta.kill();
        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(BTC).state());
        assertEquals("DURABLE W=1", alpha.append(BTC, "b"));
    }

    /** Beta found no other node when it started, and may run degraded. */
    @Test
    void shouldNotStepDownForAnOwnerOfAnotherClusterThatWasThereFirst()
    {
        final MemoryJournal foreign = liveBesideForeign(0);
        stop();
        beta.journal = foreign;
        beta.start();
        nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state());
        alpha.start();
        nodes.pass(10 * TestNodes.SECOND_NS);

        assertEquals(OwnerState.OPENING_STANDBY, alpha.view(BTC).state(), nodes::toString);
        assertReportedOnce(alpha, "beta");
        assertReportedOnce(beta, "alpha");
        assertRecoversOnceWiped(beta);
    }

    @Test
    void shouldRunDegradedWhenNodeOfAnotherClusterConnects()
    {
        liveAndPromoteBeta(true);
        final MemoryJournal foreign = beta.journal;
        live(TestNodes.SECOND_NS / 2);
        beta.kill();
        nodes.runUntil(() -> 1 == alpha.view(BTC).w() && OwnerState.LIVE == alpha.view(BTC).state());
        assertEquals("DURABLE W=1", alpha.append(BTC, "a"));
        beta.journal = foreign;
        beta.start();
        nodes.pass(10 * TestNodes.SECOND_NS);

        assertEquals(OwnerState.OPENING_STANDBY, beta.view(BTC).state(), nodes::toString);
        assertReportedOnce(alpha, "beta");
        assertReportedOnce(beta, "alpha");
        assertEquals("DURABLE W=1", alpha.append(BTC, "b"));
    }

    @Test
    void shouldExplainMissingOwnerWhenEachNodeConsidersOtherTheOwner()
    {
        liveAndPromoteBeta(false);
        final MemoryJournal foreign = alpha.journal;
        live(0);
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        startWith(alpha, foreign);

        assertReportedOnce(alpha, "beta");
        assertReportedOnce(beta, "alpha");
        assertRecoversOnceWiped(alpha);
    }

    @Test
    void shouldNotUseNodeOfAnotherClusterAsStandbyEvenWithAcceptedLoss()
    {
        live(0);
        assertEquals("DURABLE W=2", alpha.append(BTC, "there"));
        stop();
        final MemoryJournal foreign = beta.journal;
        live(0);
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        startWith(beta, foreign);

        assertReportedOnce(alpha, "beta");
        assertReportedOnce(beta, "alpha");
        final String refused = alpha.command(Command.ASSIGN, BTC, "beta", true, false);
        assertTrue(refused.startsWith("REFUSED") && refused.contains("another cluster"), refused);
        assertEquals(List.of("1:there"), beta.frames(BTC));
        assertRecoversOnceWiped(beta);
    }

    @Test
    void shouldNotMistakeMarketRecreatedByOperatorForAnotherCluster()
    {
        live(0);
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        stop();
        beta.journal = emptyJournal();
        beta.start();
        final String done = beta.command(Command.PROMOTE, BTC, "beta", true, false);
        assertTrue(done.startsWith("DONE W=1"), done);
        assertEquals("DURABLE W=1", beta.append(BTC, "b"));
        alpha.start();
        nodes.pass(10 * TestNodes.SECOND_NS);

        assertEquals(OwnerState.FOLLOWING, alpha.view(BTC).state(), nodes::toString);
        assertTrue(beta.view(BTC).problem().contains("diverged logs"), nodes::toString);
        final String assigned = beta.command(Command.ASSIGN, BTC, "alpha", true, false);
        assertTrue(assigned.startsWith("DONE W=2"), assigned);
        assertEquals(List.of("1:b"), alpha.frames(BTC));
    }

    /** The node's partner in its own cluster is down, so only the running owner can tell it that it is in the wrong one. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotContinueAloneBesideTheOwnerOfAnotherCluster(final boolean wasOwner)
    {
        startThreeMembers(wasOwner ? TestNodes.GAMMA : TestNodes.BETA, wasOwner ? TestNodes.BETA : TestNodes.GAMMA);
        nodes.nodes.forEach(TestNode::kill);
        final MemoryJournal foreign = nodes.node(TestNodes.GAMMA).journal;
        final Set<Long> requesters = startThreeMembers(TestNodes.ALPHA, TestNodes.BETA);
        final TestNode gamma = nodes.node(TestNodes.GAMMA);
        gamma.kill();
        nodes.node(TestNodes.BETA).kill();
        nodes.pass(10 * TestNodes.SECOND_NS);

        gamma.journal = foreign;
        gamma.start();
        nodes.pass(30 * TestNodes.SECOND_NS);

        assertEquals("DURABLE W=1", nodes.node(TestNodes.ALPHA).append(BTC, "b"));
        final String rejoin = gamma.command(Command.REJOIN, BTC, "", true, false);
        assertTrue(rejoin.startsWith("FAILED") && rejoin.contains("another cluster than the owner's, so nothing"), rejoin);
        nodes.node(TestNodes.ALPHA).kill();
        nodes.pass(30 * TestNodes.SECOND_NS);

        assertNotEquals(OwnerState.LIVE, gamma.view(BTC).state(), nodes::toString);
        assertEquals(Set.of(nodes.node(TestNodes.ALPHA).journal.journalId()), requesters);
    }

    @Test
    void shouldNotResumeAClusterOfOneNodeBesideTheOwnerOfAnotherCluster()
    {
        startThreeMembers(TestNodes.GAMMA, MarketDefinition.NOBODY);
        final TestNode single = nodes.node(TestNodes.GAMMA);
        single.kill();
        single.start();
        nodes.pass(3 * TestNodes.SECOND_NS);
        assertEquals(OwnerState.LIVE, single.view(BTC).state(), nodes::toString);
        nodes.nodes.forEach(TestNode::kill);

        startThreeMembers(TestNodes.ALPHA, TestNodes.BETA);
        final TestNode gamma = nodes.node(TestNodes.GAMMA);
        gamma.kill();
        gamma.journal = single.journal;
        gamma.start();
        nodes.pass(30 * TestNodes.SECOND_NS);

        assertNotEquals(OwnerState.LIVE, gamma.view(BTC).state(), nodes::toString);
        assertEquals("DURABLE W=2", nodes.node(TestNodes.ALPHA).append(BTC, "b"));
    }

    /** Returns a set that collects the journals which request the permit. Each of them gets it. */
    private Set<Long> startThreeMembers(final int ownerNodeId, final int standbyNodeId)
    {
        final Set<Long> requesters = new HashSet<>();
        nodes = new TestNodes(3);
        nodes.arbiter = new Arbiter()
        {
            @Override
            public boolean tryAcquirePermit(final long marketId, final long journalId, final EpochChain chain)
            {
                requesters.add(journalId);
                return true;
            }

            @Override
            public void releasePermit(final long marketId, final long journalId, final EpochChain chain)
            {
            }
        };
        final int w = MarketDefinition.NOBODY == standbyNodeId ? 1 : 2;
        nodes.markets.add(new MarketDefinition(BTC, MarketId.of(BTC), ownerNodeId, standbyNodeId, w, TestNodes.SECOND_NS,
            TestNodes.SECOND_NS, 0, List.of(TestNodes.ALPHA, TestNodes.BETA, TestNodes.GAMMA), 1));
        nodes.nodes.forEach((node) -> node.journal = emptyJournal());
        nodes.startAll();
        assertEquals("DURABLE W=" + w, nodes.node(ownerNodeId).append(BTC, "a"));
        nodes.pass(TestNodes.SECOND_NS);

        return requesters;
    }
}
