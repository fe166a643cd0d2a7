package io.belay.bench.load;

import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

import io.belay.bench.result.BenchFile;
import io.belay.bench.result.StageFigures;

/**
 * A system under load, as seen by the load thread. Only that thread calls these methods; the system may have its own threads.
 */
public interface Target extends AutoCloseable
{
    /** The time to park for systems that have no blocking wait of their own. */
    long PARK_NS = 50_000;

    /**
     * Sends a request.
     *
     * @param id the request's id. Ids are consecutive, starting at 0.
     * @return false on back pressure, in which case the caller retries.
     */
    boolean send(long id);

    /**
     * Delivers the responses that have arrived to the target's listener.
     *
     * @return the amount of work done; the caller idles if it is 0.
     */
    int poll();

    /**
     * Called just before the first request of a load. Discards the statistics of earlier loads.
     *
     * @param plan the load, including its request length and number of markets.
     */
    default void beginLoad(final LoadPlan plan)
    {
    }

    /**
     * Waits for responses as an application would, and delivers them as {@link #poll} does.
     *
     * @param timeoutNs the time until the next scheduled request.
     */
    default void await(final long timeoutNs)
    {
        LockSupport.parkNanos(Math.min(timeoutNs, PARK_NS));
    }

    /** Called just after the last response of a load. */
    default void endLoad()
    {
    }

    /**
     * Returns the latency by stage for the measurement window, or an empty list if the system does not report stages.
     */
    default List<StageFigures> stages()
    {
        return List.of();
    }

    /**
     * Returns the settings with which the system runs.
     */
    default Map<String, String> settings()
    {
        return Map.of();
    }

    /**
     * Returns metrics other than request latencies. Called after all loads.
     */
    default List<BenchFile.Figure> figures()
    {
        return List.of();
    }

    @Override
    default void close()
    {
    }
}
