package io.belay.cli.change;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides which market passes to its standby next, until no node owns two markets more than a standby of them. Told how each
 * move ended, it goes on from there.
 */
final class RebalancePlan
{
    private final List<Place> places;
    private final Map<String, Integer> counts = new TreeMap<>();

    /**
     * Where a market is.
     *
     * @param market  by name.
     * @param owner   node that owns it.
     * @param standby node that would own it next, empty when there is none.
     * @param home    node that owns it as the configuration says.
     * @param isReady whether it can pass to its standby now.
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

        /** Back to where it belongs first, away from there last. */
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

    /** The market that passes to its standby next, or null when none is left that should and can. */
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

    /** Its standby owns it now, and the former owner stands by. */
    void moved(final Place place)
    {
        places.set(places.indexOf(place), place.moved());
        counts.merge(place.owner(), -1, Integer::sum);
        counts.merge(place.standby(), 1, Integer::sum);
    }

    /** It stays where it is. */
    void refused(final Place place)
    {
        places.set(places.indexOf(place), place.refused());
    }

    /** Those that could make it more even, and cannot pass to their standbys now. */
    List<String> stuck()
    {
        return places.stream().filter((place) -> !place.isReady() && surplus(place) > 1).map(Place::market).sorted().toList();
    }

    boolean isBalanced()
    {
        return places.stream().noneMatch((place) -> surplus(place) > 1);
    }

    /** How many markets each node owns, by its name. */
    Map<String, Integer> counts()
    {
        return counts;
    }
}
