package io.belay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;

import io.belay.replication.log.OwnerState;
import io.belay.sbe.wal.MarketOpenDecoder;
import io.belay.sbe.wal.MatchDecoder;
import io.belay.sbe.wal.MessageHeaderDecoder;
import io.belay.sbe.wal.ReplicaStateDecoder;
import io.belay.sbe.wal.StateReason;
import io.belay.wire.Entry;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** How an owner handles a standby that dies, restarts or sends stale messages. */
class StandbyLossTest
{
    @Test
    void shouldDetectStandbyRestartWithoutTimeout()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.killBeta();
        cluster.startBeta();
        cluster.nowNs += TestCluster.HEARTBEAT_NS;
        cluster.owner.doWork();
        cluster.beta.doWork();
        cluster.lastBetaAcks().dropAllButHeartbeats(); // The new process's response about the session is lost.
        assertTrue(cluster.lastBetaAcks().waiting() > 0, "no heartbeat was answered");
        cluster.owner.doWork();

        assertEquals(OwnerState.REPAIRING, cluster.view.state());
        assertEquals("standby beta has restarted", cluster.view.problem());
    }

    @Test
    void shouldIgnoreHeartbeatAddressedToEarlierOwnerInstance()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.nowNs += TestCluster.HEARTBEAT_NS;
        cluster.owner.doWork();
        cluster.beta.doWork();
        cluster.lastBetaAcks().dropAllButHeartbeats();
        final List<byte[]> late = cluster.lastBetaAcks().takeAll();
        assertEquals(1, late.size());

        cluster.killBeta();
        cluster.killAlpha();
        cluster.startAlpha();
        final Pipe.Receiver receiver = cluster.wal.listen(null);
        cluster.run(10);
        final int opens = receiver.waiting(MarketOpenDecoder.TEMPLATE_ID);
        late.forEach(cluster.lastBetaAcks()::inject);
        cluster.run(10);

        assertEquals(opens, receiver.waiting(MarketOpenDecoder.TEMPLATE_ID), "a dead standby is opened");
    }

    @Test
    void shouldCountReplicaStateAsHeartbeatWhileHeartbeatsAreQueued()
    {
        final TestCluster cluster = new TestCluster(2);
        cluster.startAlpha();
        cluster.startBeta();
        openStandby(cluster);

        cluster.nowNs += TestCluster.REPLICA_TIMEOUT_NS + 1;
        cluster.beta.doWork();
        cluster.lastBetaAcks().dropHeartbeats();
        cluster.owner.doWork();

        assertEquals(List.of(), cluster.errors);
    }

    /** As on a machine that is overloaded while the node starts. */
    @Test
    void shouldOpenAThousandMarketsThoughEachDutyCycleTakesAsLongAsTwoHeartbeats()
    {
        final TestNodes nodes = new TestNodes(2, IntStream.range(0, 1000).mapToObj((i) -> "M" + i).toArray(String[]::new));
        final TestNode alpha = nodes.node(TestNodes.ALPHA);
        nodes.nodes.forEach(TestNode::start);
        for (int cycle = 0; cycle < 50; cycle++)
        {
            nodes.nowNs += 2 * TestCluster.HEARTBEAT_NS;
            nodes.step();
        }

        assertEquals(List.of(), alpha.errors);
        assertEquals(1000, nodes.markets.stream().filter((each) -> OwnerState.LIVE == alpha.view(each.name()).state()).count());
    }

    @Test
    void shouldIgnoreReplicaStateOfEarlierSession()
    {
        final TestCluster cluster = new TestCluster(2);
        cluster.startAlpha();
        cluster.startBeta();
        final byte[] late = firstReplicaState(cluster);
        cluster.connect();
        cluster.runUntilLive();
        cluster.append("a");
        cluster.run(10);
        cluster.killBeta();
        cluster.pass(2 * TestCluster.REPLICA_TIMEOUT_NS);
        cluster.startBeta();
        openStandby(cluster);
        cluster.lastBetaAcks().inject(late); // At that time the standby's journal was empty.
        cluster.owner.doWork();

        assertEquals(0, cluster.betaWal.waiting(MatchDecoder.TEMPLATE_ID), "matched at what it once held");
        cluster.runUntilLive();
        assertEquals(List.of("1:a"), TestCluster.frames(cluster.betaJournal));
    }

    @Test
    void shouldNeitherMatchNorSendWhenStandbyIsLostBeforeCatchUp()
    {
        final TestCluster cluster = TestCluster.live();
        cluster.append("a");
        cluster.owner.doWork();
        cluster.alpha.doWork();
        cluster.killBeta();
        cluster.pass(2 * TestCluster.REPLICA_TIMEOUT_NS);
        cluster.startBeta();
        openStandby(cluster);
        cluster.beta.doWork();
        cluster.wal.block(true);
        cluster.run(5); // What the standby lacks cannot be sent …
        cluster.killBeta();
        cluster.pass(2 * TestCluster.REPLICA_TIMEOUT_NS); // … until the standby times out.
        final Pipe.Receiver receiver = cluster.wal.listen(null);
        cluster.wal.block(false);
        cluster.run(10);

        assertEquals(OwnerState.REPAIRING, cluster.view.state());
        assertEquals(0, receiver.waiting(MatchDecoder.TEMPLATE_ID), "a session that is over was matched");
        assertEquals(0, receiver.waiting(Entry.WAL_FRAME));
    }

    /** Returns a copy of the standby's response to the first MarketOpen. The owner still receives it. */
    private static byte[] firstReplicaState(final TestCluster cluster)
    {
        openStandby(cluster);
        cluster.lastBetaAcks().takeAll();
        cluster.beta.doWork();
        final List<byte[]> messages = cluster.lastBetaAcks().takeAll();
        messages.forEach(cluster.lastBetaAcks()::inject);

        return messages.stream().filter(StandbyLossTest::isAnswer).findFirst().orElseThrow();
    }

    private static boolean isAnswer(final byte[] message)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(message);

        return ReplicaStateDecoder.TEMPLATE_ID == Entry.templateId(buffer, 0) && StateReason.ANSWER ==
            new ReplicaStateDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder()).reason();
    }

    /** Runs until a MarketOpen is queued for the standby. */
    private static void openStandby(final TestCluster cluster)
    {
        for (int i = 0; i < 100; i++)
        {
            cluster.nowNs += TestCluster.HEARTBEAT_NS / 4;
            cluster.owner.doWork();
            cluster.alpha.doWork();
            if (OwnerState.OPENING_OWN != cluster.view.state() &&
                cluster.betaWal.waiting(MarketOpenDecoder.TEMPLATE_ID) > 0)
            {
                return;
            }

            cluster.beta.doWork();
        }

        throw new AssertionError("the standby is not opened: " + cluster.view.problem());
    }

    /** Another node may have taken over. A reader coming from that node would then be told that its log has diverged. */
    @Test
    void shouldNotPublishCommitPositionWhileTermStarts()
    {
        final TestCluster cluster = TestCluster.live(new TestCluster(2, TestCluster.RETRY_NS));
        cluster.append("a");
        cluster.run(20);
        assertTrue(cluster.alphaSharedState.watermarks().committedPosition() > 0);

        cluster.killBeta();
        for (int i = 0; i < 10_000 && OwnerState.OPENING_OWN != cluster.view.state(); i++)
        {
            cluster.nowNs += TestCluster.HEARTBEAT_NS / 4;
            cluster.owner.doWork();
        }

        assertEquals(OwnerState.OPENING_OWN, cluster.view.state());
        assertEquals(0, cluster.alphaSharedState.watermarks().committedPosition());

        cluster.runUntilLive();
        cluster.run(10);
        assertTrue(cluster.alphaSharedState.watermarks().committedPosition() > 0);
    }
}
