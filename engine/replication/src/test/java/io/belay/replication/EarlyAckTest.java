package io.belay.replication;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;

import io.belay.journal.MemoryJournal;
import org.junit.jupiter.api.Test;

/** Early acknowledgements: both journals have received an append, and neither has fsynced it yet. */
class EarlyAckTest
{
    private final TestCluster cluster = TestCluster.live();

    @Test
    void shouldSendNoEarlyAcksUnlessRequested()
    {
        cluster.pass(2 * TestCluster.HEARTBEAT_NS);

        assertOneDutyCycleStores();
    }

    @Test
    void shouldStopEarlyAcksAfterRequestingClientsLeave()
    {
        cluster.requestEarlyAcks();
        cluster.closeSession();
        cluster.restartClient();
        cluster.pass(2 * TestCluster.HEARTBEAT_NS);

        assertOneDutyCycleStores();
    }

    @Test
    void shouldSendNoEarlyAckAtW1()
    {
        final TestCluster alone = TestCluster.live(new TestCluster(1));
        alone.requestEarlyAcks();

        alone.append("a");
        alone.run(10);

        assertEquals(List.of("1 DURABLE"), alone.outcomes);
        assertEquals(List.of(), alone.held);
    }

    @Test
    void shouldSendNoEarlyAckWhileOnlyOneJournalHasAppend()
    {
        cluster.requestEarlyAcks();

        append("a", cluster.alpha, cluster.alpha);
        assertEquals(List.of(), cluster.held, "although that replica has fsynced");

        work(cluster.beta);
        assertEquals(List.of("1 as 1"), cluster.held);
        assertEquals(List.of(), cluster.outcomes);
    }

    @Test
    void shouldNotCountEarlyAckOfStandbyForLocalJournal()
    {
        cluster.requestEarlyAcks();

        append("a", cluster.beta, cluster.beta);

        assertEquals(List.of(), cluster.held);
    }

    @Test
    void shouldSendOneEarlyAckBeforeEitherFsyncAndThenDurableOutcome()
    {
        cluster.requestEarlyAcks();
        cluster.append("a");

        append("b", cluster.alpha, cluster.beta);
        assertEquals(List.of("1 as 1", "2 as 2"), cluster.held);
        assertEquals(List.of(3L, 3L), List.of(unsynced(cluster.alphaJournal), unsynced(cluster.betaJournal)),
            "both frames, and the entry that names their client");
        assertEquals(List.of(), cluster.outcomes);

        work(cluster.alpha, cluster.beta);
        assertEquals(List.of("1 DURABLE", "2 DURABLE"), cluster.outcomes);
        assertEquals(2, cluster.held.size());
        assertEquals(2, cluster.view.earlyAckCount());
    }

    @Test
    void shouldFsyncReceivedEntriesUnderContinuousLoad()
    {
        cluster.requestEarlyAcks();

        append("a", cluster.alpha, cluster.beta);
        append("b", cluster.alpha, cluster.beta);

        assertEquals(List.of("1 DURABLE"), cluster.outcomes);
    }

    @Test
    void shouldStoreReceivedEntriesOnClose()
    {
        cluster.requestEarlyAcks();
        append("a", cluster.alpha, cluster.beta);

        cluster.beta.onClose();

        assertEquals(0, unsynced(cluster.betaJournal));
    }

    @Test
    void shouldKeepEarlyAcknowledgedAppendWhenOwnerDiesBeforeFsync()
    {
        cluster.requestEarlyAcks();
        append("a", cluster.alpha, cluster.beta);

        cluster.killAlpha();
        assertEquals(List.of(), TestCluster.frames(cluster.alphaJournal));
        cluster.startAlpha();
        cluster.runUntilLive();

        assertEquals(1, TestCluster.frames(cluster.alphaJournal).size());
        assertEquals(TestCluster.frames(cluster.betaJournal), TestCluster.frames(cluster.alphaJournal));
    }

    private void assertOneDutyCycleStores()
    {
        append("a", cluster.alpha, cluster.beta);

        assertEquals(List.of("1 DURABLE"), cluster.outcomes);
        assertEquals(List.of(), cluster.held);
    }

    private void append(final String text, final JournalAgent... journals)
    {
        cluster.append(text);
        cluster.owner.doWork();
        work(journals);
    }

    /** Runs one duty cycle of each journal agent, and then one of the owner. */
    private void work(final JournalAgent... journals)
    {
        List.of(journals).forEach(JournalAgent::doWork);
        cluster.owner.doWork();
        cluster.pollClient();
    }

    private static long unsynced(final MemoryJournal journal)
    {
        return journal.appendedSequence() - journal.durableSequence();
    }
}
