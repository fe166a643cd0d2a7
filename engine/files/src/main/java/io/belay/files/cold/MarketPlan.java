package io.belay.files.cold;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

import io.belay.fanout.Archive;
import io.belay.files.segment.DamagedObjectException;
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
 * How one market comes back from a cold tier: from its first entry or from a snapshot, over entries without a hole, up to a goal.
 * Making a plan reads names and some heads, and changes nothing.
 */
public final class MarketPlan
{
    private final SegmentStore store;
    private final long marketId;
    private final RebuildGoal goal;
    private final ColdHistory history;
    private final List<String> gaps = new ArrayList<>();
    private ColdHistory.Run run;
    private List<ObjectName> snapshots = List.of();
    private StoredState base;
    private SegmentHead start;
    private SegmentHead end;
    private String refusal;
    private Point last;

    /**
     * An entry of the market.
     *
     * @param position of the entry.
     * @param txid     of the last frame up to the entry.
     * @param hlc      of the entry.
     */
    public record Point(long position, long txid, long hlc)
    {
    }

    /**
     * @param store    that is read.
     * @param marketId of the market.
     * @param names    of its objects.
     * @param goal     of the rebuild.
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
        SegmentHead before = null;
        for (final ColdHistory.Run each : history.runs())
        {
            final SegmentHead first = history.head(each.pieces().get(0).name());
            final SegmentHead newest = history.head(each.pieces().get(each.pieces().size() - 1).name());
            if (null != before)
            {
                gaps.add(inWords(before.lastPosition(), before.lastTxid(), first));
            }

            if (null == run || !goal.liesBefore(first))
            {
                choose(each, first, newest);
            }

            before = newest;
        }

        refusal = null == run ? "there is no entry of it" : check(before);
        if (null == refusal && goal.fromNewestSnapshot())
        {
            final List<ObjectName> usable = snapshotsUpTo(last().position());
            base = usable.isEmpty() ? base : new StoredState(store, usable.get(0));
        }
    }

    private static String inWords(final long position, final long txid, final SegmentHead next)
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
        base = 1 == chosen.first() || snapshots.isEmpty() ? null : new StoredState(store, snapshots.get(0));
    }

    /** @param newest head of the market's last object. */
    private String check(final SegmentHead newest)
    {
        if (RebuildGoal.ALL != goal.txid() && goal.txid() > newest.lastTxid())
        {
            return "txid " + goal.txid() + " lies behind the last one there, " + newest.lastTxid();
        }

        if (!end.equals(newest) && goal.txid() > end.lastTxid() && goal.hlc() > end.lastHlc() &&
            goal.epoch() >= end.lastEpoch())
        {
            return "that lies in a gap behind txid " + end.lastTxid() + ": --to txid:" + end.lastTxid() + " ends before it";
        }

        if (null != base && goal.liesBefore(base.head.numbers()))
        {
            if (!goal.mayLackStart())
            {
                return "that lies before its oldest snapshot, of txid " + base.head.numbers().txid() + " at " +
                    HlcText.instant(base.head.numbers().lastHlc()) + ", and the entries from its beginning are not there";
            }

            base = null;
        }

        if (null == base && goal.liesBefore(start))
        {
            return "that lies before its first entry there, of " + HlcText.instant(start.firstHlc());
        }

        if (!lacksBeginning() || goal.mayLackStart())
        {
            return null;
        }

        final int index = history.runs().indexOf(run);

        return (0 == index ? inWords(0, 0, start) : gaps.get(index - 1)) + ", and no snapshot stands for them. " +
            "'belay rebuild --after-gap' starts after them" + (0 == index ? "" : ", and --to can end before them");
    }

    /** Why it cannot be rebuilt, as the end of a sentence about the market; null when it can. */
    public String refusal()
    {
        return refusal;
    }

    /** Whether the market was only begun after the time that is wanted. */
    public boolean isBegunLater()
    {
        return null != run && 1 == run.first() && start.firstHlc() > goal.hlc();
    }

    /** Each in words, also those that do not matter for this plan. */
    public List<String> gaps()
    {
        return gaps;
    }

    /** Txid of the last frame before those that are taken: of a snapshot, or 0. */
    public long txidBefore()
    {
        return null == base ? start.txidBefore() : base.head.numbers().txid();
    }

    public boolean beginsWithSnapshot()
    {
        return null != base;
    }

    /** Whether entries before the first one are missing, and no snapshot replaces them. */
    public boolean lacksBeginning()
    {
        return null == base && 1 != run.first();
    }

    /** Whether it begins with the placeholder of an earlier rebuild that lacked the beginning. */
    public boolean beginsWithPlaceholder()
    {
        return null != base && PlaceholderSnapshot.is(base.head.sha256());
    }

    /** Returns the last entry that a rebuild writes. Reads the object that contains the goal, if there is one. */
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
        final ColdHistory.Piece unwanted = history.firstPiece(needed, goal::liesBefore);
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

    /** Whether the goal is known to be reached, so that no later entry could belong to the result. */
    boolean reachesGoal() throws IOException
    {
        return last().txid() == goal.txid() || last().position() < end.lastPosition();
    }

    /** Of the first object of the entries. */
    SegmentHead start()
    {
        return start;
    }

    /** Of the last object that may be taken; the goal may lie before its end. */
    public SegmentHead end()
    {
        return end;
    }

    /** That hold the entries. */
    public int objectCount()
    {
        return run.from(from()).pieces().size();
    }

    /** Of any history of the market, also of one that is not taken. */
    public long highestEpoch()
    {
        return history.highestEpoch();
    }

    /** Position of the first entry that is taken. */
    long from()
    {
        return null == base ? run.first() : base.head.numbers().position() + 1;
    }

    /** Opens the state of the snapshot that the plan begins with. It is empty if there is none, and is not verified. */
    public InputStream openState() throws IOException
    {
        return null == base ? InputStream.nullInputStream() : base.openState();
    }

    /** Opens the entries after that snapshot, up to the end of their run. */
    public Archive.Entries openEntries()
    {
        return history.read(run, from());
    }

    /** Whether this plan can continue what a journal already has of the market. */
    boolean continues(final MarketHistory present) throws IOException
    {
        final long position = present.lastPosition();
        if (position > last().position() || present.chain().basePosition() >= from())
        {
            return false;
        }

        if (position < from())
        {
            return null == base ?
                position == from() - 1 && present.lastEpoch() == start.previousEpoch() && present.lastTxid() == txidBefore() :
                position == CommonPoint.position(present.chain(), position, base.head.chain(), from() - 1);
        }

        try (RunReader reader = history.read(run, position))
        {
            final DirectBuffer entry = reader.next(); // Two clusters use the same epochs, but not the same timestamps.

            return present.lastEpoch() == Entry.epoch(entry, 0) && present.lastTxid() == Entry.lastTxid(entry, 0) &&
                present.lastHlc() == Entry.hlc(entry, 0);
        }
    }

    /** Whether a snapshot is one that this plan may copy. */
    boolean includes(final StoredSnapshot snapshot) throws IOException
    {
        final ObjectName name =
            new ObjectName(ObjectName.Kind.SNAPSHOT, marketId, snapshot.position(), snapshot.position(), snapshot.epoch());

        return snapshotsUpTo(last().position()).contains(name) &&
            new StoredState(store, name).headSha256().equals(snapshot.headSha256());
    }

    /**
     * Appends the market to a journal that has nothing of it. The caller syncs.
     *
     * @param journal of the caller.
     * @param onEntry told behind each one.
     */
    public void appendTo(final Journal journal, final Runnable onEntry) throws IOException
    {
        appendTo(journal, onEntry, UnaryOperator.identity());
    }

    /** Appends what the journal lacks. This plan must {@link #continues continue} what it has. */
    void appendTo(final Journal journal, final Runnable onEntry, final UnaryOperator<Archive.Entries> way) throws IOException
    {
        final MarketHistory present = journal.markets().get(marketId);
        final long position = null == present ? 0 : present.lastPosition();
        if (null != base && position < from() - 1)
        {
            final ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
            journal.append(entry, 0, base.head.encodeBase(entry, journal.entryLengthMax()));
        }

        final long first = Math.max(position + 1, from());
        final long lastPosition = last().position();
        if (first > lastPosition)
        {
            return;
        }

        final List<ColdHistory.Piece> pieces =
            run.from(first).pieces().stream().filter((piece) -> piece.name().first() <= lastPosition).toList();
        try (Archive.Entries reader = way.apply(new RunReader(store, pieces, first)))
        {
            for (long next = first; next <= lastPosition; next++)
            {
                final DirectBuffer entry = reader.next();
                journal.append(entry, 0, entry.capacity());
                onEntry.run();
            }
        }
    }

    /**
     * Copies the newest snapshots that a node would keep, and fails if one of them is corrupt.
     *
     * @param target       that has none of the market.
     * @param lastPosition of the rebuilt market.
     * @return txid of the newest one, 0 when there is none.
     */
    public long copySnapshots(final SnapshotStore target, final long lastPosition) throws IOException
    {
        return copySnapshots(target, lastPosition, LangUtil::rethrowUnchecked);
    }

    /** Takes an older snapshot in place of a corrupt one, and skips those that the target has. */
    long copySnapshots(final SnapshotStore target, final long lastPosition, final Consumer<DamagedObjectException> onCorrupt)
        throws IOException
    {
        final List<ObjectName> usable = snapshotsUpTo(lastPosition);
        long txid = 0;
        int count = 0;
        for (int i = 0; i < usable.size() && count < SnapshotConfig.KEPT_COUNT_DEFAULT; i++)
        {
            try
            {
                final StoredState snapshot = new StoredState(store, usable.get(i));
                if (target.list(marketId).stream().noneMatch((stored) -> stored.headSha256().equals(snapshot.headSha256())))
                {
                    snapshot.copyInto(target);
                }

                txid = Math.max(txid, snapshot.head.numbers().txid());
                count++;
            }
            catch (final DamagedObjectException ex)
            {
                onCorrupt.accept(ex);
            }
        }

        return txid;
    }

    /** Those that the taken entries continue, newest first. */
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
