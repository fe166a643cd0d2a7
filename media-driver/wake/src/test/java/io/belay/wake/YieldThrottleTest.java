package io.belay.wake;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class YieldThrottleTest
{
    private static final long WORK_NS = 20_000;

    private long nowNs;
    private long yieldCount;

    /** Returns the time that was yielded to other threads. */
    private long work(final int pieces, final long turnNs)
    {
        final YieldThrottle throttle = new YieldThrottle(() ->
        {
            yieldCount++;
            nowNs += turnNs;
        }, () -> nowNs);
        for (int i = 0; i < pieces; i++)
        {
            throttle.maybeYield();
            nowNs += WORK_NS;
        }

        return nowNs - pieces * WORK_NS;
    }

    @Test
    void shouldLimitTimeLostToBusyThreadToTenPercent()
    {
        final long lostNs = work(100_000, 3 * YieldThrottle.LATE_NS);

        assertEquals(0.1, (double)lostNs / nowNs, 0.005);
    }

    @Test
    void shouldAlwaysYieldWhenYieldsReturnQuickly()
    {
        work(1_000, YieldThrottle.LATE_NS - 1);

        assertEquals(1_000, yieldCount);
    }
}
