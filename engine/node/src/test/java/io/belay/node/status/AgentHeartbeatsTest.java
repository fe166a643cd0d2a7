package io.belay.node.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How long a process was paused, as derived from the heartbeats of its agents. */
class AgentHeartbeatsTest
{
    private static final long SECOND_NS = TimeUnit.SECONDS.toNanos(1);

    private long nowNs = 1;

    @Test
    void shouldMeasureProcessPauseExcludingStartup(@TempDir final Path directory)
    {
        try (NodeMarkFile mark = NodeMarkFile.create(directory, 1, "alpha", 7, "aeron", 0))
        {
            final AgentHeartbeats heartbeats = new AgentHeartbeats(() -> nowNs, () -> 0, mark);
            nowNs += 4 * SECOND_NS;
            assertEquals(0, heartbeats.processPauseNs());
            beat(heartbeats);
            assertEquals(0, heartbeats.processPauseNs());

            nowNs += 3 * SECOND_NS;
            assertEquals(3 * SECOND_NS, heartbeats.processPauseNs());
            beat(heartbeats);
            assertEquals(3 * SECOND_NS, heartbeats.processPauseNs(), "it may be asked a moment later");
            for (int i = 0; i < 6; i++)
            {
                nowNs += SECOND_NS;
                beat(heartbeats);
            }

            assertEquals(SECOND_NS, heartbeats.processPauseNs());
        }
    }

    private static void beat(final AgentHeartbeats heartbeats)
    {
        heartbeats.onOwnerHeartbeat();
        heartbeats.onJournalHeartbeat();
    }
}
