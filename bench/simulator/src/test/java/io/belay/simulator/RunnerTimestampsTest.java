package io.belay.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.belay.clock.Hlc;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Field;

/** The runner decodes timestamps without the library that defines them. This module has both. */
class RunnerTimestampsTest
{
    @Test
    void shouldHaveTheLayoutOfTheClock() throws ReflectiveOperationException
    {
        assertEquals(Hlc.AFTER_JUMP, constant("AFTER_JUMP"));
        assertEquals(Hlc.of(1, 0), 1L << constant("HLC_COUNTER_BITS"));
        // The runner tests the mark as a bit.
        assertEquals(Integer.highestOneBit(Hlc.LOGICAL_MAX), constant("AFTER_JUMP"));
    }

    private static long constant(final String name) throws ReflectiveOperationException
    {
        final Field field = Class.forName("io.belay.runner.ReplicatedState").getDeclaredField(name);
        field.setAccessible(true);

        return field.getLong(null);
    }
}
