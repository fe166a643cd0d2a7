package io.belay.wake;

import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** The strategy under test would sleep for an hour if it were not woken. */
@Timeout(value = 60, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ClientConductorIdleStrategyTest
{
    private final ClientConductorIdleStrategy sleep = new ClientConductorIdleStrategy(TimeUnit.HOURS.toNanos(1));

    @Test
    void shouldSleepBrieflyWhileAStreamIsBeingOpened()
    {
        sleep.onStreamOpening();

        sleep.idle(0);
        sleep.idle(0);
    }

    @Test
    void shouldWakeFromALongSleepWhenAStreamIsOpened() throws InterruptedException
    {
        final Thread conductor = new Thread(() -> sleep.idle(0));
        conductor.start();
        while (conductor.isAlive() && Thread.State.TIMED_WAITING != conductor.getState())
        {
            Thread.onSpinWait();
        }

        assertTrue(conductor.isAlive(), "it does not sleep");
        sleep.onStreamOpening();
        conductor.join();
    }
}
