package io.belay.bench.latency;

import java.io.IOException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.belay.bench.result.HistogramText;
import io.belay.bench.result.StageFigures;
import io.belay.client.Outcome;
import io.belay.journal.OutputFile;
import org.HdrHistogram.EncodableHistogram;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogReader;

/**
 * One latency histogram per stage, in nanoseconds. Not thread-safe. Recording does not allocate.
 */
public final class StageTimes
{
    private static final double NS_PER_US = 1000.0;

    private final Stage[] stages = Stage.values();
    private final Map<Stage, Histogram> histograms = new EnumMap<>(Stage.class);

    /** Creates empty histograms. */
    public StageTimes()
    {
        for (final Stage stage : stages)
        {
            histograms.put(stage, HistogramText.empty());
        }
    }

    /** Discards all recorded values. */
    public void reset()
    {
        for (final Stage stage : stages)
        {
            histograms.get(stage).reset();
        }
    }

    /**
     * Records an outcome. Stages for which it has no timestamps are skipped.
     *
     * @param outcome the append's outcome.
     * @param dueNs   the scheduled send time, from {@link System#nanoTime()}.
     */
    public void record(final Outcome outcome, final long dueNs)
    {
        for (final Stage stage : stages)
        {
            final long timeNs = stage.timeNs(outcome, dueNs);
            if (Stage.UNKNOWN_NS != timeNs)
            {
                histograms.get(stage).recordValue(timeNs);
            }
        }
    }

    /**
     * Returns the statistics of all stages except the total.
     *
     * @param isClosedLoop whether the scheduled send time was the actual send time.
     */
    public List<StageFigures> figures(final boolean isClosedLoop)
    {
        return Stream.of(stages).filter((stage) -> Stage.TOTAL != stage)
            .map((stage) -> StageFigures.of(stage.key(), stage.label(isClosedLoop), histograms.get(stage))).toList();
    }

    /**
     * Reads an interval log and sums its intervals by stage.
     *
     * @throws IOException if the log cannot be read.
     */
    public static StageTimes read(final Path path) throws IOException
    {
        final StageTimes times = new StageTimes();
        try (HistogramLogReader reader = new HistogramLogReader(path.toFile()))
        {
            while (reader.hasNext())
            {
                final EncodableHistogram interval = reader.nextIntervalHistogram();
                if (null == interval)
                {
                    break;
                }

                final Stage stage = Stage.ofKey(String.valueOf(interval.getTag()));
                if (null == stage || !(interval instanceof Histogram histogram))
                {
                    throw new IOException(path + ": contains an interval of an unknown stage '" + interval.getTag() + "'");
                }

                times.histograms.get(stage).add(histogram);
            }
        }

        return times;
    }

    /**
     * Returns the number of values recorded for the stage.
     */
    public long count(final Stage stage)
    {
        return histograms.get(stage).getTotalCount();
    }

    /**
     * Returns the stage's latency in nanoseconds at a percentile from 0 to 100, or 0 if there are no values.
     */
    public long valueNs(final Stage stage, final double percentile)
    {
        return histograms.get(stage).getValueAtPercentile(percentile);
    }

    /**
     * Writes a stage's percentile distribution in microseconds, in the format of HdrHistogram's plotters. Replaces an existing
     * file.
     *
     * @throws IOException if the file cannot be written.
     */
    public void writeDistribution(final Stage stage, final Path path) throws IOException
    {
        OutputFile.of(path).write((out) -> HistogramText.print(histograms.get(stage), NS_PER_US, out));
    }
}
