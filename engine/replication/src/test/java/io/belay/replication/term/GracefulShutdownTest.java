package io.belay.replication.term;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.belay.replication.MarketDefinition;
import io.belay.replication.Pipe;
import io.belay.replication.TestCluster;
import io.belay.replication.TestNode;
import io.belay.replication.TestNodes;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.Command;
import io.belay.sbe.wal.HandoverAnswerEncoder;
import io.belay.sbe.wal.HandoverCode;
import io.belay.sbe.wal.MessageHeaderDecoder;
import io.belay.sbe.wal.MessageHeaderEncoder;
import io.belay.sbe.wal.PassDecoder;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node shuts down gracefully, and the other node takes over before it exits. */
class GracefulShutdownTest
{
    private static final String BTC = "BTC-USD";
    private static final long AFTER_NS = 500_000_000L;
    private static final long NOTICE_TIMEOUT_NS = 500_000_000L;
    private static final long HOUR_NS = 3600 * TestNodes.SECOND_NS;

    private TestNodes nodes = new TestNodes(2);
    private TestNode alpha = nodes.node(TestNodes.ALPHA);
    private TestNode beta = nodes.node(TestNodes.BETA);

    private void reset(final int count)
    {
        nodes = new TestNodes(count);
        alpha = nodes.node(TestNodes.ALPHA);
        beta = nodes.node(TestNodes.BETA);
    }

    private void live(final long degradeAfterNs, final long failoverAfterNs)
    {
        nodes.markets.add(new MarketDefinition(
            BTC, MarketId.of(BTC), TestNodes.ALPHA, TestNodes.BETA, 2, degradeAfterNs, failoverAfterNs, 0));
        nodes.startAll();
        assertEquals("DURABLE W=2", alpha.append(BTC, "a"));
        nodes.pass(TestNodes.SECOND_NS);
    }

    /** Shuts down a node, and returns how long that took. */
    private long shutDown(final TestNode node)
    {
        final long startNs = nodes.nowNs;
        node.beginShutdown();
        nodes.runUntil(node::isShutdownComplete);
        node.kill();

        return nodes.nowNs - startNs;
    }

    private void awaitPair(final TestNode owner)
    {
        nodes.runUntil(() -> isPairOwnedBy(owner));
    }

    private static boolean isPairOwnedBy(final TestNode owner)
    {
        return OwnerState.LIVE == owner.view(BTC).state() && 2 == owner.view(BTC).w();
    }

    /** Runs duty cycles, one per millisecond. */
    private void advance(final int steps)
    {
        for (int i = 0; i < steps; i++)
        {
            nodes.nowNs += 1_000_000;
            nodes.step();
        }
    }

    @Test
    void shouldStopImmediatelyWhenMarketRequiresBothReplicas()
    {
        live(0, 0);

        assertTrue(shutDown(alpha) < TestCluster.HEARTBEAT_NS);
        assertEquals(OwnerState.FOLLOWING, beta.view(BTC).state());
    }

    @Test
    void shouldStopImmediatelyWhenPeerIsDown()
    {
        live(0, AFTER_NS);
        beta.kill();
        nodes.pass(2 * TestCluster.REPLICA_TIMEOUT_NS);

        assertTrue(shutDown(alpha) < TestCluster.HEARTBEAT_NS);
    }

    /** An earlier release treats market id 0 as an unknown market. */
    @Test
    void shouldNotWaitForANodeOfAnEarlierVersion()
    {
        live(0, AFTER_NS);
        beta.kill();
        final Pipe.Receiver receiver = alpha.peerStreamTo(TestNodes.BETA).listen(null);
        alpha.beginShutdown();
        nodes.step();
        final byte[] word = receiver.takeAll().stream()
            .filter((message) -> PassDecoder.TEMPLATE_ID == Entry.templateId(new UnsafeBuffer(message), 0)).findFirst()
            .orElseThrow();
        assertTrue(!alpha.isShutdownComplete());

        final UnsafeBuffer answer = new UnsafeBuffer(new byte[64]);
        final HandoverAnswerEncoder encoder = new HandoverAnswerEncoder();
        encoder.wrapAndApplyHeader(answer, 0, new MessageHeaderEncoder())
            .code(HandoverCode.UNKNOWN_MARKET)
            .handover(new PassDecoder().wrapAndApplyHeader(new UnsafeBuffer(word), 0, new MessageHeaderDecoder()).handover())
            .marketId(0).epoch(0).fromNodeId(TestNodes.BETA).toNodeId(TestNodes.ALPHA);
        beta.peerStreamTo(TestNodes.ALPHA).offer(answer, 0, encoder.limit());
        nodes.step();
        nodes.step();

        assertTrue(alpha.isShutdownComplete());
    }

    /** Each node asks the other to take over, and both exit. */
    @Test
    void shouldStopImmediatelyWhenBothNodesShutDown()
    {
        live(0, AFTER_NS);
        alpha.beginShutdown();
        beta.beginShutdown();
        final long startNs = nodes.nowNs;
        nodes.runUntil(() -> alpha.isShutdownComplete() && beta.isShutdownComplete());
        assertTrue(nodes.nowNs - startNs < TestCluster.HEARTBEAT_NS);
        alpha.kill();
        beta.kill();

        beta.start();
        alpha.start();
        awaitPair(alpha);
        assertEquals("DURABLE W=2", alpha.append(BTC, "b"));
    }

    /** The standby may run degraded, or the owner may, or that is up to coordinators, which are unreachable. */
    @ParameterizedTest
    @CsvSource({"0, 500", "1500, 0", "500, 500"})
    void shouldOnlyPauseAppendsAndRestorePlacementAfterRestart(final long degradeAfterMs, final long failoverAfterMs)
    {
        live(degradeAfterMs * 1_000_000, failoverAfterMs * 1_000_000);
        for (int i = 0; i < 3; i++)
        {
            assertTrue(shutDown(beta) < AFTER_NS);
            assertEquals("DURABLE W=1", alpha.append(BTC, "b"));
            beta.start();
            awaitPair(alpha);
            assertTrue(shutDown(alpha) < AFTER_NS);
            assertEquals("DURABLE W=1", beta.append(BTC, "c"));
            alpha.start();
            awaitPair(beta);
            assertEquals("DURABLE W=2", beta.append(BTC, "d"));
            awaitPair(alpha);
        }

        assertEquals("DURABLE W=2", alpha.append(BTC, "e"));
        assertEquals(List.of("1:a", "2:b", "3:c", "4:d", "5:b", "6:c", "7:d", "8:b", "9:c", "10:d", "11:e"), alpha.frames(BTC));
        assertEquals(alpha.frames(BTC), beta.frames(BTC));
    }

    /** An operator's decision overrides failback. */
    @Test
    void shouldNotFailBackMarketThatOperatorMoved()
    {
        live(0, AFTER_NS);
        shutDown(alpha);
        alpha.start();
        awaitPair(beta);
        assertEquals("DONE W=2 ", beta.command(Command.HANDOVER, BTC, TestNodes.ALPHA));
        awaitPair(alpha);
        nodes.step();
        assertEquals("DONE W=2 ", alpha.command(Command.HANDOVER, BTC, TestNodes.BETA));
        nodes.pass(10 * TestNodes.SECOND_NS);

        assertEquals("DURABLE W=2", beta.append(BTC, "b"));
    }

    /** With thousands of markets, the first are healthy before the last have failed back. */
    @Test
    void shouldFailBackEvenIfPeerRestartsFirst()
    {
        live(0, AFTER_NS);
        shutDown(alpha);
        alpha.start();
        awaitPair(beta);
        shutDown(beta);
        beta.start();
        awaitPair(alpha);
        nodes.pass(10 * TestNodes.SECOND_NS);

        assertEquals("DURABLE W=2", alpha.append(BTC, "b"));
    }

    /** That counts as a crash, after which there is no failback. */
    @Test
    void shouldNotFailBackMarketThatWasNotHandedOver()
    {
        live(0, AFTER_NS);
        alpha.beginShutdown();
        alpha.step();
        beta.step();
        alpha.kill();
        nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state());
        alpha.start();
        awaitPair(beta);
        nodes.pass(10 * TestNodes.SECOND_NS);

        assertEquals("DURABLE W=2", beta.append(BTC, "b"));
    }

    /** The node's coordinator may take seconds to stop. */
    @Test
    void shouldExcludeStoppingNodeFromQuorum()
    {
        live(0, AFTER_NS);
        alpha.beginShutdown();
        nodes.runUntil(alpha::isShutdownComplete);
        nodes.pass(5 * TestNodes.SECOND_NS);

        assertEquals("DURABLE W=1", beta.append(BTC, "b"));
    }

    /** The released node still considers itself the standby. */
    @Test
    void shouldNotWaitForANodeThatWasReleased()
    {
        reset(3);
        live(0, AFTER_NS);
        assertEquals("DONE W=2 ", alpha.command(Command.ASSIGN, BTC, TestNodes.GAMMA));

        assertTrue(shutDown(alpha) < AFTER_NS);
        assertEquals("DURABLE W=1", nodes.node(TestNodes.GAMMA).append(BTC, "b"));
    }

    @Test
    void shouldHandOverThousandsOfMarketsInBatches()
    {
        for (int i = 0; i < 300; i++)
        {
            nodes.markets.add(new MarketDefinition(
                "M" + i, MarketId.of("M" + i), TestNodes.ALPHA, TestNodes.BETA, 2, 0, AFTER_NS, 0));
        }

        live(0, AFTER_NS);
        shutDown(alpha);

        nodes.markets.forEach((market) -> assertEquals("DURABLE W=1", beta.append(market.name(), "b")));
    }

    /** A busy machine or a garbage collection must not turn a planned stop into a crash, which would wait for the timeout. */
    @ParameterizedTest(name = "the owner stops: {0}, the stopping node is paused: {1}, for {2} ms")
    @CsvSource({
        "true, true, 150", "true, true, 700", "true, false, 150", "true, false, 700",
        "false, true, 150", "false, true, 700", "false, false, 150", "false, false, 700"})
    void shouldContinueWithoutStoppingNodeDespitePauseAtEachStep(
        final boolean isOwnerStopping, final boolean isStoppingNodePaused, final long pauseMs)
    {
        for (int steps = 0; steps < 20; steps++)
        {
            assertStopSurvivesPause(0, HOUR_NS, isOwnerStopping, isStoppingNodePaused, steps, pauseMs);
            assertStopSurvivesPause(HOUR_NS, 0, isOwnerStopping, isStoppingNodePaused, steps, pauseMs);
        }
    }

    private void assertStopSurvivesPause(
        final long degradeAfterNs,
        final long failoverAfterNs,
        final boolean isOwnerStopping,
        final boolean isStoppingNodePaused,
        final int steps,
        final long pauseMs)
    {
        reset(2);
        live(degradeAfterNs, failoverAfterNs);
        final TestNode stopping = isOwnerStopping ? alpha : beta;
        final TestNode remaining = isOwnerStopping ? beta : alpha;
        stopping.beginShutdown();
        advance(steps);
        final long pauseEndNs = nodes.nowNs + pauseMs * 1_000_000;
        nodes.runAloneUntil(isStoppingNodePaused ? remaining : stopping, () -> nodes.nowNs >= pauseEndNs);
        final long shutdownNs = shutDown(stopping);
        nodes.pass(TestCluster.HEARTBEAT_NS);

        final String context = "after " + steps + " steps, with a failover after " + failoverAfterNs + " ns: " + nodes;
        assertEquals(OwnerState.LIVE, remaining.view(BTC).state(), context);
        assertEquals("DURABLE W=1", remaining.append(BTC, "b"), context);
        assertTrue(shutdownNs < 3 * TestCluster.HEARTBEAT_NS, context);
        stopping.start();
        nodes.pass(10 * TestNodes.SECOND_NS);
        assertTrue(isPairOwnedBy(alpha), context + nodes);
    }

    /** The standby waits for the owner's response, but that must neither prevent nor restart the failover timeout. */
    @ParameterizedTest
    @CsvSource({"300, 50", "500, 10", "30000, 100"})
    void shouldFailOverOnTimeAfterKillAtEachShutdownStep(final long failoverAfterMs, final int delayIncrementMs)
    {
        for (int delayMs = 0; delayMs < 100; delayMs += delayIncrementMs) // Varies the time since the last heartbeat.
        {
            for (int steps = 0; steps < 10; steps++)
            {
                reset(2);
                live(0, failoverAfterMs * 1_000_000);
                advance(delayMs);
                alpha.beginShutdown();
                advance(steps);
                alpha.kill();
                // A standby that has begun its term abandons it only when the notices have expired.
                final long abandonNs = OwnerState.FOLLOWING == beta.view(BTC).state() ? 0 : NOTICE_TIMEOUT_NS;
                nodes.pass(Math.max(failoverAfterMs * 1_000_000, abandonNs) + 3 * TestCluster.HEARTBEAT_NS / 2);

                assertEquals(OwnerState.LIVE, beta.view(BTC).state(), "after " + delayMs + " ms and " + steps + " steps");
            }
        }
    }

    /** Such an owner sends its notices, but responds to no request. */
    @Test
    void shouldFailOverOnTimeFromStoppingOwnerWhoseDiskHasStalled()
    {
        live(0, AFTER_NS);
        alpha.isDiskBusy = true;
        nodes.pass(TestCluster.DISK_TIMEOUT_NS + TestCluster.HEARTBEAT_NS);
        assertEquals(OwnerState.FOLLOWING, beta.view(BTC).state());
        alpha.beginShutdown();
        nodes.pass(AFTER_NS + TestCluster.HEARTBEAT_NS);

        assertEquals(OwnerState.LIVE, beta.view(BTC).state());
    }

    /** The standby still waits for the owner that it has asked for the market, and no failover is due. */
    @Test
    void shouldRecoverIfOwnerRestartsAfterKillAtEachShutdownStep()
    {
        for (int steps = 0; steps < 20; steps++)
        {
            reset(2);
            live(0, HOUR_NS);
            alpha.beginShutdown();
            advance(steps);
            alpha.kill();
            nodes.pass(TestNodes.SECOND_NS);
            alpha.start();
            final long startNs = nodes.nowNs;
            nodes.runUntil(() -> isPairOwnedBy(alpha) || isPairOwnedBy(beta));

            assertTrue(nodes.nowNs - startNs < TestNodes.SECOND_NS, "after " + steps + " steps: " + (nodes.nowNs - startNs));
            assertEquals("DURABLE W=2", (isPairOwnedBy(alpha) ? alpha : beta).append(BTC, "b"));
        }
    }

    /** After a kill at any step of the shutdown, the other node takes over as after a crash, and the pair recovers. */
    @Test
    void shouldSurviveKillAtEachShutdownStep()
    {
        for (int steps = 0; steps < 20; steps++)
        {
            reset(2);
            live(0, AFTER_NS);
            alpha.beginShutdown();
            advance(steps);
            alpha.kill();
            final long killedNs = nodes.nowNs;
            nodes.runUntil(() -> OwnerState.LIVE == beta.view(BTC).state());
            assertTrue(nodes.nowNs - killedNs < 3 * AFTER_NS, "after " + steps + " steps");
            assertEquals("DURABLE W=1", beta.append(BTC, "b"));
            alpha.start();
            awaitPair(beta);
            assertEquals(List.of("1:a", "2:b"), alpha.frames(BTC));
        }
    }
}
