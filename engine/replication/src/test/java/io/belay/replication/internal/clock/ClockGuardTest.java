package io.belay.replication.internal.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

class ClockGuardTest implements ClockGuard.Listener
{
    private static final long START_MS = 1_800_000_000_000L;
    private static final long HOUR_MS = 3_600_000;

    private final List<String> events = new ArrayList<>();
    private long trueMs = START_MS;
    private long errorMs;
    private long nowNs = Long.MAX_VALUE / 2;
    private int monotonicReadCount;
    private ClockGuard guard = start(true);

    private ClockGuard start(final boolean hasPeers)
    {
        final ClockGuard started = new ClockGuard(() -> trueMs + errorMs, this::nanoTime, hasPeers);
        started.listener(this);

        return started;
    }

    private long nanoTime()
    {
        monotonicReadCount++;

        return nowNs;
    }

    @Override
    public void onIgnored(final long jumpMs)
    {
        events.add("ignored " + jumpMs);
    }

    @Override
    public void onFollowed(final String cause, final long ignoredNs)
    {
        events.add(cause);
    }

    /** Lets time pass, while other nodes report clocks with the given errors. */
    private void run(final int seconds, final long... peerErrorsMs)
    {
        for (int i = 0; i < seconds; i++)
        {
            trueMs += 1_000;
            nowNs += TimeUnit.SECONDS.toNanos(1);
            for (int peer = 0; peer < peerErrorsMs.length; peer++)
            {
                guard.onReport(peer + 2, trueMs + peerErrorsMs[peer], Hlc.of(START_MS, 0));
            }

            guard.check();
        }
    }

    @Test
    void shouldReadOnlyTheWallClockWhileItIsRight()
    {
        run(100, 0);
        monotonicReadCount = 0;

        assertEquals(trueMs, guard.time());
        assertEquals(0, monotonicReadCount);
    }

    /** As in https://github.com/cockroachdb/cockroach/pull/23717, the time between two checks must be covered too. */
    @Test
    void shouldIgnoreAndReportAJumpThatEndsBeforeTheNextCheck()
    {
        run(1, 0);
        errorMs = HOUR_MS;
        assertEquals(trueMs, guard.time());
        errorMs = 0;
        run(1, 0);

        assertEquals(List.of("ignored " + HOUR_MS, "the clock was set back"), events);
    }

    @Test
    void shouldKeepIgnoringAContradictedJumpAfterTheOtherNodeHasStopped()
    {
        run(1, 0);
        errorMs = HOUR_MS;
        run(5, 0);
        run(600);

        assertEquals(trueMs, guard.time());
        assertTrue(guard.isWallClockWrong());
    }

    /** As in https://github.com/cockroachdb/docs/issues/7679, the jump after a migration is a correction. */
    @Test
    void shouldFollowTheJumpOfASuspendedMachineAtTheNextReport()
    {
        run(1, 0);
        trueMs += HOUR_MS;
        guard.check();
        run(1, 0);

        assertEquals(trueMs, guard.time());
        assertFalse(guard.isWallClockWrong());
    }

    @Test
    void shouldFollowAfterAMinuteIfOnlyOutdatedReportsContradict()
    {
        run(1, 0);
        trueMs += HOUR_MS;
        run(1, -HOUR_MS);
        run(58);
        assertEquals(trueMs - HOUR_MS, guard.time());

        run(2);
        assertEquals(trueMs, guard.time());
    }

    @Test
    void shouldFollowOnlyAMajority()
    {
        run(1, 0, 0, 0, 0);
        errorMs = HOUR_MS;
        run(5, HOUR_MS, 0, 0, 0);
        assertEquals(trueMs, guard.time());

        run(1, HOUR_MS, HOUR_MS, 0, 0);
        assertEquals(trueMs + HOUR_MS, guard.time());
    }

    @Test
    void shouldNotBeOutvotedByNodesThatHaveStopped()
    {
        run(1, 0, 0, 0);
        errorMs = HOUR_MS;
        run(30, 0);
        assertEquals(trueMs, guard.time());

        run(1, HOUR_MS);
        assertEquals(trueMs + HOUR_MS, guard.time());
    }

    @Test
    void shouldNotBeConfirmedByAWrongNodeThatHasStopped()
    {
        run(1, 0, HOUR_MS);
        run(30, 0);
        errorMs = HOUR_MS;
        run(5, 0);

        assertEquals(trueMs, guard.time());
    }

    @Test
    void shouldFollowSmallJumpsAndJumpsBackAndNotMistakeAPauseForAJump()
    {
        run(1, 0);
        trueMs += HOUR_MS;
        nowNs += TimeUnit.HOURS.toNanos(1);
        for (final long offsetMs : new long[]{ 0, ClockGuard.JUMP_MS_MAX, -HOUR_MS })
        {
            errorMs = offsetMs;
            assertEquals(trueMs + offsetMs, guard.time());
            run(1, 0);
        }

        assertEquals(List.of(), events);
    }

    @Test
    void shouldFollowEveryJumpAtASingleNode()
    {
        guard = start(false);
        errorMs = HOUR_MS;

        assertEquals(trueMs + HOUR_MS, guard.time());
        assertFalse(guard.delaysStart(Hlc.of(START_MS, 0)));
        run(1);
        assertEquals(List.of(), events);
    }

    @Test
    void shouldIgnoreAJumpOnceASingleNodeHasGainedAPeer()
    {
        guard = start(false);
        guard.hasPeers(true);
        errorMs = HOUR_MS;

        assertEquals(trueMs, guard.time());
    }

    /** As in https://github.com/cockroachdb/cockroach/issues/25109, a restart must neither accept the jump nor fail. */
    @Test
    void shouldTakeTheTimeOfAnotherNodeAfterStartingWithAWrongClock()
    {
        errorMs = HOUR_MS;
        guard = start(true);
        assertTrue(guard.delaysStart(Hlc.of(START_MS, 0)));

        run(1, 0);
        assertFalse(guard.delaysStart(Hlc.of(START_MS, 0)));
        assertEquals(trueMs, guard.time());
    }

    @Test
    void shouldWaitOnlyBrieflyAfterALongStopAndNotAtAllAfterAShortOne()
    {
        assertFalse(guard.delaysStart(Hlc.of(START_MS - 60_000, 0)));
        assertTrue(guard.delaysStart(Hlc.of(START_MS - HOUR_MS, 0)));
        run(1);

        assertFalse(guard.delaysStart(Hlc.of(START_MS - HOUR_MS, 0)));
    }

    @Test
    void shouldNotTakeATimeThatIsBehindTheJournal()
    {
        run(5, -HOUR_MS);

        assertEquals(trueMs, guard.time());
        assertEquals(List.of(), events);
    }
}
