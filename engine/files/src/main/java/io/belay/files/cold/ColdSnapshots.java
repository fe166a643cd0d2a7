package io.belay.files.cold;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

import io.belay.files.segment.ObjectName;
import io.belay.journal.StoredSnapshot;

/** Writes a market's newest snapshot into the cold tier, and deletes there what nobody needs any more. */
final class ColdSnapshots
{
    private final ColdTarget target;
    private final long marketId;
    /** Position of the newest one that the market has told of, while that is not known to be stored. */
    private long owedPosition;
    private long owedSinceNs;
    private long storedPosition;
    private boolean isAwaited;

    ColdSnapshots(final ColdTarget target, final long marketId)
    {
        this.target = target;
        this.marketId = marketId;
    }

    void owe(final long position, final long nowNs)
    {
        if (position > Math.max(owedPosition, storedPosition))
        {
            owedSinceNs = 0 == owedPosition ? nowNs : owedSinceNs;
            owedPosition = position;
        }
    }

    /**
     * The one that is to be written now, or null. A standby gets the file some time after it has heard of it, or never when it
     * is promoted before: the store is left alone meanwhile.
     *
     * @param position of the writer's last entry.
     * @param retryNs  after which a file that was not there is looked for again, at the soonest.
     */
    StoredSnapshot due(final long position, final long nowNs, final long delayNs, final long retryNs) throws IOException
    {
        if (0 == owedPosition || nowNs - owedSinceNs < Math.max(delayNs, isAwaited ? retryNs : 0))
        {
            return null;
        }

        final StoredSnapshot newest = target.snapshots().newest(marketId);
        isAwaited = null == newest || newest.position() > position || newest.position() <= storedPosition;
        owedSinceNs = isAwaited ? nowNs : owedSinceNs;

        return isAwaited ? null : newest;
    }

    /**
     * While the store has all entries that the writer has.
     *
     * @param epoch     of the writer's last entry.
     * @param draftFrom first position that the writer still works on.
     */
    void write(final StoredSnapshot newest, final long epoch, final long draftFrom, final long nowNs) throws IOException
    {
        final ObjectName name =
            new ObjectName(ObjectName.Kind.SNAPSHOT, marketId, newest.position(), newest.position(), newest.epoch());
        final List<ObjectName> names = new ArrayList<>(ObjectName.list(target.store(), marketId, 0));
        if (!names.contains(name))
        {
            try (NodeSnapshots.Opened file = target.snapshots().open(newest))
            {
                target.store().write(name.toString(), target.pace().of(file)); // Two as of one frame are as good.
            }

            names.add(name);
        }

        prune(names, epoch, draftFrom);
        storedPosition = newest.position();
        owedPosition = storedPosition >= owedPosition ? 0 : owedPosition;
        owedSinceNs = nowNs;
    }

    /** Only who writes the latest history deletes: a node of a lost site would take away what the rebuilt one stands on. */
    private void prune(final List<ObjectName> names, final long epoch, final long draftFrom) throws IOException
    {
        final int kept = target.config().snapshotsKept();
        final ColdHistory history = 0 == kept ? null : new ColdHistory(target.store(), names);
        if (null == history || history.runs().isEmpty() || history.highestEpoch() != epoch)
        {
            return;
        }

        final List<ObjectName> live = new ArrayList<>(history.snapshots(history.runs().get(history.runs().size() - 1)));
        live.sort(Comparator.comparingLong(ObjectName::last));
        final long oldest = live.size() < kept ? 0 : live.get(live.size() - kept).last();
        for (final ObjectName name : names)
        {
            if (name.hasEntries() ? name.last() < Math.min(oldest, draftFrom) : name.last() > 0 && name.last() < oldest)
            {
                target.store().delete(name.toString());
            }
        }
    }

    /**
     * Whether a segment would be deleted at once, as it is older than the snapshots that are kept.
     *
     * @param epochEnd last position of the segment's epoch: snapshots behind it were given up.
     */
    boolean isPruned(final ObjectName segment, final List<ObjectName> later, final long epochEnd)
    {
        final int kept = target.config().snapshotsKept();

        return 0 != kept && kept <= later.stream().filter((name) -> ObjectName.Kind.SNAPSHOT == name.kind() &&
            name.last() > segment.last() && name.last() <= epochEnd && name.epoch() == segment.epoch()).count();
    }
}
