package io.belay.files.cold;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.belay.clock.Hlc;
import io.belay.fanout.ReadPosition;
import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.segment.SegmentHead;
import io.belay.files.store.SegmentStore;
import io.belay.wire.Epoch;

/**
 * Determines how far a rebuild of one market would get. The check builds the same plan as a rebuild, from a listing and a few
 * object headers, so it detects corruption inside a segment only if {@link ObjectVerifier} reads that segment.
 */
public final class MarketCheck
{
    private static final int ATTEMPTS_MAX = 5;
    private static final RebuildGoal ALL = new RebuildGoal(RebuildGoal.ALL, RebuildGoal.ALL, false);

    private final SegmentStore store;
    private final long marketId;
    private final MarketListing listing;
    private final Map<ObjectName, String> corrupt = new TreeMap<>(ObjectName.ORDER);
    private List<ObjectName> names;
    private List<HistoryBranch> branches;
    private MarketPlan plan;

    /** Decides which objects are read and verified in full. */
    @FunctionalInterface
    public interface ObjectVerifier
    {
        /** Verifies no object, so that the check relies on the listing and the headers. */
        ObjectVerifier NONE = (name, length) -> { };

        /** Throws {@link CorruptObjectException} if the object is corrupt. */
        void check(ObjectName name, long length) throws IOException;
    }

    private MarketCheck(final SegmentStore store, final long marketId, final MarketListing listing)
    {
        this.store = store;
        this.marketId = marketId;
        this.listing = listing;
    }

    /**
     * Checks a market. A writer may merge and prune objects during the check, and a listing is not atomic, so a problem is
     * reported only when a second listing confirms it.
     *
     * @param first a listing that the caller has already made.
     */
    public static MarketCheck of(
        final SegmentStore store, final long marketId, final MarketListing first,
        final ObjectVerifier verifier) throws IOException
    {
        String previous = null;
        for (int attempt = 1; true; attempt++)
        {
            final MarketCheck check = new MarketCheck(store, marketId, 1 == attempt ? first : MarketListing.of(store, marketId));
            try
            {
                check.run(verifier);
                final String problems = check.failureReason() + check.gaps();
                if ((null == check.failureReason() && check.gaps().isEmpty()) || problems.equals(previous) ||
                    ATTEMPTS_MAX == attempt)
                {
                    return check;
                }

                previous = problems;
            }
            catch (final NoSuchFileException ex)
            {
                if (ATTEMPTS_MAX == attempt)
                {
                    throw new IOException(ex.getFile() + " is listed in " + store + ", but does not exist", ex);
                }
            }
        }
    }

    private void run(final ObjectVerifier verifier) throws IOException
    {
        for (final ObjectName name : listing.names())
        {
            try
            {
                final long length = listing.length(name);
                ObjectCheck.requireMinimumLength(store, name, length);
                verifier.check(name, length);
            }
            catch (final CorruptObjectException ex)
            {
                corrupt.put(name, ex.getMessage());
            }
            catch (final NoSuchFileException ignore)
            {
                // A writer has merged or pruned the object. If the plan needs it, the check restarts.
            }
        }

        while (true)
        {
            try
            {
                makePlan();
                return;
            }
            catch (final CorruptObjectException ex)
            {
                if (null != corrupt.put(ex.name(), ex.getMessage()))
                {
                    throw ex;
                }
            }
        }
    }

    private void makePlan() throws IOException
    {
        names = ListViews.filter(listing.names(), (name) -> !corrupt.containsKey(name));
        branches = HistoryBranch.all(store, names);
        plan = new MarketPlan(store, marketId, branches.isEmpty() ? new ColdHistory(store, names) : leading(), ALL);
        final List<ObjectName> snapshots = runs().isEmpty() ? List.of() :
            leading().snapshots(runs().get(runs().size() - 1));
        for (int i = 0; i < snapshots.size(); i += Math.max(1, snapshots.size() - 1)) // Only the oldest and the newest.
        {
            ObjectCheck.requireSnapshotLength(store, snapshots.get(i), listing.length(snapshots.get(i)));
        }
    }

    private ColdHistory leading()
    {
        return branches.get(0).history();
    }

    /** Returns the reason why a rebuild would fail, other than a conflict, or null if it would succeed. */
    private String failureReason()
    {
        if (branches.isEmpty())
        {
            return "the cold tier has no entries of this market. If a node has them, 'belay files run' uploads them: see its log";
        }

        if (names.stream().noneMatch((name) -> ObjectName.Kind.ORIGIN == name.kind()))
        {
            return "the object with the market's name is missing or corrupt";
        }

        return null == plan.failureReason() ? null :
            "the cold tier lacks the entries before position " + runs().get(runs().size() - 1).first() +
            ", and has no snapshot that covers them. If a node still has the entries, 'belay files run' uploads them; " +
            "otherwise store a snapshot of this market";
    }

    /** Returns the recovery point. Its {@code pendingSinceMs} is always 0, because only a writer knows what is pending. */
    public RecoveryPoint recoveryPoint()
    {
        final List<String> epochs = branches.stream().filter((branch) -> !branch.isAbandoned())
            .map((branch) -> Epoch.toString(branch.end().epoch())).toList();
        if (epochs.size() > 1)
        {
            return new RecoveryPoint(RecoveryPoint.State.CONFLICT, 0, 0, 0, "two clusters have written this market, in epochs " +
                String.join(" and ", epochs) + ". 'belay rebuild --dry-run' lists their histories");
        }

        return null != failureReason() ? new RecoveryPoint(RecoveryPoint.State.BROKEN, 0, 0, 0, failureReason()) :
            new RecoveryPoint(RecoveryPoint.State.OK, plan.end().lastTxid(), Hlc.millis(plan.end().lastHlc()), 0, "");
    }

    /**
     * Returns whether the history with the highest epoch contains an epoch above the given one that was forced with
     * {@code --accept-loss}.
     */
    public boolean outranks(final long epoch) throws IOException
    {
        return !branches.isEmpty() && !Fork.above(epoch, leading()).isEmpty();
    }

    /** Returns the runs of the history with the highest epoch, oldest first. */
    public List<ColdHistory.Run> runs()
    {
        return branches.isEmpty() ? List.of() : leading().runs();
    }

    /** Returns the last object of the history with the highest epoch, or null if there is none. */
    public ObjectName end()
    {
        return branches.isEmpty() ? null : branches.get(0).end();
    }

    /** Returns the plan for a complete rebuild. Valid only if the recovery point is {@code OK}. */
    public MarketPlan plan()
    {
        return plan;
    }

    /** Returns a description of each gap between two runs, including gaps that a snapshot covers. */
    public List<String> gaps()
    {
        return plan.gaps();
    }

    /** Returns the error message for each corrupt object. The recovery point is computed without these objects. */
    public Map<ObjectName, String> corrupt()
    {
        return corrupt;
    }

    /**
     * Returns the corrupt objects that are redundant, because intact objects contain the same entries or a later snapshot exists.
     */
    public List<ObjectName> redundantCorruptObjects()
    {
        if (RecoveryPoint.State.OK != recoveryPoint().state())
        {
            return List.of();
        }

        return corrupt.keySet().stream().filter((name) -> name.hasEntries() ?
            runs().stream().anyMatch((run) -> run.first() <= name.first() && name.last() <= run.last()) :
            names.stream().anyMatch((other) -> other.kind() == name.kind() && other.last() > name.last())).toList();
    }

    /** Returns the names of the objects that were not found corrupt. */
    public List<ObjectName> names()
    {
        return names;
    }

    public MarketListing listing()
    {
        return listing;
    }

    /** Returns the txid of the oldest frame that a rebuild restores. Valid only if the recovery point is {@code OK}. */
    public long firstTxid()
    {
        return plan.txidBefore() + 1;
    }

    /**
     * Returns the ranges that a writer should upload again if its node still has them. The range before the oldest run is
     * included only if no snapshot covers it.
     *
     * @param storedPosition the position up to which the writer had uploaded the market before the listing.
     */
    public List<MissingRange> missingRanges(final long storedPosition) throws IOException
    {
        final List<MissingRange> missingRanges = new ArrayList<>();
        ReadPosition after = ReadPosition.BEGINNING;
        for (final ColdHistory.Run run : runs())
        {
            if (run.first() > 1 && (after.position() > 0 || leading().snapshots(run).isEmpty()))
            {
                missingRanges.add(new MissingRange(after, run.first() - 1));
            }

            final SegmentHead end = SegmentHead.of(store, run.pieces().get(run.pieces().size() - 1).name());
            after = new ReadPosition(end.lastEpoch(), end.lastPosition(), end.lastTxid(), end.lastHlc());
        }

        if (after.position() < storedPosition)
        {
            missingRanges.add(new MissingRange(after, storedPosition));
        }

        return missingRanges;
    }

    /**
     * A range of entries that is missing from the cold tier.
     *
     * @param after the entry before the range.
     * @param last  the position of the last missing entry.
     */
    public record MissingRange(ReadPosition after, long last)
    {
    }
}
