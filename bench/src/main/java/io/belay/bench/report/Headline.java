package io.belay.bench.report;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

import io.belay.bench.result.Goal;
import io.belay.bench.result.Measurement;

/**
 * A one-line summary of a run.
 *
 * @param text    the summary.
 * @param details further information; may be empty.
 * @param isGood  whether no goal was missed.
 */
record Headline(String text, String details, boolean isGood)
{
    static Headline of(final Run run)
    {
        final List<Goal> goals = run.file().goals();

        return goals.isEmpty() ? ofFigures(run) : ofGoals(goals);
    }

    private static Headline ofGoals(final List<Goal> goals)
    {
        final List<Goal> missed = goals.stream().filter((each) -> Goal.MISSED.equals(each.met())).toList();
        final long aims = goals.stream().filter((each) -> Goal.AIM.equals(each.met())).count();
        final long musts = goals.stream().filter((each) -> Goal.MUST.equals(each.met())).count();
        final long inapplicable = goals.stream().filter((each) -> !each.isApplicable()).count();
        final long unknown = goals.size() - missed.size() - aims - musts - inapplicable;
        final long unevaluated = goals.stream().filter((each) -> Goal.UNKNOWN.equals(each.met()) && each.rounds() > 0).count();
        final String text = (aims + musts) + " of " + goals.size() + " goals met, " +
            (0 == aims ? "none" : aims) + " at the aim" +
            (missed.isEmpty() ? "" : "; " + missed.size() + " missed") +
            (0 == inapplicable ? "" : "; " + inapplicable + " not applicable to this baseline") +
            (0 == unevaluated ? "" : "; " + unevaluated + " not evaluated in a quick run") +
            (unknown == unevaluated ? "." : "; " + (unknown - unevaluated) + " not measured.");

        return new Headline(text, missed.isEmpty() ? "" :
            "Missed: " + missed.stream().map(Headline::describe).collect(Collectors.joining("; ")) + ".",
            missed.isEmpty() && 0 == unknown);
    }

    private static String describe(final Goal goal)
    {
        final String value = 0 == goal.rounds() ? "" :
            " (" + NumberText.withUnit(goal.value(), goal.unit()) +
            (goal.lowerIsBetter() ? ", at most " : ", at least ") +
            NumberText.trimmed(NumberText.number(goal.must())) + ")";

        return goal.name() + value;
    }

    private static Headline ofFigures(final Run run)
    {
        final List<Series> subjects = run.subjects();
        if (subjects.isEmpty())
        {
            return new Headline("Nothing was measured.", "", false);
        }

        final List<Series> invalid = subjects.stream().filter((each) -> !each.isValid()).toList();
        final List<Series> open = subjects.stream().filter((each) -> !each.group().isClosed() && !each.isFloor()).toList();
        final Series first = subjects.get(0);
        if (open.size() < 2)
        {
            return new Headline((invalid.isEmpty() ? "" : "INVALID. ") + describe(first) + ".",
                invalid.isEmpty() ? "" : "Invalid: " + invalid.get(0).rounds().get(0).invalidReason() + ".",
                invalid.isEmpty());
        }

        final Series best = open.stream().filter(Series::isValid)
            .max(Comparator.comparingDouble((each) -> each.load().rate())).orElse(null);

        return new Headline(null == best ? "No rate was sustained." : (open.size() - invalid.size()) + " of " + open.size() +
            " rates sustained; highest: " + describe(best) + ".", "", null != best);
    }

    private static String describe(final Series series)
    {
        return series.title() + ": p50 " +
            NumberText.time(series.median(Measurement::p50Ns)) + ", p99 " +
            NumberText.time(series.median(Measurement::p99Ns)) +
            ", " + NumberText.rate(series.median(Measurement::rate)) + " per second";
    }
}
