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
    description = "Merges the JSON files of one or more runs: rounds are counted together, and goals computed from " +
        "all of them. Writes what is asked for and prints the verdict.",
    footerHeading = "%nExit codes:%n",
    footer = {
        "  0 done, 2 usage or a file that is none of belay bench, 6 a file could not be",
        "  written."
    })
public final class ReportCommand implements Callable<Integer>
{
    @Parameters(paramLabel = "FILES", arity = "1..*", converter = InputPath.class,
        description = "As --json of a benchmark wrote them.")
    private List<Path> files;

    @Mixin
    private ResultOptions output;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException
    {
        final Merge merge;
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

    private void write(final Merge merge) throws IOException
    {
        final PrintWriter out = output.words(spec.commandLine());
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

    private Merge merged() throws IOException
    {
        final Map<String, BenchFile> runs = new LinkedHashMap<>();
        for (final Path file : files)
        {
            if (null != runs.put(file.toString(), ResultFile.read(file)))
            {
                throw new IllegalArgumentException(file + " is given twice");
            }
        }

        return Merge.of(runs);
    }
}
