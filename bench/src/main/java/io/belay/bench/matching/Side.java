package io.belay.bench.matching;

/** Whether an order buys or sells. */
public enum Side
{
    BUY,
    SELL;

    /** Returns the side with which this one trades. */
    public Side opposite()
    {
        return BUY == this ? SELL : BUY;
    }
}
