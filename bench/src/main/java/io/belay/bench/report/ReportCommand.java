package io.belay.bench.report;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

import io.belay.bench.result.BenchFile;
import io.belay.cli.common.InputPath;
import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The {@code belay bench report} command: merges result files and writes reports.
 */
@Command(
    name = "report",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Merges the JSON results of one or more runs and recomputes the goals from all their rounds. Writes the " +
        "requested output files and prints a summary.",
    footerHeading = "%nExit status:%n",
    footer = {
        "  0 success, 2 usage error or invalid result file, 6 an output file could not be",
        "  written."
    })
public final class ReportCommand implements Callable<Integer>
{
    @Parameters(paramLabel = "FILES", arity = "1..*", converter = InputPath.class,
        description = "Result files written by a benchmark's --json option.")
    private List<Path> files;

    @Mixin
    private ResultOptions output;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException
    {
        final MergedRuns merge;
        try
        {
            merge = merged();
        }
        catch (final IOException | IllegalArgumentException ex)
        {
            final PrintWriter err = spec.commandLine().getErr();
            err.println("belay bench report: " + ex.getMessage());
            err.flush();

            return ExitCodes.USAGE;
        }

        write(merge);

        return ExitCodes.OK;
    }

    private void write(final MergedRuns merge) throws IOException
    {
        final PrintWriter out = output.messageWriter(spec.commandLine());
        output.write(merge.file(), merge.remarks());
        final Headline verdict = Headline.of(new Run(merge.file()));
        out.println(verdict.text());
        if (!verdict.details().isEmpty())
        {
            out.println(verdict.details());
        }
        merge.remarks().forEach(out::println);
        out.flush();
    }

    private MergedRuns merged() throws IOException
    {
        final Map<String, BenchFile> runs = new LinkedHashMap<>();
        for (final Path file : files)
        {
            if (null != runs.put(file.toString(), ResultFile.read(file)))
            {
                throw new IllegalArgumentException(file + " is specified twice");
            }
        }

        return MergedRuns.of(runs);
    }
}
