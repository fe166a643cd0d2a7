package io.belay.coordination;

import io.belay.journal.EpochChain;
import io.belay.sbe.group.FileFate;
import io.belay.sbe.group.MarketRemovalDecoder;
import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MarketRemovalTest
{
    private static final long STEP_NS = 10_000_000;
    private static final EpochChain CHAIN = Chains.of(71, 72, 0x10001, 0x10001);

    private final InstantCoordinators group = new InstantCoordinators();
    private final CachedNanoClock clock = new CachedNanoClock();
    private final CoordinatorArbiter owner = arbiter(1);
    private CoordinatorArbiter standby = arbiter(2);

    private CoordinatorArbiter arbiter(final int nodeId)
    {
        return new CoordinatorArbiter(nodeId, group.log(), clock, (id) -> id < 0 ? null : "M" + id, (id) -> List.of());
    }

    private void report(final long marketId)
    {
        owner.releasePermit(marketId, 71, CHAIN);
        standby.releasePermit(marketId, 72, CHAIN);
        owner.files().onChange(marketId, FileFate.HELD);
    }

    private void run(final int steps)
    {
        for (int i = 0; i < steps; i++)
        {
            clock.advance(STEP_NS);
            owner.doWork();
            standby.doWork();
            group.appliedBy(0, 1);
        }
    }

    @Test
    void shouldStillFailOverAfterAnotherClustersJournalHasDeletedAMarketOfTheSameName()
    {
        report(1);
        run(50);
        final CoordinatorArbiter stranger = arbiter(1);
        stranger.forgetMarket(1, 99);
        stranger.doWork();
        standby.tryAcquirePermit(1, 72, CHAIN);
        run(50);

        assertTrue(standby.tryAcquirePermit(1, 72, CHAIN));
        assertEquals(1, group.state.files().all().size());
    }

    @Test
    void shouldLetAnyNodeRemoveTheLateReportOfOneReplica()
    {
        standby.releasePermit(1, 72, CHAIN);
        run(50);
        assertEquals(Set.of("M1"), group.state.permits().keySet());

        owner.forgetMarket(1, 73);
        run(2);
        assertEquals(Set.of(), group.state.permits().keySet());
    }

    @Test
    void shouldGrantNothingToAStaleReplicaAndForgetItsReportAgain()
    {
        report(1);
        run(50);
        owner.forgetMarket(1, 71);
        standby = arbiter(2);
        standby.tryAcquirePermit(1, 72, CHAIN);
        run(50);
        assertFalse(standby.tryAcquirePermit(1, 72, CHAIN));
        assertEquals(Set.of("M1"), group.state.permits().keySet());

        standby.forgetMarket(1, 72);
        run(2);
        assertEquals(Set.of(), group.state.permits().keySet());
        assertTrue(standby.isIdle());
    }

    @Test
    void shouldDropTheRequestsOfAMarketWithoutAName()
    {
        report(-1);
        run(2);

        assertTrue(owner.isIdle() && group.commands.isEmpty());
    }

    @Test
    void shouldBackOffUntilTheLeaderKnowsTheCommand()
    {
        report(1);
        run(50);
        group.unknownTemplateId = MarketRemovalDecoder.TEMPLATE_ID;
        group.commands.clear();
        owner.forgetMarket(1, 71);
        run(1_000);
        assertEquals(12, group.commands.size());
        assertFalse(owner.isRequestPending());

        group.unknownTemplateId = 0;
        clock.advance(MarketRemovals.RETRY_NS_MAX);
        run(2);
        assertTrue(owner.isIdle() && group.state.permits().isEmpty());
    }

    @Test
    void shouldReportANewMarketAtOnceAndForgetManyInBatches()
    {
        LongStream.rangeClosed(1, 1_000).forEach(this::report);
        run(300);
        report(1_001);
        run(4);
        assertTrue(group.state.isReportedByBoth("M1001"));

        LongStream.rangeClosed(1, 1_000).forEach((marketId) -> owner.forgetMarket(marketId, 71));
        run(1_000 / MarketRemovals.BATCH_MAX);
        assertEquals(Set.of("M1001"), group.state.permits().keySet());
        assertEquals(1, group.state.files().all().size());
    }
}
