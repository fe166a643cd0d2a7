package io.belay.node.status;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;

/**
 * How much the thread has allocated that asks first. Asking allocates nothing.
 */
public final class ThreadAllocation
{
    private final com.sun.management.ThreadMXBean threads;
    private Thread counted;
    private long bytes;

    public ThreadAllocation()
    {
        final ThreadMXBean bean = ManagementFactory.getThreadMXBean();
        threads = bean instanceof com.sun.management.ThreadMXBean counting &&
            counting.isThreadAllocatedMemorySupported() && counting.isThreadAllocatedMemoryEnabled() ? counting : null;
    }

    /** Bytes since that thread began; 0 where the JVM does not count them. Its stand-in gets the last answer. */
    public long bytes()
    {
        counted = null == counted ? Thread.currentThread() : counted;
        if (null != threads && Thread.currentThread().equals(counted))
        {
            bytes = Math.max(0, threads.getCurrentThreadAllocatedBytes());
        }

        return bytes;
    }
}
