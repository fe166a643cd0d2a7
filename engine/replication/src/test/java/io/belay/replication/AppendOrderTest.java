package io.belay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;

import io.belay.sbe.client.AppendEncoder;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A client retries a refused append. No later append of that client may be accepted before it. */
class AppendOrderTest
{
    private final TestCluster cluster = TestCluster.live();

    @BeforeEach
    void refuseOne()
    {
        cluster.refusalsSeen = 0;
        cluster.killBeta();
        cluster.pass(2 * TestCluster.REPLICA_TIMEOUT_NS);
        cluster.append("a");
        cluster.run(10);
        assertEquals(List.of("1 REFUSED NO_QUORUM"), cluster.outcomes);
        cluster.startBeta();
        cluster.runUntilLive();
    }

    @Test
    void shouldRefuseAppendSentBeforeClientSawRefusal()
    {
        cluster.append("b");
        cluster.append("c");
        cluster.run(10);
        cluster.refusalsSeen = 3;
        cluster.retry(1, "a");
        cluster.retry(2, "b");
        cluster.run(10);

        assertEquals(
            List.of("1 REFUSED NO_QUORUM", "2 REFUSED OUT_OF_TURN", "3 REFUSED OUT_OF_TURN", "1 DURABLE", "2 DURABLE"),
            cluster.outcomes);
        assertEquals(List.of("1:a", "2:b"), TestCluster.frames(cluster.alphaJournal));
    }

    /**
     * The append was delayed in the stream to a node that was temporarily not the owner, and the client has continued without it.
     */
    @Test
    void shouldRefuseAppendThatArrivesAfterLaterOne()
    {
        cluster.refusalsSeen = 1;
        cluster.append("b");
        cluster.append("c");
        cluster.run(10);
        cluster.appendAs(1, "a");
        cluster.retry(1, "a");
        cluster.run(10);

        assertEquals(
            List.of(
                "1 REFUSED NO_QUORUM", "2 DURABLE", "3 DURABLE", "1 REFUSED SEQUENCE_USED", "1 REFUSED OUT_OF_TURN"),
            cluster.outcomes);
        assertEquals(List.of("1:b", "2:c"), TestCluster.frames(cluster.alphaJournal));
    }

    @Test
    void shouldAcceptAnyOrderFromClientThatNeverResends()
    {
        cluster.refusalsSeen = AppendEncoder.refusalsSeenNullValue();
        cluster.append("b");
        cluster.run(10);

        assertEquals(List.of("1 REFUSED NO_QUORUM", "2 DURABLE"), cluster.outcomes);
    }
}
