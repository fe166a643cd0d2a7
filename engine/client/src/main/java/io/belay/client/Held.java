package io.belay.client;

import io.belay.support.api.PublicApi;

/**
 * An early acknowledgement: both nodes have received an append, but may not have fsynced it yet. See {@link HeldHandler} for what
 * this guarantees.
 * <p>
 * The client reuses this object, so it is valid only during {@link HeldHandler#onHeld}. Not thread-safe.
 */
@PublicApi
public final class Held
{
    private Market market;
    private long clientSequence;
    private long epoch;
    private long txid;
    private long appendTimeNs;
    private long receiveTimeNs;
    private boolean isEarly;

    Held()
    {
    }

    Held set(
        final Market ofMarket,
        final long sequence,
        final long ofEpoch,
        final long ofTxid,
        final long appendedNs,
        final long receivedNs,
        final boolean early)
    {
        market = ofMarket;
        clientSequence = sequence;
        epoch = ofEpoch;
        txid = ofTxid;
        appendTimeNs = appendedNs;
        receiveTimeNs = receivedNs;
        isEarly = early;

        return this;
    }

    /**
     * Returns the market of the append.
     *
     * @return the market.
     */
    public Market market()
    {
        return market;
    }

    /**
     * Returns the client sequence that identifies the append.
     *
     * @return the value that {@link Market#append}, {@link Market#claim} or {@link Market#retry} returned.
     */
    public long clientSequence()
    {
        return clientSequence;
    }

    /**
     * Returns the epoch in which the frame was assigned its txid.
     *
     * @return the epoch; see {@link Outcome#epoch()}.
     */
    public long epoch()
    {
        return epoch;
    }

    /**
     * Returns the frame's number in its market. The final outcome has a different txid only if the append was lost and resent.
     *
     * @return the provisional txid.
     */
    public long txid()
    {
        return txid;
    }

    /**
     * Returns when the application made the append.
     *
     * @return a {@link System#nanoTime()} value.
     */
    public long appendTimeNs()
    {
        return appendTimeNs;
    }

    /**
     * Returns when the client received this acknowledgement.
     *
     * @return a {@link System#nanoTime()} value.
     */
    public long receiveTimeNs()
    {
        return receiveTimeNs;
    }

    /**
     * Returns whether this acknowledgement arrived from the node ahead of the outcome.
     *
     * @return false if the client generated it because the append is already DURABLE, possibly at W=1. The outcome is then
     *         delivered next.
     */
    public boolean isEarly()
    {
        return isEarly;
    }

    @Override
    public String toString()
    {
        return "HELD market=" + market.name() + " clientSequence=" + clientSequence + " txid=" + txid + " early=" + isEarly;
    }
}
