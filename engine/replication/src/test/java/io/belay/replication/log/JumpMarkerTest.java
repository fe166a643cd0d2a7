package io.belay.replication.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.clock.Hlc;
import io.belay.clock.HybridLogicalClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Random;

class JumpMarkerTest
{
    private static final long MS = 1_000_000;
    /** The monotonic clock overflows during the tests. */
    private static final long ORIGIN_NS = Long.MAX_VALUE - 50 * MS;

    private long elapsedNs;
    private long wallOffsetNs = 1_800_000_000_000L * MS + 300_000;
    private final HybridLogicalClock clock = new HybridLogicalClock(() -> (elapsedNs + wallOffsetNs) / MS);
    private final JumpMarker marker = new JumpMarker(clock, () -> ORIGIN_NS + elapsedNs);

    private long attempt(final int count, final long bound)
    {
        return marker.next(count, bound, ORIGIN_NS + elapsedNs);
    }

    private boolean isMarkedAfter(final long pauseNs)
    {
        elapsedNs += pauseNs;
        final long timestamp = attempt(1, Long.MAX_VALUE);
        marker.onWritten();

        return Hlc.isAfterJump(timestamp);
    }

    @Test
    void shouldMarkNothingWhileTheClocksAgreeEvenIfTheThreadIsDescheduled()
    {
        final Random random = new Random(1);
        for (int i = 0; i < 100_000; i++)
        {
            final long beforeNs = ORIGIN_NS + elapsedNs;
            elapsedNs += 0 == random.nextInt(100) ? random.nextLong(500 * MS) : 0;

            assertFalse(Hlc.isAfterJump(marker.next(1 + random.nextInt(50), Long.MAX_VALUE, beforeNs)), "frame " + i);
            marker.onWritten();
            elapsedNs += 20_000 + random.nextLong(2 * MS);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 900, 3_600_000, -3, -900})
    void shouldMarkOnlyTheFirstFrameAfterAStep(final long stepMs)
    {
        assertFalse(isMarkedAfter(0));
        wallOffsetNs += stepMs * MS;

        assertTrue(isMarkedAfter(1_000 * MS));
        assertFalse(isMarkedAfter(MS));
    }

    @Test
    void shouldMarkStepsThatAddUp()
    {
        assertFalse(isMarkedAfter(0));
        int steps = 0;
        do
        {
            wallOffsetNs += MS / 2;
            steps++;
        }
        while (!isMarkedAfter(10 * MS) && steps < 100);

        assertTrue(steps <= 6, "marked after " + steps + " steps");
    }

    @Test
    void shouldMarkTheJumpAndTheStallAfterTheTakeoverOfAnotherMarket()
    {
        assertFalse(isMarkedAfter(0));
        clock.floor(Hlc.of(clock.nowMs() + 500, Hlc.LOGICAL_MAX));

        for (int i = 0; i < 4; i++)
        {
            assertTrue(isMarkedAfter(100 * MS), "frame " + i);
        }

        assertTrue(isMarkedAfter(200 * MS));
        assertFalse(isMarkedAfter(100 * MS));
    }

    @Test
    void shouldRepeatTheMarkUntilTheFrameIsWritten()
    {
        assertFalse(isMarkedAfter(0));
        wallOffsetNs += 10 * MS;
        assertTrue(Hlc.isAfterJump(attempt(1, Long.MAX_VALUE)));

        assertTrue(isMarkedAfter(10 * MS));
    }

    @Test
    void shouldReserveTheWholeRangeOfAMarkedBatchBelowTheBound()
    {
        assertFalse(isMarkedAfter(0));
        wallOffsetNs += 10 * MS;
        final long first = Hlc.of(clock.nowMs(), Hlc.AFTER_JUMP);

        assertEquals(HybridLogicalClock.CEILING_REACHED, attempt(5, first + 3));
        assertEquals(first, attempt(5, first + 4));
        assertEquals(first + 5, clock.next());
    }

    @Test
    void shouldNotMarkTheFirstFrameOfATerm()
    {
        assertFalse(isMarkedAfter(0));
        wallOffsetNs += 3_000 * MS;
        marker.begin();

        assertFalse(isMarkedAfter(MS));
    }
}
