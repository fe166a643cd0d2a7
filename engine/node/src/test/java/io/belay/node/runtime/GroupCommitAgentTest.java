package io.belay.node.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.Test;

/** The fake owner polls up to 100 appends per duty cycle. Each read of the clock takes a microsecond. */
class GroupCommitAgentTest
{
    private static final long GATHER_NS = 500_000;

    private int arrived;
    private int refills;
    private long taken;
    private int awaited;
    private int collected;
    private int admissions;
    private boolean isCollecting;
    private boolean isRefusing;
    private boolean isGathering;
    private long nowNs;
    private int yields;
    private long cycleNs;
    private long yieldNs;
    private Runnable onYield = () -> {};
    private long syncs;
    private final GroupCommitAgent gathering = new GroupCommitAgent(new Agent()
    {
        @Override
        public int doWork()
        {
            final int count = isGathering ? 0 : Math.min(arrived, 100);
            taken += count;
            collected += isRefusing ? 0 : count;
            if (!isCollecting && collected > 0)
            {
                admissions++;
                awaited += collected;
                collected = 0;
            }
            arrived -= count;
            nowNs += cycleNs;
            arrived += cycleNs > 0 && !isGathering && taken < 100 ? 1 : 0;
            if (refills > 0 && 0 == count)
            {
                refills--;
                arrived++;
            }

            return count;
        }

        @Override
        public String roleName()
        {
            return "owner";
        }
    }, new Stream(), this::yieldCpu, () -> nowNs += 1000, GATHER_NS);

    private final class Stream implements GroupCommitAgent.AppendSource
    {
        @Override
        public long polledCount()
        {
            return taken;
        }

        @Override
        public int pendingCount()
        {
            return awaited;
        }

        @Override
        public long syncCount()
        {
            return syncs;
        }

        @Override
        public void setCollecting(final boolean shouldCollect)
        {
            isCollecting = shouldCollect;
        }

        @Override
        public void setPaused(final boolean isToGather)
        {
            isGathering = isToGather;
        }
    }

    private void yieldCpu()
    {
        yields++;
        nowNs += yieldNs;
        onYield.run();
    }

    private int work(final int arrivals) throws Exception
    {
        arrived += arrivals;

        return gathering.doWork();
    }

    @Test
    void shouldBatchAppendsWhileOthersAreInFlight() throws Exception
    {
        assertEquals(0, work(0));
        assertFalse(isGathering);
        assertEquals(1, work(1));
        assertTrue(isGathering);
        assertEquals(0, work(250));
        awaited = 0;
        assertEquals(250, work(0));
        assertTrue(isGathering);
    }

    @Test
    void shouldAdmitTheAppendsOfSeveralPollsTogether() throws Exception
    {
        work(2);
        awaited = 0;
        admissions = 0;
        work(250);

        assertEquals(250, awaited);
        assertEquals(1, admissions);
    }

    @Test
    void shouldNeitherWaitNorPauseUnderABacklog() throws Exception
    {
        work(GroupCommitAgent.PENDING_MAX);
        assertEquals(0, work(5));
        awaited++;

        assertEquals(5, work(0));
        assertEquals(5, work(5));
        assertEquals(0, yields);
    }

    @Test
    void shouldNotDelayAppendsForStalledMarket() throws Exception
    {
        work(1);
        assertEquals(0, work(1));
        nowNs += GATHER_NS;
        assertEquals(1, work(0));
        assertEquals(2, awaited);
    }

    @Test
    void shouldExtendWaitForStandbyOnlyAfterFirstSlowLocalFsync() throws Exception
    {
        work(1);
        nowNs += 4 * GATHER_NS;
        syncs++;
        assertEquals(0, work(1));

        nowNs += GATHER_NS;
        syncs++;
        assertEquals(1, work(0));
    }

    @Test
    void shouldWaitBrieflyForClientsAcknowledgedInLastBatch() throws Exception
    {
        work(10);
        awaited = 0;
        refills = 9;
        assertEquals(10, work(1));

        awaited = 0;
        final long startNs = nowNs;
        assertEquals(1, work(1));
        assertTrue(nowNs - startNs >= GroupCommitAgent.REFILL_NS);
        awaited = 0;
        final long secondNs = nowNs;
        assertEquals(1, work(1));
        assertTrue(nowNs - secondNs < GroupCommitAgent.REFILL_NS, "one at a time is the rule by now");
    }

    /** With few CPUs, the clients may be waiting for the owner's. */
    @Test
    void shouldYieldToClientsWhileBatchRefills() throws Exception
    {
        work(10);
        assertEquals(0, yields);
        awaited = 0;
        work(1);
        assertTrue(yields > 0);
    }

    @Test
    void shouldEndABatchThoughEachSlowDutyCycleFindsAnotherAppend() throws Exception
    {
        cycleNs = GATHER_NS / 2;

        assertEquals(3, work(1));
        assertTrue(isGathering);
    }

    @Test
    void shouldEndGrowingBatchAfterYieldCostsTimeSlice() throws Exception
    {
        work(10);
        awaited = 0;
        onYield = () ->
        {
            nowNs += 3_000_000;
            cycleNs = GATHER_NS / 2;
            arrived++;
        };

        assertEquals(2, work(1));
    }

    /** With open-loop clients, new appends are waiting after every time slice. */
    @Test
    void shouldNotYieldAgainAfterLosingTimeSlice() throws Exception
    {
        work(10);
        yieldNs = 3_000_000;
        awaited = 0;
        refills = 100;

        work(1);

        assertEquals(1, yields);
    }

    @Test
    void shouldBackOffRefillWaitForIndependentAppends() throws Exception
    {
        int waits = 0;
        for (int i = 0; i < 100; i++)
        {
            awaited = 0;
            final long startNs = nowNs;
            assertEquals(1 + i % 2, work(1 + i % 2));
            waits += nowNs - startNs >= GroupCommitAgent.REFILL_NS ? 1 : 0;
        }

        assertTrue(waits > 0 && waits < 8, waits + " batches of 100 waited");

        int batch = 0;
        for (int i = 0; i < 200; i++)
        {
            awaited = 0;
            arrived = 0;
            refills = 0;
            work(10);
            awaited = 0;
            refills = 9;
            batch = work(1);
        }

        assertEquals(10, batch, "those who answer are waited for again");
    }

    @Test
    void shouldReturnToTheJournalDuringAFloodOfRefusedAppends() throws Exception
    {
        isRefusing = true;
        cycleNs = GroupCommitAgent.FILL_NS_MAX / 4;

        assertEquals(500, work(1_000_000));
    }
}
