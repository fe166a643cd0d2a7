package io.belay.redis.keys;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.redis.command.CommandException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ScanCursorsTest
{
    private static final byte[] KEY = {1};

    private final ScanCursors cursors = new ScanCursors();

    @Test
    void shouldRejectTheCursorOfAnotherGatewayAndOneThatWasEvicted()
    {
        final long first = cursors.add(KEY, 0);
        assertThrows(CommandException.class, () -> new ScanCursors().resume(first));

        IntStream.range(0, ScanCursors.COUNT_MAX).forEach((i) -> cursors.add(KEY, 0));
        assertThrows(CommandException.class, () -> cursors.resume(first));
    }

    @Test
    void shouldKeepTheCursorOfASlowScanWhileAFastOneRuns()
    {
        final long slow = cursors.add(new byte[]{7}, 0);
        long fast = 0;
        for (int page = 0; page < 2 * ScanCursors.COUNT_MAX; page++)
        {
            cursors.resume(fast);
            fast = cursors.add(KEY, fast);
        }

        assertArrayEquals(new byte[]{7}, cursors.resume(slow));
        assertArrayEquals(new byte[]{7}, cursors.resume(slow), "a client may repeat a call");
        assertTrue(fast < 1L << 53, "JavaScript represents the cursor exactly");
    }
}
