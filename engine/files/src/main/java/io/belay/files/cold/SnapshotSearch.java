package io.belay.files.cold;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.belay.files.segment.ObjectName;
import io.belay.files.store.SegmentStore;

/**
 * Finds a market's snapshot by time. It makes few requests, and none for a repeated search, because a running writer keeps
 * deleting the oldest snapshot, and the caller must start again whenever an object is missing.
 */
final class SnapshotSearch
{
    private final SegmentStore store;
    private final Map<ObjectName, Long> timestamps = new HashMap<>();
    /** Only the last result is kept, because a header can be large. */
    private SnapshotObject found;

    SnapshotSearch(final SegmentStore store)
    {
        this.store = store;
    }

    /**
     * Returns the newest snapshot up to a timestamp, or null if there is none. Only the header of the result is verified, so a
     * corrupt timestamp in another one can make this return an older snapshot, but never a later one.
     *
     * @param newestFirst snapshots of one history.
     */
    SnapshotObject newestUpTo(final List<ObjectName> newestFirst, final long hlc) throws IOException
    {
        final ObjectName name = ListViews.firstMatch(newestFirst, (each) -> timestampOf(each) <= hlc);
        if (null == name)
        {
            return null;
        }

        if (null == found || !found.name.equals(name))
        {
            found = new SnapshotObject(store, name);
            timestamps.put(name, found.head.numbers().lastHlc());
        }

        return found.head.numbers().lastHlc() <= hlc ? found : newestUpTo(newestFirst, hlc);
    }

    private long timestampOf(final ObjectName name) throws IOException
    {
        if (!timestamps.containsKey(name))
        {
            timestamps.put(name, SnapshotObject.unverifiedHlc(store, name));
        }

        return timestamps.get(name);
    }
}
