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

    ColdSnapshots(final ColdTarget target, final long marketId)
    {
        this.target = target;
        this.marketId = marketId;
    }

    void owe(final long position, final long nowNs)
    {
        owedSinceNs = 0 == owedPosition ? nowNs : owedSinceNs;
        owedPosition = Math.max(owedPosition, position);
    }

    boolean isDue(final long nowNs, final long delayNs)
    {
        return 0 != owedPosition && nowNs - owedSinceNs >= delayNs;
    }

    /**
     * While the store has all entries that the writer has.
     *
     * @param epoch     of the writer's last entry.
     * @param position  of that entry.
     * @param draftFrom first position that the writer still works on.
     */
    void write(final long epoch, final long position, final long draftFrom, final long nowNs) throws IOException
    {
        final StoredSnapshot newest = target.snapshots().newest(marketId);
        if (null != newest && newest.position() <= position)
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
            owedPosition = newest.position() >= owedPosition ? 0 : owedPosition;
        }

        owedSinceNs = nowNs; // A standby gets the file some time after it has heard of it.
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

    /** Whether a segment would be deleted at once, as it is older than the snapshots that are kept. */
    boolean isPruned(final ObjectName segment, final List<ObjectName> later)
    {
        final int kept = target.config().snapshotsKept();

        return 0 != kept && kept <= later.stream().filter((name) ->
            ObjectName.Kind.SNAPSHOT == name.kind() && name.last() > segment.last() && name.epoch() == segment.epoch()).count();
    }
}
