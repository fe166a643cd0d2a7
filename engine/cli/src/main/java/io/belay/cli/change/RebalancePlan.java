package io.belay.cli.change;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Chooses the markets to hand over, one at a time, until no owner has two or more markets more than the standby of any of its
 * markets. The caller reports the result of each move before it asks for the next.
 */
final class RebalancePlan
{
    private final List<MarketPlacement> placements;
    private final Map<String, Integer> counts = new TreeMap<>();

    /**
     * The current placement of a market.
     *
     * @param market  the market's name.
     * @param owner   the current owner.
     * @param standby the current standby, or empty if there is none.
     * @param configuredOwner    the owner according to the configuration.
     * @param isReady whether the market can be handed over now.
     */
    record MarketPlacement(String market, String owner, String standby, String configuredOwner, boolean isReady)
    {
        private MarketPlacement moved()
        {
            return new MarketPlacement(market, /* owner= */ standby, /* standby= */ owner, configuredOwner, isReady);
        }

        private MarketPlacement refused()
        {
            return new MarketPlacement(market, owner, standby, configuredOwner, false);
        }

        /**
         * Returns the priority of this move, lowest first: a move to the configured owner comes first, and a move away from it
         * last.
         */
        private int rank()
        {
            return configuredOwner.equals(standby) ? 0 : configuredOwner.equals(owner) ? 2 : 1;
        }
    }

    RebalancePlan(final List<MarketPlacement> placements)
    {
        this.placements = new ArrayList<>(placements);
        for (final MarketPlacement placement : placements)
        {
            counts.merge(placement.owner(), 1, Integer::sum);
            if (!placement.standby().isEmpty())
            {
                counts.merge(placement.standby(), 0, Integer::sum);
            }
        }
    }

    /** Returns the next market to hand over, or null if no possible move improves the balance. */
    MarketPlacement next()
    {
        return placements.stream()
            .filter((placement) -> placement.isReady() && surplus(placement) > 1)
            .min(Comparator.comparingInt(MarketPlacement::rank)
                .thenComparingInt((placement) -> -surplus(placement))
                .thenComparing(MarketPlacement::market))
            .orElse(null);
    }

    private int surplus(final MarketPlacement placement)
    {
        return placement.standby().isEmpty() ? 0 : counts.get(placement.owner()) - counts.get(placement.standby());
    }

    /** Records that the market's owner and standby have swapped roles. */
    void moved(final MarketPlacement placement)
    {
        placements.set(placements.indexOf(placement), placement.moved());
        counts.merge(placement.owner(), -1, Integer::sum);
        counts.merge(placement.standby(), 1, Integer::sum);
    }

    /** Records that the hand-over was refused, so that the market is not chosen again. */
    void refused(final MarketPlacement placement)
    {
        placements.set(placements.indexOf(placement), placement.refused());
    }

    /** Returns the markets whose hand-over would improve the balance, but is not possible now. */
    List<String> stuck()
    {
        return placements.stream().filter((placement) -> !placement.isReady() && surplus(placement) > 1)
            .map(MarketPlacement::market).sorted().toList();
    }

    boolean isBalanced()
    {
        return placements.stream().noneMatch((placement) -> surplus(placement) > 1);
    }

    /** Returns the number of markets that each node owns, by node name. */
    Map<String, Integer> counts()
    {
        return counts;
    }
}
