package io.belay.coordination.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

/** A leader whose disk stalls steps down, so that another one can be elected. */
class StalledLeaderDetectorTest
{
    private static final long POLL_NS = 100_000_000L;

    private long nowNs = 1;
    private long archiveProgress;
    private boolean isLeader = true;
    private int endCount;
    private final StalledLeaderDetector leader =
        new StalledLeaderDetector(() -> archiveProgress, () -> isLeader, () -> endCount++, () -> nowNs);

    private void pass(final long durationNs, final boolean isDiskWell)
    {
        for (long passedNs = 0; passedNs < durationNs; passedNs += POLL_NS)
        {
            nowNs += POLL_NS;
            archiveProgress += isDiskWell && 0 == nowNs / POLL_NS % 10 ? 1 : 0;
            leader.doWork();
        }
    }

    @Test
    void shouldKeepRunningWhileDiskMakesProgress()
    {
        pass(10 * StalledLeaderDetector.STALL_TIMEOUT_NS, true);
        pass(StalledLeaderDetector.STALL_TIMEOUT_NS / 2, false);
        pass(10 * StalledLeaderDetector.STALL_TIMEOUT_NS, true);

        assertEquals(0, endCount);
    }

    /** The archive's thread was paused too. */
    @Test
    void shouldKeepRunningAfterProcessPause()
    {
        pass(StalledLeaderDetector.STALL_TIMEOUT_NS, true);
        nowNs += 100 * StalledLeaderDetector.STALL_TIMEOUT_NS;
        pass(StalledLeaderDetector.STALL_TIMEOUT_NS, true);

        assertEquals(0, endCount);
    }

    @Test
    void shouldKeepRunningAsFollower()
    {
        isLeader = false;
        pass(10 * StalledLeaderDetector.STALL_TIMEOUT_NS, false);
        assertEquals(0, endCount);

        isLeader = true; // It was elected, because its log is as long as the others'.
        pass(POLL_NS, false);
        assertEquals(1, endCount);
    }

    @Test
    void shouldTerminateOnlyOnce()
    {
        pass(10 * StalledLeaderDetector.STALL_TIMEOUT_NS, false);

        assertEquals(1, endCount);
    }
}
