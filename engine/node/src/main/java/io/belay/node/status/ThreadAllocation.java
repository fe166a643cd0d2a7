package io.belay.node.status;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;

/**
 * Measures the heap allocation of the first thread that calls {@link #bytes}. The measurement itself does not allocate.
 */
public final class ThreadAllocation
{
    private final com.sun.management.ThreadMXBean threads;
    private Thread measuredThread;
    private long bytes;

    public ThreadAllocation()
    {
        final ThreadMXBean bean = ManagementFactory.getThreadMXBean();
        threads = bean instanceof com.sun.management.ThreadMXBean counting &&
            counting.isThreadAllocatedMemorySupported() && counting.isThreadAllocatedMemoryEnabled() ? counting : null;
    }

    /**
     * Returns the bytes allocated since the thread started, or 0 if the JVM does not measure them. Any other thread, such as the
     * fallback thread, receives the last measured value.
     */
    public long bytes()
    {
        measuredThread = null == measuredThread ? Thread.currentThread() : measuredThread;
        if (null != threads && Thread.currentThread().equals(measuredThread))
        {
            bytes = Math.max(0, threads.getCurrentThreadAllocatedBytes());
        }

        return bytes;
    }
}
