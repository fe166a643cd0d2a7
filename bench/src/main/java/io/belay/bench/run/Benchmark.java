package io.belay.bench.run;

import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.RunException;
import io.belay.bench.report.ResultOptions;
import io.belay.bench.result.BenchFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Base class of the benchmark commands, with their common options: {@code --quick}, the working directory and the output files.
 */
@Command(mixinStandardHelpOptions = true, sortOptions = false)
public abstract class Benchmark implements Callable<Integer>
{
    @Mixin
    private QuickOption quick;

    @Option(names = "--dir", paramLabel = "DIR",
        description = "Directory for the journals, on the disk to measure. Default: a new directory in ./belay-out.")
    private Path directory;

    @Mixin
    private ResultOptions output;

    @Spec
    private CommandSpec spec;

    /**
     * Runs the benchmark, adds its results, and returns the exit status. A {@link LoadException} is reported as a usage error.
     */
    protected abstract int measure(Findings found) throws RunException, IOException, InterruptedException;

    /** Returns whether the stages of each measurement are shown. */
    protected boolean showsStages()
    {
        return false;
    }

    /**
     * Runs the command and returns its exit status.
     *
     * @throws IOException if an output file cannot be written. The paths are checked before anything is measured.
     */
    @Override
    public final Integer call() throws IOException, InterruptedException
    {
        final BenchScreen screen = new BenchScreen(output.messageWriter(spec.commandLine()), showsStages());
        quick.applyTo(spec.commandLine());
        try
        {
            final int exitCode =
                measure(new Findings(spec.name(), null == directory ? newDirectory(spec.name()) : directory, screen, quick));
            if (quick.isQuick())
            {
                screen.line(QuickOption.REMARK);
            }

            return exitCode;
        }
        catch (final LoadException ex)
        {
            throw new ParameterException(spec.commandLine(), ex.getMessage(), ex);
        }
        catch (final RunException ex)
        {
            spec.commandLine().getErr().println("belay bench " + spec.name() + ": " + ex.getMessage());

            return ex.exitCode();
        }
    }

    /** Returns the default directory for a run of a benchmark. */
    public static Path newDirectory(final String name)
    {
        final String time = LocalDateTime.now(ZoneId.systemDefault())
            .format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT));

        return Path.of("belay-out", "bench-" + name + "-" + time + "-" + ProcessHandle.current().pid());
    }

    /** Writes the requested output files. */
    protected final void write(final BenchFile file) throws IOException
    {
        output.write(file, List.of());
    }
}
