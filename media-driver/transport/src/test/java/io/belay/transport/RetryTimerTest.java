package io.belay.transport;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;

import org.junit.jupiter.api.Test;

class RetryTimerTest
{
    private final RetryTimer timer = new RetryTimer(100);

    @Test
    void shouldBeDueUntilTheRequestIsSentAndThenAfterTheInterval()
    {
        for (final long startNs : List.of(-5_000L, 0L, Long.MAX_VALUE - 50))
        {
            timer.reset();
            assertTrue(timer.isDue(startNs));
            assertTrue(timer.isDue(startNs + 1));
            timer.onSent(startNs + 1);
            assertFalse(timer.isDue(startNs + 1));
            assertFalse(timer.isDue(startNs + 100));
            assertTrue(timer.isDue(startNs + 101));
        }
    }

    @Test
    void shouldBeDueAtTheTimeThatWasSet()
    {
        timer.onSent(0);
        timer.dueAt(10);
        assertFalse(timer.isDue(9));
        assertTrue(timer.isDue(10));
    }
}
