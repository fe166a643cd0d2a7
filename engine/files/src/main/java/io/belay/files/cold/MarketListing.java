package io.belay.files.cold;

import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.belay.files.segment.ObjectName;
import io.belay.files.store.SegmentStore;
import io.belay.wire.MarketId;

/** A compact listing of one market's objects and their lengths, which uses about 20 bytes per object. */
public final class MarketListing
{
    private static final List<ObjectName.Kind> KINDS = List.of(ObjectName.Kind.values());
    private static final Comparator<Listed> ORDER = Comparator.comparing(Listed::name, ObjectName.ORDER);

    private final List<Listed> objects;

    private record Listed(ObjectName name, long length)
    {
    }

    /** The objects in columnar form, in the order in which the object store listed them. */
    private static final class Columns
    {
        private final LongColumn firsts = new LongColumn();
        private final LongColumn spans = new LongColumn();
        private final LongColumn epochs = new LongColumn();
        private final LongColumn lengthsAndKinds = new LongColumn();

        void add(final ObjectName name, final long length)
        {
            firsts.add(name.first());
            spans.add(name.last() - name.first());
            epochs.add(name.epoch());
            lengthsAndKinds.add(length * KINDS.size() + KINDS.indexOf(name.kind()));
        }

        List<Listed> asList(final long marketId)
        {
            return ListViews.of(firsts.size(), (index) ->
            {
                final long first = firsts.get(index);
                final long lengthAndKind = lengthsAndKinds.get(index);
                final ObjectName.Kind kind = KINDS.get(Math.floorMod(lengthAndKind, KINDS.size()));

                return new Listed(new ObjectName(kind, marketId, first, first + spans.get(index), epochs.get(index)),
                    Math.floorDiv(lengthAndKind, KINDS.size()));
            });
        }
    }

    /** Creates an empty listing. */
    public MarketListing()
    {
        this(List.of());
    }

    private MarketListing(final List<Listed> unsorted)
    {
        objects = ListViews.sort(unsorted, ORDER);
    }

    public static MarketListing of(final SegmentStore store, final long marketId) throws IOException
    {
        return all(store, MarketId.toHex(marketId) + '/').getOrDefault(marketId, new MarketListing());
    }

    /** Lists all markets under a prefix, and returns their listings by market id. */
    public static Map<Long, MarketListing> all(final SegmentStore store, final String prefix) throws IOException
    {
        final Map<Long, Columns> columns = new HashMap<>();
        store.scan(prefix, (object) ->
        {
            final ObjectName name = ObjectName.parse(object.name());
            if (null != name)
            {
                columns.computeIfAbsent(name.marketId(), (id) -> new Columns()).add(name, object.length());
            }
        });
        final Map<Long, MarketListing> markets = new TreeMap<>();
        columns.forEach((id, market) -> markets.put(id, new MarketListing(market.asList(id))));

        return markets;
    }

    /** Returns the object names, sorted by {@link ObjectName#ORDER}. */
    public List<ObjectName> names()
    {
        return ListViews.of(objects.size(), (index) -> objects.get(index).name);
    }

    /** Returns the index of an object in {@link #names}, or a negative number if it is not listed. */
    public int indexOf(final ObjectName name)
    {
        return Collections.binarySearch(objects, new Listed(name, 0), ORDER);
    }

    /** Returns the length of an object in bytes, or -1 if it is not listed. */
    public long length(final ObjectName name)
    {
        final int index = indexOf(name);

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
