package io.belay.bench.run;

import java.io.IOException;
import java.util.List;

import io.belay.bench.result.Goal;
import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * A benchmark that ends with a table of goals, which determines its exit status.
 */
@Command(
    footerHeading = "%nExit status:%n",
    footer = {
        "  0 every applicable target (the `must` column) was met, 1 a target was missed",
        "  or could not be measured, 2 usage error, 6 cannot run on this machine,",
        "  70 internal error.",
        "  With --quick, speed and resource targets are not evaluated: 1 means that the",
        "  run or a correctness check failed."
    })
public abstract class GoalBenchmark extends Benchmark
{
    @Mixin
    protected SystemOptions system;

    /** Writes the results, prints the goals, and returns the exit status. */
    protected final int conclude(final Findings found, final int rounds, final List<Goal> goals) throws IOException
    {
        write(found.file(system.profile(), rounds, goals));
        found.screen().goals(goals, found.failures());
        found.warnings().forEach(found.screen()::line);

        return found.passes(goals) ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }
}
