package io.belay.bench.load;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

import io.belay.bench.result.HiccupFigures;
import io.belay.bench.result.HistogramText;
import org.HdrHistogram.Histogram;

/**
 * Measures scheduling jitter, as jHiccup does: a thread parks for a millisecond at a time and records how late it wakes up.
 * <p>
 * The thread uses less than 1% of a core. One other thread starts and stops it.
 */
final class HiccupMeter implements Runnable
{
    private static final long PARK_NS = 1_000_000;

    private final Histogram all = HistogramText.empty();
    private final long startNs;
    private final long intervalNs;
    private final long[] maxNs;
    private final Thread thread = new Thread(this, "hiccup-meter");
    private volatile boolean isStopped;

    /** Creates a meter whose first interval begins after the given delay. */
    HiccupMeter(final long delayNs, final long intervalNs, final int intervals)
    {
        startNs = System.nanoTime() + delayNs;
        this.intervalNs = intervalNs;
        maxNs = new long[intervals];
        thread.setDaemon(true);
    }

    void start()
    {
        thread.start();
    }

    @Override
    public void run()
    {
        long lastNs = System.nanoTime();
        long shortestNs = Long.MAX_VALUE;
        while (!isStopped)
        {
            LockSupport.parkNanos(PARK_NS);
            final long nowNs = System.nanoTime();
            final long tookNs = nowNs - lastNs;
            shortestNs = Math.min(shortestNs, tookNs); // The shortest observed park is the baseline, not a hiccup.
            note(tookNs - shortestNs, nowNs - startNs);
            lastNs = nowNs;
        }
    }

    private void note(final long lateNs, final long sinceStartNs)
    {
        if (sinceStartNs >= 0 && sinceStartNs / intervalNs < maxNs.length)
        {
            all.recordValue(Math.min(lateNs, HistogramText.VALUE_NS_MAX));
            final int interval = (int)(sinceStartNs / intervalNs);
            maxNs[interval] = Math.max(maxNs[interval], lateNs);
        }
    }

    /** Stops the thread and returns its measurements. */
    HiccupFigures stop()
    {
        isStopped = true;
        try
        {
            thread.join();
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw new LoadException("interrupted", ex);
        }

        final List<HiccupFigures.Interval> intervals = new ArrayList<>();
        for (int i = 0; i < maxNs.length; i++)
        {
            intervals.add(new HiccupFigures.Interval(i * intervalNs, maxNs[i]));
        }

        return new HiccupFigures(
            all.getValueAtPercentile(50),
            all.getValueAtPercentile(99),
            all.getMaxValue(),
            HistogramText.of(all),
            intervals);
    }
}
