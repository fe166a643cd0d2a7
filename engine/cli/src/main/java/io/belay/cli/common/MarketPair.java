package io.belay.cli.common;

import io.belay.client.Change;
import io.belay.client.Operator;
import io.belay.node.NodeStatus;

/**
 * The owner and the standby of a market.
 *
 * @param market  the market's name.
 * @param owner   the owner's node name.
 * @param standby the standby's node name.
 */
public record MarketPair(String market, String owner, String standby)
{
    public static MarketPair of(final NodeStatus.Market market)
    {
        return new MarketPair(market.name(), market.owner(), market.standby());
    }

    /** Returns whether a market is live at W=2, according to the status of its owner or standby. */
    public static boolean isLive(final NodeStatus.Market market)
    {
        return !market.isSpare() && market.isWell() && 2 == market.w();
    }

    public MarketPair swapped()
    {
        return new MarketPair(market, standby, owner);
    }

    /**
     * Makes the standby the owner: by a hand-over if {@code self} is the owner, otherwise by a promotion. Both forms are needed
     * because a node accepts operator commands only from its own machine.
     */
    public Change swap(final String self, final Operator operator, final long timeoutNs)
    {
        return self.equals(owner) ? operator.handOver(market, standby, timeoutNs) : operator.promote(market, false, timeoutNs);
    }
}
