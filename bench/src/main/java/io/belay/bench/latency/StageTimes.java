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
 * Where the time of outcomes went, stage by stage, in nanoseconds. Of one thread; recording allocates nothing.
 */
public final class StageTimes
{
    private static final double NS_PER_US = 1000.0;

    private final Stage[] stages = Stage.values();
    private final Map<Stage, Histogram> histograms = new EnumMap<>(Stage.class);

    /** Without a value. */
    public StageTimes()
    {
        for (final Stage stage : stages)
        {
            histograms.put(stage, HistogramText.empty());
        }
    }

    /** Forgets all values. */
    public void reset()
    {
        for (final Stage stage : stages)
        {
            histograms.get(stage).reset();
        }
    }

    /**
     * Records an outcome. A stage that it does not know is left out.
     *
     * @param outcome of an append.
     * @param dueNs   when it was due, by {@link System#nanoTime()}.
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
     * @param isClosedLoop whether requests were due when they were sent.
     * @return figures of all stages but the total.
     */
    public List<StageFigures> figures(final boolean isClosedLoop)
    {
        return Stream.of(stages).filter((stage) -> Stage.TOTAL != stage)
            .map((stage) -> StageFigures.of(stage.key(), stage.label(isClosedLoop), histograms.get(stage))).toList();
    }

    /**
     * Adds up an interval log.
     *
     * @param path of the log.
     * @return its sums.
     * @throws IOException when it cannot be read.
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
                    throw new IOException(path + ": holds an interval of an unknown stage '" + interval.getTag() + "'");
                }

                times.histograms.get(stage).add(histogram);
            }
        }

        return times;
    }

    /**
     * @param stage asked for.
     * @return how many values there are.
     */
    public long count(final Stage stage)
    {
        return histograms.get(stage).getTotalCount();
    }

    /**
     * @param stage      asked for.
     * @param percentile 0 to 100.
     * @return nanoseconds that so many percent of the values do not exceed; 0 when there are none.
     */
    public long valueNs(final Stage stage, final double percentile)
    {
        return histograms.get(stage).getValueAtPercentile(percentile);
    }

    /**
     * Writes the distribution of one stage, in microseconds, as plotters of HdrHistogram read it.
     *
     * @param stage to write.
     * @param path  of the file; it is replaced.
     * @throws IOException when it cannot be written.
     */
    public void writeDistribution(final Stage stage, final Path path) throws IOException
    {
        OutputFile.of(path).write((out) -> HistogramText.print(histograms.get(stage), NS_PER_US, out));
    }
}
