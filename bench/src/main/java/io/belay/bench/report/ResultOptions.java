package io.belay.bench.report;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;

import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchJson;
import io.belay.journal.OutputFile;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * The output options shared by all benchmarks and {@code bench report}.
 */
public final class ResultOptions
{
    @Option(names = "--json", paramLabel = "FILE", description = "Writes all results as JSON.")
    private Path json;

    @Option(names = "--html", paramLabel = "FILE", description = "Writes a self-contained HTML report.")
    private Path html;

    @Option(names = "--hgrm", paramLabel = "DIR", description = "Writes an interval log (.hlog) and percentiles (.hgrm) for " +
        "each system and load, in HdrHistogram's formats.")
    private Path hgrm;

    /**
     * Returns the writer for messages: standard output, or standard error if a result goes to standard output.
     *
     * @param commandLine the command that has these options.
     * @throws IOException if a result cannot be written to the requested path.
     */
    public PrintWriter messageWriter(final CommandLine commandLine) throws IOException
    {
        PrintWriter messageWriter = commandLine.getOut();
        for (final Path result : new Path[]{json, html})
        {
            if (null != result && OutputFile.of(result).isStandardOutput())
            {
                messageWriter = commandLine.getErr();
            }
        }

        return messageWriter;
    }

    /**
     * Writes the requested output files.
     *
     * @param file    the results of one run or of several merged runs.
     * @param remarks notes for the HTML report.
     * @throws IOException if a file cannot be written.
     */
    public void write(final BenchFile file, final List<String> remarks) throws IOException
    {
        if (null != json)
        {
            BenchJson.write(file, json);
        }
        if (null != html)
        {
            new HtmlReport(file, remarks).write(html);
        }
        if (null != hgrm)
        {
            new HistogramFiles(file).write(hgrm);
        }
    }
}
