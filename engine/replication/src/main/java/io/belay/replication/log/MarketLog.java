package io.belay.replication.log;

import io.belay.clock.Hlc;
import io.belay.clock.HybridLogicalClock;
import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.journal.StoredSnapshot;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;

import java.util.function.Consumer;

/**
 * The log of one market as its owner writes it: the one place where an entry gets its position, txid, epoch and timestamp,
 * is written, taken into the history, and counted as written. Of the owner agent's thread.
 * <p>
 * Entries go into the stream of the present term, and so to all disks that keep the market. While the stream has no room,
 * or the clock has reached its ceiling, nothing is changed and the caller tries again.
 */
public final class MarketLog
{
    private final OwnerNode node;
    private final WrittenEntries written;
    private final long marketId;
    private final EntryNumbers next;
    private final CeilingLease lease = new CeilingLease();
    private EntryPublisher entries;
    private MarketHistory history;
    private long epoch;
    private long committedTxid;
    private long epochStartPosition;
    /** The epoch of this process whose ceilings this clock has kept to. */
    private long leasedEpoch = Epoch.NONE;

    /** How far an entry came. */
    public enum Outcome
    {
        WRITTEN,
        /** The stream takes nothing now. */
        NO_ROOM,
        /** A later timestamp needs a higher ceiling first. */
        CLOCK_CEILING
    }

    /**
     * @param history that the own journal holds; kept up from now on.
     * @param written told of each entry.
     */
    public MarketLog(final OwnerNode node, final MarketHistory history, final WrittenEntries written)
    {
        this.node = node;
        this.history = history;
        this.written = written;
        marketId = history.marketId();
        next = node.nextEntry;
        restart();
        node.clock().floor(history.lastHlc());
    }

    public long marketId()
    {
        return marketId;
    }

    /** All that was written, and what the own journal will hold. */
    public MarketHistory history()
    {
        return history;
    }

    public EpochChain chain()
    {
        return history.chain();
    }

    public long lastPosition()
    {
        return history.lastPosition();
    }

    public long lastTxid()
    {
        return history.lastTxid();
    }

    /** Of the present term. */
    public long epoch()
    {
        return epoch;
    }

    /** The highest txid that is known to be on all disks that the term asks for, and whose client was answered. */
    public long committedTxid()
    {
        return committedTxid;
    }

    public void commit(final long txid)
    {
        if (txid > history.lastTxid())
        {
            throw new IllegalStateException(
                "txid " + txid + " is committed, but " + history.lastTxid() + " is the last one written");
        }

        committedTxid = Math.max(committedTxid, txid);
    }

    /** Whether the entries of the present term go into a stream. */
    public boolean isWrittenTo(final EntryPublisher stream)
    {
        return entries == stream;
    }

    /** A term begins: nothing may be stamped before its start is established. */
    public void begin(final long termEpoch, final EntryPublisher stream)
    {
        epoch = termEpoch;
        entries = stream;
        lease.begin();
    }

    /** Another node owns the market: its clock may pass the ceilings of this one. */
    public void end()
    {
        leasedEpoch = Epoch.NONE;
    }

    /** Writes a frame. */
    public Outcome frame(
        final long clientId, final long clientSequence, final DirectBuffer source, final int offset, final int length)
    {
        final long hlc = node.clock().next(lease.bound());
        if (hlc < 0)
        {
            return Outcome.CLOCK_CEILING;
        }

        number(hlc, history.lastTxid() + 1);
        if (!entries.frame(next, clientId, clientSequence, source, offset, length))
        {
            return Outcome.NO_ROOM;
        }

        history.onFrame(
            next.position, next.txid, hlc, committedTxid, clientId, clientSequence,
            node.payloadCrc().compute(source, offset, length));
        written.add(next.position, epoch, next.txid, hlc, node.nanoTime());

        return Outcome.WRITTEN;
    }

    /** Returns the maximum length of a batch in the current term, or 0 if a replica does not accept batches. */
    public int batchLengthMax()
    {
        return entries.batchLengthMax();
    }

    /** Writes the first frames of a run as one batch. Returns false, having written none, if the clock or the stream refuses. */
    public boolean batch(final FrameRun run, final int count)
    {
        final long firstHlc = node.clock().nextRange(count, lease.bound());
        final FrameBatch batch = firstHlc < 0 ? null : entries.batch(number(firstHlc, lastTxid() + 1), run, count);
        if (null == batch)
        {
            return false;
        }

        history.onBatch(batch);
        final long nowNs = node.nanoTime();
        for (int i = 0; i < count; i++)
        {
            written.add(next.position + i, epoch, next.txid + i, firstHlc + i, nowNs);
        }

        return true;
    }

    /** Writes the start of the term's epoch, and with it the ceiling up to which its entries may be stamped. */
    public boolean startEpoch(final Term term, final long ownJournalId, final long standbyJournalId)
    {
        inheritClock();
        final long hlc = node.clock().next();
        final long ceilingMs = CeilingLease.next(node.clock().nowMs());
        if (hlc < 0 || !take(entries.epochStart(
            number(hlc, history.lastTxid() + 1), term, history, ceilingMs, ownJournalId, standbyJournalId)))
        {
            return false;
        }

        leasedEpoch = epoch;
        epochStartPosition = next.position;
        lease.propose(next.position, ceilingMs);

        return true;
    }

    /** Whoever takes over stamps above all that may have been stamped before, this node after a restart included. */
    private void inheritClock()
    {
        node.clock().floor(history.lastHlc());
        if (leasedEpoch != history.lastEpoch() && history.ceilingMs() > 0)
        {
            node.clock().floor(Hlc.of(history.ceilingMs(), Hlc.LOGICAL_MAX));
        }
    }

    public long epochStartPosition()
    {
        return epochStartPosition;
    }

    /** The start of the epoch is durable: says so, and with it all that the epoch inherited is committed. */
    public boolean establish(final long ownJournalId, final long standbyJournalId)
    {
        lease.onCommitted(epochStartPosition);
        final long hlc = stampControl();
        if (hlc < 0 || !take(entries.established(number(hlc, history.lastTxid()), ownJournalId, standbyJournalId)))
        {
            return false;
        }

        commit(chain().firstTxid(chain().size() - 1) - 1);

        return true;
    }

    /** The clock of a market that is in use is given more time before its ceiling is reached. */
    public void renewCeiling()
    {
        if (lease.isDue(node.clock().nowMs()))
        {
            raiseCeiling();
        }
    }

    /**
     * The same for a market without appends, whose next one is not to wait.
     *
     * @param nowMs of the node's clock, the same for all markets that are to share a sync.
     * @return whether an entry was written.
     */
    public boolean renewQuietCeiling(final long nowMs)
    {
        return lease.isDueWhileQuiet(nowMs) && raiseCeiling(CeilingLease.nextWhileQuiet(nowMs));
    }

    /** The clock has reached the ceiling. */
    public void awaitCeiling()
    {
        if (!lease.isProposed())
        {
            raiseCeiling();
        }
    }

    private void raiseCeiling()
    {
        raiseCeiling(CeilingLease.next(node.clock().nowMs()));
    }

    private boolean raiseCeiling(final long ceilingMs)
    {
        final long hlc = stampControl();
        if (hlc < 0 || !take(entries.ceilingLease(number(hlc, history.lastTxid()), ceilingMs)))
        {
            return false;
        }

        lease.propose(next.position, ceilingMs);

        return true;
    }

    /** All up to a position is durable where the term asks for it. */
    public void onCommitted(final long position)
    {
        if (position > history.lastPosition())
        {
            throw new IllegalStateException(
                "position " + position + " is committed, but " + history.lastPosition() + " is the last one written");
        }

        lease.onCommitted(position);
    }

    /** Writes that a snapshot is stored. */
    public boolean mark(final StoredSnapshot snapshot)
    {
        final long hlc = stampControl();

        return hlc >= 0 && take(entries.snapshotMark(number(hlc, history.lastTxid()), snapshot));
    }

    /** Writes that no earlier life of a client may append any more. */
    public Outcome clientSession(final long clientId, final long incarnation)
    {
        final long hlc = stampControl();
        if (hlc < 0)
        {
            return Outcome.CLOCK_CEILING;
        }

        return take(entries.clientSession(number(hlc, history.lastTxid()), clientId, incarnation)) ?
            Outcome.WRITTEN : Outcome.NO_ROOM;
    }

    /** An entry that only the standby still had was written to the own journal again. */
    public void onPulled(final DirectBuffer buffer, final int offset)
    {
        history.onEntry(Entry.templateId(buffer, offset), buffer, offset);
        node.clock().floor(history.lastHlc()); // Promised already, however far ahead.
        if (!written.isEmpty()) // It needs no place unless it comes behind one that somebody awaits.
        {
            count(history.lastPosition());
        }
    }

    /**
     * The own journal says what it holds. An epoch once established stays so when no disk has kept the entry that says
     * it: only this node knows then.
     */
    public void replace(final MarketHistory stated)
    {
        final int newest = chain().newestEstablished();
        if (newest >= 0)
        {
            stated.chain().establish(chain().epoch(newest));
        }

        history = stated;
    }

    /** Others have gone on with the market meanwhile: what is committed is known from the history. */
    public void restart()
    {
        committedTxid = Math.min(history.committedTxid(), history.lastTxid());
    }

    /** When the clock was set past the ceiling, the next timestamp of this market: control entries need no more. */
    private long stampControl()
    {
        final long hlc = node.clock().next(lease.bound());
        if (hlc >= 0)
        {
            return hlc;
        }

        final long following = history.lastHlc() + 1;
        node.clock().floor(following);

        return following <= lease.bound() ? following : HybridLogicalClock.CEILING_REACHED;
    }

    private EntryNumbers number(final long hlc, final long txid)
    {
        assert epoch >= history.lastEpoch() :
            "epoch " + Epoch.toString(epoch) + " writes after epoch " + Epoch.toString(history.lastEpoch());
        assert hlc > history.lastHlc() : "timestamp " + hlc + " is not above the last one, " + history.lastHlc();
        assert committedTxid <= history.lastTxid() :
            "committed txid " + committedTxid + " is above the last one written, " + history.lastTxid();

        next.marketId = marketId;
        next.epoch = epoch;
        next.position = history.lastPosition() + 1;
        next.txid = txid;
        next.committedTxid = committedTxid;
        next.hlc = hlc;

        return next;
    }

    /** A control entry, once it has left. */
    private boolean take(final DirectBuffer entry)
    {
        if (null == entry)
        {
            return false;
        }

        history.onEntry(Entry.templateId(entry, 0), entry, 0);
        count(next.position);

        return true;
    }

    private void count(final long position)
    {
        written.add(position, epoch, WrittenEntries.NO_TXID, 0, node.nanoTime());
    }

    /** See {@link io.belay.journal.HeapLayout}. */
    public void listHotObjects(final Consumer<Object> list)
    {
        list.accept(this);
        list.accept(lease);
        history.listHotObjects(list);
    }
}
