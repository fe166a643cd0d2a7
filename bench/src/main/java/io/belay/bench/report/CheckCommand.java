package io.belay.bench.report;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

import io.belay.cli.common.InputPath;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The {@code belay bench check} command: checks a run for regressions against an earlier one.
 */
@Command(
    name = "check",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Checks a run for regressions: fails if one of Belay's results is worse than in the base run by more than " +
        "the tolerance. If both runs measured the floor, results are compared as ratios to it. A few rounds are noisy, so " +
        "merge several runs with 'belay bench report' first.",
    footerHeading = "%nExit status:%n",
    footer = {
        "  0 no regression, 1 regression, 2 usage error, invalid result file, or nothing",
        "  to compare."
    })
public final class CheckCommand implements Callable<Integer>
{
    private static final int WHAT_WIDTH_MIN = 20;

    @Parameters(paramLabel = "NEW", converter = InputPath.class,
        description = "The run to check: a file written by --json of a benchmark or of 'belay bench report'.")
    private Path now;

    @Option(names = "--against", paramLabel = "BASE", required = true, converter = InputPath.class,
        description = "The run to compare with.")
    private Path base;

    @Option(names = "--tolerance", paramLabel = "N%", defaultValue = "10%", converter = Tolerance.class,
        description = "How much worse a result may be, as a percentage of the base value. Default: ${DEFAULT-VALUE}.")
    private double tolerance;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        final RunDifference difference;
        try
        {
            difference = new RunDifference(ResultFile.read(base), ResultFile.read(now));
        }
        catch (final IOException ex)
        {
            return refuse(ex.getMessage());
        }

        if (difference.hasNoCommonLoad() || (difference.changes().isEmpty() && difference.losses().isEmpty()))
        {
            return refuse("nothing to compare: no load has a valid Belay measurement in both runs");
        }

        if (!difference.machineDifferences().isEmpty())
        {
            return refuse("the two runs are from different machines, and at least one did not measure the floor: " +
                String.join(" ", difference.machineDifferences()) +
                " Measure both on one machine, or with 'belay bench compare'");
        }

        return print(difference) ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    private boolean print(final RunDifference difference)
    {
        final PrintWriter out = spec.commandLine().getOut();
        final List<MetricChange> worse = difference.changes().stream()
            .filter((each) -> each.isRegression(tolerance)).toList();
        final TextTable<MetricChange> table = new TextTable<>(difference.changes());
        table.left("what", MetricChange::what).atLeast(WHAT_WIDTH_MIN);
        table.right("base", (each) -> value(each, each.base())).width(10);
        table.right("new", (each) -> value(each, each.now())).width(10);
        table.right("change", CheckCommand::percent).width(8);
        table.left("", (each) -> unit(each) + (worse.contains(each) ? "  WORSE" : ""));
        table.lines().forEach(out::println);
        difference.losses().forEach((each) -> out.println("NO LONGER VALID  " + each));
        difference.remarks().forEach(out::println);

        final int count = worse.size() + difference.losses().size();
        out.println((0 == count ? "ok: nothing is" : count + (1 == count ? " result is" : " results are")) +
            " worse by more than " + NumberText.trimmed(NumberText.number(tolerance * 100)) + "%");
        out.flush();

        return 0 == count;
    }

    private int refuse(final String message)
    {
        final PrintWriter err = spec.commandLine().getErr();
        err.println("belay bench check: " + message);
        err.flush();

        return ExitCodes.USAGE;
    }

    private static String value(final MetricChange change, final double value)
    {
        return switch (String.valueOf(change.unit()))
        {
            case "ns" -> NumberText.time(value);
            case "/s" -> NumberText.rate(value);
            default -> NumberText.number(value);
        };
    }

    private static String unit(final MetricChange change)
    {
        return "ns".equals(change.unit()) || null == change.unit() ? "" : change.unit();
    }

    /** Formats the raw change: any decrease is negative, whether it is an improvement or not. */
    private static String percent(final MetricChange change)
    {
        if (0 == change.base())
        {
            return 0 == change.now() ? "0%" : "-";
        }

        return String.format(Locale.ROOT, "%+.1f%%", (change.now() - change.base()) / change.base() * 100);
    }
}
