package io.belay.runner;

import io.belay.client.log.LogAppender;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** A session with a timeout of 1 s, whose gateway is silent. */
class SessionTimeoutsTest
{
    private static final long STEP_MS = 50;
    private static final long OVERDUE_MS = 600;

    private final TestReplica replica = TestReplica.upgraded();
    private final SessionTimeouts timeouts = new SessionTimeouts(replica.state, new CountingLog());
    private long nowMs;
    private int timeoutCount;

    private final class CountingLog implements LogAppender
    {
        @Override
        public boolean open()
        {
            return true;
        }

        @Override
        public long append(final DirectBuffer buffer, final int length)
        {
            return ++timeoutCount;
        }

        @Override
        public void poll(final Listener listener)
        {
            // The test needs no outcomes.
        }

        @Override
        public int lengthMax()
        {
            return Integer.MAX_VALUE;
        }

        @Override
        public String lastError()
        {
            return "";
        }
    }

    SessionTimeoutsTest()
    {
        replica.openAs("", "fix", 0);
        timeouts.restart(0);
    }

    /** Lets time pass until the next commit. */
    private void commitAfter(final long durationMs)
    {
        for (long ms = STEP_MS; ms <= durationMs; ms += STEP_MS)
        {
            nowMs += STEP_MS;
            timeouts.doWork(TimeUnit.MILLISECONDS.toNanos(ms < OVERDUE_MS ? 0 : ms), TimeUnit.MILLISECONDS.toNanos(nowMs));
        }

        timeouts.onCommit();
    }

    @Test
    void shouldCloseTheSessionDespiteRecurringStallsAndNotCountThem()
    {
        for (int i = 0; i < 3; i++)
        {
            commitAfter(150);
            commitAfter(2_000);
        }

        commitAfter(500);
        assertEquals(0, timeoutCount);

        commitAfter(150);
        assertEquals(1, timeoutCount);
    }

    @Test
    void shouldStartAgainAfterAnOutage()
    {
        commitAfter(400);
        commitAfter(3_000);
        commitAfter(500);
        commitAfter(500);
        assertEquals(0, timeoutCount);

        commitAfter(100);
        assertEquals(1, timeoutCount);
    }
}
