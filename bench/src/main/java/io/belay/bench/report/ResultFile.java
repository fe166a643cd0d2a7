package io.belay.bench.report;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import io.belay.bench.result.BenchFile;
import io.belay.bench.result.BenchJson;
import io.belay.bench.result.HistogramText;
import io.belay.bench.result.Measurement;
import io.belay.bench.result.StageFigures;

/**
 * Reads and validates result files supplied by the user. Errors name the file and the problem.
 */
final class ResultFile
{
    private ResultFile()
    {
    }

    /**
     * Reads a result file. Lists that the file omits are returned as empty.
     *
     * @throws IOException with a message for the user that names the file.
     */
    static BenchFile read(final Path path) throws IOException
    {
        if (!Files.exists(path))
        {
            throw new IOException(path + " does not exist");
        }

        if (Files.isDirectory(path))
        {
            throw new IOException(path + " is a directory, not the JSON file of a run");
        }

        try
        {
            final BenchFile file = BenchJson.readBench(path);
            check(file);

            return file;
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IOException(path + " is malformed: " + ex.getMessage(), ex);
        }
    }

    private static void check(final BenchFile file)
    {
        for (final Measurement each : file.measurements())
        {
            if (null == each || null == each.system() || null == each.load() || null == each.load().kind())
            {
                throw new IllegalArgumentException("a measurement lacks its system or its load");
            }

            checkHistogram(each.histogram(), each);
            for (final StageFigures stage : each.stages())
            {
                checkHistogram(stage.histogram(), each);
            }
        }
    }

    private static void checkHistogram(final String text, final Measurement measurement)
    {
        if (!Series.hasText(text))
        {
            return;
        }

        try
        {
            HistogramText.parse(text);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new IllegalArgumentException("a histogram of " + measurement.system() + " in round " +
                measurement.round() + " is " + ex.getMessage(), ex);
        }
    }
}
