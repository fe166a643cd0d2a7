package io.belay.bench.report;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

import io.belay.bench.report.FigurePlan.Row;
import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goal;
import io.belay.bench.result.Goals;
import io.belay.bench.result.Load;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.PerRound;
import io.belay.bench.result.Results;

/**
 * One result as the manual shows it.
 *
 * @param label        what was measured.
 * @param value        the median over the rounds.
 * @param unit         the unit of the value; "x" for a ratio.
 * @param spread       (largest - smallest) / median over the rounds, or NaN if there was only one.
 * @param goal         the target, or null if there is none.
 * @param isPeerFaster whether this is a ratio to another product that is faster than Belay.
 */
record PublishedFigure(String label, double value, String unit, double spread, Goal goal, boolean isPeerFaster)
{
    static final String GOAL = "goal ";

    private static final String RATIO = "x";
    private static final String RATE = "/s";
    private static final Map<String, Double> NS_PER_UNIT = Map.of("ns", 1.0, "us", 1e3, "ms", 1e6, "s", 1e9);

    private record Values(PerRound rounds, String unit)
    {
    }

    /** Evaluates a row. An {@link IllegalArgumentException} says what the run has not measured. */
    static PublishedFigure of(final Row row, final BenchFile run)
    {
        if (row.source().startsWith(GOAL))
        {
            return run.goals().stream().filter((goal) -> row.source().equals(GOAL + goal.name()) && goal.rounds() > 0)
                .map((goal) -> of(row.label(), goal, row.isPeer())).findFirst().orElseThrow(() -> notMeasured(row));
        }

        final String[] sources = row.source().split(" / ", 2);
        final Values first = values(sources[0], run);
        final PerRound rounds = 1 == sources.length ? first.rounds : first.rounds.dividedBy(values(sources[1], run).rounds);
        if (rounds.isEmpty())
        {
            throw notMeasured(row);
        }

        return new PublishedFigure(row.label(), rounds.median(), 1 == sources.length ? first.unit : RATIO,
            rounds.count() > 1 ? rounds.spread() : Double.NaN, null,
            row.isPeer() && isWorse(rounds.median(), !RATE.equals(first.unit)));
    }

    static PublishedFigure of(final String label, final Goal goal, final boolean isPeer)
    {
        return new PublishedFigure(label, goal.value(), goal.unit(), goal.rounds() > 1 ? goal.spread() : Double.NaN, goal,
            isPeer && isWorse(goal.value(), goal.lowerIsBetter()));
    }

    boolean isMissed()
    {
        return null != goal && !goal.isMet();
    }

    String valueText()
    {
        return text(value);
    }

    String targetText()
    {
        return null == goal ? "" : 0 == goal.must() ? "0" :
            (goal.lowerIsBetter() ? "≤ " : "≥ ") + NumberText.trimmed(text(goal.must()));
    }

    private String text(final double number)
    {
        final boolean isCount = null != goal && 0 == goal.must() && number == Math.rint(number);
        if (0 == number || isCount)
        {
            return Long.toString(Math.round(number));
        }

        return NS_PER_UNIT.containsKey(unit) ? NumberText.time(number * NS_PER_UNIT.get(unit)) :
            RATE.equals(unit) ? NumberText.rate(number) + RATE : NumberText.withUnit(number, unit);
    }

    private static boolean isWorse(final double ratio, final boolean isLowerBetter)
    {
        return isLowerBetter ? ratio > 1 : ratio < 1;
    }

    private static Values values(final String source, final BenchFile run)
    {
        final String[] words = source.split(" ", -1);
        if (source.matches("metric \\S+"))
        {
            final List<Figure> figures = run.figures().stream().filter((each) -> words[1].equals(each.name())).toList();

            return new Values(
                new PerRound(figures.stream().collect(Collectors.toMap(Figure::round, Figure::value, Math::max, TreeMap::new))),
                figures.isEmpty() ? "" : figures.get(0).unit());
        }

        if (!source.matches("(rate|p50|p99) \\S+ \\S+"))
        {
            throw new IllegalArgumentException("'" + source + "' is not a goal, a metric, a rate or a percentile");
        }

        final Results results = new Results(run.measurements(), run.figures(), run.quick());
        final Predicate<Load> load = (each) -> words[2].equals(each.key());
        final String system = !words[1].matches(Goals.CLUSTER_PREFIX + "\\d") ? words[1] :
            new Goals(results).clusterLayouts(Integer.parseInt(words[1].substring(Goals.CLUSTER_PREFIX.length())), load)
                .stream().findFirst().orElse(words[1]);
        final ToDoubleFunction<Measurement> value = switch (words[0])
        {
            case "rate" -> Measurement::rate;
            case "p50" -> Measurement::p50Ns;
            default -> Measurement::p99Ns;
        };

        return new Values(PerRound.of(results.of(system, load), value), "rate".equals(words[0]) ? RATE : "ns");
    }

    private static IllegalArgumentException notMeasured(final Row row)
    {
        return new IllegalArgumentException("the run " + row.run() + " has not measured '" + row.source() + "'");
    }
}
