package io.belay.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.LongStream;

import io.belay.journal.EpochChain;
import io.belay.sbe.group.MessageHeaderDecoder;
import io.belay.sbe.group.RightRequestDecoder;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.LongHashSet;
import org.agrona.collections.MutableInteger;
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

        boolean requestPermit(final long establishedEpoch, final long newestEpoch, final long journalId)
        {
            return requestPermit(establishedEpoch, newestEpoch, journalId, ALPHA == journalId ? BETA : ALPHA);
        }

        boolean requestPermit(final long establishedEpoch, final long newestEpoch, final long journalId,
            final long otherJournalId)
        {
            final EpochChain chain = Chains.of(journalId, otherJournalId, establishedEpoch, newestEpoch);
            arbiter.tryAcquirePermit(MARKET, journalId, chain);
            work();

            return arbiter.tryAcquirePermit(MARKET, journalId, chain);
        }

        /** Releases the permit in an epoch with two replicas. */
        void releasePermit(final long epoch, final long journalId, final long otherJournalId)
        {
            arbiter.releasePermit(MARKET, journalId, Chains.of(journalId, otherJournalId, epoch, epoch));
            work();
            group.appliedBy(1, 2);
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
        alpha.releasePermit(5, ALPHA, BETA);
        beta.releasePermit(5, BETA, ALPHA);
        assertTrue(alpha.arbiter.isIdle() && beta.arbiter.isIdle());
        group.appliedBy(1, 2, 3);
    }

    /** Coordinators that have lost their disks, or that the other node does not use, cannot know whether it has run degraded. */
    @Test
    void shouldGrantNoPermissionAfterCoordinatorsLoseState()
    {
        final ExpandableArrayBuffer empty = new ExpandableArrayBuffer();
        state.restore(empty, 0, new CoordinationState(3).snapshot(empty));
        final Node again = new Node(2);
        assertFalse(again.requestPermit(5, 5, BETA));
        group.appliedBy(1, 2, 3);

        assertFalse(again.requestPermit(5, 5, BETA));
    }

    /** A node's first message about a market may be a request for the permit. */
    @Test
    void shouldRegisterMarketWhoseFirstRequestIsForPermission()
    {
        final ExpandableArrayBuffer empty = new ExpandableArrayBuffer();
        state.restore(empty, 0, new CoordinationState(3).snapshot(empty));
        final Node again = new Node(2);
        again.requestPermit(5, 5, BETA);
        again.releasePermit(5, BETA, ALPHA);

        assertEquals(0, holder());
    }

    @Test
    void shouldGrantNoPermissionBeforeMajorityAppliesIt()
    {
        assertFalse(alpha.requestPermit(5, 5, ALPHA));
        group.appliedBy(1);
        assertTrue(state.isReportPending(2));
        assertFalse(alpha.requestPermit(5, 5, ALPHA));

        group.appliedBy(2);
        assertFalse(state.isReportPending(2));
        assertTrue(alpha.requestPermit(5, 5, ALPHA));
        assertEquals(1, holder());
    }

    @Test
    void shouldRefuseOtherNodeUntilMarketHasTwoReplicasAgain()
    {
        alpha.requestPermit(5, 5, ALPHA);
        group.appliedBy(1, 2, 3);
        assertTrue(alpha.requestPermit(5, 5, ALPHA));
        assertFalse(beta.requestPermit(5, 6, BETA));

        beta.requestPermit(7, 7, BETA);
        group.appliedBy(1, 2, 3);
        assertTrue(beta.requestPermit(7, 7, BETA));
        assertFalse(alpha.requestPermit(7, 7, ALPHA), "alpha's view of its permit is stale");
    }

    /** The standby returned, and died before an epoch with two replicas was established. */
    @Test
    void shouldGrantPermissionToAlreadyDegradedOwner()
    {
        alpha.requestPermit(5, 5, ALPHA);
        group.appliedBy(1, 2, 3);
        assertTrue(alpha.requestPermit(5, 5, ALPHA));
        alpha.requestPermit(6, 7, ALPHA, 0);
        group.appliedBy(1, 2, 3);

        assertTrue(alpha.requestPermit(6, 7, ALPHA, 0));
        assertFalse(beta.requestPermit(7, 7, BETA), "nor may the other one, should it know of more");
    }

    /** The node was down when it was replaced, so its journal does not record that. */
    @Test
    void shouldRefuseANodeThatWasReplaced()
    {
        alpha.requestPermit(5, 5, ALPHA);
        group.appliedBy(1, 2, 3);
        assertTrue(alpha.requestPermit(5, 5, ALPHA));
        alpha.releasePermit(7, ALPHA, GAMMA);
        beta.requestPermit(5, 5, BETA);
        group.appliedBy(1, 2, 3);
        assertFalse(beta.requestPermit(5, 5, BETA));

        assertFalse(gamma.requestPermit(7, 7, GAMMA, ALPHA));
        group.appliedBy(1, 2, 3);
        assertTrue(gamma.requestPermit(7, 7, GAMMA, ALPHA), "gamma has all entries, and the market was reported");
    }

    /** The owner made this node its standby, and died before it could inform the coordinators. */
    @Test
    void shouldGrantPermissionToNodeUnknownToCoordinators()
    {
        alpha.requestPermit(5, 5, ALPHA);
        gamma.requestPermit(7, 7, GAMMA, ALPHA);
        group.appliedBy(1, 2, 3);

        assertTrue(gamma.requestPermit(7, 7, GAMMA, ALPHA));
        beta.releasePermit(5, BETA, ALPHA);
        assertTrue(gamma.requestPermit(7, 7, GAMMA, ALPHA), "beta's report is stale");
    }

    @Test
    void shouldGrantReturnedPermissionToOtherNode()
    {
        alpha.requestPermit(5, 5, ALPHA);
        group.appliedBy(1, 2, 3);
        assertTrue(alpha.requestPermit(5, 5, ALPHA));
        alpha.releasePermit(5, ALPHA, BETA);
        beta.requestPermit(5, 5, BETA);
        group.appliedBy(1, 2, 3);

        assertTrue(beta.requestPermit(5, 5, BETA));
        assertFalse(alpha.requestPermit(5, 5, ALPHA));
    }

    @Test
    void shouldNotUsePermissionWhileReturningIt()
    {
        alpha.requestPermit(5, 5, ALPHA);
        group.appliedBy(1, 2, 3);
        assertTrue(alpha.requestPermit(5, 5, ALPHA));
        alpha.arbiter.releasePermit(MARKET, ALPHA, Chains.of(ALPHA, BETA, 5, 5));
        nowNs += 100_000_000;
        alpha.arbiter.doWork();

        assertFalse(alpha.arbiter.tryAcquirePermit(MARKET, ALPHA, Chains.of(ALPHA, BETA, 5, 5)));
    }

    @Test
    void shouldIgnoreDuplicateCommand()
    {
        alpha.requestPermit(5, 5, ALPHA);
        alpha.releasePermit(5, ALPHA, BETA);
        assertEquals(0, holder());

        List.copyOf(group.commands).forEach(group::apply);
        assertEquals(0, holder());
    }

    @Test
    void shouldRetryWhenCoordinatorsLoseAcknowledgedRequest()
    {
        final ExpandableArrayBuffer before = new ExpandableArrayBuffer();
        final int length = state.snapshot(before);
        alpha.requestPermit(5, 5, ALPHA);
        alpha.releasePermit(5, ALPHA, BETA);
        alpha.requestPermit(5, 5, ALPHA);
        state.restore(before, 0, length);
        assertFalse(alpha.requestPermit(5, 5, ALPHA));
        group.appliedBy(1, 2, 3);

        assertTrue(alpha.requestPermit(5, 5, ALPHA));
    }

    @Test
    void shouldRestoreSameStateFromSnapshot()
    {
        alpha.requestPermit(5, 5, ALPHA);
        group.appliedBy(1, 3);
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
        alpha.releasePermit(7, ALPHA, BETA);

        assertEquals(7, state.permits().get("BTC-USD").replicaSet().epoch());
    }

    /** The next leader's clock may be behind. */
    @Test
    void shouldTrackReplicaSetAndTimeOfLastChange()
    {
        group.leaderMs = 1_000;
        alpha.releasePermit(6, ALPHA, BETA);
        assertEquals(0, since(), "nothing has changed but the epoch");

        alpha.requestPermit(6, 6, ALPHA);
        assertEquals(1_000, since());

        group.leaderMs = 400;
        beta.releasePermit(7, BETA, ALPHA);
        assertEquals(1_000, since());

        final ExpandableArrayBuffer snapshot = new ExpandableArrayBuffer();
        state.restore(snapshot, 0, state.snapshot(snapshot));
        group.leaderMs = 1_500;
        beta.requestPermit(7, 7, BETA);
        assertEquals(1_500, since());
    }

    private long since()
    {
        return state.permits().get("BTC-USD").sinceMs();
    }

    @Test
    void shouldRejectInvalidSnapshotAndKeepState()
    {
        alpha.requestPermit(5, 5, ALPHA);
        final byte[] command = group.commands.get(0);

        assertThrows(IllegalArgumentException.class, () -> state.restore(new UnsafeBuffer(command), 0, 12));
        assertThrows(IllegalArgumentException.class,
            () -> state.restore(new UnsafeBuffer(command), 0, command.length));
        assertEquals(1, holder());
    }

    @Test
    void shouldLimitUnansweredRequestsAndGiveEveryMarketItsTurn()
    {
        final int marketCount = 1_000;
        final MutableInteger sentCount = new MutableInteger();
        final LongHashSet sentMarketIds = new LongHashSet();
        final CoordinatorArbiter arbiter = new CoordinatorArbiter(1, new ReplicatedLog()
        {
            @Override
            public boolean propose(final DirectBuffer buffer, final int offset, final int length)
            {
                sentMarketIds.add(
                    new RightRequestDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder()).marketId());

                return sentCount.incrementAndGet() > 0;
            }

            @Override
            public int poll(final CoordinatorResponseHandler handler)
            {
                return 0;
            }
        }, () -> nowNs, Long::toString, (id) -> List.of());
        for (int i = 1; i <= marketCount; i++)
        {
            arbiter.tryAcquirePermit(i, ALPHA, Chains.of(ALPHA, BETA, 5, 5));
        }

        for (int ms = 0; ms < 1_000; ms++)
        {
            nowNs += 1_000_000;
            arbiter.doWork();
        }

        assertEquals(4 * RequestWindow.REQUESTS_MAX, sentCount.get());
        assertEquals(marketCount, sentMarketIds.size());
    }

    @Test
    void shouldObtainThePermitsOfManyMarketsWithAFewRequestsEach()
    {
        final int marketCount = 1_000;
        final EpochChain chain = Chains.of(ALPHA, BETA, 5, 5);
        for (int i = 1; i <= marketCount; i++)
        {
            alpha.arbiter.releasePermit(i, ALPHA, chain);
            beta.arbiter.releasePermit(i, BETA, chain);
        }

        workForMs(alpha, 20);
        workForMs(beta, 20);
        nowNs += RequestWindow.TIMEOUT_NS;
        group.commands.clear();
        for (int i = 1; i <= marketCount; i++)
        {
            assertFalse(alpha.arbiter.tryAcquirePermit(i, ALPHA, chain));
        }

        workForMs(alpha, 20);
        for (int i = 1; i <= marketCount; i++)
        {
            assertTrue(alpha.arbiter.tryAcquirePermit(i, ALPHA, chain));
        }

        assertTrue(group.commands.size() <= 3 * marketCount, () -> group.commands.size() + " requests");
    }

    @Test
    void shouldPostponeTheReleaseOfManyEndedPermitsWithoutBlockingAFailover()
    {
        grantManyPermitsToAlpha();
        group.commands.clear();
        manyMarkets().forEach((id) -> alpha.arbiter.releasePermit(id, ALPHA, Chains.of(ALPHA, GAMMA, 7, 7)));
        workForMs(alpha, 100);
        assertEquals(0, group.commands.size());

        assertGrantsMany(gamma, GAMMA, Chains.of(ALPHA, GAMMA, 7, 7));

        nowNs += CoordinatorArbiter.POSTPONEMENT_NS;
        workForMs(alpha, 100);
        assertTrue(alpha.arbiter.isIdle());
    }

    @Test
    void shouldReleaseManyUnusedPermitsAtOnce()
    {
        grantManyPermitsToAlpha();
        manyMarkets().forEach((id) -> alpha.arbiter.releasePermit(id, ALPHA, Chains.of(ALPHA, BETA, 5, 5)));
        workForMs(alpha, 100);

        assertGrantsMany(beta, BETA, Chains.of(ALPHA, BETA, 5, 5));
    }

    @Test
    void shouldReportANewStandbyOfManyMarketsAtOnce()
    {
        grantManyPermitsToAlpha();
        manyMarkets().forEach((id) -> gamma.arbiter.releasePermit(id, GAMMA, Chains.of(ALPHA, GAMMA, 7, 7)));
        workForMs(gamma, 100);

        assertGrantsMany(alpha, ALPHA, Chains.of(ALPHA, GAMMA, 7, 7));
    }

    @Test
    void shouldReportAtOnceAsAStandbyThatHeldManyPermitsBefore()
    {
        manyMarkets().forEach((id) -> alpha.arbiter.releasePermit(id, ALPHA, Chains.of(ALPHA, BETA, 5, 5)));
        workForMs(alpha, 100);
        assertGrantsMany(beta, BETA, Chains.of(ALPHA, BETA, 5, 5));
        manyMarkets().forEach((id) -> gamma.arbiter.releasePermit(id, GAMMA, Chains.of(ALPHA, GAMMA, 7, 7)));
        workForMs(gamma, 100);
        manyMarkets().forEach((id) -> beta.arbiter.releasePermit(id, BETA, Chains.of(ALPHA, BETA, 9, 9)));
        workForMs(beta, 100);

        assertGrantsMany(alpha, ALPHA, Chains.of(ALPHA, BETA, 9, 9));
    }

    private static LongStream manyMarkets()
    {
        return LongStream.rangeClosed(1, 200);
    }

    private void grantManyPermitsToAlpha()
    {
        final EpochChain chain = Chains.of(ALPHA, BETA, 5, 5);
        manyMarkets().forEach((id) -> beta.arbiter.releasePermit(id, BETA, chain));
        workForMs(beta, 100);
        assertGrantsMany(alpha, ALPHA, chain);
    }

    private void assertGrantsMany(final Node node, final long journalId, final EpochChain chain)
    {
        manyMarkets().forEach((id) -> node.arbiter.tryAcquirePermit(id, journalId, chain));
        workForMs(node, 100);
        assertTrue(manyMarkets().allMatch((id) -> node.arbiter.tryAcquirePermit(id, journalId, chain)));
    }

    private void workForMs(final Node node, final int durationMs)
    {
        for (int ms = 0; ms < durationMs; ms++)
        {
            nowNs += 1_000_000;
            node.arbiter.doWork();
            group.appliedBy(1, 2);
        }
    }
}
