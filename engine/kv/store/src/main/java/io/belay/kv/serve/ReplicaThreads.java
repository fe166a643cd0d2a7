package io.belay.kv.serve;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;

/**
 * Assigns the open replicas of one store to threads. Each replica has its own thread until half of the CPUs have one; the other
 * half is left to the node and the clients. Thread-safe.
 */
final class ReplicaThreads implements AutoCloseable
{
    /** A thread polls all its replicas whenever it is woken, so each of them adds to the latency of the others. */
    static final int REPLICAS_PER_THREAD_MAX = 16;

    private final String store;
    private final int preferredCount;
    private final Semaphore wakeSlots;
    private final Map<ReplicaThread, Integer> replicaCounts = new LinkedHashMap<>();

    ReplicaThreads(final String store, final int cpuCount, final Semaphore wakeSlots)
    {
        this.store = store;
        this.wakeSlots = wakeSlots;
        preferredCount = Math.max(1, Math.min(cpuCount / 2, SharedDriver.WAKE_SLOTS_MAX));
    }

    /** Returns the thread for a replica that is being opened. The caller must {@link #release} it. */
    synchronized ReplicaThread acquire()
    {
        final int limit = replicaCounts.size() < preferredCount ? 1 : REPLICAS_PER_THREAD_MAX;
        final ReplicaThread thread = replicaCounts.entrySet().stream().filter((entry) -> entry.getValue() < limit)
            .min(Map.Entry.comparingByValue()).map(Map.Entry::getKey).orElseGet(this::newThread);
        replicaCounts.merge(thread, 1, Integer::sum);

        return thread;
    }

    private ReplicaThread newThread()
    {
        final String number = replicaCounts.isEmpty() ? "" : " " + (replicaCounts.size() + 1);

        return new ReplicaThread("belay-kv " + store + number, wakeSlots);
    }

    synchronized void release(final ReplicaThread thread)
    {
        replicaCounts.merge(thread, -1, Integer::sum);
    }

    @Override
    public synchronized void close()
    {
        replicaCounts.keySet().forEach(ReplicaThread::close);
    }
}
