package io.belay.bench.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;

import org.junit.jupiter.api.Test;

class UntilTest
{
    @Test
    void shouldTimeOut() throws InterruptedException
    {
        assertFalse(Until.holds(1, 1_000_000, () -> false));
    }

    @Test
    void shouldEndWhenConditionThrows()
    {
        assertThrows(IOException.class, () -> Until.holds(1, () ->
        {
            throw new IOException("never");
        }));
    }

    @Test
    void shouldEndWhenInterrupted()
    {
        Thread.currentThread().interrupt();

        assertThrows(InterruptedException.class, () -> Until.holds(1, () -> false));
    }

    @Test
    void shouldCheckOnceWithZeroTimeout() throws InterruptedException
    {
        assertTrue(Until.holds(1, -1, () -> true));
    }

    @Test
    void shouldPollUntilConditionHolds() throws InterruptedException
    {
        final AtomicInteger looks = new AtomicInteger();

        Until.holds(1, () -> 3 == looks.incrementAndGet());

        assertEquals(3, looks.get());
    }
}
