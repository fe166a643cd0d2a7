package io.belay.bench.result;

import io.belay.bench.result.BenchFile.Figure;
import org.junit.jupiter.api.Test;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

class MarketGoalsTest
{
    @Test
    void shouldMeetNoGoalThatWasNotMeasured()
    {
        final Results none = new Results(List.of(), List.of(), false);

        assertEquals(List.of(), evaluated(MarketGoals.create(none)));
        assertEquals(List.of(), evaluated(MarketGoals.churn(none, 1)));
    }

    @Test
    void shouldEvaluateTheSlowestCreationOfAllRounds()
    {
        final List<Figure> figures = List.of(figure(MarketGoals.SINGLE, 1, 10),
            figure(MarketGoals.SLOWEST, 1, 20), figure(MarketGoals.SLOWEST, 2, 101), figure(MarketGoals.SLOWEST, 3, 20));

        assertEquals(List.of(Goal.AIM, Goal.MISSED), evaluated(MarketGoals.create(new Results(List.of(), figures, false))));
    }

    @Test
    void shouldEvaluateOnlyTheEpochInAQuickRun()
    {
        final List<Figure> figures = List.of(figure(MarketGoals.SINGLE, 1, 10), figure(MarketGoals.NEW_EPOCH, 1, 1));

        assertEquals(List.of(Goal.MISSED), evaluated(MarketGoals.create(new Results(List.of(), figures, true))));
    }

    @Test
    void shouldNotLetARestartHideALeak()
    {
        final List<Figure> figures = List.of(figure("fresh.running.heap", 1, 10), figure("used.running.heap", 1, 16),
            figure("fresh.restarted.heap", 1, 10), figure("used.restarted.heap", 1, 11));

        assertEquals(List.of(Goal.MISSED, Goal.MUST), evaluated(MarketGoals.churn(new Results(List.of(), figures, false), 1)));
    }

    private static Figure figure(final String name, final int round, final double value)
    {
        return new Figure(name, round, value, "", "");
    }

    private static List<String> evaluated(final List<Goal> goals)
    {
        return goals.stream().map(Goal::met).filter((met) -> !Goal.UNKNOWN.equals(met)).toList();
    }
}
