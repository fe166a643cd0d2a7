package io.belay.driver;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class ParkAtOnceTest
{
    @Test
    void shouldBackOffWhenIdle()
    {
        final ParkAtOnce idle = new ParkAtOnce();
        final long startNs = System.nanoTime();
        for (int i = 0; i < 40; i++)
        {
            idle.idle(0);
        }

        final long elapsedNs = System.nanoTime() - startNs;
        assertTrue(elapsedNs > 10_000_000, elapsedNs + " ns"); // Some thirty parks, most of them of a millisecond.
    }

    @Test
    void shouldNotWaitWhenThereWasWork()
    {
        final ParkAtOnce idle = new ParkAtOnce();
        long shortestNs = Long.MAX_VALUE;
        for (int i = 0; i < 100; i++)
        {
            for (int k = 0; k < 6; k++)
            {
                idle.idle(0); // It parks by now.
            }

            final long startNs = System.nanoTime();
            idle.idle(1);
            shortestNs = Math.min(shortestNs, System.nanoTime() - startNs);
        }

        assertTrue(shortestNs < 40_000, shortestNs + " ns");
    }
}
