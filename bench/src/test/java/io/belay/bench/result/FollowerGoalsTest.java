package io.belay.bench.result;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;

import io.belay.bench.result.BenchFile.Figure;
import org.junit.jupiter.api.Test;

class FollowerGoalsTest
{
    private static final String PART = "part";

    @Test
    void shouldAddTheTargetsToTheTimeoutAndEvaluateTheSlowestKillToo()
    {
        final Results results = new Results(List.of(), List.of(
            figure(FollowerGoals.OWNER_KILLED, 1, 550), figure(FollowerGoals.STANDBY_KILLED, 1, 601),
            figure(FollowerGoals.OWNER_KILLED, 2, 1251), figure(FollowerGoals.STANDBY_KILLED, 2, 601),
            figure(FollowerGoals.OWNER_KILLED, 3, 600), figure(FollowerGoals.STANDBY_KILLED, 3, 1250)), false);

        assertEquals(List.of(Goal.AIM, Goal.MUST, Goal.MISSED), outcomes(FollowerGoals.swap(results, PART, 1, 500)));
        assertEquals(List.of(Goal.AIM, Goal.AIM, Goal.MUST), outcomes(FollowerGoals.swap(results, PART, 1000, 500)));
    }

    @Test
    void shouldEvaluateLossesEvenInAQuickRun()
    {
        final Results results =
            new Results(List.of(), List.of(figure(FollowerGoals.DEGRADED, 1, 0), figure(FollowerGoals.LOST, 1, 1)), true);

        assertEquals(List.of(Goal.AIM, Goal.MISSED), outcomes(FollowerGoals.safety(results, PART, 4)));
    }

    @Test
    void shouldMeetNoGoalThatWasNotMeasured()
    {
        final Results none = new Results(List.of(), List.of(), false);

        assertEquals(List.of(Goal.UNKNOWN), Stream.of(FollowerGoals.swap(none, PART, 1, 500), FollowerGoals.safety(none, PART, 4),
            FollowerGoals.lag(none), FollowerGoals.frozen(none), FollowerGoals.rate(none))
            .flatMap(List::stream).map(Goal::met).distinct().toList());
    }

    private static Figure figure(final String suffix, final int round, final double value)
    {
        return new Figure(PART + suffix, round, value, "", "");
    }

    private static List<String> outcomes(final List<Goal> goals)
    {
        return goals.stream().map(Goal::met).toList();
    }
}
