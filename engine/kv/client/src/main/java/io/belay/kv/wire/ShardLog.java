package io.belay.kv.wire;

import io.belay.client.Market;
import org.agrona.DirectBuffer;

/** The way into the market of a shard. Of one thread. */
public interface ShardLog
{
    /** In place of a txid: this append is certainly not in the log. */
    long REFUSED = -1;

    /** Hears how appends end. */
    @FunctionalInterface
    interface Listener
    {
        /** @param txid of the frame; or {@link #REFUSED}; or 0 when it is in doubt. */
        void onOutcome(long sequence, long txid);
    }

    /** Answers whether appends can be tried, and sets out to make it so. */
    boolean open();

    /** Answers the sequence of the append, or {@link Market#TRY_LATER}. */
    long append(DirectBuffer buffer, int length);

    /** Tells the listener of what has ended. */
    void poll(Listener listener);

    /** Of a frame, once it is open. */
    int lengthMax();

    /** Why the last append or opening has failed, for people; empty when it has not. */
    String trouble();
}
