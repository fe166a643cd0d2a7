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
    private final List<Place> places;
    private final Map<String, Integer> counts = new TreeMap<>();

    /**
     * The current placement of a market.
     *
     * @param market  the market's name.
     * @param owner   the current owner.
     * @param standby the current standby, or empty if there is none.
     * @param home    the owner according to the configuration.
     * @param isReady whether the market can be handed over now.
     */
    record Place(String market, String owner, String standby, String home, boolean isReady)
    {
        private Place moved()
        {
            return new Place(market, /* owner= */ standby, /* standby= */ owner, home, isReady);
        }

        private Place refused()
        {
            return new Place(market, owner, standby, home, false);
        }

        /**
         * Returns the priority of this move, lowest first: a move to the configured owner comes first, and a move away from it
         * last.
         */
        private int rank()
        {
            return home.equals(standby) ? 0 : home.equals(owner) ? 2 : 1;
        }
    }

    RebalancePlan(final List<Place> places)
    {
        this.places = new ArrayList<>(places);
        for (final Place place : places)
        {
            counts.merge(place.owner(), 1, Integer::sum);
            if (!place.standby().isEmpty())
            {
                counts.merge(place.standby(), 0, Integer::sum);
            }
        }
    }

    /** Returns the next market to hand over, or null if no possible move improves the balance. */
    Place next()
    {
        return places.stream()
            .filter((place) -> place.isReady() && surplus(place) > 1)
            .min(Comparator.comparingInt(Place::rank)
                .thenComparingInt((place) -> -surplus(place))
                .thenComparing(Place::market))
            .orElse(null);
    }

    private int surplus(final Place place)
    {
        return place.standby().isEmpty() ? 0 : counts.get(place.owner()) - counts.get(place.standby());
    }

    /** Records that the market's owner and standby have swapped roles. */
    void moved(final Place place)
    {
        places.set(places.indexOf(place), place.moved());
        counts.merge(place.owner(), -1, Integer::sum);
        counts.merge(place.standby(), 1, Integer::sum);
    }

    /** Records that the hand-over was refused, so that the market is not chosen again. */
    void refused(final Place place)
    {
        places.set(places.indexOf(place), place.refused());
    }

    /** Returns the markets whose hand-over would improve the balance, but is not possible now. */
    List<String> stuck()
    {
        return places.stream().filter((place) -> !place.isReady() && surplus(place) > 1).map(Place::market).sorted().toList();
    }

    boolean isBalanced()
    {
        return places.stream().noneMatch((place) -> surplus(place) > 1);
    }

    /** Returns the number of markets that each node owns, by node name. */
    Map<String, Integer> counts()
    {
        return counts;
    }
}
