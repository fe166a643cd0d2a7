package io.belay.files.cold;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

import io.belay.fanout.Archive;
import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.files.segment.SegmentHead;
import io.belay.files.store.SegmentStore;
import io.belay.journal.CommonPoint;
import io.belay.journal.HlcText;
import io.belay.journal.Journal;
import io.belay.journal.MarketHistory;
import io.belay.journal.PlaceholderSnapshot;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotStore;
import io.belay.journal.StoredSnapshot;
import io.belay.wire.Entry;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.LangUtil;

/**
 * The plan for rebuilding one market from a cold tier: start at its first entry or at a snapshot, and replay contiguous entries
 * up to a goal. Creating a plan reads object names and some headers, and modifies nothing.
 */
public final class MarketPlan
{
    private final SegmentStore store;
    private final long marketId;
    private final RebuildGoal goal;
    private final ColdHistory history;
    private final SnapshotSearch search;
    /** The snapshot at which the plan would start without {@link RebuildGoal#fromNewestSnapshot}, or null. */
    private final SnapshotObject earliestBase;
    private final List<String> gaps = new ArrayList<>();
    private ColdHistory.Run run;
    private List<ObjectName> snapshots = List.of();
    private SnapshotObject base;
    private SegmentHead start;
    private SegmentHead end;
    private String failureReason;
    private Point last;

    /**
     * Identifies an entry of the market.
     *
     * @param position the position of the entry.
     * @param txid     the txid of the last frame at or before the entry.
     * @param hlc      the timestamp of the entry.
     */
    public record Point(long position, long txid, long hlc)
    {
    }

    /**
     * Plans the rebuild of a market's live history.
     *
     * @param store    the object store to read.
     * @param marketId the id of the market.
     * @param names    the names of the market's objects.
     * @param goal     the part of the market to rebuild.
     */
    public MarketPlan(final SegmentStore store, final long marketId, final List<ObjectName> names, final RebuildGoal goal)
        throws IOException
    {
        this(store, marketId, new ColdHistory(store, names), goal);
    }

    MarketPlan(final SegmentStore store, final long marketId, final ColdHistory history, final RebuildGoal goal)
        throws IOException
    {
        this.store = store;
        this.marketId = marketId;
        this.goal = goal;
        this.history = history;
        search = new SnapshotSearch(store);
        SegmentHead before = null;
        for (final ColdHistory.Run each : history.runs())
        {
            final SegmentHead first = history.head(each.pieces().get(0).name());
            final SegmentHead newest = history.head(each.pieces().get(each.pieces().size() - 1).name());
            if (null != before)
            {
                gaps.add(describeGap(before.lastPosition(), before.lastTxid(), first));
            }

            if (null == run || !goal.endsBefore(first))
            {
                choose(each, first, newest);
            }

            before = newest;
        }

        failureReason = null == run ? "the cold tier has no entries of this market" : check(before);
        earliestBase = base;
        if (null == failureReason && goal.fromNewestSnapshot())
        {
            final List<ObjectName> usable = snapshotsUpTo(last().position());
            base = usable.isEmpty() ? base : new SnapshotObject(store, usable.get(0));
        }
    }

    /** Copies a plan, and starts it as early as possible. Reads nothing, because a writer may have merged the objects. */
    private MarketPlan(final MarketPlan other)
    {
        store = other.store;
        marketId = other.marketId;
        goal = other.goal;
        history = other.history;
        search = other.search;
        earliestBase = other.earliestBase;
        gaps.addAll(other.gaps);
        run = other.run;
        snapshots = other.snapshots;
        base = earliestBase;
        start = other.start;
        end = other.end;
        failureReason = other.failureReason;
        last = other.last;
    }

    private static String describeGap(final long position, final long txid, final SegmentHead next)
    {
        return "positions " + (position + 1) + " to " + (next.firstPosition() - 1) + " are missing" +
            (txid == next.txidBefore() ? "" : ", with txids " + (txid + 1) + " to " + next.txidBefore());
    }

    private void choose(final ColdHistory.Run chosen, final SegmentHead first, final SegmentHead newest) throws IOException
    {
        run = chosen;
        start = first;
        end = newest;
        snapshots = history.snapshots(chosen);
        base = 1 == chosen.first() || snapshots.isEmpty() ? null : new SnapshotObject(store, snapshots.get(0));
    }

    /**
     * Returns the reason why the goal cannot be reached, or null if it can.
     *
     * @param newest the header of the market's last object.
     */
    private String check(final SegmentHead newest)
    {
        if (RebuildGoal.ALL != goal.txid() && goal.txid() > newest.lastTxid())
        {
            return "txid " + goal.txid() + " is after the last txid in the cold tier, " + newest.lastTxid();
        }

        if (!end.equals(newest) && goal.txid() > end.lastTxid() && goal.hlc() > end.lastHlc() &&
            goal.epoch() >= end.lastEpoch())
        {
            return "the target is in a gap after txid " + end.lastTxid() + ": use --to txid:" + end.lastTxid() +
                " to stop before the gap";
        }

        if (null != base && goal.endsBefore(base.head.numbers()))
        {
            if (!goal.mayLackStart())
            {
                return "the target is before the market's oldest snapshot, of txid " + base.head.numbers().txid() + " at " +
                    HlcText.instant(base.head.numbers().lastHlc()) + ", and the market's earliest entries are missing";
            }

            base = null;
        }

        if (null == base && goal.endsBefore(start))
        {
            return "the target is before the market's first entry in the cold tier, at " + HlcText.instant(start.firstHlc());
        }

        if (!lacksBeginning() || goal.mayLackStart())
        {
            return null;
        }

        final int index = history.runs().indexOf(run);

        return (0 == index ? describeGap(0, 0, start) : gaps.get(index - 1)) + ", and no snapshot covers them. " +
            "'belay rebuild --after-gap' starts after them" + (0 == index ? "" : ", and --to can stop before them");
    }

    /**
     * Returns the reason why the market cannot be rebuilt, worded to follow "cannot be rebuilt: ", or null if it can be rebuilt.
     */
    public String failureReason()
    {
        return failureReason;
    }

    /** Returns whether the market was created after the requested point in time. */
    public boolean isCreatedAfterGoal()
    {
        return null != run && 1 == run.first() && start.firstHlc() > goal.hlc();
    }

    /** Returns a description of each gap, including those that do not affect this plan. */
    public List<String> gaps()
    {
        return gaps;
    }

    /**
     * Returns the txid of the last frame before the replayed entries: that of the starting snapshot or of the last missing frame,
     * or 0 if the plan starts at the beginning.
     */
    public long txidBefore()
    {
        return null == base ? start.txidBefore() : base.head.numbers().txid();
    }

    /** Returns the position of the last entry that is not replayed, or 0 if the plan starts at the beginning. */
    public long positionBefore()
    {
        return from() - 1;
    }

    /** Returns the timestamp up to which entries are not replayed, or 0 if the plan starts at the beginning. */
    public long hlcBefore()
    {
        return null != base ? base.head.numbers().lastHlc() : lacksBeginning() ? start.firstHlc() - 1 : 0;
    }

    /** Returns a plan with the same end that starts at the newest snapshot up to a timestamp, or else as early as possible. */
    public MarketPlan startingBy(final long hlc) throws IOException
    {
        final long lastPosition = last().position();
        final MarketPlan tail = new MarketPlan(this);
        final SnapshotObject snapshot = search.newestUpTo(tail.snapshotsUpTo(lastPosition), hlc);
        tail.base = null == snapshot ? earliestBase : snapshot;

        return tail;
    }

    public boolean beginsWithSnapshot()
    {
        return null != base;
    }

    /** Returns whether entries before the first replayed one are missing and no snapshot covers them. */
    public boolean lacksBeginning()
    {
        return null == base && 1 != run.first();
    }

    /**
     * Returns whether the plan starts at a placeholder snapshot, written by an earlier rebuild that lacked the market's
     * beginning.
     */
    public boolean beginsWithPlaceholder()
    {
        return null != base && PlaceholderSnapshot.isPlaceholder(base.head.sha256());
    }

    /** Returns the last entry that a rebuild writes. If the goal falls inside an object, the first call reads that object. */
    public Point last() throws IOException
    {
        if (null == last)
        {
            last = goal.includes(end) ? new Point(end.lastPosition(), end.lastTxid(), end.lastHlc()) : findLast();
        }

        return last;
    }

    private Point findLast() throws IOException
    {
        final ColdHistory.Run needed = run.from(from());
        final ColdHistory.Piece unwanted = history.firstPiece(needed, goal::endsBefore);
        for (int i = (null == unwanted ? needed.pieces().size() : needed.pieces().indexOf(unwanted)) - 1; i >= 0; i--)
        {
            Point found = null;
            try (RunReader reader = new RunReader(store, List.of(needed.pieces().get(i)), from()))
            {
                DirectBuffer entry = reader.next();
                while (null != entry && goal.isWanted(entry))
                {
                    found = new Point(Entry.position(entry, 0), Entry.lastTxid(entry, 0), Entry.hlc(entry, 0));
                    entry = found.txid() < goal.txid() ? reader.next() : null;
                }
            }

            if (null != found)
            {
                return found;
            }
        }

        return new Point(from() - 1, txidBefore(), null == base ? start.firstHlc() : base.head.numbers().lastHlc());
    }

    /** Returns whether the plan is known to reach the goal, so that no later entry could belong to the result. */
    boolean reachesGoal() throws IOException
    {
        return last().txid() == goal.txid() || last().position() < end.lastPosition();
    }

    /** Returns the header of the first object in the chosen run. */
    SegmentHead start()
    {
        return start;
    }

    /** Returns the header of the last object in the chosen run. The goal may come before the end of that object. */
    public SegmentHead end()
    {
        return end;
    }

    /** Returns the number of objects from the first replayed entry to the end of the chosen run. */
    public int objectCount()
    {
        return run.from(from()).pieces().size();
    }

    /** Returns the highest epoch of any history of the market, including histories that are not rebuilt. */
    public long highestEpoch()
    {
        return history.highestEpoch();
    }

    /** Returns the position of the first replayed entry. */
    long from()
    {
        return null == base ? run.first() : base.head.numbers().position() + 1;
    }

    /**
     * Opens the application state in the starting snapshot, without verifying it. The stream is empty if the plan does not start
     * at a snapshot.
     */
    public InputStream openState() throws IOException
    {
        return null == base ? InputStream.nullInputStream() : base.openState();
    }

    /** Opens the entries from the first replayed one to the end of the chosen run. */
    public Archive.Entries openEntries()
    {
        return history.read(run, from());
    }

    /**
     * Opens the entries between two positions, inclusive. Reading fails if the first one has been pruned.
     *
     * @param marketCount the number of markets that are read together.
     */
    public Archive.Entries openEntries(final long firstPosition, final long lastPosition, final int marketCount)
    {
        return new RelistingEntries(store, this, firstPosition, lastPosition, MergedEntries.rangeLength(marketCount));
    }

    /** Returns whether this plan can continue from the entries of the market that a journal already contains. */
    boolean continues(final MarketHistory existing) throws IOException
    {
        final long position = existing.lastPosition();
        if (position > last().position() || existing.chain().basePosition() >= from())
        {
            return false;
        }

        if (position < from())
        {
            return null == base ?
                position == from() - 1 && existing.lastEpoch() == start.previousEpoch() && existing.lastTxid() == txidBefore() :
                position == CommonPoint.position(existing.chain(), position, base.head.chain(), from() - 1);
        }

        try (RunReader reader = history.read(run, position))
        {
            final DirectBuffer entry = reader.next(); // Two clusters can use the same epochs, but their timestamps differ.

            return existing.lastEpoch() == Entry.epoch(entry, 0) && existing.lastTxid() == Entry.lastTxid(entry, 0) &&
                existing.lastHlc() == Entry.hlc(entry, 0);
        }
    }

    /** Returns whether the given snapshot is one of those that this plan may copy. */
    boolean includes(final StoredSnapshot snapshot) throws IOException
    {
        final ObjectName name =
            new ObjectName(ObjectName.Kind.SNAPSHOT, marketId, snapshot.position(), snapshot.position(), snapshot.epoch());

        return snapshotsUpTo(last().position()).contains(name) &&
            new SnapshotObject(store, name).headSha256().equals(snapshot.headSha256());
    }

    /**
     * Appends the market to a journal that contains none of its entries. The caller must fsync the journal.
     *
     * @param journal the journal to append to.
     * @param onEntry called after each entry is appended.
     */
    public void appendTo(final Journal journal, final Runnable onEntry) throws IOException
    {
        final long first = appendBase(journal);
        try (RunReader reader = read(first, SegmentStore.TO_THE_END))
        {
            for (long remaining = last().position() - first + 1; remaining > 0; remaining--)
            {
                final DirectBuffer entry = reader.next();
                journal.append(entry, 0, entry.capacity());
                onEntry.run();
            }
        }
    }

    /**
     * Appends the entry that stands for the starting snapshot, if the journal needs one. This plan must
     * {@link #continues continue} from the entries that the journal already contains.
     *
     * @return the position of the next entry to append.
     */
    long appendBase(final Journal journal)
    {
        final MarketHistory existing = journal.markets().get(marketId);
        final long position = null == existing ? 0 : existing.lastPosition();
        if (null != base && position < from() - 1)
        {
            final ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
            journal.append(entry, 0, base.head.encodeBase(entry, journal.entryLengthMax()));
        }

        return Math.max(position + 1, from());
    }

    /** Opens the entries from a position to the end of the chosen run. */
    RunReader read(final long first, final long rangeLength)
    {
        return new RunReader(store, run.from(first).pieces(), first, rangeLength);
    }

    /**
     * Copies as many of the newest snapshots as a node would retain. Fails if one of them is corrupt.
     *
     * @param target       a snapshot store that has no snapshots of the market.
     * @param lastPosition the last position of the rebuilt market.
     * @return the txid of the newest snapshot, or 0 if there is none.
     */
    public long copySnapshots(final SnapshotStore target, final long lastPosition) throws IOException
    {
        return copySnapshots(target, lastPosition, LangUtil::rethrowUnchecked);
    }

    /**
     * Copies snapshots, but passes a corrupt one to {@code onCorrupt} and copies an older one instead. Skips those that the
     * target already has.
     */
    long copySnapshots(final SnapshotStore target, final long lastPosition, final Consumer<CorruptObjectException> onCorrupt)
        throws IOException
    {
        final List<ObjectName> usable = snapshotsUpTo(lastPosition);
        long txid = 0;
        int count = 0;
        for (int i = 0; i < usable.size() && count < SnapshotConfig.KEPT_COUNT_DEFAULT; i++)
        {
            try
            {
                final SnapshotObject snapshot = new SnapshotObject(store, usable.get(i));
                if (target.list(marketId).stream().noneMatch((stored) -> stored.headSha256().equals(snapshot.headSha256())))
                {
                    snapshot.copyInto(target);
                }

                txid = Math.max(txid, snapshot.head.numbers().txid());
                count++;
            }
            catch (final CorruptObjectException ex)
            {
                onCorrupt.accept(ex);
            }
        }

        return txid;
    }

    /** Returns the snapshots between the start of the plan and the given position, newest first. */
    private List<ObjectName> snapshotsUpTo(final long lastPosition)
    {
        return snapshots.stream().filter((name) -> name.last() >= from() - 1 && name.last() <= lastPosition)
            .sorted(Comparator.comparingLong(ObjectName::last).reversed()).toList();
    }

    public long marketId()
    {
        return marketId;
    }
}
