package io.belay.replication.replica;

import io.belay.journal.internal.access.BackgroundSync;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;

import static io.belay.replication.replica.TestReplica.FIRST_EPOCH;
import static io.belay.replication.replica.TestReplica.MARKET;
import static io.belay.replication.replica.TestReplica.OTHER_SESSION;
import static io.belay.replication.replica.TestReplica.SECOND_EPOCH;
import static io.belay.replication.replica.TestReplica.SESSION;
import static io.belay.replication.replica.TestReplica.SOURCE;
import static org.junit.jupiter.api.Assertions.assertEquals;

/** Each test starts with position 3 in a background fsync, and position 4 appended behind it. */
class UnsyncedMarketsTest implements BackgroundSync
{
    private final TestReplica replica = new TestReplica();
    private final List<String> acks = replica.recordedOutput.acks;
    private boolean isBacklog = true;
    private State state;

    @Override
    public void enable(final Runnable onCompletion)
    {
    }

    @Override
    public boolean start()
    {
        state = State.RUNNING;

        return isBacklog;
    }

    @Override
    public State poll()
    {
        return state;
    }

    @BeforeEach
    void submit()
    {
        replica.core.enableBackgroundSync(this);
        replica.openLiveWithFrames(0);
        acks.clear();
        for (int txid = 1; txid <= 2; txid++)
        {
            replica.receive(replica.entries.frame(FIRST_EPOCH, 2 + txid, txid));
            replica.endPoll();
        }

        assertEquals(List.of(), acks);
        assertEquals(1, replica.core.backgroundSyncCount());
    }

    @Test
    void shouldEndTheSessionWhenTheWriteFails()
    {
        replica.journal.refuseSync();
        state = State.FAILED;
        replica.endPoll();

        assertEquals(List.of("ack SERVER_INTERNAL 2"), acks);
    }

    @Test
    void shouldAcknowledgeAndPublishOnlyWhatWasSubmitted()
    {
        replica.core.onHeartbeatMarket(SOURCE, replica.market.ownerNodeId, MARKET, SESSION, 4, 2);
        state = State.DONE;
        replica.endPoll();

        assertEquals(List.of("ack OK 3"), acks);
        assertEquals(1, replica.market.sharedState.watermarks().committedTxid());
        assertEquals(2, replica.core.backgroundSyncCount());
    }

    @Test
    void shouldAcknowledgeBeforeBlockingForTheEndOfABacklog()
    {
        isBacklog = false;
        state = State.DONE;
        replica.endPoll();
        replica.endPoll();

        assertEquals(List.of("ack OK 3", "ack OK 4"), acks);
    }

    @Test
    void shouldDrainBeforeANewSessionAndAfterItsSupersedeAndEpochStart()
    {
        replica.openAgain(SECOND_EPOCH);
        assertPollDrains();
        replica.core.onMatch(SOURCE, OTHER_SESSION, MARKET, 3, 1);
        assertPollDrains();
        replica.receive(replica.entries.start(SECOND_EPOCH, 4, 2));
        assertPollDrains();

        assertEquals(List.of("ack OK 3", "ack OK 4"), acks);
        assertEquals(SECOND_EPOCH, replica.market.durableEpoch);
    }

    @Test
    void shouldDrainBeforeReportingAGap()
    {
        replica.receive(replica.entries.frame(FIRST_EPOCH, 6, 4));

        assertPollDrains();
    }

    @Test
    void shouldDrainWhenClosed()
    {
        replica.core.close();

        assertEquals(4, replica.journal.durableSequence());
    }

    private void assertPollDrains()
    {
        replica.endPoll();
        assertEquals(replica.journal.appendedSequence(), replica.journal.durableSequence());
    }
}
