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
 * One history of a market in a cold tier. After {@code --accept-loss}, a market can have several histories with a common prefix.
 *
 * @param end         the object that contains the last entry.
 * @param names       the objects from which {@link ColdHistory} derives this history.
 * @param history     the entries of this history.
 * @param isAbandoned whether this history had ended before an operator started a later one with {@code --accept-loss}. If more
 *                    than one history is not abandoned, two clusters have been writing, and only an operator can decide which is
 *                    correct.
 */
public record HistoryBranch(ObjectName end, List<ObjectName> names, ColdHistory history, boolean isAbandoned)
{
    /**
     * Finds all histories of a market.
     *
     * @param names the names of all objects of the market.
     * @return the histories, highest epoch first; empty if the market has no entries. The first is never abandoned.
     */
    public static List<HistoryBranch> all(final SegmentStore store, final List<ObjectName> names) throws IOException
    {
        final NavigableMap<Long, ObjectName> lastByEpoch = new TreeMap<>();
        final Comparator<ObjectName> byLast = Comparator.comparingLong(ObjectName::last);
        names.stream().filter(ObjectName::hasEntries).forEach((name) ->
            lastByEpoch.merge(name.epoch(), name, (one, other) -> byLast.compare(one, other) >= 0 ? one : other));

        final List<HistoryBranch> branches = new ArrayList<>();
        for (final ObjectName end : lastByEpoch.descendingMap().values())
        {
            if (!isPartOfAny(branches, end))
            {
                final List<ObjectName> branchNames =
                    ListViews.filter(names, (name) -> ObjectName.Kind.ORIGIN == name.kind() || name.epoch() <= end.epoch());
                branches.add(new HistoryBranch(end, branchNames, new ColdHistory(store, names, end.epoch()),
                    isAbandonedByAny(branches, end)));
            }
        }

        return branches;
    }

    private static boolean isPartOfAny(final List<HistoryBranch> branches, final ObjectName end) throws IOException
    {
        for (final HistoryBranch branch : branches)
        {
            if (!branch.history.excludes(end) && !branch.hasGapOlderThan(end))
            {
                return true;
            }
        }

        return false;
    }

    private static boolean isAbandonedByAny(final List<HistoryBranch> later, final ObjectName end) throws IOException
    {
        for (final HistoryBranch branch : later)
        {
            if (branch.abandons(end))
            {
                return true;
            }
        }

        return false;
    }

    /** Returns whether an object ends in a gap of this history but has a later timestamp than the entries after the gap. */
    private boolean hasGapOlderThan(final ObjectName other) throws IOException
    {
        final ColdHistory.Run next = history.runs().stream().filter((run) -> run.first() > other.last()).findFirst().orElse(null);

        return null != next && history.head(other).lastHlc() > history.head(next.pieces().get(0).name()).firstHlc();
    }

    /**
     * Returns whether this history has a forced epoch that began after the other history ended. Any such epoch counts, not only
     * the first, because an operator resolves a conflict by forcing another epoch.
     */
    private boolean abandons(final ObjectName otherEnd) throws IOException
    {
        final long otherHlc = history.head(otherEnd).lastHlc();

        return Fork.above(otherEnd.epoch(), history).stream().anyMatch((fork) -> fork.hlc() > otherHlc);
    }

    /** Returns whether an entry starts an epoch that was forced with {@code --accept-loss}. */
    static boolean isLossAccepted(final DirectBuffer entry)
    {
        return Entry.EPOCH_START == Entry.templateId(entry, 0) && BooleanType.T ==
            new EpochStartDecoder().wrap(entry, Entry.HEADER_LENGTH, Entry.blockLength(entry, 0), 0).lossAccepted();
    }
}
