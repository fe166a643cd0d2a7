package io.belay.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

import org.junit.jupiter.api.Test;

class TimestampingOutputStreamTest
{
    @Test
    void shouldTimestampEachLineExceptContinuations()
    {
        final ByteArrayOutputStream written = new ByteArrayOutputStream();
        final long[] now = {1_795_253_400_000L};
        final PrintStream err =
            new PrintStream(new TimestampingOutputStream(written, () -> now[0]), true, StandardCharsets.UTF_8);
        err.print("belay: one");
        err.println(" line");
        now[0] += 1_005;
        err.println("belay: a stack\n\tat io.belay\n\nbelay: the next");

        assertEquals("""
            2026-11-21T09:30:00.000Z belay: one line
            2026-11-21T09:30:01.005Z belay: a stack
            \tat io.belay

            2026-11-21T09:30:01.005Z belay: the next
            """, written.toString(StandardCharsets.UTF_8));
    }
}
