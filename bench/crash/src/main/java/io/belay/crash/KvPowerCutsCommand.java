package io.belay.crash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;

import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.node.cli.ExitCodes;
import io.belay.support.process.ShutdownHook;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The {@code belay crash kv} command: cuts the power under key-value stores and counts those that end up corrupt.
 */
@Command(
    name = "kv",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
        "Tests that a key-value store survives power cuts. Needs root and loop devices.",
        "A process applies random commands; before half of the cuts its fsync is stalled. Random pages and both meta pages are " +
            "written back, and the file system is shut down without a flush. The store must then open, be intact, be no older " +
            "than its last checkpoint, and match a reference model, both immediately and after " + KvWriter.MORE_FRAMES +
            " more frames."},
    footerHeading = "%nExit status:%n",
    footer = {
        "  0 no violation, 1 violation found, 2 usage error, 6 not supported on this",
        "  machine, 130 interrupted."
    })
final class KvPowerCutsCommand implements Callable<Integer>
{
    /** Stores are reused, so that most cuts hit a store that has recovered from earlier ones. */
    private static final int CUTS_OF_A_STORE = 10;

    @Option(names = "--cuts", paramLabel = "N", defaultValue = "20",
        description = "Number of power cuts. Default: ${DEFAULT-VALUE}.")
    private int cuts;

    @Option(names = "--disk", paramLabel = "ext4|xfs", defaultValue = "ext4",
        description = "File system of the test disk. Default: ${DEFAULT-VALUE}.")
    private Volume.Kind kind;

    @Option(names = "--seed", paramLabel = "N",
        description = "Seed for the commands and pages; timing still varies between runs. Default: a random seed, which is " +
            "printed.")
    private long seed = System.nanoTime() & 0xFFFF_FFFFL;

    @Option(names = "--dir", paramLabel = "DIR",
        description = "Directory for disk images and logs; those with a violation are kept. It must be empty or not exist " +
            "yet. Default: a new temporary directory.")
    private Path directory;

    @Spec
    private CommandSpec spec;

    private int cutCount;
    private int violationCount;

    @Override
    public Integer call() throws IOException, InterruptedException
    {
        if (cuts < 1)
        {
            throw new ParameterException(spec.commandLine(), "--cuts must be at least 1, but is " + cuts);
        }

        try
        {
            run();

            return 0 == violationCount ? ExitCodes.OK : ExitCodes.NEGATIVE;
        }
        catch (final RunException ex)
        {
            spec.commandLine().getErr().println("belay crash kv: " + ex.getMessage());
            spec.commandLine().getErr().flush();

            return ex.exitCode();
        }
    }

    private void run() throws RunException, IOException, InterruptedException
    {
        if (null != directory)
        {
            RunDirectories.requireEmpty(directory);
        }

        if (null != Volume.whyNot())
        {
            throw new RunException(ExitCodes.PRECONDITION, "cannot cut the power here: " + Volume.whyNot());
        }

        final Path workDirectory =
            (null == directory ? Files.createTempDirectory("belay-crash") : Files.createDirectories(directory)).toRealPath();
        final String disk = kind.name().toLowerCase(Locale.ROOT);
        final SplittableRandom random = new SplittableRandom(seed);
        print("seed " + seed + ", " + disk + ", in " + workDirectory);
        for (int number = 1; cutCount < cuts; number++)
        {
            cutStore(workDirectory.resolve("store-" + number), random.split());
        }

        print("cuts on " + disk + ": " + cutCount + ", violations: " + violationCount);
        if (null == directory && 0 == violationCount)
        {
            Files.delete(workDirectory);
        }
    }

    private void cutStore(final Path workDirectory, final SplittableRandom random) throws RunException, IOException,
        InterruptedException
    {
        final KvPowerCuts store = new KvPowerCuts(workDirectory, random, this::print);
        // The mount would outlive this process.
        final ShutdownHook onExit = new ShutdownHook("crash-cleanup", () -> CloseHelper.quietClose(store));
        onExit.register();
        boolean isSound = true;
        try (store)
        {
            store.begin(kind);
            for (int i = 0; isSound && i < CUTS_OF_A_STORE && cutCount < cuts; i++)
            {
                isSound = store.cut(++cutCount);
            }
        }
        finally
        {
            onExit.remove();
        }

        if (isSound)
        {
            IoUtil.delete(workDirectory.toFile(), true);
        }
        else
        {
            violationCount++;
        }
    }

    private void print(final String line)
    {
        spec.commandLine().getOut().println(line);
        spec.commandLine().getOut().flush();
    }
}
