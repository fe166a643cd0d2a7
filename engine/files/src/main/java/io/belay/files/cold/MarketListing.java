package io.belay.files.cold;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.belay.files.segment.ObjectName;
import io.belay.files.store.SegmentStore;
import io.belay.wire.MarketId;

/** The objects of one market with their lengths, in a compact form. */
public final class MarketListing
{
    private final List<Listed> objects = new ArrayList<>();

    /** An object whose market is that of the listing. */
    private record Listed(ObjectName name, long length)
    {
    }

    public static MarketListing of(final SegmentStore store, final long marketId) throws IOException
    {
        return all(store, MarketId.toHex(marketId) + '/').getOrDefault(marketId, new MarketListing());
    }

    /** Returns the listings of all markets below a prefix, by market id. */
    public static Map<Long, MarketListing> all(final SegmentStore store, final String prefix) throws IOException
    {
        final Map<Long, MarketListing> markets = new TreeMap<>();
        store.scan(prefix, (object) ->
        {
            final ObjectName name = ObjectName.parse(object.name());
            if (null != name)
            {
                markets.computeIfAbsent(name.marketId(), (id) -> new MarketListing()).objects
                    .add(new Listed(name, object.length()));
            }
        });
        markets.values().forEach((market) -> market.objects.sort(Comparator.comparing(Listed::name, ObjectName.ORDER)));

        return markets;
    }

    /** In the order of a listing. */
    public List<ObjectName> names()
    {
        return objects.stream().map(Listed::name).toList();
    }

    /** Returns -1 for an object that is not listed. */
    public long length(final ObjectName name)
    {
        final int index =
            Collections.binarySearch(objects, new Listed(name, 0), Comparator.comparing(Listed::name, ObjectName.ORDER));

        return index < 0 ? -1 : objects.get(index).length;
    }

    public int size()
    {
        return objects.size();
    }

    public long bytes()
    {
        return objects.stream().mapToLong(Listed::length).sum();
    }
}
