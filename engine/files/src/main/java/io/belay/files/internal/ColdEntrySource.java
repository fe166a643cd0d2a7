package io.belay.files.internal;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.segment.SegmentReader;
import io.belay.files.store.SegmentStore;
import io.belay.journal.internal.EntrySource;
import io.belay.journal.internal.MissingRange;
import io.belay.journal.internal.PendingRepair;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;

/** Supplies a repair from a cold tier. Reads the objects of every history, and lets the repair choose. Not thread-safe. */
public final class ColdEntrySource implements EntrySource
{
    private final SegmentStore store;

    public ColdEntrySource(final SegmentStore store)
    {
        this.store = store;
    }

    /** Continues after an object that is corrupt or has been deleted, and throws at the end if entries are still missing. */
    @Override
    public void supply(final PendingRepair repair) throws IOException
    {
        IOException failure = null;
        final Map<Long, List<MissingRange>> byMarket =
            repair.missing().stream().collect(Collectors.groupingBy(MissingRange::marketId));
        for (final long marketId : byMarket.keySet())
        {
            final List<ObjectName> names = ObjectName.list(store, marketId, 0);
            final long origin = originOf(names);
            final List<MissingRange> ranges = byMarket.get(marketId);
            for (final ObjectName name : names)
            {
                try
                {
                    if (0 != origin && name.hasEntries() && overlaps(ranges, name.first(), name.last()) &&
                        !repair.missing().isEmpty())
                    {
                        supply(repair, ranges, name, origin);
                    }
                }
                catch (final CorruptObjectException | NoSuchFileException ex)
                {
                    failure = ex;
                }
            }
        }

        if (null != failure && !repair.missing().isEmpty())
        {
            throw failure;
        }
    }

    private void supply(final PendingRepair repair, final List<MissingRange> ranges, final ObjectName name, final long origin)
        throws IOException
    {
        try (SegmentReader reader = new SegmentReader(store, name))
        {
            for (DirectBuffer entry = reader.next(); null != entry; entry = reader.next())
            {
                if (overlaps(ranges, Entry.position(entry, 0), Entry.position(entry, 0)))
                {
                    repair.offer(origin, entry, 0, entry.capacity());
                }
            }
        }
    }

    private static boolean overlaps(final List<MissingRange> ranges, final long first, final long last)
    {
        return ranges.stream().anyMatch((range) -> range.firstPosition() <= last && first <= range.lastPosition());
    }

    /** Returns the origin of a market's objects, or 0 unless they have exactly one. */
    public static long originOf(final List<ObjectName> names)
    {
        final List<ObjectName> origins = names.stream().filter((name) -> ObjectName.Kind.ORIGIN == name.kind()).toList();

        return 1 == origins.size() ? origins.get(0).epoch() : 0;
    }

    @Override
    public String toString()
    {
        return "the cold tier " + store;
    }
}
