package io.belay.cli.common;

import io.belay.client.Change;
import io.belay.client.Operator;
import io.belay.node.NodeStatus;

/**
 * The two nodes that keep a market.
 *
 * @param market  by name.
 * @param owner   of it.
 * @param standby of it.
 */
public record MarketPair(String market, String owner, String standby)
{
    public static MarketPair of(final NodeStatus.Market market)
    {
        return new MarketPair(market.name(), market.owner(), market.standby());
    }

    /** Whether a market is live on two disks, as one of its two nodes shows. */
    public static boolean isLive(final NodeStatus.Market market)
    {
        return !market.isSpare() && market.isWell() && 2 == market.w();
    }

    public MarketPair swapped()
    {
        return new MarketPair(market, standby, owner);
    }

    /** Makes the standby the owner, at either of the two: commands are taken on a node's own machine only. */
    public Change swap(final String self, final Operator operator, final long timeoutNs)
    {
        return self.equals(owner) ? operator.handOver(market, standby, timeoutNs) : operator.promote(market, false, timeoutNs);
    }
}
