package io.belay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;

import io.belay.replication.log.OwnerState;
import io.belay.sbe.repair.EntryBundleDecoder;
import io.belay.sbe.wal.MatchDecoder;
import org.junit.jupiter.api.Test;

/** How a standby rejoins while its market runs degraded. */
class StandbyRejoinTest
{
    private static final long DEGRADE_NS = 200_000_000L;

    private final TestCluster cluster = TestCluster.live(new TestCluster(2, DEGRADE_NS));
    private int appended;

    private void loseTheStandby()
    {
        cluster.killBeta();
        cluster.pass(2 * TestCluster.REPLICA_TIMEOUT_NS);
        cluster.runUntilLive();
        assertEquals(1, cluster.view.w());
    }

    /** Runs until W is 2, and returns the number of rounds. In each round the client appends, and every agent runs once. */
    private int runUntilRejoined(final long roundNs)
    {
        int rounds = 0;
        while (2 != cluster.view.w() || OwnerState.LIVE != cluster.view.state())
        {
            if (++rounds > 500)
            {
                throw new AssertionError("the standby does not count: " + cluster.view.problem() + cluster.errors);
            }

            cluster.nowNs += roundNs;
            cluster.append("frame " + appended++);
            cluster.step();
        }

        return rounds;
    }

    @Test
    void shouldRejoinQuorumAfterCatchUp()
    {
        loseTheStandby();
        for (; appended < 100; appended++)
        {
            cluster.append("frame " + appended);
            cluster.run(3);
        }

        cluster.startBeta();
        runUntilRejoined(1_000_000);
        cluster.run(10);

        assertEquals(appended, cluster.durable.size());
        assertEquals(TestCluster.frames(cluster.alphaJournal), TestCluster.frames(cluster.betaJournal));
    }

    @Test
    void shouldSendNoFurtherEntriesToSlowStandbyUntilItAcknowledges()
    {
        loseTheStandby();
        cluster.startBeta();
        final Pipe.Receiver sent = cluster.wal.listen(null);
        while (0 == sent.waiting(MatchDecoder.TEMPLATE_ID))
        {
            cluster.step();
        }

        final JournalAgent stalled = cluster.beta;
        cluster.beta = null;
        cluster.append("outstanding");
        cluster.pass(TestCluster.REPLICA_TIMEOUT_NS / 2);
        assertEquals(List.of("1 DURABLE"), cluster.outcomes);
        sent.takeAll();
        cluster.append("held back");
        cluster.pass(TestCluster.HEARTBEAT_NS);
        assertEquals(0, sent.waiting(EntryBundleDecoder.TEMPLATE_ID));

        cluster.beta = stalled;
        cluster.pass(TestCluster.HEARTBEAT_NS);
        assertEquals(2, TestCluster.frames(cluster.betaJournal).size());
    }

    /** No later message reveals the loss. */
    @Test
    void shouldRejoinQuorumWhenMatchIsLost()
    {
        cluster.append("a");
        cluster.run(10);
        loseTheStandby();
        cluster.startBeta();
        while (0 == cluster.betaWal.waiting(MatchDecoder.TEMPLATE_ID))
        {
            cluster.nowNs += 1_000_000;
            cluster.owner.doWork();
            cluster.alpha.doWork();
            if (0 == cluster.betaWal.waiting(MatchDecoder.TEMPLATE_ID))
            {
                cluster.beta.doWork();
            }
        }

        cluster.betaWal.takeAll();
        cluster.pass(TestCluster.REPLICA_TIMEOUT_NS);

        assertEquals(2, cluster.view.w());
        assertEquals(TestCluster.frames(cluster.alphaJournal), TestCluster.frames(cluster.betaJournal));
    }

    /** Appends are paused while the last entries are sent, initially for 100 ms. */
    @Test
    void shouldRejoinQuorumWhenSchedulingDelayExceedsInitialAppendPause()
    {
        loseTheStandby();
        cluster.startBeta();
        runUntilRejoined(150_000_000);
        cluster.run(10);

        assertEquals(List.of(), cluster.outcomes.stream().filter((outcome) -> !outcome.endsWith("DURABLE")).toList());
        assertEquals(TestCluster.frames(cluster.alphaJournal), TestCluster.frames(cluster.betaJournal));
    }
}
