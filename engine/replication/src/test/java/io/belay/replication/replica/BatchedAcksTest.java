package io.belay.replication.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import io.belay.journal.MarketHistory;
import io.belay.replication.Pipe;
import io.belay.replication.TestNode;
import io.belay.replication.TestNodes;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.wal.WalFrameAckDecoder;
import org.junit.jupiter.api.Test;

/** After one fsync, the acks of many markets share a message, if the owner supports that. */
class BatchedAcksTest
{
    private static final long OWNER = 7001;
    private static final long NEXT_OWNER = 7002;

    private final SharedMarketStates sharedStates = new SharedMarketStates();
    private final Pipe stream = new Pipe();
    private final Pipe.Receiver receiver = stream.listen(null);
    private final List<ReplicaMarket> unsent = new ArrayList<>();
    private final AckPublisher acks = new AckPublisher(TestNodes.BETA, 8001);

    BatchedAcksTest()
    {
        acks.add(TestNodes.ALPHA, stream);
    }

    @Test
    void shouldSendAcksSinglyUnlessOwnerSupportsBatches()
    {
        assertTrue(ackAll(OWNER, 3));
        assertEquals(List.of(1, 1, 1), acksPerMessage());
    }

    @Test
    void shouldSendAcksSinglyAfterOwnerIsDowngraded()
    {
        acks.enableAckBatching(TestNodes.ALPHA, OWNER);
        assertTrue(ackAll(NEXT_OWNER, 2));
        assertEquals(List.of(1, 1), acksPerMessage());
    }

    @Test
    void shouldBatchAcksOfOneFsyncUpToMessageLimit()
    {
        acks.enableAckBatching(TestNodes.ALPHA, OWNER);
        assertTrue(ackAll(OWNER, 150));
        assertEquals(List.of(64, 64, 22), acksPerMessage());
    }

    @Test
    void shouldKeepAcksPendingUnderBackPressure()
    {
        acks.enableAckBatching(TestNodes.ALPHA, OWNER);
        stream.block(true);
        assertTrue(ackAll(OWNER, 64));
        assertEquals(64, unsent.size());
        assertFalse(ackAll(OWNER, 65));

        stream.block(false);
        unsent.clear();
        assertTrue(ackAll(OWNER, 1));
        assertEquals(List.of(1), acksPerMessage(), "a retained ack would belong to an earlier session");
        assertEquals(List.of(), unsent);
    }

    @Test
    void shouldBatchAcksOnceOwnerHeartbeatArrives()
    {
        final TestNodes nodes = TestNodes.live(2, "BTC-USD", "ETH-USD", "XRP-USD");
        nodes.pass(TestNodes.SECOND_NS / 2);
        final TestNode alpha = nodes.node(TestNodes.ALPHA);
        final Pipe.Receiver standby = nodes.node(TestNodes.BETA).acksTo(TestNodes.ALPHA).listen(null);
        final List<Long> sequences = new ArrayList<>();
        nodes.markets.forEach((market) -> sequences.add(alpha.client.append(market.name(), "a")));
        nodes.runUntil(() -> alpha.client.outcomes.keySet().containsAll(sequences));

        assertEquals(1, standby.waiting(WalFrameAckDecoder.TEMPLATE_ID));
    }

    private boolean ackAll(final long ownerInstance, final int count)
    {
        boolean isTaken = true;
        for (int i = 1; i <= count; i++)
        {
            final ReplicaMarket market =
                new ReplicaMarket(i, "M" + i, new MarketHistory(i), sharedStates.get(i), TestNodes.ALPHA);
            market.fenceInstance = ownerInstance;
            isTaken &= acks.ack(market, 202);
        }

        acks.endOfAcks(unsent::add);

        return isTaken;
    }

    /** How many acks were in each message. */
    private List<Integer> acksPerMessage()
    {
        return receiver.takeAll().stream().map((message) -> message.length / AckPublisher.ACK_LENGTH).toList();
    }
}
