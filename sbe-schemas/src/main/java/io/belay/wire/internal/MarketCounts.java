package io.belay.wire.internal;

/** The number of markets at which clients and nodes begin to pace the messages of a failover. */
public final class MarketCounts
{
    /** With up to this many markets, visiting them all, or sending a message for each, delays nothing noticeably. */
    public static final int FEW_MAX = 100;

    private MarketCounts()
    {
    }
}
