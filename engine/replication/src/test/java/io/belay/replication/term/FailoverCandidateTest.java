package io.belay.replication.term;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.belay.journal.MemoryJournal;
import io.belay.replication.MarketDefinition;
import io.belay.replication.TestCluster;
import io.belay.replication.TestNode;
import io.belay.replication.TestNodes;
import io.belay.replication.log.OwnerState;
import io.belay.wire.MarketId;
import org.junit.jupiter.api.Test;

/** A standby takes over automatically when its owner stops responding. */
class FailoverCandidateTest
{
    private static final String BTC = "BTC-USD";
    private static final long AFTER_NS = 500_000_000L;

    private final TestNodes nodes = new TestNodes(2);
    private final TestNode alpha = nodes.node(TestNodes.ALPHA);
    private final TestNode beta = nodes.node(TestNodes.BETA);

    private void live(final long degradeAfterNs, final long failoverAfterNs)
    {
        nodes.markets.add(new MarketDefinition(
            BTC, MarketId.of(BTC), TestNodes.ALPHA, TestNodes.BETA, 2, degradeAfterNs, failoverAfterNs, 0));
        nodes.startAll();
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
    }

    private OwnerState afterAMinuteWithoutAlpha()
    {
        alpha.kill();
        nodes.pass(60 * TestNodes.SECOND_NS);

        return beta.view(BTC).state();
    }

    @Test
    void shouldNotFailOverAutomaticallyUnlessConfigured()
    {
        live(0, 0);

        assertEquals(OwnerState.FOLLOWING, afterAMinuteWithoutAlpha());
    }

    @Test
    void shouldNotTakeOverFromOwnerThatMayRunDegraded()
    {
        live(TestNodes.SECOND_NS, 0);

        assertEquals(OwnerState.FOLLOWING, afterAMinuteWithoutAlpha());
    }

    /** What was acknowledged is on the dead owner's disk only. */
    @Test
    void shouldNotTakeOverWithReplacedDisk()
    {
        live(0, AFTER_NS);
        beta.kill();
        beta.journal = new MemoryJournal(500);
        alpha.kill();
        beta.start();
        nodes.pass(60 * TestNodes.SECOND_NS);

        assertEquals("REFUSED", beta.append(BTC, "b").substring(0, 7));
    }

    @Test
    void shouldNotDeclareOwnerDeadAfterOwnProcessPause()
    {
        live(0, AFTER_NS);
        nodes.runAloneUntil(alpha, () -> OwnerState.REPAIRING == alpha.view(BTC).state());
        nodes.nowNs += 10 * TestNodes.SECOND_NS;
        nodes.pass(TestNodes.SECOND_NS);

        assertEquals("DURABLE W=2", alpha.append(BTC, "b"));
        assertEquals(List.of(), beta.errors);
    }

    /** The owner's heartbeats arrive through the local journal agent. */
    @Test
    void shouldNotDeclareResponsiveOwnerDeadWhileLocalJournalWaitsForDisk()
    {
        live(0, AFTER_NS);
        beta.isDiskBusy = true;
        nodes.pass(10 * AFTER_NS);
        assertEquals(OwnerState.FOLLOWING, beta.view(BTC).state());

        beta.isDiskBusy = false;
        nodes.runUntil(() -> OwnerState.LIVE == alpha.view(BTC).state());
        assertEquals("DURABLE W=2", alpha.append(BTC, "b"));
    }

    @Test
    void shouldRunDegradedAfterOwnerTimeoutAndReturnToW2WhenItRejoins()
    {
        live(0, AFTER_NS);
        alpha.kill();
        final long killedNs = nodes.nowNs;
        nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state());
        final long tookNs = nodes.nowNs - killedNs;
        assertTrue(tookNs >= AFTER_NS - TestCluster.HEARTBEAT_NS && tookNs < AFTER_NS + 3 * TestCluster.HEARTBEAT_NS,
            () -> tookNs + " ns");
        assertEquals("DURABLE W=1", beta.append(BTC, "b"));

        alpha.start();
        nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state() && 2 == beta.view(BTC).w());
        assertEquals("DURABLE W=2", beta.append(BTC, "c"));
        assertEquals(List.of("1:a", "2:b", "3:c"), alpha.frames(BTC));
    }

    /** The restarted node becomes the failover candidate. */
    @Test
    void shouldFailOverRepeatedlyAsNodesDie()
    {
        live(0, AFTER_NS);
        TestNode owner = alpha;
        TestNode heir = beta;
        for (int i = 0; i < 4; i++)
        {
            final TestNode next = heir;
            owner.kill();
            nodes.runUntil(() -> OwnerState.LIVE == next.view(BTC).state());
            owner.start();
            nodes.runUntil(() -> OwnerState.LIVE == next.view(BTC).state() && 2 == next.view(BTC).w());
            assertEquals("DURABLE W=2", next.append(BTC, "x" + i));
            heir = owner;
            owner = next;
        }

        assertEquals(List.of("1:a", "2:x0", "3:x1", "4:x2", "5:x3"), heir.frames(BTC));
    }

    /** Both nodes are alive, but partitioned. */
    @Test
    void shouldNotLetTwoOwnersAcknowledge()
    {
        live(0, AFTER_NS);
        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, true);
        nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state());
        assertEquals("DURABLE W=1", beta.append(BTC, "b"));
        nodes.runUntil(() -> OwnerState.REPAIRING == alpha.view(BTC).state());
        assertEquals("REFUSED NO_QUORUM", alpha.append(BTC, "c"));

        nodes.cut(TestNodes.ALPHA, TestNodes.BETA, false);
        nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state() && 2 == beta.view(BTC).w());
        assertEquals(List.of("1:a", "2:b"), alpha.frames(BTC));
    }
}
