package io.belay.kv;

import io.belay.client.log.LogAppender;
import io.belay.kv.wire.StoreFormat;
import io.belay.transport.TransportException;

/** The clock, the streams and the waiting of a client. In production it is an {@link AeronEnvironment}. */
interface ClientEnvironment extends AutoCloseable
{
    long nanoTime();

    /** Returns the wall-clock time, or 0 if there is none. It only saves requests. */
    default long epochMs()
    {
        return 0;
    }

    /** Returns a random number from which the session id is derived. */
    long randomSeed();

    /** @param shard {@link StoreFormat#FIRST_SHARD} or a market. */
    ReplicaSelector.Dialer dialer(String shard);

    /** Returns the log of the shard that has these replicas. It is opened only after one of them has sent its status. */
    LogAppender log(ReplicaSelector replicas);

    /**
     * Idles for at most {@code remainingNs} if no work was done.
     *
     * @throws TransportException if the connection to the media driver is lost.
     */
    void idle(int work, long remainingNs);

    /** Sleeps without running the duty cycle. Any thread may call this. */
    void sleep(long ns);

    /** Ends the current or the next sleep in {@link #idle}. Any thread may call this. */
    void wake();

    String describeLoss(TransportException cause);

    /** Closes the logs, which delivers their outstanding outcomes. */
    void closeLogs();

    @Override
    void close();
}
