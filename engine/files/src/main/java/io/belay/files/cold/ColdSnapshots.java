package io.belay.files.cold;

import io.belay.clock.Hlc;
import io.belay.files.segment.ObjectName;
import io.belay.files.store.SegmentStore;
import io.belay.journal.StoredSnapshot;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Uploads a market's newest snapshot to the cold tier, and prunes the objects that retention no longer requires. */
final class ColdSnapshots
{
    private final ColdTarget target;
    private final ColdBases bases;
    private final long marketId;
    /** The position of the newest snapshot recorded in the market's log while it is not known to be uploaded; otherwise 0. */
    private long pendingPosition;
    private long pendingSinceNs;
    private long storedPosition;
    private boolean isAwaitingFile;

    ColdSnapshots(final ColdTarget target, final ColdBases bases, final long marketId)
    {
        this.bases = bases;
        this.target = target;
        this.marketId = marketId;
    }

    void schedule(final long position, final long nowNs)
    {
        if (position > Math.max(pendingPosition, storedPosition))
        {
            pendingSinceNs = 0 == pendingPosition ? nowNs : pendingSinceNs;
            pendingPosition = position;
        }
    }

    /**
     * Returns the snapshot to upload now, or null if none is due. A standby receives a snapshot file some time after the log
     * records it, or never if it is promoted first. The object store is not accessed while the file is missing.
     *
     * @param position the position of the writer's last entry.
     * @param retryNs  the minimum time before checking again for a missing file.
     */
    StoredSnapshot due(final long position, final long nowNs, final long delayNs, final long retryNs) throws IOException
    {
        if (0 == pendingPosition || nowNs - pendingSinceNs < Math.max(delayNs, isAwaitingFile ? retryNs : 0))
        {
            return null;
        }

        final StoredSnapshot newest = target.snapshots().newest(marketId);
        isAwaitingFile = null == newest || newest.position() > position || newest.position() <= storedPosition;
        pendingSinceNs = isAwaitingFile ? nowNs : pendingSinceNs;

        return isAwaitingFile ? null : newest;
    }

    /**
     * Uploads a snapshot unless it is already stored, and prunes old objects. All entries that the writer has accepted must
     * already be stored.
     *
     * @param epoch     the epoch of the writer's last entry.
     * @param openFrom the first position that the writer still needs.
     */
    void write(final StoredSnapshot newest, final long epoch, final long openFrom, final long nowNs) throws IOException
    {
        final List<ObjectName> names = new ArrayList<>(ObjectName.list(target.store(), marketId, 0));
        if (!names.contains(nameOf(newest)))
        {
            upload(newest);
            names.add(nameOf(newest));
            names.sort(ObjectName.ORDER);
        }

        moveAcrossGap(newest, names);
        prune(names, epoch, openFrom);
        storedPosition = newest.position();
        pendingPosition = storedPosition >= pendingPosition ? 0 : pendingPosition;
        pendingSinceNs = nowNs;
    }

    /** Uploads the node's newest snapshot if it is missing from the object store. */
    void repair(final List<ObjectName> names, final long storedTo) throws IOException
    {
        final StoredSnapshot newest = target.snapshots().newest(marketId);
        if (null != newest && newest.position() <= storedTo && !names.contains(nameOf(newest)))
        {
            upload(newest);
        }

        if (null != newest && newest.position() <= storedTo)
        {
            moveAcrossGap(newest, names);
        }
    }

    /** Retention does not keep the control entries after an idle market's snapshot, so the cold tier may never get them. */
    private void moveAcrossGap(final StoredSnapshot newest, final List<ObjectName> names) throws IOException
    {
        long end = newest.position();
        for (final ObjectName name : names.stream().filter(ObjectName::hasEntries).toList())
        {
            if (name.first() > end + 1)
            {
                final ColdHistory history = new ColdHistory(target.store(), names);
                bases.moveSnapshot(newest, nameOf(newest), history);
                return;
            }

            end = Math.max(end, name.last());
        }
    }

    private ObjectName nameOf(final StoredSnapshot snapshot)
    {
        return new ObjectName(ObjectName.Kind.SNAPSHOT, marketId, snapshot.position(), snapshot.position(), snapshot.epoch());
    }

    /** Uploads a snapshot. An existing object is accepted, because two snapshots taken at the same frame are equivalent. */
    private void upload(final StoredSnapshot snapshot) throws IOException
    {
        try (NodeSnapshots.OpenSnapshot file = target.snapshots().open(snapshot))
        {
            target.store().write(nameOf(snapshot).toString(), target.rateLimiter().throttle(file));
        }
    }

    /**
     * Deletes expired objects. Only the writer of the history with the highest epoch deletes, and only while no other cluster is
     * writing a competing history, because the histories share a prefix.
     */
    private void prune(final List<ObjectName> names, final long epoch, final long openFrom) throws IOException
    {
        final ColdHistory history = target.config().mayDelete() ? uncontestedHistory(target.store(), names, epoch) : null;
        if (null == history)
        {
            return;
        }

        final ObjectName base = oldestRetained(history.snapshots(history.runs().get(history.runs().size() - 1)));
        final long oldest = null == base ? 0 : base.last();
        final List<ObjectName> expired = names.stream().filter((name) ->
            name.hasEntries() ? name.last() < Math.min(oldest, openFrom) : name.last() > 0 && name.last() < oldest).toList();
        if (expired.isEmpty())
        {
            return;
        }

        final long length = MarketListing.of(target.store(), marketId).length(base);
        if (length >= 0)
        {
            // Every rebuild will depend on this snapshot, so check its length before deleting anything.
            ObjectCheck.requireSnapshotLength(target.store(), base, length);
            for (final ObjectName name : expired)
            {
                target.store().delete(name.toString());
            }
        }
    }

    /**
     * Returns the oldest snapshot that must be retained, or null if nothing may be deleted. Age is measured back from the newest
     * snapshot, so this process's clock cannot shorten the retention period.
     *
     * @param snapshots the snapshots of one history, oldest first.
     */
    private ObjectName oldestRetained(final List<ObjectName> snapshots) throws IOException
    {
        final ColdConfig config = target.config();
        int high = config.mayDelete() ? snapshots.size() - config.snapshotsKept() : -1;
        if (high >= 0 && config.keepMs() > 0)
        {
            final long windowStartMs = timeMs(snapshots.get(snapshots.size() - 1)) - config.keepMs();
            for (int low = 0; low <= high;)
            {
                final int middle = (low + high) >>> 1;
                if (timeMs(snapshots.get(middle)) <= windowStartMs)
                {
                    low = middle + 1;
                }
                else
                {
                    high = middle - 1;
                }
            }
        }

        return high < 0 ? null : snapshots.get(high);
    }

    /** Returns the history that ends in an epoch, or null if there is a higher epoch or a competing history. */
    static ColdHistory uncontestedHistory(final SegmentStore store, final List<ObjectName> names, final long epoch)
        throws IOException
    {
        final List<HistoryBranch> branches = HistoryBranch.all(store, names);
        if (branches.isEmpty() || branches.stream().skip(1).anyMatch((branch) -> !branch.isAbandoned()) ||
            names.stream().anyMatch((name) -> ObjectName.Kind.ORIGIN != name.kind() && name.epoch() > epoch) ||
            branches.get(0).end().epoch() != epoch)
        {
            return null;
        }

        return branches.get(0).history();
    }

    private long timeMs(final ObjectName snapshot) throws IOException
    {
        return Hlc.millis(new SnapshotObject(target.store(), snapshot).head.numbers().lastHlc());
    }

    /**
     * Returns whether a segment would be pruned immediately because it is older than the retained snapshots.
     *
     * @param epochEnd the last position of the segment's epoch. Snapshots of that epoch after this position were abandoned.
     */
    boolean isPruned(final ObjectName segment, final List<ObjectName> later, final long epochEnd) throws IOException
    {
        return null != oldestRetained(later.stream().filter((name) -> ObjectName.Kind.SNAPSHOT == name.kind() &&
            name.last() > segment.last() && name.last() <= epochEnd && name.epoch() == segment.epoch()).toList());
    }
}
