package io.belay.journal.internal;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ScrubThrottleTest
{
    /** Size and time are both divided by this. */
    private static final int SCALE = 1_000;

    @ParameterizedTest
    @ValueSource(longs = { 130, 200, 500, 1_000, 1_800 })
    void shouldEndAPassWithinAWeekOfAppendsWhileNewFilesTakeHalfOfTheReads(final long gigabytes)
    {
        final long weekMs = TimeUnit.DAYS.toMillis(7) / SCALE;
        final ScrubThrottle throttle = new ScrubThrottle(0);
        long remainingBytes = gigabytes * 1_000_000_000 / SCALE;
        for (long nowMs = 0; remainingBytes > 0; nowMs += Scrubber.IDLE_MS)
        {
            assertTrue(nowMs < weekMs, "the pass is overdue");
            throttle.onPassProgress(remainingBytes, weekMs - nowMs);
            remainingBytes -= throttle.tryRead(nowMs, nowMs) ? DeviceReader.CHUNK_BYTES / 2 : 0;
        }
    }

    @Test
    void shouldLetTheThreadSleepBetweenReadsOnlyDuringAppendsAndWhileThePassHasTime()
    {
        final ScrubThrottle throttle = new ScrubThrottle(0);
        assertTrue(throttle.tryRead(1, 10_000));
        assertTrue(throttle.isSlow());
        assertTrue(throttle.tryRead(2, 10_000 + Scrubber.LONG_IDLE_MS));

        throttle.onPassProgress(1L << 30, 60_000);
        assertFalse(throttle.isSlow(), "the pass would end late");

        throttle.onPassProgress(0, 60_000);
        assertTrue(throttle.tryRead(2, 12_000));
        assertFalse(throttle.isSlow(), "the journal is idle");
    }
}
