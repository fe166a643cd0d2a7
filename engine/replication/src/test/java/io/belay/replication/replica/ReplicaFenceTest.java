package io.belay.replication.replica;

import static io.belay.replication.replica.TestReplica.FIRST_EPOCH;
import static io.belay.replication.replica.TestReplica.MARKET;
import static io.belay.replication.replica.TestReplica.OTHER_OWNER_INSTANCE;
import static io.belay.replication.replica.TestReplica.OTHER_SESSION;
import static io.belay.replication.replica.TestReplica.OTHER_SOURCE;
import static io.belay.replication.replica.TestReplica.OWNER_INSTANCE;
import static io.belay.replication.replica.TestReplica.SECOND_EPOCH;
import static io.belay.replication.replica.TestReplica.SESSION;
import static io.belay.replication.replica.TestReplica.SOURCE;
import static io.belay.replication.replica.TestReplica.THIRD_EPOCH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;

import io.belay.journal.EpochChain;
import io.belay.replication.TestCluster;
import io.belay.sbe.wal.Claim;
import io.belay.wire.Epoch;
import org.junit.jupiter.api.Test;

/** The owners that a replica must not follow, and the entries that it must keep in a new session. */
class ReplicaFenceTest
{
    private final TestReplica replica = new TestReplica();

    @Test
    void shouldRejectLowerEpoch()
    {
        replica.open(SOURCE, SESSION, SECOND_EPOCH, OWNER_INSTANCE);
        replica.open(OTHER_SOURCE, OTHER_SESSION, FIRST_EPOCH, OTHER_OWNER_INSTANCE);

        assertEquals(List.of("refuse NOT_STANDBY FENCED " + OTHER_SESSION), replica.recordedOutput.refusals);
        assertEquals(SESSION, replica.market.session);
    }

    @Test
    void shouldFollowOnlyOwnerOfNewestEstablishedEpoch()
    {
        replica.openLiveWithFrames(1);
        final EpochChain chain = new EpochChain();
        chain.add(FIRST_EPOCH, 1, 1, 101, 202);
        replica.core.onMarketOpen(new MarketOpenRequest(
            OTHER_SOURCE, OTHER_SESSION, MARKET, Epoch.next(FIRST_EPOCH, 3), OTHER_OWNER_INSTANCE, 3, Claim.OWNS, 0, 0,
            chain));

        assertEquals(List.of("refuse NOT_STANDBY OWNED " + OTHER_SESSION), replica.recordedOutput.refusals);
        assertEquals(ReplicaState.MATCHED, replica.market.state());
    }

    @Test
    void shouldFollowAnotherNodeWithLaterEstablishedEpoch()
    {
        replica.openLiveWithFrames(1);
        final long epoch = Epoch.next(FIRST_EPOCH, 3);
        final EpochChain chain = new EpochChain();
        chain.add(FIRST_EPOCH, 1, 1, 101, 202);
        chain.add(epoch, 4, 2, 303, 0);
        chain.establish(epoch);
        replica.core.onMarketOpen(new MarketOpenRequest(
            OTHER_SOURCE, OTHER_SESSION, MARKET, epoch, OTHER_OWNER_INSTANCE, 3, Claim.OWNS, 0, 0, chain));

        assertEquals(List.of(), replica.recordedOutput.refusals);
        assertEquals(3, replica.market.ownerNodeId);
    }

    @Test
    void shouldRejectAnotherOwnerInstanceWithSameEpoch()
    {
        replica.open(SOURCE, SESSION, FIRST_EPOCH, OWNER_INSTANCE);
        replica.open(OTHER_SOURCE, OTHER_SESSION, FIRST_EPOCH, OTHER_OWNER_INSTANCE);

        assertEquals(List.of("refuse NOT_STANDBY FENCED " + OTHER_SESSION), replica.recordedOutput.refusals);
        assertEquals(SESSION, replica.market.session);
    }

    @Test
    void shouldKeepItsFenceOverARestart()
    {
        replica.openMatched(SECOND_EPOCH);
        replica.receive(replica.entries.start(SECOND_EPOCH, 1, 1));
        replica.endPoll();
        replica.start(replica.journal);
        replica.open(SOURCE, OTHER_SESSION, FIRST_EPOCH, OTHER_OWNER_INSTANCE);

        assertEquals(List.of("refuse NOT_STANDBY FENCED " + OTHER_SESSION), replica.recordedOutput.refusals);
    }

    @Test
    void shouldSupersedeNoEstablishedEpoch()
    {
        replica.openMatched(FIRST_EPOCH);
        replica.receive(replica.entries.start(FIRST_EPOCH, 1, 1));
        replica.receive(replica.entries.established(FIRST_EPOCH, 2, 0));
        replica.endPoll();
        final EpochChain other = new EpochChain();
        other.add(SECOND_EPOCH, 1, 1, 303, 202);
        replica.core.onMarketOpen(new MarketOpenRequest(
            SOURCE, OTHER_SESSION, MARKET, THIRD_EPOCH, OTHER_OWNER_INSTANCE, TestCluster.ALPHA, Claim.OWNS, 0, 0, other));

        assertEquals(List.of("refuse NOT_STANDBY DIVERGED " + OTHER_SESSION), replica.recordedOutput.refusals);
        assertEquals(2, replica.market.history.lastPosition());
    }

    /** The owner's first epoch is too old to be included in the message's chain. */
    @Test
    void shouldRejectOwnerOfAnotherClusterAtAnyEpoch()
    {
        replica.openLiveWithFrames(1);
        final EpochChain chain = new EpochChain();
        chain.add(SECOND_EPOCH, 400, 300, 303, 0);
        chain.establish(SECOND_EPOCH);
        replica.core.onMarketOpen(new MarketOpenRequest(
            OTHER_SOURCE, OTHER_SESSION, MARKET, THIRD_EPOCH, OTHER_OWNER_INSTANCE, TestCluster.ALPHA, Claim.FORCED, 0,
            303, chain));

        assertEquals(List.of("refuse NOT_STANDBY FOREIGN " + OTHER_SESSION), replica.recordedOutput.refusals);
        assertEquals(ReplicaState.MATCHED, replica.market.state());
        assertEquals(Epoch.NONE, replica.market.sharedState.successor());
    }

    @Test
    void shouldNotSupersedeEstablishedEpochForOwnerWithShorterLog()
    {
        replica.openMatched(FIRST_EPOCH);
        replica.receive(replica.entries.start(FIRST_EPOCH, 1, 1));
        replica.receive(replica.entries.established(FIRST_EPOCH, 2, 0));
        replica.endPoll();
        replica.open(SOURCE, OTHER_SESSION, SECOND_EPOCH, OTHER_OWNER_INSTANCE);
        replica.core.onMatch(SOURCE, OTHER_SESSION, MARKET, 0, 0);

        assertEquals(ReplicaState.BROKEN, replica.market.state());
        assertEquals(2, replica.market.history.lastPosition());
    }

    @Test
    void shouldNotSupersedeEntriesThatOwnerReportedCommitted()
    {
        replica.openLiveWithFrames(2);
        replica.core.onHeartbeatMarket(SOURCE, TestCluster.ALPHA, MARKET, SESSION, 0, 2);
        replica.openAgain(SECOND_EPOCH);
        replica.core.onMatch(SOURCE, OTHER_SESSION, MARKET, 3, 1);

        assertEquals(ReplicaState.BROKEN, replica.market.state());
        assertEquals(2, replica.market.history.lastTxid());
    }

    @Test
    void shouldNotSupersedeEntriesThatStoredFramesMarkCommitted()
    {
        replica.openLiveWithFrames(2);
        replica.receive(replica.entries.frame(FIRST_EPOCH, 5, 3, 2));
        replica.endPoll();
        replica.openAgain(SECOND_EPOCH);
        replica.core.onMatch(SOURCE, OTHER_SESSION, MARKET, 3, 1);

        assertEquals(ReplicaState.BROKEN, replica.market.state());
        assertEquals(3, replica.market.history.lastTxid());
    }

    @Test
    void shouldSupersedeEntriesAfterCommonPoint()
    {
        replica.openLiveWithFrames(2);
        replica.openAgain(SECOND_EPOCH);
        replica.core.onMatch(SOURCE, OTHER_SESSION, MARKET, 3, 1);

        assertEquals(ReplicaState.MATCHED, replica.market.state());
        assertEquals(3, replica.market.history.lastPosition());
        assertEquals(1, replica.market.history.lastTxid());
    }

    @Test
    void shouldIgnoreMatchFromAnotherSource()
    {
        replica.open(SOURCE, SESSION, FIRST_EPOCH, OWNER_INSTANCE);
        replica.core.onMatch(OTHER_SOURCE, SESSION, MARKET, 0, 0);

        assertEquals(ReplicaState.OPENED, replica.market.state());
    }

    @Test
    void shouldIgnoreMatchOfAnotherSession()
    {
        replica.openLiveWithFrames(2);
        replica.openAgain(SECOND_EPOCH);
        replica.core.onMatch(SOURCE, SESSION, MARKET, 2, 0);

        assertEquals(ReplicaState.OPENED, replica.market.state());
        assertEquals(4, replica.market.history.lastPosition());
    }

    @Test
    void shouldIgnoreSecondMatch()
    {
        replica.openLiveWithFrames(2);
        replica.core.onMatch(SOURCE, SESSION, MARKET, 2, 0);

        assertEquals(4, replica.market.history.lastPosition());
    }

    @Test
    void shouldStayMatchedWhenAnotherSourceIsLost()
    {
        replica.openLiveWithFrames(0);
        replica.core.onSourceLost(OTHER_SOURCE);
        assertEquals(ReplicaState.MATCHED, replica.market.state());

        replica.core.onSourceLost(SOURCE);
        assertEquals(ReplicaState.IDLE, replica.market.state());
    }

    @Test
    void shouldNotFollowAgainBeforeItsFailedJournalIsOpenedAgain()
    {
        replica.openLiveWithFrames(0);
        replica.journal.refuseSync();
        replica.receive(replica.entries.frame(FIRST_EPOCH, 3, 1));
        replica.endPoll();
        assertEquals("ack SERVER_INTERNAL 2", replica.recordedOutput.acks.get(replica.recordedOutput.acks.size() - 1));

        replica.open(SOURCE, OTHER_SESSION, SECOND_EPOCH, OWNER_INSTANCE);
        assertEquals(List.of("refuse SERVER_INTERNAL ANSWER " + OTHER_SESSION), replica.recordedOutput.refusals);
        assertFalse(replica.errors.isEmpty());
    }

    /** The owner opens a new session before the last entries are fsynced. The fsync fails, so the reported position is wrong. */
    @Test
    void shouldRefuseWhenFsyncFailsForEntriesReportedToNewSession()
    {
        replica.openLiveWithFrames(1);
        replica.receive(replica.entries.frame(FIRST_EPOCH, 4, 2));
        replica.openAgain(SECOND_EPOCH);
        replica.journal.refuseSync();
        replica.endPoll();
        assertEquals(ReplicaState.BROKEN, replica.market.state());
        assertEquals("ack SERVER_INTERNAL 3", replica.recordedOutput.acks.get(replica.recordedOutput.acks.size() - 1));

        replica.core.onTailRequest(SOURCE, OTHER_SESSION, MARKET, 4);
        replica.endPoll();
        assertEquals(List.of(), replica.recordedOutput.tail);
        assertEquals(1, replica.errors.size(), replica.errors::toString);
    }
}
