package io.belay.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

class SteadyEpochClockTest
{
    private static final long HOUR_MS = TimeUnit.HOURS.toMillis(1);

    private long wallMs = 1_700_000_000_000L;
    private long monotonicNs = -5;
    private final SteadyEpochClock clock = new SteadyEpochClock(() -> wallMs, () -> monotonicNs);

    @Test
    void shouldAdvanceSteadilyWhenWallClockJumpsForward()
    {
        final long startMs = clock.time();
        wallMs += HOUR_MS;

        assertEquals(startMs, clock.time());
        pass(1_000);
        assertEquals(startMs + 1_050, clock.time());
    }

    @Test
    void shouldNeverGoBackWhenTheWallClockIsSetBack()
    {
        final long startMs = clock.time();
        wallMs -= HOUR_MS;

        assertEquals(startMs, clock.time());
        pass(1_000);
        assertEquals(startMs + 950, clock.time());
    }

    @Test
    void shouldConvergeToWallClock()
    {
        wallMs += 30_000;
        for (int i = 0; i < 601; i++)
        {
            pass(1_000);
            clock.time();
        }

        assertEquals(wallMs, clock.time());
        pass(1_000);
        assertEquals(wallMs, clock.time());
    }

    @Test
    void shouldFollowWallClockWithoutJumps()
    {
        for (int i = 0; i < 1_000; i++)
        {
            pass(i % 7);
            assertTrue(Math.abs(wallMs - clock.time()) <= 1, () -> wallMs + " is not " + clock.time());
        }
    }

    private void pass(final long ms)
    {
        wallMs += ms;
        monotonicNs += TimeUnit.MILLISECONDS.toNanos(ms);
    }
}
