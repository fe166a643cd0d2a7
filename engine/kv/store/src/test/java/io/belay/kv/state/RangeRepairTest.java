package io.belay.kv.state;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.wire.Holding;
import io.belay.kv.wire.Holding.Status;
import io.belay.sbe.kv.RangeStep;
import io.belay.sbe.kv.ResultCode;
import org.junit.jupiter.api.Test;

class RangeRepairTest
{
    private final TestShard shard = TestShard.created(1 << 20);

    private void assertStep(final ResultCode expected, final RangeStep step, final long transfer)
    {
        for (int i = 0; i < 2; i++)
        {
            assertEquals(expected, shard.apply(RepairFrames.step(step, transfer, shard.state.clock(), "other")).code());
        }
    }

    private Holding holding()
    {
        return shard.store.routing().table().holdings().value(shard.store.routing().table().holdings().size() - 1);
    }

    @Test
    void shouldReclaimOnlyARangeWhoseKeysAreStillThere()
    {
        shard.put("n", "1");
        assertStep(ResultCode.CONFLICT, RangeStep.RECLAIM, 1);
        assertStep(ResultCode.DONE, RangeStep.FENCE, 2);
        assertStep(ResultCode.DONE, RangeStep.RELEASE, 2);
        assertStep(ResultCode.ABORTED, RangeStep.RECLAIM, 1);
        assertStep(ResultCode.CONFLICT, RangeStep.ADOPT, 3);
        assertStep(ResultCode.DONE, RangeStep.RECLAIM, 3);
        assertStep(ResultCode.DONE, RangeStep.PURGE, 0);
        assertEquals("1", shard.get("n"));
        shard.put("n", "2");

        assertStep(ResultCode.DONE, RangeStep.FENCE, 4);
        assertStep(ResultCode.DONE, RangeStep.RELEASE, 4);
        assertStep(ResultCode.DONE, RangeStep.PURGE, 0);
        assertStep(ResultCode.CONFLICT, RangeStep.RECLAIM, 5);
    }

    @Test
    void shouldAbandonOnlyWhatTheSameRepairHasFencedAndAdoptItEmpty()
    {
        shard.put("n", "1");
        assertStep(ResultCode.CONFLICT, RangeStep.ABANDON, 1);
        assertStep(ResultCode.CONFLICT, RangeStep.REDIRECT, 1);
        assertStep(ResultCode.DONE, RangeStep.FENCE, 2);
        assertStep(ResultCode.CONFLICT, RangeStep.ABANDON, 3);
        assertStep(ResultCode.DONE, RangeStep.ABANDON, 2);
        assertStep(ResultCode.LOCKED, RangeStep.ADOPT, 3);
        assertStep(ResultCode.DONE, RangeStep.PURGE, 0);
        assertEquals(ResultCode.DONE, shard.apply(RepairFrames.step(RangeStep.REDIRECT, 3, 0, "third")).code());
        assertEquals("third", holding().successor());

        assertStep(ResultCode.DONE, RangeStep.ADOPT, 4);
        assertNull(shard.get("n"));
        assertTrue(holding().serves(shard.state.clock()));
        shard.put("n", "2");
    }

    @Test
    void shouldAdoptAnImportOnlyAboveTheTimestampsOfItsSource()
    {
        assertStep(ResultCode.DONE, RangeStep.BEGIN, 1);
        final long ahead = shard.state.clock() + TwoPhaseCommit.SKEW_MAX / 2;

        assertEquals(ResultCode.FUTURE,
            shard.apply(RepairFrames.step(RangeStep.ADOPT, 2, ahead + TwoPhaseCommit.SKEW_MAX, "")).code());
        assertEquals(Status.INCOMING, holding().status());
        assertEquals(ResultCode.DONE, shard.apply(RepairFrames.step(RangeStep.ADOPT, 2, ahead, "")).code());
        assertTrue(shard.put("n", "1") > ahead);
    }
}
