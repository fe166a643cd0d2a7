package io.belay.crash;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

import io.belay.bench.process.RunException;
import io.belay.cli.common.HelpGroup;
import io.belay.cli.common.SubCommand;
import io.belay.cli.journal.output.Format;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.Durations;
import org.agrona.IoUtil;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The {@code belay crash} command: injects rounds of faults into real processes and checks that no acknowledged append is lost.
 */
@Command(
    name = "crash",
    header = "Injects faults into real nodes and checks for data loss.",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    subcommands = KvPowerCutsCommand.class,
    description = {
        "Tests durability by injecting faults into real processes. Starts pairs of nodes with their media drivers and trading " +
            "processes, then kills, pauses and partitions them and disturbs their disks and clocks while orders flow. After " +
            "each round it repairs them and checks that every acknowledged append is in both journals exactly once, in order " +
            "and byte for byte.",
        "Faults that this machine does not support are skipped, and listed with the reason."},
    footerHeading = "%nExit status:%n",
    footer = {
        "  0 no violation, 1 violation found, 2 usage error, 6 none of the requested",
        "  faults is supported on this machine, 130 interrupted."
    })
public final class CrashCommand implements SubCommand, Callable<Integer>
{
    private static final int ROUNDS = 25;

    @Option(names = "--rounds", paramLabel = "N",
        description = "Maximum number of rounds. Default: " + ROUNDS + ", or no limit with --duration.")
    private Integer rounds;

    @Option(names = "--faults", paramLabel = "N", defaultValue = "6",
        description = "Maximum number of faults per round. Default: ${DEFAULT-VALUE}.")
    private int faults;

    @Option(names = "--duration", paramLabel = "DURATION",
        description = "Time after which no further round starts, with a unit, such as 300s.")
    private String duration;

    @Option(names = "--seed", paramLabel = "N",
        description = "Seed for all random choices; timing still varies between runs. Default: a random seed, which is printed.")
    private Long seed;

    @Option(names = "--only", paramLabel = "KIND", split = ",",
        description = "Faults to inject, by full name or by the prefix before a hyphen: kill, pause, power, disk, partition, " +
            "link, clock, operator, mistake. A fault that is listed twice is injected twice as often. Default: all.")
    private List<String> only;

    @Option(names = "--defaults",
        description = "Runs every pair with the default thread layout and write mode. Without this option, some pairs use " +
            "other settings.")
    private boolean isDefaults;

    @Option(names = "--reuse",
        description = "Turns retention on, and starts the faults of each round while the nodes overwrite retired files and " +
            "write on their I/O thread. The summary counts both.")
    private boolean isReusing;

    @Option(names = "--cpus", paramLabel = "N",
        description = "Gives nodes and media drivers the default thread layout of a machine with N CPUs. It changes at 4. " +
            "Default: that of this machine.")
    private Integer cpus;

    @Option(names = "--dir", paramLabel = "DIR",
        description = "Directory for journals and logs. It must be on a disk, and be empty or not exist yet. Default: a new " +
            "temporary directory, which is deleted if no violation is found.")
    private Path directory;

    @Option(names = "--orders", paramLabel = "FILE",
        description = "LOBSTER message file with the order events to send. Default: synthetic events.")
    private Path orders;

    @Option(names = "--keep", description = "Keeps all journals, not only those of rounds with a violation.")
    private boolean isKept;

    @Option(names = "--format", paramLabel = "text|json", defaultValue = "text",
        description = "Output format. With json, one object is printed to standard output at the end, and progress goes to " +
            "standard error. Default: ${DEFAULT-VALUE}.")
    private Format format;

    @Spec
    private CommandSpec spec;

    @Override
    public HelpGroup helpGroup()
    {
        return HelpGroup.DEMOS;
    }

    @Override
    public Integer call() throws IOException
    {
        final PrintWriter out = spec.commandLine().getOut();
        final PrintWriter err = spec.commandLine().getErr();
        final PrintWriter progress = Format.JSON == format ? err : out;
        try
        {
            return run(settings(), out, (line) ->
            {
                progress.println(line);
                progress.flush();
            });
        }
        catch (final RunException ex)
        {
            err.println("belay crash: " + ex.getMessage());
            err.flush();

            return ex.exitCode();
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();

            return BelayInvocation.EXIT_INTERRUPTED; // The summary so far has been printed.
        }
    }

    private int run(final Settings settings, final PrintWriter out, final Consumer<String> screen)
        throws RunException, IOException, InterruptedException
    {
        final Tally tally;
        try (CrashRun run = new CrashRun(settings, screen))
        {
            tally = run.run();
        }

        if (Format.JSON == format)
        {
            out.println(tally.json());
        }
        else
        {
            tally.table().forEach(out::println);
        }

        out.flush();
        if (null == directory && !isKept && tally.isClean())
        {
            IoUtil.delete(settings.directory().toFile(), true);
        }

        return tally.isClean() ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    private Settings settings() throws IOException
    {
        if (null != rounds && rounds < 1)
        {
            throw new ParameterException(spec.commandLine(), "--rounds must be at least 1, but is " + rounds);
        }

        if (faults < 1)
        {
            throw new ParameterException(spec.commandLine(), "--faults must be at least 1, but is " + faults);
        }

        if (null != cpus && cpus < 1)
        {
            throw new ParameterException(spec.commandLine(), "--cpus must be at least 1, but is " + cpus);
        }

        final List<String> kinds = null == only ? List.of() : only;
        for (final String kind : kinds)
        {
            if (Faults.ALL.stream().noneMatch((fault) -> fault.name().equals(kind) || fault.name().startsWith(kind + "-")))
            {
                throw new ParameterException(spec.commandLine(), "--only " + kind + ": no such fault; valid faults are " +
                    String.join(", ", Faults.ALL.stream().map(FaultKind::name).toList()));
            }
        }

        if (null != orders && !Files.isReadable(orders))
        {
            throw new ParameterException(spec.commandLine(), "--orders: no such file: " + orders);
        }

        return new Settings(
            null != rounds ? rounds : null == duration ? ROUNDS : Integer.MAX_VALUE,
            faults,
            durationNs(),
            null == seed ? System.nanoTime() & 0xFFFF_FFFFL : seed,
            kinds,
            null == directory ? Files.createTempDirectory("belay-crash") : directory,
            null == orders ? null : orders.toAbsolutePath(),
            isKept,
            isDefaults,
            isReusing,
            null == cpus ? 0 : cpus);
    }

    private long durationNs()
    {
        try
        {
            return null == duration ? Long.MAX_VALUE : Durations.parseNs(duration);
        }
        catch (final NumberFormatException ex)
        {
            throw new ParameterException(spec.commandLine(),
                "--duration: '" + duration + "' is not a valid duration; use " + Durations.UNITS, ex);
        }
    }
}
