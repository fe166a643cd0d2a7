package io.belay.node.runtime;

import java.util.concurrent.TimeUnit;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** When a scrub pass counts as overdue. */
class ScrubAgentTest
{
    private static final long START_MS = 1_700_000_000_000L;
    private static final long WEEK_MS = TimeUnit.DAYS.toMillis(7);

    @Test
    void shouldReportPassThatOutlastsItsInterval()
    {
        assertTrue(ScrubAgent.overdue(START_MS, 0, 2 * WEEK_MS, START_MS + 2 * WEEK_MS + 1).contains("is overdue"));
        assertNull(ScrubAgent.overdue(START_MS, 0, 2 * WEEK_MS, START_MS + 2 * WEEK_MS));
    }

    @Test
    void shouldNotReportFinishedOrContinuousPass()
    {
        assertNull(ScrubAgent.overdue(START_MS, START_MS + 1, WEEK_MS, START_MS + WEEK_MS + 1));
        assertNull(ScrubAgent.overdue(START_MS, 0, 1, START_MS + WEEK_MS));
    }
}
