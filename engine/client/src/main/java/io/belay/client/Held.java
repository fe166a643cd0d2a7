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

    Held()
    {
    }

    Held of(
        final Market ofMarket,
        final long sequence,
        final long ofEpoch,
        final long ofTxid,
        final long appendedNs,
        final long receivedNs)
    {
        market = ofMarket;
        clientSequence = sequence;
        epoch = ofEpoch;
        txid = ofTxid;
        appendTimeNs = appendedNs;
        receiveTimeNs = receivedNs;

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

    @Override
    public String toString()
    {
        return "HELD market=" + market.name() + " sequence=" + clientSequence + " txid=" + txid;
    }
}
