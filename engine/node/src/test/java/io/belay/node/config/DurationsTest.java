package io.belay.node.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DurationsTest
{
    @ParameterizedTest
    @ValueSource(strings = {"", "5", "m", "h", "-1m", "1.5h", "2 h", "2562048h", "5w", "5M", "99999999999999999999m"})
    void shouldRejectMalformedDuration(final String text)
    {
        assertThrows(NumberFormatException.class, () -> Durations.parseNs(text));
    }

    @Test
    void shouldReadEveryUnit()
    {
        assertEquals(0, Durations.parseNs("0"));
        assertEquals(100, Durations.parseNs("100ns"));
        assertEquals(TimeUnit.MICROSECONDS.toNanos(100), Durations.parseNs("100us"));
        assertEquals(TimeUnit.MILLISECONDS.toNanos(5), Durations.parseNs("5ms"));
        assertEquals(TimeUnit.SECONDS.toNanos(2), Durations.parseNs("2s"));
        assertEquals(TimeUnit.MINUTES.toNanos(90), Durations.parseNs("90m"));
        assertEquals(TimeUnit.HOURS.toNanos(72), Durations.parseNs("72h"));
        assertEquals(TimeUnit.DAYS.toNanos(30), Durations.parseNs("30d"));
    }
}
