package io.belay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;

import io.belay.journal.ClientWindows;
import io.belay.journal.Remembered;
import org.junit.jupiter.api.Test;

/** A retried append gets the outcome of its first attempt, and is never stored twice. */
class RetryTest
{
    private static final long CLIENT = 4711;

    private final TestCluster cluster = new TestCluster(2);

    private void live()
    {
        cluster.clientId = CLIENT;
        cluster.startAlpha();
        cluster.startBeta();
        cluster.connect();
        cluster.runUntilLive();
    }

    @Test
    void shouldRefuseTheSequenceOfAnotherAppend()
    {
        live();
        cluster.append("a");
        cluster.run(10);
        cluster.retry(1, "b");
        cluster.run(10);

        assertEquals(List.of("1 DURABLE", "1 REFUSED OTHER_CONTENT"), cluster.outcomes);
        assertSameFrames("1:a");
    }

    @Test
    void shouldRefuseRetryOlderThanDeduplicationWindow()
    {
        live();
        for (int i = 0; i <= 2 * ClientWindows.WINDOW; i++)
        {
            cluster.append("x");
            cluster.run(2);
        }

        cluster.outcomes.clear();
        cluster.retry(1, "x");
        cluster.run(20);

        assertEquals("1 REFUSED TOO_OLD", cluster.outcomes.get(cluster.outcomes.size() - 1));
    }

    @Test
    void shouldNotCountControlEntriesAgainstEqualWindows()
    {
        cluster.marketWindow = cluster.clientWindow;
        live();
        cluster.betaAcks.block(true);
        for (int i = 0; i < cluster.clientWindow; i++)
        {
            cluster.append("x"); // The first one is preceded by a ClientSession entry.
        }
        cluster.run(10);
        assertEquals(List.of(), cluster.outcomes);

        cluster.betaAcks.block(false);
        cluster.run(10);
        assertEquals(cluster.clientWindow, cluster.durable.size());
    }

    @Test
    void shouldDeduplicateAWholeLargeWindowAtAnOwnerWithASmallerOne()
    {
        final int window = 16_384;
        cluster.clientWindow = window;
        cluster.marketWindow = window;
        live();
        for (int i = 1; i <= window; i++)
        {
            cluster.append("x");
            cluster.run(0 == i % 64 ? 4 : 0);
        }
        cluster.killAlpha();
        cluster.killBeta();
        cluster.clientWindow = TestCluster.CLIENT_WINDOW;
        live();
        cluster.outcomes.clear();

        for (int i = 1; i <= window; i++)
        {
            cluster.retry(i, "x");
            cluster.run(0 == i % 64 ? 4 : 0);
        }

        final ClientWindows atStandby = cluster.betaJournal.markets().get(cluster.market.marketId()).clients();
        for (int i = 1; i <= window; i++)
        {
            assertEquals(i + " DURABLE again as " + i, cluster.outcomes.get(i - 1));
            assertEquals(Remembered.KNOWN, atStandby.find(CLIENT, i));
        }
    }

    @Test
    void shouldReturnOriginalTxid()
    {
        live();
        cluster.append("a");
        cluster.append("b");
        cluster.run(10);
        cluster.retry(1, "a");
        cluster.run(10);

        assertEquals(List.of("1 DURABLE", "2 DURABLE", "1 DURABLE again as 1"), cluster.outcomes);
        assertSameFrames("1:a", "2:b");
    }

    @Test
    void shouldAnswerOnceWhenTheFirstAttemptIsStillInFlight()
    {
        live();
        cluster.betaAcks.block(true);
        cluster.append("a");
        cluster.run(5);
        cluster.retry(1, "a");
        cluster.run(5);
        assertEquals(List.of(), cluster.outcomes, "it is on one disk only");
        cluster.betaAcks.block(false);
        cluster.run(10);

        assertEquals(List.of("1 DURABLE again as 1"), cluster.outcomes);
        assertSameFrames("1:a");
    }

    /** A client restarts, and the old process's last append arrives after the same append from the new process. */
    @Test
    void shouldRespondToLaterIncarnationWhenAppendOfEarlierOneArrivesAfterIt()
    {
        live();
        final long earlier = cluster.sessionId;
        cluster.sessionId = 0;
        cluster.connect();
        cluster.betaAcks.block(true);
        cluster.append("a");
        cluster.run(5);
        cluster.sessionId = earlier;
        cluster.retry(1, "a");
        cluster.run(5);
        cluster.betaAcks.block(false);
        cluster.run(10);

        assertEquals(List.of("1 UNKNOWN CLIENT_REPLACED", "1 DURABLE"), cluster.outcomes);
        assertSameFrames("1:a");
    }

    @Test
    void shouldRespondToBothIncarnationsWhenLaterOneResendsAppend()
    {
        live();
        cluster.betaAcks.block(true);
        cluster.append("a");
        cluster.run(5);
        cluster.sessionId = 0;
        cluster.connect();
        cluster.retry(1, "a");
        cluster.run(5);
        cluster.betaAcks.block(false);
        cluster.run(10);

        assertEquals(List.of("1 UNKNOWN CLIENT_REPLACED", "1 DURABLE again as 1"), cluster.outcomes);
        assertSameFrames("1:a");
    }

    @Test
    void shouldReturnOriginalTxidAfterBothNodesRestart()
    {
        live();
        cluster.append("a");
        cluster.run(10);
        cluster.killAlpha();
        cluster.killBeta();
        live();
        cluster.retry(1, "a");
        cluster.run(10);

        assertEquals(List.of("1 DURABLE", "1 DURABLE again as 1"), cluster.outcomes);
        assertSameFrames("1:a");
    }

    @Test
    void shouldAppendRetryOfSupersededFrameAgain()
    {
        live();
        cluster.alpha = null; // Its journal stores nothing more.
        cluster.append("a");
        cluster.run(5);
        assertEquals(1, TestCluster.frames(cluster.betaJournal).size());
        cluster.killAlpha();
        cluster.betaJournal.loseUnsynced();
        live();
        cluster.retry(1, "a");
        cluster.run(10);

        assertEquals(1, TestCluster.frames(cluster.alphaJournal).size(), "taken back from the standby, or made now");
        assertSameFrames("1:a");
    }

    private void assertSameFrames(final String... frames)
    {
        assertEquals(List.of(frames), TestCluster.frames(cluster.alphaJournal));
        assertEquals(List.of(frames), TestCluster.frames(cluster.betaJournal));
    }
}
