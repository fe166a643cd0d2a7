package io.belay.runner.internal;

import io.belay.wire.MarketId;

/** Identifies a state machine's frames in its output market. */
public final class OutputIds
{
    private OutputIds()
    {
    }

    /** Returns the client id of the outputs, from the name of the command market and the id of their numbering. */
    public static long clientId(final String market, final long outputsId)
    {
        return 1 + ((MarketId.of(market) ^ outputsId) >>> 2);
    }
}
