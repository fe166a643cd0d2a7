package io.belay.bench.latency;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

import io.belay.bench.result.HistogramText;
import io.belay.client.Outcome;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.HistogramLogWriter;
import org.HdrHistogram.SingleWriterRecorder;

/**
 * Records the latency of each stage of each outcome, and writes an HdrHistogram interval log with one tag per stage.
 * <p>
 * {@link #record} runs on the client's thread, is wait-free and does not allocate. {@link #writeInterval} and {@link #close} must
 * be called by a single other thread.
 */
public final class LatencyLog implements AutoCloseable
{
    private static final double NS_PER_MS = 1_000_000.0;

    private final Stage[] stages = Stage.values();
    private final SingleWriterRecorder[] recorders = new SingleWriterRecorder[stages.length];
    private final Histogram[] intervals = new Histogram[stages.length];
    private final Path path;
    private final PrintStream out;
    private final HistogramLogWriter writer;

    /**
     * Creates the interval log, replacing an existing file.
     *
     * @throws IOException if the file cannot be written.
     */
    public LatencyLog(final Path path) throws IOException
    {
        this.path = path;
        out = new PrintStream(path.toFile(), StandardCharsets.US_ASCII);
        writer = new HistogramLogWriter(out);
        final long nowMs = System.currentTimeMillis();
        writer.outputLogFormatVersion();
        writer.outputComment("[nanoseconds; the maximum column is in milliseconds]");
        writer.outputStartTime(nowMs);
        writer.setBaseTime(nowMs);
        writer.outputLegend();
        for (int i = 0; i < stages.length; i++)
        {
            recorders[i] = new SingleWriterRecorder(1, HistogramText.VALUE_NS_MAX, HistogramText.DIGITS);
        }
    }

    /**
     * Records the stages of an acknowledged append. Stages for which the outcome has no timestamps are skipped.
     *
     * @param outcome the append's outcome.
     * @param dueNs   the scheduled send time, from {@link System#nanoTime()}.
     */
    public void record(final Outcome outcome, final long dueNs)
    {
        for (int i = 0; i < stages.length; i++)
        {
            final long timeNs = stages[i].timeNs(outcome, dueNs);
            if (Stage.UNKNOWN_NS != timeNs)
            {
                recorders[i].recordValue(timeNs);
            }
        }
    }

    /** Writes the values recorded since the last call, if there are any. */
    public void writeInterval()
    {
        for (int i = 0; i < stages.length; i++)
        {
            intervals[i] = recorders[i].getIntervalHistogram(intervals[i]);
            if (intervals[i].getTotalCount() > 0)
            {
                intervals[i].setTag(stages[i].key());
                writer.outputIntervalHistogram(
                    (intervals[i].getStartTimeStamp() - writer.getBaseTime()) / 1000.0,
                    (intervals[i].getEndTimeStamp() - writer.getBaseTime()) / 1000.0,
                    intervals[i],
                    NS_PER_MS);
            }
        }
    }

    /**
     * Writes the last interval and closes the log.
     *
     * @throws IOException if this or any earlier write failed.
     */
    @Override
    public void close() throws IOException
    {
        writeInterval();
        final boolean isLost = out.checkError();
        writer.close();
        if (isLost)
        {
            throw new IOException("cannot write " + path + ": the latency log is incomplete; check whether the disk is full");
        }
    }
}
