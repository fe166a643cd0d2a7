package io.belay.node.runtime;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The gauges of one thread: some of the node, then those of the markets, and then those that sum the markets up. */
final class GaugeList implements Supplier<List<Runnable>>
{
    private final List<Runnable> first = new ArrayList<>();
    private final Map<Long, Runnable> ofMarkets = new LinkedHashMap<>();
    private final List<Runnable> last = new ArrayList<>();
    private List<Runnable> all;

    void addFirst(final Runnable gauge)
    {
        first.add(gauge);
    }

    void add(final Runnable gauge)
    {
        last.add(gauge);
    }

    void addMarket(final long marketId, final Runnable gauge)
    {
        ofMarkets.put(marketId, gauge);
        all = null;
    }

    /** The gauge may run once more, in a round that has begun. */
    void removeMarket(final long marketId)
    {
        ofMarkets.remove(marketId);
        all = null;
    }

    @Override
    public List<Runnable> get()
    {
        if (null == all)
        {
            all = Stream.of(first, ofMarkets.values(), last).flatMap(Collection::stream).toList();
        }

        return all;
    }
}
