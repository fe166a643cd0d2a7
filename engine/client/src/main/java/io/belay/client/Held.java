package io.belay.client;

/**
 * An append that both machines hold: see {@link HeldHandler}. It is used again for the next one, on the client's thread.
 */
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

    Held of(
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
     * @return market that was appended to.
     */
    public Market market()
    {
        return market;
    }

    /**
     * @return number that the append was given.
     */
    public long clientSequence()
    {
        return clientSequence;
    }

    /**
     * @return epoch in which the frame was numbered.
     */
    public long epoch()
    {
        return epoch;
    }

    /**
     * @return number of the frame in its market. The outcome has another one only when the append was lost, and sent again.
     */
    public long txid()
    {
        return txid;
    }

    /**
     * @return when the append was made, by {@link System#nanoTime()}.
     */
    public long appendTimeNs()
    {
        return appendTimeNs;
    }

    /**
     * @return when this client heard that it is held.
     */
    public long receiveTimeNs()
    {
        return receiveTimeNs;
    }

    /**
     * @return whether the node has sent this word. If not, the append is DURABLE already, maybe at W=1, and its outcome is next.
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
