package io.belay.files.cold;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

import io.belay.fanout.Archive;
import io.belay.files.segment.ObjectName;
import io.belay.files.segment.SegmentHead;
import io.belay.files.store.SegmentStore;
import io.belay.journal.Journal;
import io.belay.journal.SnapshotConfig;
import io.belay.journal.SnapshotStore;
import io.belay.journal.tools.base.HlcText;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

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

    /**
     * @param store    that is read.
     * @param marketId of the market.
     * @param names    of its objects.
     * @param goal     of the rebuild.
     */
    public MarketPlan(final SegmentStore store, final long marketId, final List<ObjectName> names, final RebuildGoal goal)
        throws IOException
    {
        this.store = store;
        this.marketId = marketId;
        this.goal = goal;
        history = new ColdHistory(store, names);
        SegmentHead before = null;
        for (final ColdHistory.Run each : history.runs())
        {
            final SegmentHead first = history.head(each.pieces().get(0).name());
            final SegmentHead last = history.head(each.pieces().get(each.pieces().size() - 1).name());
            if (null != before)
            {
                gaps.add(inWords(before.lastPosition(), before.lastTxid(), first));
            }

            if (null == run || !goal.liesBefore(first))
            {
                choose(each, first, last);
            }

            before = last;
        }

        refusal = null == run ? "there is no entry of it" : check(before);
    }

    private static String inWords(final long position, final long txid, final SegmentHead next)
    {
        return "positions " + (position + 1) + " to " + (next.firstPosition() - 1) + " are missing" +
            (txid == next.txidBefore() ? "" : ", with txids " + (txid + 1) + " to " + next.txidBefore());
    }

    private void choose(final ColdHistory.Run chosen, final SegmentHead first, final SegmentHead last) throws IOException
    {
        run = chosen;
        start = first;
        end = last;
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

        if (!end.equals(newest) && goal.txid() > end.lastTxid() && goal.hlc() > end.lastHlc())
        {
            return "that lies in a gap behind txid " + end.lastTxid() + ": --to txid:" + end.lastTxid() + " ends before it";
        }

        if (null != base && (base.head.numbers().txid() > goal.txid() || base.head.numbers().lastHlc() > goal.hlc()))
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

        return null != base || 1 == run.first() || goal.mayLackStart() ? null : (history.runs().get(0).equals(run) ?
            inWords(0, 0, start) : gaps.get(history.runs().indexOf(run) - 1)) + ", and no snapshot stands for them. " +
            "--after-gap takes what comes behind; --to ends before";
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

    private long from()
    {
        return null == base ? run.first() : base.head.numbers().position() + 1;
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

    void appendTo(final Journal journal, final Runnable onEntry, final UnaryOperator<Archive.Entries> way) throws IOException
    {
        if (null != base)
        {
            final ExpandableArrayBuffer entry = new ExpandableArrayBuffer();
            journal.append(entry, 0, base.head.encodeBase(entry, journal.entryLengthMax()));
        }

        try (Archive.Entries reader = way.apply(history.read(run, from())))
        {
            for (DirectBuffer entry = reader.next(); null != entry && goal.isWanted(entry); entry = reader.next())
            {
                journal.append(entry, 0, entry.capacity());
                onEntry.run();
            }
        }
    }

    /**
     * Copies the newest snapshots that a node would keep.
     *
     * @param target       that has none of the market.
     * @param lastPosition of the rebuilt market.
     * @return txid of the newest one, 0 when there is none.
     */
    public long copySnapshots(final SnapshotStore target, final long lastPosition) throws IOException
    {
        final List<ObjectName> usable = snapshots.stream().filter((name) -> name.last() <= lastPosition).toList();
        long txid = 0;
        final int older = Math.max(0, usable.size() - SnapshotConfig.KEPT_COUNT_DEFAULT);
        for (final ObjectName name : usable.subList(older, usable.size()))
        {
            final StoredState snapshot = new StoredState(store, name);
            snapshot.copyInto(target);
            txid = snapshot.head.numbers().txid();
        }

        return txid;
    }

    public long marketId()
    {
        return marketId;
    }
}
