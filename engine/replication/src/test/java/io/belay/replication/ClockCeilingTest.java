package io.belay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;

import org.junit.jupiter.api.Test;

/** After the clock jumps ahead, no entry gets the new time until a higher ceiling is durable. */
class ClockCeilingTest
{
    private static final long HOUR_MS = 3_600_000;

    private final TestCluster cluster = TestCluster.live();

    @Test
    void shouldRefuseAppendsUntilCeilingCanBeRaised()
    {
        cluster.append("a");
        cluster.run(10);
        cluster.wallAheadMs = HOUR_MS;
        cluster.append("b");
        for (int i = 0; cluster.outcomes.size() < 2 && i < 1_000; i++)
        {
            cluster.nowNs += TestCluster.HEARTBEAT_NS / 4;
            cluster.step();
            cluster.lastBetaAcks().dropAllButHeartbeats(); // The standby is alive, but its acks are lost.
        }

        assertEquals(List.of("1 DURABLE", "2 REFUSED CLOCK_CEILING"), cluster.outcomes);
        cluster.pass(2 * TestCluster.RETRY_NS);
        cluster.append("c");
        cluster.run(10);
        assertEquals("3 DURABLE", cluster.outcomes.get(2));
        assertEquals(List.of("1:a", "2:c"), TestCluster.frames(cluster.betaJournal));
    }
}
