package io.belay.replication.replica;

import static io.belay.replication.replica.TestReplica.FIRST_EPOCH;
import static io.belay.replication.replica.TestReplica.MARKET;
import static io.belay.replication.replica.TestReplica.OTHER_SESSION;
import static io.belay.replication.replica.TestReplica.OTHER_SOURCE;
import static io.belay.replication.replica.TestReplica.OWNER_INSTANCE;
import static io.belay.replication.replica.TestReplica.SECOND_EPOCH;
import static io.belay.replication.replica.TestReplica.SESSION;
import static io.belay.replication.replica.TestReplica.SOURCE;
import static io.belay.replication.replica.TestReplica.THIRD_EPOCH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.belay.journal.MemoryJournal;
import io.belay.replication.log.ReplicationException;
import org.junit.jupiter.api.Test;

/** What a standby sends to an owner that has lost entries, and which requests it rejects. */
class TailSenderTest
{
    private static final long THIRD_SESSION = 102;

    private final TestReplica replica = new TestReplica();

    @Test
    void shouldSendNothingWhenJournalIsNotInNewestReplicaSet()
    {
        replica.start(new MemoryJournal(303));
        replica.openLiveWithFrames(1);
        replica.openAgain(SECOND_EPOCH);
        ask(SOURCE, OTHER_SESSION, 1);

        assertEquals(List.of(), replica.recordedOutput.tail);
        assertEquals(ReplicaState.BROKEN, replica.market.state(), "it may itself lack what was acknowledged");
    }

    @Test
    void shouldSendNothingWhenItHoldsNoEpoch()
    {
        replica.open(SOURCE, SESSION, FIRST_EPOCH, OWNER_INSTANCE);
        ask(SOURCE, SESSION, 1);

        assertEquals(ReplicaState.BROKEN, replica.market.state());
    }

    @Test
    void shouldNotAnswerARequestOfAnotherSession()
    {
        replica.openLiveWithFrames(1);
        replica.openAgain(SECOND_EPOCH);
        ask(SOURCE, SESSION, 1);
        assertEquals(List.of(), replica.recordedOutput.tail);

        ask(SOURCE, OTHER_SESSION, 1);
        assertEquals(List.of("1.1@1", "1.1@2", "1.1@3"), replica.recordedOutput.tail);
    }

    @Test
    void shouldNotAnswerARequestOfAnotherSource()
    {
        replica.openLiveWithFrames(1);
        replica.openAgain(SECOND_EPOCH);
        ask(OTHER_SOURCE, OTHER_SESSION, 1);

        assertEquals(List.of(), replica.recordedOutput.tail);
    }

    @Test
    void shouldIgnoreRequestAfterMatch()
    {
        replica.start(new MemoryJournal(303));
        replica.openLiveWithFrames(1);
        ask(SOURCE, SESSION, 1);

        assertEquals(List.of(), replica.recordedOutput.tail);
        assertEquals(ReplicaState.MATCHED, replica.market.state(), "nor is it refused");
    }

    @Test
    void shouldStopSendingAfterMatch()
    {
        replica.openLiveWithFrames(1);
        replica.openAgain(SECOND_EPOCH);
        askUnderBackPressure(2);
        replica.core.onMatch(SOURCE, OTHER_SESSION, MARKET, 3, 1);
        replica.core.flush();

        assertEquals(List.of(), replica.recordedOutput.tail);
    }

    @Test
    void shouldStopSendingWhenAnotherSessionOpens()
    {
        replica.openLiveWithFrames(1);
        replica.openAgain(SECOND_EPOCH);
        askUnderBackPressure(1);
        replica.open(SOURCE, THIRD_SESSION, THIRD_EPOCH, OWNER_INSTANCE);
        replica.core.flush();

        assertEquals(List.of(), replica.recordedOutput.tail);
    }

    @Test
    void shouldResumeAfterBackPressure()
    {
        replica.openLiveWithFrames(1);
        replica.openAgain(SECOND_EPOCH);
        askUnderBackPressure(2);
        replica.core.flush();

        assertEquals(List.of("1.1@2", "1.1@3"), replica.recordedOutput.tail);
    }

    @Test
    void shouldContinueOnRepeatedRequestForUnsentEntries()
    {
        replica.openLiveWithFrames(1);
        replica.openAgain(SECOND_EPOCH);
        askUnderBackPressure(1);
        ask(SOURCE, OTHER_SESSION, 2);

        assertEquals(List.of("1.1@1", "1.1@2", "1.1@3"), replica.recordedOutput.tail);
    }

    @Test
    void shouldRewindOnRequestForAlreadySentEntries()
    {
        replica.openLiveWithFrames(1);
        replica.openAgain(SECOND_EPOCH);
        askUnderBackPressure(2);
        ask(SOURCE, OTHER_SESSION, 1);

        assertEquals(List.of("1.1@1", "1.1@2", "1.1@3"), replica.recordedOutput.tail);
    }

    @Test
    void shouldNotSendSupersededEntries()
    {
        replica.openLiveWithFrames(2);
        replica.openAgain(SECOND_EPOCH);
        replica.core.onMatch(SOURCE, OTHER_SESSION, MARKET, 3, 1);
        replica.receive(replica.entries.start(SECOND_EPOCH, 4, 2));
        replica.receive(replica.entries.established(SECOND_EPOCH, 5, 1));
        replica.endPoll();
        replica.open(SOURCE, THIRD_SESSION, THIRD_EPOCH, OWNER_INSTANCE);
        ask(SOURCE, THIRD_SESSION, 2);

        assertEquals(List.of("1.1@2", "1.1@3", "2.1@4", "2.1@5"), replica.recordedOutput.tail, "1.1@4 was superseded");
    }

    @Test
    void shouldReportDeletedEntriesWithoutInternalError()
    {
        replica.openLiveWithFrames(2);
        replica.openAgain(SECOND_EPOCH);
        replica.journal.retireBefore(3);
        ask(SOURCE, OTHER_SESSION, 1);

        assertEquals(List.of(), replica.recordedOutput.tail);
        assertEquals(ReplicaState.BROKEN, replica.market.state());
        assertInstanceOf(ReplicationException.class, replica.errors.get(0));
        assertTrue(replica.errors.get(0).getMessage().contains("retention has deleted it"), replica.errors::toString);
    }

    /** The response may be lost when a stream ends, and the owner would then repeat its request forever. */
    @Test
    void shouldRepeatRefusalOnRepeatedRequest()
    {
        replica.openLiveWithFrames(2);
        replica.openAgain(SECOND_EPOCH);
        replica.journal.retireBefore(3);
        ask(SOURCE, OTHER_SESSION, 1);
        final List<String> first = List.copyOf(replica.recordedOutput.acks);
        assertTrue(first.get(first.size() - 1).startsWith("ack SERVER_INTERNAL"), first::toString);
        replica.recordedOutput.acks.clear();
        ask(SOURCE, OTHER_SESSION, 1);

        assertEquals(first.subList(first.size() - 1, first.size()), replica.recordedOutput.acks);
    }

    private void ask(final long source, final long session, final long fromPosition)
    {
        replica.core.onTailRequest(source, session, MARKET, fromPosition);
        replica.core.flush();
    }

    /** Delivers a request while the output is back pressured. */
    private void askUnderBackPressure(final long fromPosition)
    {
        replica.recordedOutput.isBlocked = true;
        ask(SOURCE, OTHER_SESSION, fromPosition);
        replica.recordedOutput.isBlocked = false;
    }
}
