package io.belay.coordination.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.TimeUnit;

import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.Test;

class RejoinWatchdogTest
{
    private static final long TIMEOUT_NS = RejoinWatchdog.TIMEOUT_NS;

    private long nowNs = 1L << 60;
    private int count;
    private boolean isParticipating;
    private boolean hasLeader;
    private final RejoinWatchdog watch = new RejoinWatchdog(() -> count++, () -> nowNs);
    private final Agent agent = watch.attach(() -> isParticipating, () -> hasLeader);

    @Test
    void shouldNotTriggerWithoutLeader() throws Exception
    {
        pass(10 * TIMEOUT_NS);
        hasLeader = true;
        pass(TIMEOUT_NS);
        assertEquals(0, count);
    }

    /** The session ends after Aeron's connection timeout of 5 s, its timer interval of 1 s, and 2 s more. */
    @Test
    void shouldNotTriggerWhileTheSessionWithADeadLeaderIsStillOpen() throws Exception
    {
        hasLeader = true;
        isParticipating = true;
        agent.doWork();
        isParticipating = false;
        pass(TimeUnit.SECONDS.toNanos(8));
        hasLeader = false;
        pass(10 * TIMEOUT_NS);
        assertEquals(0, count);
    }

    @Test
    void shouldBackOffUntilRejoinSucceeds() throws Exception
    {
        hasLeader = true;
        agent.doWork();
        pass(TIMEOUT_NS + 1);
        assertEquals(1, count);
        pass(TIMEOUT_NS + 1);
        assertEquals(1, count);
        pass(TIMEOUT_NS);
        assertEquals(2, count);

        isParticipating = true;
        pass(TIMEOUT_NS);
        isParticipating = false;
        pass(RejoinWatchdog.DEAD_SESSION_NS + TIMEOUT_NS + 1);
        assertEquals(3, count);
    }

    private void pass(final long timeNs) throws Exception
    {
        nowNs += timeNs;
        agent.doWork();
    }
}
