package io.belay.driver;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TailLossProbeTest
{
    private static final long STEP_US = 100;

    private final TailLossProbe probe = new TailLossProbe();
    private long nowUs = 1_000_000;

    @Test
    void shouldProbeAfterEachPauseOfASparseStream()
    {
        assertEquals(20, probesOf(20, 5_000));
        assertEquals(1_500, usUntilProbe());
    }

    @Test
    void shouldNotProbeBetweenBatchesThatFollowAtShortRegularIntervals()
    {
        assertEquals(1, probesOf(20, 2_500));
        assertEquals(5_000, usUntilProbe());
        assertFalse(probe.isPending());
    }

    @Test
    void shouldProbeEarlyAgainOnceThePausesHaveEnded()
    {
        assertEquals(1, probesOf(20, 2_500));
        assertEquals(0, probesOf(200, 400));
        assertEquals(1_500, usUntilProbe());
    }

    @Test
    void shouldProbeAtOnceAfterALossWhateverThePauses()
    {
        assertEquals(1, probesOf(20, 2_500));
        probe.onLoss(nowUs * 1000);
        probe.onData(nowUs * 1000);

        assertTrue(probe.poll(nowUs * 1000));
    }

    /** Sends data at an interval, and returns the number of probes. */
    private int probesOf(final int count, final long intervalUs)
    {
        int probes = 0;
        for (int i = 0; i < count; i++)
        {
            probe.onData(nowUs * 1000);
            for (final long endUs = nowUs + intervalUs; nowUs < endUs; nowUs += STEP_US)
            {
                probes += probe.poll(nowUs * 1000) ? 1 : 0;
            }
        }

        return probes;
    }

    private long usUntilProbe()
    {
        probe.onData(nowUs * 1000);
        long waitedUs = 0;
        while (probe.isPending() && !probe.poll((nowUs + waitedUs) * 1000))
        {
            waitedUs += STEP_US;
        }

        return waitedUs;
    }
}
