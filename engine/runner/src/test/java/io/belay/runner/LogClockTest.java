package io.belay.runner;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Timers while timestamps and wall clocks jump. The links are reports of the same situation in other systems. */
class LogClockTest
{
    private static final long STEP_MS = 240_000;

    private final TestReplica replica = TestReplica.upgraded();
    private final long session = replica.openAs("", "fix", 0);
    private final ClockMeasurement measurement = new ClockMeasurement(replica.state);
    private long monotonicMs;
    private long wallMs = replica.timeMs;

    private void submit(final Consumer<Step> action)
    {
        replica.script = (text, step) -> action.accept(step);
        replica.submitAs("", session, "schedule");
        replica.script = (text, step) -> { };
        replica.steps.clear();
    }

    /** Acts as a primary with a tick every 100 ms. Like real timestamps, these never go back. */
    private void pass(final long durationMs)
    {
        for (long left = durationMs; left > 0; left -= 100)
        {
            measurement.observe(TimeUnit.MILLISECONDS.toNanos(monotonicMs), wallMs);
            monotonicMs += 100;
            wallMs += 100;
            measurement.observe(TimeUnit.MILLISECONDS.toNanos(monotonicMs), wallMs);
            replica.timeMs = Math.max(replica.timeMs, wallMs);
            replica.timedTick(measurement.timeMs(), measurement.elapsedMs(), replica.state.txid);
        }
    }

    /** As in https://github.com/camunda/camunda/issues/21738. */
    @Test
    void shouldFireOnTimeIfTheClockIsAheadForAMoment()
    {
        pass(100);
        submit((step) -> step.schedule(1, step.timeMs() + 5_000));
        wallMs += STEP_MS;
        pass(3_000);
        wallMs -= STEP_MS;
        pass(1_900);
        assertEquals(List.of(), replica.steps);

        pass(100);
        assertEquals(List.of("timer 1"), replica.steps);
        assertEquals(wallMs, replica.state.timeMs());
    }

    @Test
    void shouldNotFireAtACommandWhoseTimestampHasJumpedALittle()
    {
        pass(100);
        submit((step) -> step.schedule(1, step.timeMs() + 500));
        replica.timeMs += 900;
        replica.isAfterJump = true;
        replica.submitAs("", session, "order");
        pass(400);
        assertEquals(List.of(), replica.steps);

        pass(100);
        assertEquals(List.of("timer 1"), replica.steps);
    }

    @Test
    void shouldFollowALastingStepWithoutShorteningDelaysAndReturnSlowly()
    {
        pass(100);
        submit((step) -> step.scheduleAfter(1, 100_000));
        wallMs += STEP_MS;
        pass(100_000);
        assertEquals(wallMs, replica.state.timeMs());
        assertEquals(List.of(), replica.steps);

        wallMs -= STEP_MS;
        pass(200);
        assertEquals(List.of("timer 1"), replica.steps);
        pass(70_000);
        final long beforeMs = replica.state.timeMs();
        pass(1_000);
        assertEquals(900, replica.state.timeMs() - beforeMs);
        assertTrue(measurement.problem().contains("differs from its machine's clock"));
        pass(10 * STEP_MS);
        assertEquals(wallMs, replica.state.timeMs());
        assertEquals("", measurement.problem());
    }

    @Test
    void shouldNeitherFireEarlyNorLetACommandOvertakeATimerAtAChangeOfOwner()
    {
        submit((step) -> LongStream.of(100, 1_500).forEach((delay) -> step.schedule(delay, step.timeMs() + delay)));
        replica.epoch = TestReplica.AT_BETA;
        replica.timeMs += 3_000;
        replica.submitAs("", session, "order");
        final long term = replica.term(2, 1, 1);
        replica.timedTick(wallMs + 600, 0, term);
        replica.submitAs("", session, "order");

        assertEquals(List.of("timer 100", "order"), replica.steps);
    }

    @Test
    void shouldNotStartADelayAtATickThatWasSentBeforeIt()
    {
        submit((step) -> step.scheduleAfter(1, 50));
        replica.timedTick(wallMs, 10, session);
        final TestReplica next = replica.restored();
        next.timedTick(wallMs, 400, next.state.txid);
        next.timedTick(wallMs, 450, next.state.txid);
        assertEquals(List.of(), next.steps);

        next.timedTick(wallMs, 451, next.state.txid);
        assertEquals(List.of("timer 1"), next.steps);
    }

    @Test
    void shouldFireAllDueTimersBeforeACommand()
    {
        submit((step) -> LongStream.range(0, 5_000).forEach((id) -> step.schedule(id, step.timeMs() + 1)));
        replica.timeMs++;
        replica.submitAs("", session, "order");

        assertEquals(5_000, replica.steps.indexOf("order"));
    }
}
