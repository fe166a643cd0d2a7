package io.belay.client.log;

import io.belay.client.Market;
import org.agrona.DirectBuffer;

/** Appends frames to one market without ever blocking. Not thread-safe. */
public interface LogAppender
{
    /** Passed instead of a txid if the append is definitely not in the log. */
    long REFUSED = -1;

    /** Receives the outcomes of appends. */
    @FunctionalInterface
    interface Listener
    {
        /**
         * @param txid the txid of the frame, {@link #REFUSED}, or 0 if the outcome is unknown.
         * @param w    the number of nodes that have fsynced the frame, if it is durable.
         */
        void onOutcome(long sequence, long txid, int w);
    }

    /** Starts connecting if necessary, and returns whether appends can be attempted. */
    boolean open();

    /** Appends a frame, and returns the sequence of the append or {@link Market#TRY_LATER}. */
    long append(DirectBuffer buffer, int length);

    /** Delivers the available outcomes to the listener. */
    void poll(Listener listener);

    /** Lets the next append wait for a flush or a poll even if nothing is in flight, if the log batches any. */
    default void beginBatch()
    {
    }

    /** Sends the appends that have been batched, if the log batches any. */
    default void flush()
    {
    }

    /** Returns the maximum length of a frame. The log must have been open at some time. */
    int lengthMax();

    /** Returns why the last append or connection attempt failed, or an empty string if it succeeded. */
    String lastError();
}
