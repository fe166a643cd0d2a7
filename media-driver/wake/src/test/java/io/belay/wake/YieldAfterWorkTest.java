package io.belay.wake;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

class YieldAfterWorkTest
{
    private static final long YIELD_NS = YieldAfterWork.WAIT_NS / 3;

    private long nowNs;
    private long yieldNs = YIELD_NS;
    private YieldAfterWork awake = new YieldAfterWork(() -> nowNs, () -> nowNs += yieldNs);

    @Test
    void shouldLetAThreadSleepThatHasHadNoWork()
    {
        assertEquals(0, awake.afterDutyCycle(0));
        assertEquals(0, nowNs);
    }

    @Test
    void shouldYieldLessOftenWhenNoWorkArrivesInTime()
    {
        final List<Integer> waitedAfter = new ArrayList<>();
        for (int i = 0; i < 32; i++)
        {
            if (yieldsAfterWork() > 0)
            {
                waitedAfter.add(i);
            }
        }

        assertEquals(List.of(0, 2, 6, 14, 30), waitedAfter);
        assertEquals(5 * YieldAfterWork.WAIT_NS, nowNs);
    }

    @Test
    void shouldResumeYieldingAfterSuccessfulWait()
    {
        yieldsAfterWork();
        assertEquals(0, yieldsAfterWork());

        for (int i = 0; i < 3; i++)
        {
            assertEquals(7, awake.afterDutyCycle(7));
            assertEquals(1, awake.afterDutyCycle(0));
        }

        assertEquals(3, yieldsAfterWork());
        assertEquals(0, yieldsAfterWork());
        assertEquals(3, yieldsAfterWork(), "after one futile wait, only one wait is skipped");
    }

    @Test
    void shouldStopYieldingWhenEachYieldCostsATimeSlice()
    {
        yieldNs = 3_000_000;
        for (int i = 0; i < 1000; i++)
        {
            awake.afterDutyCycle(1);
            awake.afterDutyCycle(0);
        }

        assertEquals(6 * yieldNs, nowNs, "though work had come after each");
    }

    @Test
    void shouldKeepYieldingWhileWorkArrivesWithinALongWait()
    {
        awake = new YieldAfterWork(() -> nowNs, () -> nowNs += yieldNs, 30 * YIELD_NS);
        for (int i = 0; i < 100; i++)
        {
            assertEquals(i % 21 == 0 ? 7 : 1, awake.afterDutyCycle(i % 21 == 0 ? 7 : 0));
        }

        assertEquals(30, yieldsAfterWork());
    }

    @Test
    void shouldEndALongWaitAndSkipTheNextOnesAfterAYieldHasCostATimeSlice()
    {
        awake = new YieldAfterWork(() -> nowNs, () -> nowNs += yieldNs, 10_000_000);
        yieldNs = YieldThrottle.LATE_NS;

        assertEquals(1, yieldsAfterWork());
        for (int i = 0; i < yieldNs / WaitBackoff.SKIP_NS; i++)
        {
            assertEquals(0, yieldsAfterWork());
        }
    }

    private int yieldsAfterWork()
    {
        int count = 0;
        awake.afterDutyCycle(1);
        while (awake.afterDutyCycle(0) > 0)
        {
            count++;
        }

        return count;
    }
}
