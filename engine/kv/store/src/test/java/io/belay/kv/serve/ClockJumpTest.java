package io.belay.kv.serve;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.state.TestCommand;
import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

/** Tests the history and the pins of a store whose timestamps, or whose replica's wall clock, jump far ahead. */
class ClockJumpTest
{
    private static final long HISTORY_MS = TestReplica.HISTORY_MS;
    private static final long YEAR_MS = TimeUnit.DAYS.toMillis(365);

    private final TestReplica replica = new TestReplica();

    private long overwrite()
    {
        replica.run(200);
        final long written = replica.put("a", "1");
        replica.put("a", "2");
        replica.run(200);

        return written;
    }

    @Test
    void shouldKeepTheHistoryForItsDurationAfterTheTimestampsHaveJumped()
    {
        final long written = overwrite();
        replica.aheadMs = YEAR_MS;
        replica.put("b", "");

        replica.run(HISTORY_MS - 1_000);
        assertTrue(replica.state.compacted() <= written);

        replica.run(2_000);
        assertTrue(replica.state.compacted() > written);
    }

    @Test
    void shouldKeepAPinForItsDurationAfterTheTimestampsHaveJumped()
    {
        final long written = overwrite();
        replica.apply(TestCommand.pin(1, written, 3 * HISTORY_MS));
        replica.aheadMs = YEAR_MS;
        replica.put("b", "");

        replica.run(3 * HISTORY_MS - 1_000);
        assertTrue(replica.state.compacted() < written);

        replica.run(2_000);
        assertEquals(0, replica.state.pinCount());
    }

    @Test
    void shouldCompactByTheTimestampsWhileTheOwnerIgnoresTheWallClock()
    {
        final long written = overwrite();
        replica.wallErrorMs = YEAR_MS;

        replica.run(HISTORY_MS - 1_000);
        assertTrue(replica.state.compacted() <= written);

        replica.run(HISTORY_MS / 4);
        assertTrue(replica.state.compacted() > written);
    }
}
