package io.belay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** After the clock jumps ahead, no entry gets the new time until a higher ceiling is durable. */
class ClockCeilingTest
{
    private static final long HOUR_MS = 3_600_000;
    private static final long SECOND_NS = 1_000_000_000L;

    private final TestCluster cluster = TestCluster.live();
    private final Deque<byte[]> delayedAcks = new ArrayDeque<>();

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

    @Test
    void shouldRefuseAppendIfEachCeilingExpiresBeforeItIsCommitted()
    {
        appendFirstFrame(cluster);
        cluster.wallAheadMs = HOUR_MS;
        cluster.append("b");
        for (int i = 0; i < 8; i++)
        {
            delayAcks(cluster, SECOND_NS / 2);
            cluster.wallAheadMs += HOUR_MS;
            deliverAcks(cluster, delayedAcks.size());
        }

        assertEquals(List.of("1 DURABLE", "2 REFUSED CLOCK_CEILING"), cluster.outcomes);
    }

    @ParameterizedTest
    @CsvSource({"300, 1000", "4000, 4000"})
    void shouldRefuseAppendAfterTheReplicaTimeoutButNotWithinASecond(final long replicaTimeoutMs, final long expectedMs)
    {
        final TestCluster pair = new TestCluster(2);
        pair.replicaTimeoutNs = TimeUnit.MILLISECONDS.toNanos(replicaTimeoutMs);
        appendFirstFrame(TestCluster.live(pair));
        pair.wallAheadMs = HOUR_MS;
        pair.append("b");

        delayAcks(pair, TimeUnit.MILLISECONDS.toNanos(expectedMs - 100));
        assertEquals(List.of("1 DURABLE"), pair.outcomes);

        delayAcks(pair, TimeUnit.MILLISECONDS.toNanos(200));
        assertEquals(List.of("1 DURABLE", "2 REFUSED CLOCK_CEILING"), pair.outcomes);
    }

    @Test
    void shouldWaitForCeilingWhileSlowStandbyMakesProgress()
    {
        final List<String> expected = new ArrayList<>(List.of("1 DURABLE"));
        appendFirstFrame(cluster);
        appendBehindSlowBacklog(5, expected);

        assertEquals(expected, cluster.outcomes);
    }

    @Test
    void shouldCountProgressInAWaitThatFollowsAnotherAtOnce()
    {
        final List<String> expected = new ArrayList<>(List.of("1 DURABLE"));
        appendFirstFrame(cluster);
        cluster.wallAheadMs = HOUR_MS;
        expected.add(cluster.append("first wait") + " DURABLE");
        cluster.run(10);
        appendBehindSlowBacklog(2, expected);

        assertEquals(expected, cluster.outcomes);
    }

    @Test
    void shouldWaitForCeilingAsLongAsTheReplicaTimeout()
    {
        final TestCluster patient = new TestCluster(2);
        patient.replicaTimeoutNs = 4 * SECOND_NS;
        appendFirstFrame(TestCluster.live(patient));
        patient.wallAheadMs = HOUR_MS;
        patient.append("b");

        delayAcks(patient, 2 * SECOND_NS);
        deliverAcks(patient, delayedAcks.size());
        patient.pass(2 * TestCluster.RETRY_NS);

        assertEquals(List.of("1 DURABLE", "2 DURABLE"), patient.outcomes);
    }

    private static void appendFirstFrame(final TestCluster pair)
    {
        pair.append("a");
        pair.run(10);
    }

    /** Appends a backlog and a frame that needs a new ceiling. The standby takes 1.5 s for the backlog. */
    private void appendBehindSlowBacklog(final int count, final List<String> expected)
    {
        for (int i = 0; i < count; i++)
        {
            expected.add(cluster.append("backlog") + " DURABLE");
            delayAcks(cluster, TestCluster.HEARTBEAT_NS / 4);
        }

        cluster.wallAheadMs += HOUR_MS;
        expected.add(cluster.append("blocked") + " DURABLE");
        for (int i = 0; i < count; i++)
        {
            delayAcks(cluster, 3 * SECOND_NS / 2 / count);
            deliverAcks(cluster, 1);
        }

        deliverAcks(cluster, delayedAcks.size());
        cluster.run(10);
    }

    /** Lets time pass, during which only the heartbeats of the standby reach the owner. */
    private void delayAcks(final TestCluster pair, final long durationNs)
    {
        final long endNs = pair.nowNs + durationNs;
        while (pair.nowNs < endNs)
        {
            pair.nowNs += TestCluster.HEARTBEAT_NS / 4;
            pair.step();
            delayedAcks.addAll(pair.lastBetaAcks().takeAllButHeartbeats());
        }
    }

    private void deliverAcks(final TestCluster pair, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            pair.lastBetaAcks().inject(delayedAcks.removeFirst());
        }
    }
}
