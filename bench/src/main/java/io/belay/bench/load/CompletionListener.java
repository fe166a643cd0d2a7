package io.belay.bench.load;

/**
 * Receives the result of each request exactly once. Called on the load thread while the target is polled.
 */
public interface CompletionListener
{
    /**
     * Reports that a request has completed with the system's full guarantee.
     *
     * @param id the request's id.
     * @return whether the request is in the current measurement window; false during warm-up.
     */
    boolean onCompleted(long id);

    /**
     * Reports that a request has failed permanently, which invalidates the measurement.
     *
     * @param id     the request's id.
     * @param reason a human-readable reason.
     */
    void onFailed(long id, String reason);

    /**
     * Returns a request's scheduled send time, as a value of {@link System#nanoTime()}.
     *
     * @param id a request that has been sent and has not completed yet.
     */
    long dueNs(long id);
}
