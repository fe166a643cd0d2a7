package io.belay.journal.cycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.time.Instant;

import org.junit.jupiter.api.Test;

/** Files of a journal are named in order, whatever the wall clock says. */
class CycleNameTest
{
    @Test
    void shouldNameFilesInOrderWhenEpochSecondsOverflowInt()
    {
        int cycle = CycleName.next(0, Instant.parse("2026-01-01T00:00:00Z").toEpochMilli());
        for (final String time : new String[]{"2037-01-01T00:00:00Z", "2038-01-19T03:14:09Z", "2200-01-01T00:00:00Z",
            "2026-01-01T00:00:00Z", "2038-02-01T00:00:00Z"})
        {
            final int next = CycleName.next(cycle, Instant.parse(time).toEpochMilli());
            assertTrue(next > cycle, time);
            assertTrue(CycleName.of(next).compareTo(CycleName.of(cycle)) > 0, time);
            assertEquals(next, CycleName.parse(Path.of(CycleName.of(next) + CycleName.SUFFIX), CycleName.SUFFIX));
            cycle = next;
        }
    }
}
