package io.belay.coordination.server;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class QuorumCheckScheduleTest
{
    private final QuorumCheckSchedule schedule = new QuorumCheckSchedule(0);

    private List<Integer> checksBetween(final int fromSecond, final int toSecond)
    {
        return IntStream.range(fromSecond, toSecond).filter((second) -> schedule.tryStart(TimeUnit.SECONDS.toNanos(second)))
            .boxed().toList();
    }

    @Test
    void shouldCheckANewProblemSoonAndALastingOneAtTheNormalInterval()
    {
        assertEquals(List.of(0, 10, 20), checksBetween(0, 22));

        schedule.onNewProblem(TimeUnit.SECONDS.toNanos(22));

        assertEquals(List.of(23, 25, 29, 37, 47, 57), checksBetween(22, 60));
    }

    @Test
    void shouldGiveWayToOtherWorkForAtMostFiveSeconds()
    {
        final QuorumCheckSchedule due = new QuorumCheckSchedule(0);

        assertTrue(due.mayWait(4_999_000_000L));
        assertFalse(due.mayWait(5_000_000_000L));
    }
}
