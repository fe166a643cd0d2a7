package io.belay.journal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;

import org.junit.jupiter.api.Test;

class IoRetryTest
{
    private long nowMs = 1_800_000_000_000L;
    private final IoRetry ioRetry = new IoRetry(() -> nowMs);

    /** A file is read in chunks, and each attempt hits the same bad block. */
    @Test
    void shouldKeepErrorUntilNoWorkRemains()
    {
        for (int i = 0; i < 3; i++)
        {
            assertFalse(ioRetry.attempt(() ->
            {
                throw new IOException("a bad place");
            }));
            assertTrue(ioRetry.isBackingOff());
            nowMs += IoRetry.WAIT_MS;
            assertTrue(ioRetry.attempt(() -> true));
            assertEquals("a bad place", ioRetry.errorMessage());
        }

        assertFalse(ioRetry.attempt(() -> false));
        assertNull(ioRetry.errorMessage());
    }
}
