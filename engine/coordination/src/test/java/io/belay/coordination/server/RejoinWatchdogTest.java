package io.belay.coordination.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.Test;

class RejoinWatchdogTest
{
    private static final long PATIENCE_NS = RejoinWatchdog.TIMEOUT_NS;

    private long nowNs = 1L << 60;
    private int count;
    private boolean takesPart;
    private boolean hasLeader;
    private final RejoinWatchdog watch = new RejoinWatchdog(() -> count++, () -> nowNs);
    private final Agent agent = watch.attach(() -> takesPart, () -> hasLeader);

    @Test
    void shouldNotTriggerWithoutLeader() throws Exception
    {
        pass(10 * PATIENCE_NS);
        hasLeader = true;
        pass(PATIENCE_NS);
        assertEquals(0, count);
    }

    @Test
    void shouldBackOffUntilRejoinSucceeds() throws Exception
    {
        hasLeader = true;
        agent.doWork();
        pass(PATIENCE_NS + 1);
        assertEquals(1, count);
        pass(PATIENCE_NS + 1);
        assertEquals(1, count);
        pass(PATIENCE_NS);
        assertEquals(2, count);

        takesPart = true;
        pass(PATIENCE_NS);
        takesPart = false;
        pass(PATIENCE_NS + 1);
        assertEquals(3, count);
    }

    private void pass(final long timeNs) throws Exception
    {
        nowNs += timeNs;
        agent.doWork();
    }
}
