package io.belay.wake;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;

import org.junit.jupiter.api.Test;

class AdaptiveIdleStrategyTest
{
    private static final long STEP_NS = 10_000;

    private long nowNs = Long.MAX_VALUE - 50_000; // Monotonic time wraps.
    private int yields;
    private final List<Long> parks = new ArrayList<>();
    private final AdaptiveIdleStrategy idle = new AdaptiveIdleStrategy(() -> nowNs, () -> yields++, parks::add);

    private void idle(final int times)
    {
        for (int i = 0; i < times; i++)
        {
            idle.idle(0);
            nowNs += STEP_NS;
        }
    }

    @Test
    void shouldYieldForATimeBeforeItParks()
    {
        idle(100);
        assertEquals(100, yields);
        assertEquals(List.of(), parks);

        idle(2);
        assertEquals(101, yields);
        assertEquals(List.of(1_000L), parks);
    }

    @Test
    void shouldParkLongerEachTimeUpToABound()
    {
        idle(101);
        idle(30);

        assertEquals(30, parks.size());
        assertEquals(List.of(1_000L, 2_000L, 4_000L, 8_000L), parks.subList(0, 4));
        assertEquals(AdaptiveIdleStrategy.PARK_NS_MAX, parks.get(29));
        assertTrue(parks.stream().allMatch((each) -> each <= AdaptiveIdleStrategy.PARK_NS_MAX));
    }

    @Test
    void shouldResetBackoffAfterWork()
    {
        idle(105);
        parks.clear();
        yields = 0;
        idle.idle(1);
        idle(50);

        assertEquals(50, yields);
        assertEquals(List.of(), parks);
    }

    @Test
    void shouldParkSoonAfterIsolatedMessage()
    {
        idle(130);
        parks.clear();
        yields = 0;
        idle.idle(1);
        idle(12);

        assertEquals(11, yields);
        assertEquals(List.of(1_000L), parks);
    }

    @Test
    void shouldYieldNoLongerThanCurrentBurstHasLasted()
    {
        idle(130);
        idle.idle(1);
        idle(12);
        idle.idle(1);
        nowNs += 30 * STEP_NS;
        idle(1); // 42 steps have passed since the first idle call after the quiet period.
        parks.clear();
        yields = 0;
        idle(43);

        assertEquals(42, yields);
        assertEquals(List.of(1_000L), parks);
    }

    @Test
    void shouldYieldForTheWholeTimeOnceTrafficHasLastedAsLong()
    {
        idle(130);
        for (int i = 0; i < 20; i++)
        {
            idle.idle(1);
            idle(12);
        }
        parks.clear();
        yields = 0;
        idle.idle(1);
        idle(101);

        assertEquals(101, yields);
        assertEquals(List.of(), parks);
    }

    @Test
    void shouldNotCountWorkTimeAsIdleTime()
    {
        idle(1);
        idle.idle(1);
        nowNs += 10 * AdaptiveIdleStrategy.YIELD_NS;
        idle(50);

        assertEquals(List.of(), parks);
    }
}
