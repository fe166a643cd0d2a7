package io.belay.cli.journal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

import io.belay.cli.journal.output.Format;
import io.belay.cli.journal.output.Output;
import io.belay.cli.journal.replay.ReplayBenchmark;
import io.belay.journal.JournalFiles;
import io.belay.journal.OutputFile;
import io.belay.journal.tools.CommandException;
import io.belay.journal.tools.read.EntryFilter;
import io.belay.node.cli.ExitCodes;
import io.belay.support.text.JsonLine;
import picocli.CommandLine.Option;

/**
 * The options of {@code belay replay --benchmark}, which measures replay throughput.
 */
final class BenchmarkOptions
{
    @Option(names = "--benchmark",
        description = "Measure replay throughput instead of sending frames. With --format json, prints one object per " +
            "measurement.")
    private boolean isEnabled;

    @Option(
        names = "--rounds",
        paramLabel = "COUNT",
        defaultValue = "5",
        description = "With --benchmark: number of measured rounds (default: ${DEFAULT-VALUE}).")
    private int rounds = 5;

    @Option(names = "--json", paramLabel = "FILE",
        description = "With --benchmark: also write the measurements to FILE, as a JSON array.")
    private Path jsonFile;

    boolean isEnabled() throws CommandException
    {
        if (!isEnabled && null != jsonFile)
        {
            throw new CommandException(ExitCodes.USAGE, "--json requires --benchmark");
        }

        return isEnabled;
    }

    /**
     * Runs the benchmark, and prints one row for each measurement.
     *
     * @param files  the journal's files.
     * @param filter selects the frames to replay.
     * @param format the output format.
     * @param output receives the rows.
     * @return the exit status.
     * @throws IOException      if the journal cannot be read.
     * @throws CommandException if an option is invalid, there is nothing to measure, or the JSON file cannot be written.
     */
    int run(final JournalFiles files, final EntryFilter filter, final Format format, final Output output)
        throws IOException, CommandException
    {
        if (rounds < 1)
        {
            throw new CommandException(ExitCodes.USAGE, "--rounds must be 1 or more, not " + rounds);
        }

        final List<ReplayBenchmark.Row> rows = new ReplayBenchmark(files, filter).run(rounds);
        rows.forEach(row -> output.line(row.print(format.newLine())));
        if (null != jsonFile)
        {
            write(rows);
        }

        return ExitCodes.OK;
    }

    private void write(final List<ReplayBenchmark.Row> rows) throws CommandException
    {
        final String text =
            rows.stream().map(row -> row.print(new JsonLine())).collect(Collectors.joining(",\n", "[\n", "\n]\n"));
        try
        {
            OutputFile.of(jsonFile).write((out) -> out.write(text.getBytes(StandardCharsets.UTF_8)));
        }
        catch (final IOException ex)
        {
            throw new CommandException(ExitCodes.PRECONDITION, "--json: " + ex.getMessage(), ex);
        }
    }
}
