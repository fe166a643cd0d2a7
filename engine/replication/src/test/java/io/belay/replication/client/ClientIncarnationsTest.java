package io.belay.replication.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.belay.journal.ClientWindows;
import io.belay.journal.MemoryJournal;
import io.belay.replication.TestCluster;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.RefusalCode;
import io.belay.wire.Incarnation;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Several processes use one client id. The last one to open the market fences the others once it has appended. */
class ClientIncarnationsTest
{
    private final TestCluster cluster = new TestCluster(2);

    @BeforeEach
    void connect()
    {
        cluster.clientId = 5;
        TestCluster.live(cluster);
        cluster.openMarket();
    }

    private long lastPosition()
    {
        return cluster.alphaJournal.markets().getOrCreate(cluster.market.marketId()).lastPosition();
    }

    private void append(final String text)
    {
        cluster.append(text);
        cluster.run(10);
    }

    @Test
    void shouldFenceEarlierIncarnationOnceLaterOneAppends()
    {
        append("a");
        final long session = cluster.sessionId;
        final long earlier = cluster.incarnation;
        cluster.restartClient();
        assertTrue(cluster.incarnation > earlier);
        append("b");
        cluster.sessionId = session;
        cluster.incarnation = earlier;
        append("c");
        cluster.retry(1, "a");
        cluster.run(10);

        assertEquals(List.of(
            "1 DURABLE", "2 DURABLE", "3 REFUSED CLIENT_REPLACED", "1 REFUSED CLIENT_REPLACED"), cluster.outcomes);
        assertEquals(List.of("1:a", "2:b"), TestCluster.frames(cluster.betaJournal));
    }

    /** A process that was paused before its first append must not replace its successor. */
    @Test
    void shouldFenceEarlierIncarnationThatHasNotAppendedYet()
    {
        final long session = cluster.sessionId;
        final long earlier = cluster.incarnation;
        cluster.restartClient();
        append("a");
        cluster.sessionId = session;
        cluster.incarnation = earlier;
        append("b");

        assertEquals(List.of("1 DURABLE", "2 REFUSED CLIENT_REPLACED"), cluster.outcomes);
    }

    @Test
    void shouldFenceEarlierIncarnationAfterOwnerRestart()
    {
        final long earlier = cluster.incarnation;
        cluster.restartClient();
        final long later = cluster.incarnation;
        append("a");
        cluster.killAlpha();
        cluster.startAlpha();
        cluster.connect();
        cluster.runUntilLive();
        cluster.incarnation = earlier;
        append("b");
        cluster.openMarket();
        assertEquals(RefusalCode.CLIENT_REPLACED, cluster.marketCode);
        cluster.incarnation = later;
        append("c");

        assertEquals(List.of("1 DURABLE", "2 REFUSED CLIENT_REPLACED", "3 DURABLE"), cluster.outcomes);
    }

    /** The owner that assigned the earlier incarnation has died, and no entry records it. */
    @Test
    void shouldAssignHigherIncarnationAfterOwnerRestart()
    {
        final long earlier = cluster.incarnation;
        cluster.killAlpha();
        cluster.startAlpha();
        cluster.runUntilLive();
        cluster.restartClient();

        assertTrue(cluster.incarnation > earlier, cluster.incarnation + " after " + earlier);
    }

    @Test
    void shouldWriteOneEntryPerIncarnationAcrossReconnects()
    {
        cluster.openMarket();
        cluster.run(10);
        final long before = lastPosition();
        append("a");
        assertEquals(before + 2, lastPosition());
        cluster.sessionId = 0;
        cluster.connect();
        cluster.openMarket();
        append("b");

        assertEquals(before + 3, lastPosition());
        assertEquals(List.of("1 DURABLE", "2 DURABLE"), cluster.outcomes);
    }

    /** The process has reported the append as UNKNOWN, so it must not be stored after the process's later appends. */
    @Test
    void shouldRefuseLateAppendFromEarlierSessionOfSameProcess()
    {
        final long earlier = cluster.sessionId;
        cluster.sessionId = 0;
        cluster.connect();
        cluster.openMarket();
        final long later = cluster.sessionId;
        append("a");
        cluster.sessionId = earlier;
        append("b");
        cluster.sessionId = later;
        append("c");

        assertEquals(List.of("1 DURABLE", "2 REFUSED CLIENT_REPLACED", "3 DURABLE"), cluster.outcomes);
    }

    /** Opening a market writes no entry, so it needs no standby. */
    @Test
    void shouldOpenMarketWhileStandbyIsDown()
    {
        cluster.killBeta();
        cluster.pass(2 * TestCluster.REPLICA_TIMEOUT_NS);
        final long before = lastPosition();
        cluster.restartClient();

        assertEquals(RefusalCode.NONE, cluster.marketCode);
        assertEquals(0, cluster.incarnation);
        assertEquals(before, lastPosition());
    }

    /** An incarnation assigned before the owner has recovered its log could be lower than one in that log. */
    @Test
    void shouldNotFenceLaterIncarnationAfterOwnerLosesDisk()
    {
        append("a");
        final long earlier = cluster.incarnation;
        cluster.killAlpha();
        cluster.alphaJournal = new MemoryJournal(303);
        cluster.startAlpha();
        cluster.restartClient();
        assertNotEquals(OwnerState.LIVE, cluster.view.state());
        cluster.runUntilLive();
        append("b");
        append("c");
        assertTrue(cluster.incarnation > earlier, cluster.incarnation + " after " + earlier);

        cluster.sessionId = 0;
        cluster.connect();
        cluster.incarnation = earlier;
        append("d");
        assertEquals(
            List.of("1 DURABLE", "2 DURABLE", "3 DURABLE", "4 REFUSED CLIENT_REPLACED"), cluster.outcomes);
    }

    /** The same bytes under a sequence that an earlier process has used. If treated as a retry, the new event would be lost. */
    @Test
    void shouldNotMistakeNewAppendForRetry()
    {
        append("a");
        append("b");
        cluster.restartClient();
        cluster.outcomes.clear();
        cluster.appendAs(1, "a");
        cluster.appendAs(2, "x");
        cluster.append("c");
        cluster.run(10);
        cluster.retry(1, "a"); // A retry of its own append, which was not stored.
        cluster.run(10);

        assertEquals(
            List.of("1 REFUSED SEQUENCE_USED", "2 REFUSED SEQUENCE_USED", "3 DURABLE", "1 REFUSED SEQUENCE_USED"),
            cluster.outcomes);
        assertEquals(List.of("1:a", "2:b", "3:c"), TestCluster.frames(cluster.alphaJournal));
    }

    /**
     * The first attempt was lost with the node. A late append of an earlier process has since used the sequence, with the same
     * bytes. If the retry got that append's outcome, its own event would be lost.
     */
    @Test
    void shouldNotMatchInDoubtAppendWithThatOfEarlierProcess()
    {
        append("first");
        final long earlier = cluster.incarnation;
        cluster.restartClient();
        final long later = cluster.incarnation;
        restartAlpha();
        cluster.incarnation = earlier;
        append("a");
        cluster.sessionId = 0;
        cluster.connect();
        cluster.incarnation = later;
        cluster.openMarket();
        cluster.refusalsSeen = 0;
        cluster.retry(2, "a");
        cluster.run(10);

        assertEquals(List.of("1 DURABLE", "2 DURABLE", "2 REFUSED SEQUENCE_USED"), cluster.outcomes);
        assertEquals(List.of("1:first", "2:a"), TestCluster.frames(cluster.alphaJournal));
    }

    /** This lets a process resolve its predecessor's append. It marks such a retry by not requesting ordering. */
    @Test
    void shouldDeduplicateExplicitRetryOfAppendByEarlierProcess()
    {
        append("a");
        cluster.restartClient();
        append("b");
        cluster.retry(1, "a");
        cluster.run(10);

        assertEquals(List.of("1 DURABLE", "2 DURABLE", "1 DURABLE again as 1"), cluster.outcomes);
    }

    @Test
    void shouldDeduplicateOwnAppendAfterOwnerRestarts()
    {
        append("first");
        cluster.restartClient();
        final long own = cluster.incarnation;
        append("a");
        restartAlpha();
        cluster.incarnation = own;
        cluster.openMarket();
        cluster.refusalsSeen = 0;
        cluster.retry(2, "a");
        cluster.run(10);

        assertEquals(List.of("1 DURABLE", "2 DURABLE", "2 DURABLE again as 2"), cluster.outcomes);
    }

    private void restartAlpha()
    {
        cluster.killAlpha();
        cluster.startAlpha();
        cluster.connect();
        cluster.runUntilLive();
    }

    /** Two owners have each assigned the process an incarnation, the second at its first append, before it learned of either. */
    @Test
    void shouldNotFenceProcessThatWasAssignedTwoIncarnations()
    {
        cluster.killBeta();
        cluster.pass(2 * TestCluster.REPLICA_TIMEOUT_NS);
        final long first = cluster.incarnation;
        cluster.restartClient();
        cluster.startBeta();
        cluster.runUntilLive();
        cluster.run(10);
        assertTrue(cluster.incarnation > first);
        cluster.incarnation = 0;
        append("a");
        cluster.incarnation = first;
        append("b");
        cluster.openMarket();

        assertEquals(List.of("1 DURABLE", "2 DURABLE"), cluster.outcomes);
        assertEquals(RefusalCode.NONE, cluster.marketCode);
    }

    /** A process opened the market before it was live, and died. Its append arrives after its successor's. */
    @Test
    void shouldNotLetLateAppendOfDeadProcessFenceItsSuccessor()
    {
        cluster.killBeta();
        cluster.pass(2 * TestCluster.REPLICA_TIMEOUT_NS);
        cluster.restartClient();
        final long dead = cluster.sessionId;
        assertEquals(0, cluster.incarnation);
        cluster.startBeta();
        cluster.runUntilLive();
        cluster.restartClient();
        append("a");
        final long session = cluster.sessionId;
        final long number = cluster.incarnation;
        cluster.sessionId = dead;
        cluster.incarnation = 0;
        append("b");
        cluster.sessionId = session;
        cluster.incarnation = number;
        append("c");

        assertEquals(List.of("1 DURABLE", "2 REFUSED CLIENT_REPLACED", "3 DURABLE"), cluster.outcomes);
    }

    /** Appends that a process sends before it learns its incarnation must not fence it. */
    @Test
    void shouldAssignSameIncarnationOnRepeatedRequests()
    {
        cluster.killBeta();
        cluster.pass(2 * TestCluster.REPLICA_TIMEOUT_NS);
        cluster.restartClient();
        cluster.startBeta();
        cluster.runUntilLive();
        cluster.append("a");
        cluster.append("b");
        cluster.openMarket();
        final long number = cluster.incarnation;
        cluster.incarnation = 0;
        cluster.openMarket();
        append("c");

        assertEquals(number, cluster.incarnation);
        assertEquals(List.of("1 DURABLE", "2 DURABLE", "3 DURABLE"), cluster.outcomes);
    }

    @Test
    void shouldRefuseIncarnationThatNoOwnerCanHaveAssigned()
    {
        cluster.incarnation = Long.MAX_VALUE;
        append("a");

        assertEquals(List.of("1 REFUSED BAD_REQUEST"), cluster.outcomes);
    }

    @Test
    void shouldAcceptNewClientsWhenDeduplicationTableIsFull()
    {
        append("first");
        cluster.isNewClient = true;
        for (int i = 0; i <= ClientWindows.CLIENTS_MAX; i++)
        {
            cluster.closeSession();
            cluster.clientId = 1_000L + i;
            cluster.restartClient();
            append("x");
        }

        assertEquals(List.of(), cluster.outcomes.stream().filter((outcome) -> !outcome.endsWith("DURABLE")).toList());

        // An evicted append is never treated as new, whatever its client claims.
        cluster.outcomes.clear();
        cluster.isNewClient = false;
        cluster.clientId = 5;
        cluster.restartClient();
        cluster.retry(1, "first");
        cluster.run(10);
        assertEquals(List.of("1 REFUSED CLIENT_FORGOTTEN"), cluster.outcomes);
    }

    @Test
    void shouldStillFenceWhenTheCountOfAnEpochOverflows()
    {
        final long last = Incarnation.last(cluster.view.epoch());
        cluster.incarnation = last;
        cluster.openMarket();
        append("a");
        cluster.restartClient();
        assertEquals(last + 1, cluster.incarnation);
        append("b");

        cluster.incarnation = last;
        cluster.sessionId = 0;
        cluster.connect();
        append("c");
        assertEquals(List.of("1 DURABLE", "2 DURABLE", "3 REFUSED CLIENT_REPLACED"), cluster.outcomes);
    }

    @Test
    void shouldNotTreatEvictedClientAsNew()
    {
        cluster.closeSession();
        cluster.isNewClient = true;
        cluster.clientId = 6;
        cluster.restartClient();
        append("first");
        final long session = cluster.sessionId;
        final long first = cluster.incarnation;
        for (int i = 0; i < ClientWindows.CLIENTS_MAX; i++)
        {
            cluster.clientId = 1_000L + i;
            cluster.restartClient();
            append("x");
            cluster.closeSession();
        }

        cluster.outcomes.clear();
        cluster.sessionId = session;
        cluster.incarnation = first;
        cluster.retry(1, "first");
        cluster.run(10);

        assertEquals(List.of("1 REFUSED CLIENT_FORGOTTEN"), cluster.outcomes);
    }
}
