package io.belay.bench.load;

import java.lang.management.ManagementFactory;

import io.belay.bench.result.PerRound;
import org.agrona.collections.LongArrayList;

/**
 * Measures the bytes that a thread allocates per frame, as the median of many sampling intervals. The median reflects the steady
 * state, because few intervals include JIT compilation or growing buffers. Only the measured thread may use the meter until that
 * thread has ended.
 */
public final class AllocationMeter
{
    private static final int FRAMES_PER_SAMPLE = 100;

    private final com.sun.management.ThreadMXBean threads =
        (com.sun.management.ThreadMXBean)ManagementFactory.getThreadMXBean();
    private final LongArrayList samples = new LongArrayList();
    private long allocatedBefore;
    private long frames;

    /** Starts the measurement, excluding everything that the thread has allocated so far. */
    public void begin()
    {
        frames = 0;
        allocatedBefore = threads.getCurrentThreadAllocatedBytes();
    }

    /** Counts one frame. */
    public void count()
    {
        if (0 == ++frames % FRAMES_PER_SAMPLE)
        {
            final long now = threads.getCurrentThreadAllocatedBytes();
            samples.addLong(now - allocatedBefore);
            allocatedBefore = now;
        }
    }

    /**
     * Returns the number of completed sampling intervals.
     */
    public int sampleCount()
    {
        return samples.size();
    }

    /**
     * Returns the median bytes per frame, or 0 if no interval was completed.
     */
    public double median()
    {
        return samples.isEmpty() ? 0 : PerRound.median(samples.longStream().asDoubleStream().toArray()) / FRAMES_PER_SAMPLE;
    }
}
