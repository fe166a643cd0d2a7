package io.belay.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

import io.belay.bench.load.ChildResult;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.QuietDisk;
import io.belay.bench.process.RunException;
import io.belay.bench.result.BenchFile;
import io.belay.bench.result.Goal;
import io.belay.bench.run.BenchOutput;
import io.belay.bench.run.Findings;
import io.belay.node.cli.ExitCodes;
import org.agrona.IoUtil;

/**
 * Measures all contenders round by round, each round in another order, so that a drift of the machine meets all alike.
 * <p>
 * One that fails is named and left out of that round; the others go on.
 */
final class Comparison
{
    private final List<Contender> contenders;
    private final Findings found;
    private final Random random;
    private final QuietDisk quietDisk = new QuietDisk();
    private final List<String> failures = new ArrayList<>();

    Comparison(final List<Contender> contenders, final Findings found, final long seed)
    {
        this.contenders = contenders;
        this.found = found;
        random = new Random(seed);
    }

    /** In the end the findings have the sums of the floors, and marks where the machine was not itself. */
    void run(final int rounds) throws IOException, InterruptedException
    {
        for (int round = 1; round <= rounds; round++)
        {
            final List<Contender> order = new ArrayList<>(contenders);
            Collections.shuffle(order, random);
            for (final Contender each : order)
            {
                run(each, round);
            }
        }

        found.revise(FloorSum::added);
    }

    private void run(final Contender contender, final int round) throws IOException, InterruptedException
    {
        final Path own = Files.createDirectories(found.directory().resolve("round-" + round)).resolve(contender.name());
        quietDisk.await(found.directory());
        try
        {
            final ChildResult result = contender.run(round, own);
            found.add(result);
            found.describe(contender.name(), result.settings(), LoadPlan.warmUp(contender.plans()));
            IoUtil.delete(own.toFile(), true);
        }
        catch (final RunException ex)
        {
            failures.add("round " + round + ": " + ex.getMessage());
            found.screen().line("round " + round + ": " + ex.getMessage());
        }
    }

    /** What could not be measured, in words. */
    List<String> failures()
    {
        return failures;
    }

    /** Writes a file and shows its goals; answers the exit code, which says whether all were met. */
    int end(final BenchFile file, final BenchOutput output) throws IOException
    {
        output.write(file);
        found.screen().goals(file.goals(), failures);

        return file.goals().stream().allMatch(Goal::isMet) ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }
}
