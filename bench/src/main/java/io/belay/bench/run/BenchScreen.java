package io.belay.bench.run;

import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;

import io.belay.bench.result.Goal;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.StageFigures;
import io.belay.support.text.TextTable;

/**
 * Prints a benchmark's progress and results to the console.
 */
public final class BenchScreen
{
    private static final double NS_PER_US = 1000.0;

    private final PrintWriter out;
    private final boolean showsStages;

    /**
     * Creates the output.
     *
     * @param out         the destination.
     * @param showsStages whether to print the stages of each measurement.
     */
    public BenchScreen(final PrintWriter out, final boolean showsStages)
    {
        this.out = out;
        this.showsStages = showsStages;
    }

    /**
     * Prints one line.
     */
    public void line(final String text)
    {
        out.println(text);
        out.flush();
    }

    /**
     * Prints a measurement.
     */
    public void measurement(final Measurement measurement)
    {
        line(String.format(Locale.ROOT,
            "%-20s round %d  %-34s %,11.0f/s  us: p50 %,9.1f  p90 %,9.1f  p99 %,9.1f  p99.9 %,9.1f  max %,9.1f  %s",
            measurement.system(),
            measurement.round(),
            measurement.load().text(),
            measurement.rate(),
            measurement.p50Ns() / NS_PER_US,
            measurement.p90Ns() / NS_PER_US,
            measurement.p99Ns() / NS_PER_US,
            measurement.p999Ns() / NS_PER_US,
            measurement.maxNs() / NS_PER_US,
            marks(measurement)));
        for (final StageFigures stage : showsStages ? measurement.stages() : List.<StageFigures>of())
        {
            line(String.format(Locale.ROOT, "    %-24s p50 %,9.1f  p99 %,9.1f  max %,9.1f",
                stage.label(), stage.p50Ns() / NS_PER_US, stage.p99Ns() / NS_PER_US, stage.maxNs() / NS_PER_US));
        }
    }

    /**
     * Prints the final table of goals.
     *
     * @param goals    the rows, in display order.
     * @param failures descriptions of what could not be measured.
     */
    public void goals(final List<Goal> goals, final List<String> failures)
    {
        final TextTable<Goal> table = new TextTable<>(goals);
        table.left("", Goal::name);
        table.right("", (goal) -> measured(goal, "%.3f", goal.value()));
        table.left("", Goal::unit).gap(1);
        table.left("", (goal) -> "spread " + measured(goal, "%.2f", goal.spread()));
        table.left("", (goal) -> "rounds " + goal.rounds());
        table.left("", (goal) -> (goal.lowerIsBetter() ? "must <= " : "must >= ") + number(goal.must()));
        table.left("", (goal) -> "aim " + number(goal.aim()));
        table.left("", (goal) -> goal.met() + (null == goal.note() ? "" : ": " + goal.note()));
        out.println();
        table.rows().forEach(out::println);
        failures.forEach((failure) -> out.println("not measured, " + failure));
        out.flush();
    }

    private static String measured(final Goal goal, final String format, final double value)
    {
        return 0 == goal.rounds() || Double.isInfinite(value) ? "-" : String.format(Locale.ROOT, format, value);
    }

    private static String number(final double value)
    {
        return value == Math.rint(value) ? Long.toString((long)value) : Double.toString(value);
    }

    private static String marks(final Measurement measurement)
    {
        final String cpu = (measurement.cpu() > 0 ? String.format(Locale.ROOT, "cores %.2f  ", measurement.cpu()) : "") +
            (measurement.foreignCpu() < 0 ? "" :
                String.format(Locale.ROOT, "foreign cpu %.1f %%", 100 * measurement.foreignCpu()));

        return cpu + (measurement.valid() ? "" : "  INVALID: " + measurement.invalidReason()) +
            (measurement.disturbed() ? "  disturbed" : "");
    }
}
