package io.belay.journal.disk;

/**
 * Keeps background work from delaying the threads on the acknowledgement path.
 */
public final class BackgroundThread
{
    private BackgroundThread()
    {
    }

    /**
     * Yields the CPU. With few cores, a busy thread that does not yield keeps its core for a scheduler tick of several
     * milliseconds, so background work calls this method every few dozen microseconds.
     */
    @SuppressWarnings("ThreadPriorityCheck")
    public static void yieldCpu()
    {
        Thread.yield();
    }
}
