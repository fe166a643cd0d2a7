package io.belay.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import io.belay.journal.EpochChain;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Nodes request the permit to run a market degraded from three coordinators. */
class CoordinatorArbiterTest
{
    private static final long MARKET = 7;
    private static final long ALPHA = 101;
    private static final long BETA = 102;
    private static final long GAMMA = 103;

    private final InstantCoordinators group = new InstantCoordinators();
    private final CoordinationState state = group.state;
    private final Node alpha = new Node(1);
    private final Node beta = new Node(2);
    private final Node gamma = new Node(3);
    private long nowNs;

    private final class Node
    {
        final CoordinatorArbiter arbiter;

        Node(final int nodeId)
        {
            arbiter = new CoordinatorArbiter(nodeId, group.log(), () -> nowNs, (id) -> "BTC-USD", (id) -> List.of());
        }

        void work()
        {
            for (int i = 0; i < 4; i++)
            {
                nowNs += 100_000_000;
                arbiter.doWork();
            }
        }

        boolean asks(final long establishedEpoch, final long newestEpoch, final long journalId)
        {
            return asks(establishedEpoch, newestEpoch, journalId, ALPHA == journalId ? BETA : ALPHA);
        }

        boolean asks(final long establishedEpoch, final long newestEpoch, final long journalId, final long otherJournalId)
        {
            final EpochChain chain = Chains.of(journalId, otherJournalId, establishedEpoch, newestEpoch);
            arbiter.tryAcquirePermit(MARKET, journalId, chain);
            work();

            return arbiter.tryAcquirePermit(MARKET, journalId, chain);
        }

        /** Releases the permit in an epoch with two replicas. */
        void rests(final long epoch, final long journalId, final long otherJournalId)
        {
            arbiter.releasePermit(MARKET, journalId, Chains.of(journalId, otherJournalId, epoch, epoch));
            work();
            group.carriedOutBy(1, 2);
            work();
        }
    }

    private int holder()
    {
        return state.permits().get("BTC-USD").nodeId();
    }

    /** Both nodes report two replicas. */
    @BeforeEach
    void haveTwoDisks()
    {
        alpha.rests(5, ALPHA, BETA);
        beta.rests(5, BETA, ALPHA);
        assertTrue(alpha.arbiter.isIdle() && beta.arbiter.isIdle());
        group.carriedOutBy(1, 2, 3);
    }

    /** Coordinators that have lost their disks, or that the other node does not use, cannot know whether it has run degraded. */
    @Test
    void shouldGrantNoPermissionAfterCoordinatorsLoseState()
    {
        final ExpandableArrayBuffer empty = new ExpandableArrayBuffer();
        state.restore(empty, 0, new CoordinationState(3).snapshot(empty));
        final Node again = new Node(2);
        assertFalse(again.asks(5, 5, BETA));
        group.carriedOutBy(1, 2, 3);

        assertFalse(again.asks(5, 5, BETA));
    }

    /** A node's first message about a market may be a request for the permit. */
    @Test
    void shouldAcceptPermissionReturnAfterCoordinatorsRestartWithEmptyState()
    {
        final ExpandableArrayBuffer empty = new ExpandableArrayBuffer();
        state.restore(empty, 0, new CoordinationState(3).snapshot(empty));
        final Node again = new Node(2);
        again.asks(5, 5, BETA);
        again.rests(5, BETA, ALPHA);

        assertEquals(0, holder());
    }

    @Test
    void shouldGrantNoPermissionBeforeMajorityAppliesIt()
    {
        assertFalse(alpha.asks(5, 5, ALPHA));
        group.carriedOutBy(1);
        assertTrue(state.isReportPending(2));
        assertFalse(alpha.asks(5, 5, ALPHA));

        group.carriedOutBy(2);
        assertFalse(state.isReportPending(2));
        assertTrue(alpha.asks(5, 5, ALPHA));
        assertEquals(1, holder());
    }

    @Test
    void shouldRefuseOtherNodeUntilMarketHasTwoReplicasAgain()
    {
        alpha.asks(5, 5, ALPHA);
        group.carriedOutBy(1, 2, 3);
        assertTrue(alpha.asks(5, 5, ALPHA));
        assertFalse(beta.asks(5, 6, BETA));

        beta.asks(7, 7, BETA);
        group.carriedOutBy(1, 2, 3);
        assertTrue(beta.asks(7, 7, BETA));
        assertFalse(alpha.asks(7, 7, ALPHA), "what it knows of its own right is old");
    }

    /** The standby returned, and died before an epoch with two replicas was established. */
    @Test
    void shouldGrantPermissionToAlreadyDegradedOwner()
    {
        alpha.asks(5, 5, ALPHA);
        group.carriedOutBy(1, 2, 3);
        assertTrue(alpha.asks(5, 5, ALPHA));
        alpha.asks(6, 7, ALPHA, 0);
        group.carriedOutBy(1, 2, 3);

        assertTrue(alpha.asks(6, 7, ALPHA, 0));
        assertFalse(beta.asks(7, 7, BETA), "nor may the other one, should it know of more");
    }

    /** The node was down when it was replaced, so its journal does not record that. */
    @Test
    void shouldRefuseANodeThatWasReplaced()
    {
        alpha.asks(5, 5, ALPHA);
        group.carriedOutBy(1, 2, 3);
        assertTrue(alpha.asks(5, 5, ALPHA));
        alpha.rests(7, ALPHA, GAMMA);
        beta.asks(5, 5, BETA);
        group.carriedOutBy(1, 2, 3);
        assertFalse(beta.asks(5, 5, BETA));

        assertFalse(gamma.asks(7, 7, GAMMA, ALPHA));
        group.carriedOutBy(1, 2, 3);
        assertTrue(gamma.asks(7, 7, GAMMA, ALPHA), "it holds all, and the other one has told the group of the market");
    }

    /** The owner made this node its standby, and died before it could inform the coordinators. */
    @Test
    void shouldGrantPermissionToNodeUnknownToCoordinators()
    {
        alpha.asks(5, 5, ALPHA);
        gamma.asks(7, 7, GAMMA, ALPHA);
        group.carriedOutBy(1, 2, 3);

        assertTrue(gamma.asks(7, 7, GAMMA, ALPHA));
        beta.rests(5, BETA, ALPHA);
        assertTrue(gamma.asks(7, 7, GAMMA, ALPHA), "what the other one says is old");
    }

    @Test
    void shouldGrantReturnedPermissionToOtherNode()
    {
        alpha.asks(5, 5, ALPHA);
        group.carriedOutBy(1, 2, 3);
        assertTrue(alpha.asks(5, 5, ALPHA));
        alpha.rests(5, ALPHA, BETA);
        beta.asks(5, 5, BETA);
        group.carriedOutBy(1, 2, 3);

        assertTrue(beta.asks(5, 5, BETA));
        assertFalse(alpha.asks(5, 5, ALPHA));
    }

    @Test
    void shouldNotUsePermissionWhileReturningIt()
    {
        alpha.asks(5, 5, ALPHA);
        group.carriedOutBy(1, 2, 3);
        assertTrue(alpha.asks(5, 5, ALPHA));
        alpha.arbiter.releasePermit(MARKET, ALPHA, Chains.of(ALPHA, BETA, 5, 5));
        nowNs += 100_000_000;
        alpha.arbiter.doWork();

        assertFalse(alpha.arbiter.tryAcquirePermit(MARKET, ALPHA, Chains.of(ALPHA, BETA, 5, 5)));
    }

    @Test
    void shouldIgnoreDuplicateCommand()
    {
        alpha.asks(5, 5, ALPHA);
        alpha.rests(5, ALPHA, BETA);
        assertEquals(0, holder());

        List.copyOf(group.commands).forEach(group::apply);
        assertEquals(0, holder());
    }

    @Test
    void shouldRetryWhenCoordinatorsLoseAcknowledgedRequest()
    {
        final ExpandableArrayBuffer before = new ExpandableArrayBuffer();
        final int length = state.snapshot(before);
        alpha.asks(5, 5, ALPHA);
        alpha.rests(5, ALPHA, BETA);
        alpha.asks(5, 5, ALPHA);
        state.restore(before, 0, length);
        assertFalse(alpha.asks(5, 5, ALPHA));
        group.carriedOutBy(1, 2, 3);

        assertTrue(alpha.asks(5, 5, ALPHA));
    }

    @Test
    void shouldRestoreSameStateFromSnapshot()
    {
        alpha.asks(5, 5, ALPHA);
        group.carriedOutBy(1, 3);
        final ExpandableArrayBuffer snapshot = new ExpandableArrayBuffer();
        final int length = state.snapshot(snapshot);
        final CoordinationState other = new CoordinationState(3);
        other.restore(snapshot, 0, length);
        final ExpandableArrayBuffer again = new ExpandableArrayBuffer();

        assertEquals(length, other.snapshot(again));
        assertEquals(0, snapshot.compareTo(again));
        assertEquals(state.permits(), other.permits());
        assertEquals(state.appliedPositions(), other.appliedPositions());
    }

    @Test
    void shouldReportLaterEpochWhileEarlierResponseIsInFlight()
    {
        alpha.arbiter.releasePermit(MARKET, ALPHA, Chains.of(ALPHA, BETA, 6, 6));
        nowNs += 100_000_000;
        alpha.arbiter.doWork();
        alpha.rests(7, ALPHA, BETA);

        assertEquals(7, state.permits().get("BTC-USD").replicaSet().epoch());
    }

    /** The next leader's clock may be behind. */
    @Test
    void shouldTrackReplicaSetAndTimeOfLastChange()
    {
        group.leaderMs = 1_000;
        alpha.rests(6, ALPHA, BETA);
        assertEquals(0, since(), "nothing has changed but the epoch");

        alpha.asks(6, 6, ALPHA);
        assertEquals(1_000, since());

        group.leaderMs = 400;
        beta.rests(7, BETA, ALPHA);
        assertEquals(1_000, since());

        final ExpandableArrayBuffer snapshot = new ExpandableArrayBuffer();
        state.restore(snapshot, 0, state.snapshot(snapshot));
        group.leaderMs = 1_500;
        beta.asks(7, 7, BETA);
        assertEquals(1_500, since());
    }

    private long since()
    {
        return state.permits().get("BTC-USD").sinceMs();
    }

    @Test
    void shouldRejectInvalidSnapshotAndKeepState()
    {
        alpha.asks(5, 5, ALPHA);
        final byte[] command = group.commands.get(0);

        assertThrows(IllegalArgumentException.class, () -> state.restore(new UnsafeBuffer(command), 0, 12));
        assertThrows(IllegalArgumentException.class,
            () -> state.restore(new UnsafeBuffer(command), 0, command.length));
        assertEquals(1, holder());
    }
}
