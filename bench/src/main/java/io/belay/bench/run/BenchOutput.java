package io.belay.bench.run;

import java.io.IOException;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.RunException;
import io.belay.bench.report.HistogramFiles;
import io.belay.bench.report.Page;
import io.belay.bench.report.ReportCommand;
import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchJson;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The options that all benchmarks have: whether the run is a quick one, where it works, and where its results go.
 */
public final class BenchOutput
{
    @Mixin
    private QuickOption quick;

    @Option(names = "--dir", paramLabel = "DIR",
        description = "Directory for the journals, on the disk to measure. Default: a new one in ./belay-out.")
    private Path directory;

    @Option(names = "--json", paramLabel = "FILE", description = "Writes all that was found as JSON.")
    private Path json;

    @Option(names = "--html", paramLabel = "FILE", description = "Writes the report: one page that needs no network.")
    private Path html;

    @Option(names = "--hgrm", paramLabel = "DIR",
        description = "Writes .hgrm and .hlog files for plotters of HdrHistogram.")
    private Path hgrm;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    /** What a command does. */
    @FunctionalInterface
    public interface Benchmark
    {
        /** Adds to what was found, and answers the exit code. */
        int measure(Findings found) throws RunException, IOException, InterruptedException;
    }

    /**
     * Runs the benchmark of the command that has these options. A {@link LoadException} is a wrong command line.
     *
     * @param showsStages whether the stages of each measurement are shown.
     * @param benchmark   to run.
     * @return the exit code.
     * @throws IOException when a result cannot be written where it is wanted: that is seen before anything is measured.
     */
    public int run(final boolean showsStages, final Benchmark benchmark) throws IOException, InterruptedException
    {
        final BenchScreen screen = new BenchScreen(ReportCommand.words(spec.commandLine(), json, html), showsStages);
        quick.applyTo(spec.commandLine());
        try
        {
            final int exitCode =
                benchmark.measure(new Findings(spec.name(), null == directory ? newDirectory() : directory, screen, quick));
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

    private Path newDirectory()
    {
        final String time = LocalDateTime.now(ZoneId.systemDefault())
            .format(DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss", Locale.ROOT));

        return Path.of("belay-out", "bench-" + spec.name() + "-" + time + "-" + ProcessHandle.current().pid());
    }

    /**
     * Writes what was asked for.
     *
     * @param found by the benchmark.
     * @throws IOException when a file cannot be written.
     */
    public void write(final BenchFile found) throws IOException
    {
        if (null != json)
        {
            BenchJson.write(found, json);
        }
        if (null != html)
        {
            new Page(found, List.of()).write(html);
        }
        if (null != hgrm)
        {
            new HistogramFiles(found).write(hgrm);
        }
    }
}
