package io.belay.files.cold;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

import io.belay.files.segment.ObjectName;
import io.belay.files.store.SegmentStore;
import io.belay.sbe.wal.BooleanType;
import io.belay.sbe.wal.EpochStartDecoder;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;

/**
 * One history of a market in a cold tier. A market has several after {@code --accept-loss}: they share their beginning.
 *
 * @param end         the object with its last entry.
 * @param names       the objects from which {@link ColdHistory} finds this history.
 * @param history     its entries.
 * @param isAbandoned whether it had ended before an operator began a later history with {@code --accept-loss}. If more than one
 *                    history is not abandoned, two clusters have been writing, and only an operator knows which one is right.
 */
public record Branch(ObjectName end, List<ObjectName> names, ColdHistory history, boolean isAbandoned)
{
    /**
     * @param names of all objects of one market.
     * @return the market's histories, highest epoch first; empty if it has no entries. The first one is never abandoned.
     */
    public static List<Branch> all(final SegmentStore store, final List<ObjectName> names) throws IOException
    {
        final NavigableMap<Long, ObjectName> lastByEpoch = new TreeMap<>();
        final Comparator<ObjectName> byLast = Comparator.comparingLong(ObjectName::last);
        names.stream().filter(ObjectName::hasEntries).forEach((name) ->
            lastByEpoch.merge(name.epoch(), name, (one, other) -> byLast.compare(one, other) >= 0 ? one : other));

        final List<Branch> branches = new ArrayList<>();
        for (final ObjectName end : lastByEpoch.descendingMap().values())
        {
            if (!isPartOfAny(branches, end))
            {
                final List<ObjectName> own =
                    ListViews.filter(names, (name) -> ObjectName.Kind.ORIGIN == name.kind() || name.epoch() <= end.epoch());
                branches.add(new Branch(end, own, new ColdHistory(store, names, end.epoch()), isAbandonedByAny(branches, end)));
            }
        }

        return branches;
    }

    private static boolean isPartOfAny(final List<Branch> branches, final ObjectName end) throws IOException
    {
        for (final Branch branch : branches)
        {
            if (!branch.history.excludes(end) && !branch.hasGapOlderThan(end))
            {
                return true;
            }
        }

        return false;
    }

    private static boolean isAbandonedByAny(final List<Branch> later, final ObjectName end) throws IOException
    {
        for (final Branch branch : later)
        {
            if (branch.abandons(end))
            {
                return true;
            }
        }

        return false;
    }

    /** Whether an object ends in a gap of this history, but was written after the entries that follow the gap. */
    private boolean hasGapOlderThan(final ObjectName other) throws IOException
    {
        final ColdHistory.Run next = history.runs().stream().filter((run) -> run.first() > other.last()).findFirst().orElse(null);

        return null != next && history.head(other).lastHlc() > history.head(next.pieces().get(0).name()).firstHlc();
    }

    /** Any forced epoch after the other history's end counts: a later one is how an operator settles a conflict. */
    private boolean abandons(final ObjectName otherEnd) throws IOException
    {
        final long otherHlc = history.head(otherEnd).lastHlc();

        return Fork.above(otherEnd.epoch(), history).stream().anyMatch((fork) -> fork.hlc() > otherHlc);
    }

    /** Returns whether an entry starts an epoch with {@code --accept-loss}. */
    static boolean isLossAccepted(final DirectBuffer entry)
    {
        return Entry.EPOCH_START == Entry.templateId(entry, 0) && BooleanType.T ==
            new EpochStartDecoder().wrap(entry, Entry.HEADER_LENGTH, Entry.blockLength(entry, 0), 0).lossAccepted();
    }
}
