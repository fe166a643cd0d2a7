package io.belay.support.internal;

import io.belay.support.thread.Daemons;

import java.lang.management.ManagementFactory;

/**
 * Keeps the size of the heap in proportion to the live objects. The serial collector does not collect the old generation while it
 * can expand it, so any process that promotes garbage would grow to its {@code -Xmx}, and beyond a container's memory limit.
 */
public final class HeapGrowthMonitor
{
    private static final long POLL_INTERVAL_MS = 250;
    private static final String SERIAL_FULL_COLLECTOR = "MarkSweepCompact";

    private HeapGrowthMonitor()
    {
    }

    /**
     * Starts a thread that requests a full collection whenever the heap has grown. That collection resizes the heap for the live
     * objects, with room to spare, so the next one is far off. A heap that stays within {@code -Xms} is never collected for this,
     * and neither is that of another collector.
     */
    public static void start()
    {
        final long initialSize = Runtime.getRuntime().totalMemory();
        Daemons.create("belay-heap-growth", () -> watch(initialSize)).start();
    }

    private static void watch(final long initialSize) throws InterruptedException
    {
        awaitGrowth(initialSize);

        // Checked only now, because the management classes take time and memory to load, and most heaps never grow.
        if (!hasSerialCollector())
        {
            return;
        }

        while (true)
        {
            System.gc();
            awaitGrowth(Runtime.getRuntime().totalMemory());
        }
    }

    private static boolean hasSerialCollector()
    {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
            .anyMatch((collector) -> SERIAL_FULL_COLLECTOR.equals(collector.getName()));
    }

    private static void awaitGrowth(final long size) throws InterruptedException
    {
        while (Runtime.getRuntime().totalMemory() <= size)
        {
            Thread.sleep(POLL_INTERVAL_MS);
        }
    }
}
