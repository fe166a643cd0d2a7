package io.belay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.belay.journal.MemoryJournal;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.Command;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Once all nodes are connected, a market has exactly one owner, which has every acknowledged frame. */
class OneOwnerTest
{
    private static final String BTC = "BTC-USD";

    private TestNodes nodes;
    private TestNode alpha;
    private TestNode beta;

    /** Starts nodes with a market whose owner runs degraded half a second after losing its standby. */
    private void startDegrading(final int count)
    {
        nodes = new TestNodes(count);
        nodes.markets.add(new MarketDefinition(
            BTC, MarketId.of(BTC), TestNodes.ALPHA, TestNodes.BETA, 2, TestNodes.SECOND_NS / 2));
        start();
    }

    private void start()
    {
        nodes.startAll();
        alpha = nodes.node(TestNodes.ALPHA);
        beta = nodes.node(TestNodes.BETA);
    }

    private void cut(final boolean value)
    {
        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, value);
    }

    private void replaceDiskOfAlpha()
    {
        alpha.kill();
        alpha.journal = new MemoryJournal(500);
        cut(false);
        alpha.start();
        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(BTC).state());
    }

    /** The target of the hand-over is still trying to take over, although it no longer may. */
    @Test
    void shouldKeepOwnershipReclaimedAfterInterruptedHandover()
    {
        startDegrading(2);
        alpha.client.command(Command.HANDOVER, MarketId.of(BTC), "beta", false, false);
        nodes.runUntil(() -> OwnerState.FOLLOWING != beta.view(BTC).state());
        cut(true);
        nodes.runUntil(() -> 1 == alpha.view(BTC).w() && OwnerState.LIVE == alpha.view(BTC).state());
        assertEquals("DURABLE W=1", alpha.append(BTC, "a"));
        cut(false);
        final long bothAskNs = nodes.nowNs + 2 * TestCluster.HEARTBEAT_NS;
        nodes.runAloneUntil(alpha, () -> nodes.nowNs >= bothAskNs);
        nodes.pass(10 * TestNodes.SECOND_NS);

        assertEquals(OwnerState.LIVE, alpha.view(BTC).state(), nodes::toString);
        assertEquals(OwnerState.FOLLOWING, beta.view(BTC).state(), nodes::toString);
        assertEquals("DURABLE W=2", alpha.append(BTC, "b"));
        assertEquals(List.of("1:a", "2:b"), beta.frames(BTC));
    }

    /** No node replicates to the old owner, because two other nodes are now the market's replicas. */
    @Test
    void shouldNotLetFormerOwnerOutsideReplicaSetReclaimMarket()
    {
        nodes = new TestNodes(3, BTC);
        start();
        cut(true);
        assertTrue(beta.command(Command.PROMOTE, BTC, TestNodes.BETA).startsWith("DONE"));
        nodes.runUntil(() -> 2 == beta.view(BTC).w() && OwnerState.LIVE == beta.view(BTC).state());
        cut(false);
        nodes.runUntil(() -> OwnerState.FOLLOWING == alpha.view(BTC).state());
        for (int i = 0; i < 500; i++)
        {
            nodes.pass(TestNodes.SECOND_NS / 50);
            assertEquals(OwnerState.FOLLOWING, alpha.view(BTC).state(), nodes::toString);
        }

        assertEquals("DURABLE W=2", beta.append(BTC, "a"));
    }

    /** The configured standby has only the start of the log, and does not know about its replacement. */
    @Test
    void shouldRecoverFromMostCompleteStandbyAfterOwnerDiskIsReplaced()
    {
        startDegrading(3);
        final TestNode gamma = nodes.node(TestNodes.GAMMA);
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        cut(true);
        nodes.runUntil(() -> 1 == alpha.view(BTC).w() && OwnerState.LIVE == alpha.view(BTC).state());
        final String assigned = alpha.command(Command.ASSIGN, BTC, TestNodes.GAMMA);
        assertTrue(assigned.startsWith("DONE W=2"), assigned);
        assertEquals("DURABLE W=2", alpha.append(BTC, "b"));
        replaceDiskOfAlpha();

        assertEquals("DURABLE W=2", alpha.append(BTC, "c"));
        assertEquals(List.of("1:a", "2:b", "3:c"), alpha.frames(BTC));
        assertEquals(List.of("1:a", "2:b", "3:c"), gamma.frames(BTC));
    }

    /**
     * Alpha, the configured owner, has left the market to beta and gamma. It reaches the emptied beta before gamma does, although
     * only gamma can restore the log. After a restart with an empty disk, alpha also considers itself the owner again.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRestoreEmptiedOwnerFromItsStandbyAlthoughAnotherNodeReachesItFirst(final boolean isAlphaEmptied)
    {
        startDegrading(3);
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        assertEquals("DONE W=2 ", alpha.command(Command.HANDOVER, BTC, TestNodes.BETA));
        nodes.pass(TestNodes.SECOND_NS);
        assertEquals("DONE W=2 ", beta.command(Command.ASSIGN, BTC, TestNodes.GAMMA));
        assertEquals("DURABLE W=2", beta.append(BTC, "b"));
        alpha.kill();
        beta.kill();
        alpha.journal = isAlphaEmptied ? new MemoryJournal(500) : alpha.journal;
        beta.journal = new MemoryJournal(600);
        nodes.cut(TestNodes.BETA, TestNodes.GAMMA, true);
        alpha.start();
        beta.start();
        nodes.pass(10 * TestNodes.SECOND_NS);
        assertNotEquals(OwnerState.LIVE, beta.view(BTC).state(), "the market has started again without its frames");
        alpha.kill();
        alpha.start();
        nodes.cut(TestNodes.BETA, TestNodes.GAMMA, false);
        nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state());

        assertEquals("DURABLE W=2", beta.append(BTC, "c"));
        assertEquals(List.of("1:a", "2:b", "3:c"), beta.frames(BTC));
    }

    /**
     * A node with a new, full disk is asked to own the market. It cannot store the entries that the other node sends, and by then
     * knows only the other node's epochs.
     */
    @Test
    void shouldResumeOwnershipOnceReplacedDiskHasSpace()
    {
        startDegrading(2);
        final int count = 200; // More than one batch of the tail.
        for (int i = 0; i < count; i++)
        {
            assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        }

        assertTrue(beta.command(Command.PROMOTE, BTC, TestNodes.BETA).startsWith("DONE W=2"));
        alpha.kill();
        beta.kill();
        beta.journal = new MemoryJournal(500);
        beta.journal.full(true);
        alpha.start();
        beta.start();
        nodes.pass(10 * TestNodes.SECOND_NS);
        beta.journal.full(false);

        nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state());
        assertEquals("DURABLE W=2", beta.append(BTC, "b"));
        assertEquals(count + 1, beta.frames(BTC).size());
    }

    /** Beta is a former standby, and its replacement, gamma, does not respond. */
    private void replaceDiskOfAlphaWhileGammaIsSilent()
    {
        startDegrading(3);
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        cut(true);
        nodes.runUntil(() -> 1 == alpha.view(BTC).w() && OwnerState.LIVE == alpha.view(BTC).state());
        final String assigned = alpha.command(Command.ASSIGN, BTC, TestNodes.GAMMA);
        assertTrue(assigned.startsWith("DONE W=2"), assigned);
        assertEquals("DURABLE W=2", alpha.append(BTC, "b"));
        alpha.kill();
        alpha.journal = new MemoryJournal(500);
        cut(false);
        cutOffGamma(true);
        alpha.start();
        nodes.pass(10 * TestNodes.SECOND_NS);
    }

    private void cutOffGamma(final boolean value)
    {
        nodes.cut(TestNodes.ALPHA, TestNodes.GAMMA, value);
        nodes.cut(TestNodes.BETA, TestNodes.GAMMA, value);
    }

    @Test
    void shouldWaitForTheNodeThatMayHoldMoreWhenTheOwnersDiskWasReplaced()
    {
        replaceDiskOfAlphaWhileGammaIsSilent();
        assertEquals(OwnerState.OPENING_STANDBY, alpha.view(BTC).state(), nodes::toString);
        assertTrue(alpha.view(BTC).problem().contains("node 'gamma' is unresponsive"), nodes::toString);

        cutOffGamma(false);
        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(BTC).state());
        assertEquals("DURABLE W=2", alpha.append(BTC, "c"));
        assertEquals(List.of("1:a", "2:b", "3:c"), alpha.frames(BTC));
    }

    /** Alpha has seen the market's epochs at beta, so two empty journals do not mean that the market is new. */
    @Test
    void shouldKeepWaitingForThatNodeWhenTheFormerStandbysDiskIsReplacedToo()
    {
        replaceDiskOfAlphaWhileGammaIsSilent();
        beta.kill();
        beta.journal = new MemoryJournal(600);
        beta.start();
        nodes.pass(10 * TestNodes.SECOND_NS);
        assertEquals(OwnerState.OPENING_STANDBY, alpha.view(BTC).state(), nodes::toString);
        assertTrue(alpha.view(BTC).problem().contains("node 'gamma' is unresponsive"), nodes::toString);

        cutOffGamma(false);
        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(BTC).state());
        assertEquals("DURABLE W=2", alpha.append(BTC, "c"));
        assertEquals(List.of("1:a", "2:b", "3:c"), alpha.frames(BTC));
    }

    /** Delta was down while the market moved to beta and gamma, and still considers the emptied alpha its owner. */
    @Test
    void shouldNotRestoreEmptiedNodeFromFormerStandbyBesideTheCurrentOwner()
    {
        startDegrading(4);
        final TestNode delta = nodes.node(TestNodes.DELTA);
        assertEquals("DONE W=2 ", alpha.command(Command.ASSIGN, BTC, TestNodes.DELTA));
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        delta.kill();
        nodes.runUntil(() -> 1 == alpha.view(BTC).w() && OwnerState.LIVE == alpha.view(BTC).state());
        assertEquals("DONE W=2 ", alpha.command(Command.ASSIGN, BTC, TestNodes.BETA));
        assertEquals("DONE W=2 ", alpha.command(Command.HANDOVER, BTC, TestNodes.BETA));
        nodes.pass(TestNodes.SECOND_NS);
        assertEquals("DONE W=2 ", beta.command(Command.ASSIGN, BTC, TestNodes.GAMMA));
        alpha.kill();
        alpha.journal = new MemoryJournal(500);
        alpha.start();
        nodes.pass(10 * TestNodes.SECOND_NS);
        delta.start();
        nodes.pass(20 * TestNodes.SECOND_NS);

        assertEquals(OwnerState.FOLLOWING, alpha.view(BTC).state(), nodes::toString);
        assertEquals("DURABLE W=2", beta.append(BTC, "b"));
    }

    @Test
    void shouldContinueWithSurvivingDataAfterForcedPromotion()
    {
        replaceDiskOfAlphaWhileGammaIsSilent();
        final String promoted = beta.command(Command.PROMOTE, BTC, "beta", true, false);
        assertTrue(promoted.startsWith("DONE W=1"), promoted);
        nodes.runUntil(() -> 2 == beta.view(BTC).w() && OwnerState.LIVE == beta.view(BTC).state());

        assertEquals("DURABLE W=2", beta.append(BTC, "c"));
        assertEquals(List.of("1:a", "2:c"), alpha.frames(BTC));

        // Alpha no longer waits for gamma, so it can hand the market over like any owner.
        assertEquals("DONE W=2 ", beta.command(Command.HANDOVER, BTC, TestNodes.ALPHA));
        nodes.pass(TestNodes.SECOND_NS);
        assertEquals("DONE W=2 ", alpha.command(Command.HANDOVER, BTC, TestNodes.BETA));
    }

    /** The former standby has an uncommitted frame at a position that another entry has since taken. */
    @Test
    void shouldNotRecoverFromFormerStandbyAfterOwnerDiskIsReplaced()
    {
        startDegrading(3);
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        alpha.journal.full(true);
        assertEquals("UNKNOWN JOURNAL_UNAVAILABLE", alpha.append(BTC, "dead"));
        cut(true);
        alpha.journal.full(false);
        nodes.runUntil(() -> 1 == alpha.view(BTC).w() && OwnerState.LIVE == alpha.view(BTC).state());
        final String assigned = alpha.command(Command.ASSIGN, BTC, TestNodes.GAMMA);
        assertTrue(assigned.startsWith("DONE W=2"), assigned);
        assertEquals("DURABLE W=2", alpha.append(BTC, "b"));
        assertEquals(List.of("1:a", "2:dead"), beta.frames(BTC));
        replaceDiskOfAlpha();

        assertEquals("DURABLE W=2", alpha.append(BTC, "c"));
        assertEquals(List.of("1:a", "2:b", "3:c"), alpha.frames(BTC));
    }

    /**
     * Alpha was down while beta owned the market with gamma as standby. Then beta, the only replica that alpha knows, loses its
     * disk.
     */
    @Test
    void shouldNotRecreateMarketOnEmptyDisksWhileThirdNodeHasIt()
    {
        nodes = new TestNodes(3);
        nodes.markets.add(new MarketDefinition(BTC, MarketId.of(BTC), TestNodes.ALPHA, TestNodes.BETA, 2, 0));
        start();
        final TestNode gamma = nodes.node(TestNodes.GAMMA);
        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(BTC).state());
        alpha.kill();
        beta.client.command(Command.PROMOTE, MarketId.of(BTC), "beta", false, false);
        nodes.runUntil(() -> 2 == beta.view(BTC).w() && OwnerState.LIVE == beta.view(BTC).state());
        assertEquals("DURABLE W=2", beta.append(BTC, "a"));
        beta.kill();
        gamma.kill();
        beta.journal = new MemoryJournal(500);
        alpha.start();
        beta.start();
        gamma.start();
        nodes.pass(10 * TestNodes.SECOND_NS);

        assertEquals(OwnerState.FOLLOWING, alpha.view(BTC).state(), nodes::toString);
        assertEquals("DURABLE W=2", beta.append(BTC, "b"));
        assertEquals(List.of("1:a", "2:b"), gamma.frames(BTC));
    }
}
