package io.belay.node.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.errors.ErrorLogReader;
import org.junit.jupiter.api.Test;

class NodeErrorsTest
{
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final NodeErrors errors = new NodeErrors(
        new UnsafeBuffer(new byte[1 << 20]), SystemEpochClock.INSTANCE,
        new PrintStream(out, true, StandardCharsets.UTF_8));

    private long lines(final String text)
    {
        return out.toString(StandardCharsets.UTF_8).lines().filter((line) -> line.endsWith(text)).count();
    }

    @Test
    void shouldLogDuplicateErrorOnce()
    {
        errors.onError(new IllegalStateException("the disk is full"));
        errors.onError(new IllegalStateException("the disk is full"));

        assertEquals(1, lines("the disk is full"));
        assertEquals(2, errors.count());
    }

    @Test
    void shouldOnlyLogErrorsOnceTheBufferMayBeUnmapped()
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[1 << 16]);
        final NodeErrors late =
            new NodeErrors(buffer, SystemEpochClock.INSTANCE, new PrintStream(out, true, StandardCharsets.UTF_8));
        late.stopRecording();

        late.onError(new IllegalStateException("the group is unknown"));

        assertEquals(1, lines("the group is unknown"));
        assertEquals(new UnsafeBuffer(new byte[1 << 16]), buffer);
    }

    @Test
    void shouldLogNewErrorAfterManyOthers()
    {
        for (int i = 0; i < 1_000; i++)
        {
            errors.onError(new IllegalStateException("only " + i + " bytes are free"));
        }

        errors.onError(new IllegalStateException("the standby is silent"));
        assertTrue(lines("the standby is silent") > 0);
    }

    @Test
    void shouldLogRecoveryAndThenRecurrence()
    {
        errors.onError(new IllegalStateException("the standby is silent"));
        errors.onCleared(new IllegalStateException("the standby is silent"), "the standby is heard now");
        errors.onError(new IllegalStateException("the standby is silent"));

        assertEquals(2, lines("the standby is silent"));
        assertEquals(1, lines("the standby is heard now"));
        assertEquals(2, errors.count(), "the end of a problem is not an error");
    }

    @Test
    void shouldRecordEachNewErrorAlthoughTheLogFillsUp()
    {
        final UnsafeBuffer log = new UnsafeBuffer(ByteBuffer.allocateDirect(64 << 10));
        final NodeErrors few = new NodeErrors(log, SystemEpochClock.INSTANCE, new PrintStream(out, true, StandardCharsets.UTF_8));
        for (int i = 0; i < 100; i++)
        {
            final String message = "error " + i + ".".repeat(1_000);
            final StringBuilder recorded = new StringBuilder();

            few.onError(new IllegalStateException(message));

            ErrorLogReader.read(log, (count, firstMs, lastMs, text) -> recorded.append(text));
            assertTrue(recorded.indexOf(message) >= 0, "error " + i);
        }
    }
}
