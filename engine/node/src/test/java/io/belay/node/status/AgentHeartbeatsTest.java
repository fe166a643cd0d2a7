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
            final AgentHeartbeats pulse = new AgentHeartbeats(() -> nowNs, () -> 0, mark);
            nowNs += 4 * SECOND_NS;
            assertEquals(0, pulse.processPauseNs());
            beat(pulse);
            assertEquals(0, pulse.processPauseNs());

            nowNs += 3 * SECOND_NS;
            assertEquals(3 * SECOND_NS, pulse.processPauseNs());
            beat(pulse);
            assertEquals(3 * SECOND_NS, pulse.processPauseNs(), "it may be asked a moment later");
            for (int i = 0; i < 6; i++)
            {
                nowNs += SECOND_NS;
                beat(pulse);
            }

            assertEquals(SECOND_NS, pulse.processPauseNs());
        }
    }

    private static void beat(final AgentHeartbeats pulse)
    {
        pulse.onOwnerHeartbeat();
        pulse.onJournalHeartbeat();
    }
}
