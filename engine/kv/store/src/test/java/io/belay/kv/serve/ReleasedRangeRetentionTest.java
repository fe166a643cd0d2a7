package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.belay.kv.state.RepairFrames;
import io.belay.kv.wire.Holding.Status;
import io.belay.sbe.kv.RangeStep;
import org.junit.jupiter.api.Test;

class ReleasedRangeRetentionTest
{
    private final TestReplica replica = new TestReplica();

    private Status status()
    {
        return replica.store.routing().table().holdings().value(1).status();
    }

    @Test
    void shouldLeaveTimeForARepairAfterALongOutage()
    {
        replica.append(RepairFrames.step(RangeStep.FENCE, 1, 0, "other"));
        replica.append(RepairFrames.step(RangeStep.RELEASE, 1, 0, "other"));
        replica.run(100);
        replica.passMs(10 * TestReplica.HISTORY_MS);
        replica.restart();

        replica.run(TestReplica.HISTORY_MS - 1000);
        assertEquals(Status.RELEASED, status());
        replica.run(2000);
        assertEquals(Status.ELSEWHERE, status());
    }
}
