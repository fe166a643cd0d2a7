package io.belay.crash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

class ProgressWatchTest
{
    private long nowS;
    private final ProgressWatch watch = new ProgressWatch(60_000, () -> TimeUnit.SECONDS.toNanos(nowS));

    @Test
    void shouldReportAStallWhenNothingEverHappens()
    {
        assertFalse(hasFailedAt(60, 0));
        assertTrue(hasFailedAt(61, 0));
        assertEquals("stalled: no progress in the last 61 s of 61 s", watch.failure());
    }

    @Test
    void shouldCountAStallFromTheLastProgress()
    {
        assertFalse(hasFailedAt(100, 7));
        assertFalse(hasFailedAt(160, 7));
        assertTrue(hasFailedAt(161, 7));
        assertEquals("stalled: no progress in the last 61 s of 161 s", watch.failure());
    }

    @Test
    void shouldWaitForSlowWorkUntilTheTotalLimit()
    {
        for (int timeS = 50; timeS <= 1800; timeS += 50)
        {
            assertFalse(hasFailedAt(timeS, timeS));
        }

        assertTrue(hasFailedAt(1801, 1801));
        assertEquals("too slow: still making progress after 1801 s", watch.failure());
    }

    private boolean hasFailedAt(final long timeS, final long progress)
    {
        nowS = timeS;

        return watch.hasFailed(progress);
    }
}
