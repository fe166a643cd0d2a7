package io.belay.replication.feed;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.belay.replication.TestCluster;
import org.junit.jupiter.api.Test;

/** What an owner remembers of a replica that refuses. */
class ReplicaSlotTest
{
    private static final long MAX_NS = 1_000;

    private final ReplicaSlot slot = new ReplicaSlot(TestCluster.BETA, 0);
    private long nowNs = 5_000;

    private void assertWait(final long expectedNs)
    {
        final long retryTimeNs = slot.retryTimeNs(nowNs, MAX_NS);
        assertEquals(expectedNs, retryTimeNs - nowNs);
        nowNs = retryTimeNs;
    }

    @Test
    void shouldRetryWithBackoff()
    {
        for (final long waitNs : new long[]{62, 124, 248, 496, 992, MAX_NS, MAX_NS})
        {
            assertWait(waitNs);
        }

        nowNs += 2 * MAX_NS;
        assertWait(62);
    }
}
