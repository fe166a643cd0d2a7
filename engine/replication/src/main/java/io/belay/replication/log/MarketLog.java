package io.belay.replication.log;

import io.belay.clock.Hlc;
import io.belay.clock.HybridLogicalClock;
import io.belay.journal.ClientWindows;
import io.belay.journal.EpochChain;
import io.belay.journal.MarketHistory;
import io.belay.journal.StoredSnapshot;
import io.belay.replication.internal.clock.ShardClock;
import io.belay.replication.internal.clock.StoreClock;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;

import java.util.function.Consumer;

/**
 * The log of one market as its owner writes it. This class assigns each entry its position, txid, epoch and timestamp, writes it
 * to the WAL stream, adds it to the history, and registers it as pending. Must be used on the owner agent's thread.
 * <p>
 * Entries are written to the stream of the current term, which reaches all of the market's replicas. If the stream is back
 * pressured or the clock has reached its ceiling, the log is left unchanged and the caller retries.
 */
public final class MarketLog
{
    private final OwnerNode node;
    private final WrittenEntries written;
    private final long marketId;
    private final EntryNumbers next;
    private final CeilingLease lease = new CeilingLease();
    private final JumpMarker timestamps;
    /** Null unless the market is a shard of a store that has several. */
    private ShardClock shard;
    private HybridLogicalClock clock;
    private boolean isBehindOtherShards;
    private EntryPublisher entries;
    private MarketHistory history;
    private long epoch;
    private long committedTxid;
    private long committedPosition;
    private long epochStartPosition;
    private boolean mustDeclareWindows;
    /**
     * The last epoch that this process started. The local clock has issued all of that epoch's timestamps, so it need not skip to
     * the epoch's ceiling.
     */
    private long leasedEpoch = Epoch.NONE;

    /** The result of an attempt to write an entry. */
    public enum Outcome
    {
        WRITTEN,
        /** The stream is back pressured. */
        BACK_PRESSURED,
        /** The next timestamp would exceed the committed ceiling. */
        CLOCK_CEILING
    }

    /**
     * @param history the market's history in the local journal, which this log takes over and updates.
     * @param written notified of each entry that is written.
     */
    public MarketLog(final OwnerNode node, final MarketHistory history, final WrittenEntries written)
    {
        this.node = node;
        this.history = history;
        this.written = written;
        marketId = history.marketId();
        next = node.nextEntry;
        clock = node.clock();
        timestamps = new JumpMarker(clock, node::nanoTime);
        shard = newShardClock();
        restart();
        floorClock(history.lastHlc());
    }

    private ShardClock newShardClock()
    {
        final StoreClock store = null == node.clocks ? null : node.clocks.storeOf(marketId);

        return null == store ? null : new ShardClock(store, node.clock(), node.clocks.guard, node::nanoTime);
    }

    public long marketId()
    {
        return marketId;
    }

    /** Returns the history of all entries written, including those that have not reached the local journal yet. */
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

    /** Returns the epoch of the current term. */
    public long epoch()
    {
        return epoch;
    }

    /** Returns the highest txid that is fsynced at all replicas that the term requires, and whose outcome has been sent. */
    public long committedTxid()
    {
        return committedTxid;
    }

    public void commit(final long txid)
    {
        if (txid > history.lastTxid())
        {
            throw new IllegalStateException(
                "txid " + txid + " is committed, but the last txid written is " + history.lastTxid());
        }

        committedTxid = Math.max(committedTxid, txid);
    }

    /** Returns whether the current term writes its entries to the given stream. */
    public boolean isWrittenTo(final EntryPublisher stream)
    {
        return entries == stream;
    }

    /** Begins a term. No frame can be timestamped until its epoch is established. */
    public void begin(final long termEpoch, final EntryPublisher stream)
    {
        epoch = termEpoch;
        entries = stream;
        lease.begin();
        timestamps.begin();
        mustDeclareWindows = 0 != windowsToDeclare();
    }

    /**
     * Returns this node's limits on appends in flight, or 0 if the default deduplication table covers them. Every CeilingLease
     * carries them, so that all replicas enlarge their tables at the same entry, whatever their own settings.
     */
    private long windowsToDeclare()
    {
        final int clientWindow = node.config().clientWindowMax();
        final long marketWindow = node.config().marketWindowMax();
        final boolean isCovered = 2 * clientWindow <= ClientWindows.WINDOW && 2 * marketWindow <= ClientWindows.FRAMES_MAX;

        return isCovered ? 0 : (marketWindow << Integer.SIZE) | clientWindow;
    }

    /**
     * Records that another node owns the market. That node's clock may pass this node's ceilings, so the next term must skip to
     * the inherited ceiling.
     */
    public void end()
    {
        leasedEpoch = Epoch.NONE;
    }

    /** Writes a frame with the next position and txid. */
    public Outcome frame(
        final long clientId, final long clientSequence, final DirectBuffer source, final int offset, final int length)
    {
        if (mustDeclareWindows)
        {
            awaitCeiling(); // If this fails, the next frame tries again.
        }

        final long nowNs = node.nanoTime();
        final long raised = isBehindOtherShards ? raisedTimestamp(source, offset, length) : Hlc.NONE;
        final long hlc = Hlc.NONE == raised ? timestamps.next(1, lease.bound(), nowNs) : raised;
        if (hlc < 0)
        {
            return Outcome.CLOCK_CEILING;
        }

        prepareNext(hlc, history.lastTxid() + 1);
        if (!entries.frame(next, clientId, clientSequence, source, offset, length))
        {
            return Outcome.BACK_PRESSURED;
        }

        history.onFrame(
            next.position, next.txid, hlc, committedTxid, clientId, clientSequence,
            node.payloadCrc().compute(source, offset, length));
        written.add(next.position, epoch, next.txid, hlc, nowNs);
        timestamps.onWritten();
        if (Hlc.NONE != raised)
        {
            floorClock(raised); // Only now, or another frame could be the first after the jump.
        }

        return Outcome.WRITTEN;
    }

    /** Like {@link ShardClock#raisedTimestamp}, but returns a negative value until a ceiling permits the timestamp. */
    private long raisedTimestamp(final DirectBuffer source, final int offset, final int length)
    {
        final long raised = shard.raisedTimestamp(source, offset, length);
        if (raised > lease.bound() && !lease.isProposed())
        {
            raiseCeiling(CeilingLease.next(Hlc.millis(raised)));
        }

        return raised > lease.bound() ? HybridLogicalClock.CEILING_REACHED : raised;
    }

    /** Compares the clock of a shard with the wall clock and with the other shards. Must be called at each heartbeat. */
    public void updateClock(final boolean isOwner)
    {
        shard = null == shard ? newShardClock() : shard; // A reload may have added the store's second market.
        if (null != shard)
        {
            shard.update(isOwner && history.lastTxid() > 0 ? history.lastHlc() : Hlc.NONE);
            followShardClock();
        }
    }

    private void floorClock(final long hlc)
    {
        if (null == shard)
        {
            clock.floor(hlc);
        }
        else
        {
            shard.floor(hlc);
            followShardClock();
        }
    }

    private void followShardClock()
    {
        clock = shard.current();
        timestamps.use(clock);
        isBehindOtherShards = shard.isBehind();
    }

    /** Returns the maximum length of a batch in the current term, or 0 if the next frame must be written singly. */
    public int batchLengthMax()
    {
        return mustDeclareWindows ? 0 : entries.batchLengthMax();
    }

    /** Writes the first frames of a run as one batch. Returns false, having written none, if the clock or the stream refuses. */
    public boolean batch(final FrameRun run, final int count)
    {
        final long nowNs = node.nanoTime();
        final long firstHlc = timestamps.next(count, lease.bound(), nowNs);
        final FrameBatch batch = firstHlc < 0 ? null : entries.batch(prepareNext(firstHlc, lastTxid() + 1), run, count);
        if (null == batch)
        {
            return false;
        }

        history.onBatch(batch);
        written.addAll(next.position, epoch, next.txid, firstHlc, nowNs, count);
        timestamps.onWritten();

        return true;
    }

    /**
     * Writes the term's EpochStart, which also proposes the epoch's first clock ceiling. Returns false if the caller must retry.
     */
    public boolean startEpoch(final Term term, final long localJournalId, final long standbyJournalId)
    {
        inheritClock();
        if (null != node.clocks && node.clocks.guard.delaysStart(clock.last()))
        {
            return false;
        }

        final long hlc = clock.next();
        final long ceilingMs = CeilingLease.next(clock.nowMs());
        if (hlc < 0 || !recordControlEntry(entries.epochStart(
            prepareNext(hlc, history.lastTxid() + 1), term, history, ceilingMs, localJournalId, standbyJournalId)))
        {
            return false;
        }

        leasedEpoch = epoch;
        epochStartPosition = next.position;
        lease.propose(next.position, ceilingMs);

        return true;
    }

    /**
     * Advances the clock past every timestamp that a previous owner may have issued, including this node before a restart (rule
     * R18).
     */
    private void inheritClock()
    {
        floorClock(history.lastHlc());
        if (leasedEpoch != history.lastEpoch() && history.ceilingMs() > 0)
        {
            floorClock(Hlc.of(history.ceilingMs(), Hlc.LOGICAL_MAX));
        }
    }

    public long epochStartPosition()
    {
        return epochStartPosition;
    }

    /**
     * Writes EpochEstablished, once the EpochStart is durable. This commits all frames that the epoch has inherited. Returns
     * false if the caller must retry.
     */
    public boolean establish(final long localJournalId, final long standbyJournalId)
    {
        final boolean isWritten = establishWithoutCommit(localJournalId, standbyJournalId);
        if (isWritten)
        {
            commit(chain().firstTxid(chain().size() - 1) - 1);
        }

        return isWritten;
    }

    /** Like {@link #establish}, for an epoch with too few replicas to commit anything, even the frames that it has inherited. */
    public boolean establishWithoutCommit(final long localJournalId, final long standbyJournalId)
    {
        lease.onCommitted(epochStartPosition);
        final long hlc = nextControlTimestamp();

        return hlc >= 0 &&
            recordControlEntry(entries.established(prepareNext(hlc, history.lastTxid()), localJournalId, standbyJournalId));
    }

    /** Raises the ceiling of an active market ahead of time, if the renewal is due. */
    public void renewCeiling()
    {
        if (lease.isDue(clock.nowMs()))
        {
            raiseCeiling();
        }
    }

    /**
     * Raises the ceiling of an idle market if the renewal is due, so that its next append does not have to wait.
     *
     * @param nowMs the time of the node's hybrid logical clock. Markets share an fsync if they pass the same value.
     * @return whether an entry was written.
     */
    public boolean renewIdleCeiling(final long nowMs)
    {
        final long timeMs = clock == node.clock() ? nowMs : clock.nowMs();

        return lease.isDueWhileIdle(timeMs) && raiseCeiling(CeilingLease.nextWhileIdle(timeMs));
    }

    /** Proposes a higher ceiling after the clock has reached the current one, unless a proposal is already in flight. */
    public void awaitCeiling()
    {
        if (!lease.isProposed())
        {
            raiseCeiling();
        }
    }

    private void raiseCeiling()
    {
        raiseCeiling(CeilingLease.next(clock.nowMs()));
    }

    private boolean raiseCeiling(final long ceilingMs)
    {
        final long hlc = nextControlTimestamp();
        if (hlc < 0 ||
            !recordControlEntry(entries.ceilingLease(prepareNext(hlc, history.lastTxid()), ceilingMs, windowsToDeclare())))
        {
            return false;
        }

        mustDeclareWindows = false;
        lease.propose(next.position, ceilingMs);

        return true;
    }

    /** Records that all entries up to a position are committed. */
    public void onCommitted(final long position)
    {
        if (position > history.lastPosition())
        {
            throw new IllegalStateException(
                "position " + position + " is committed, but the last position written is " + history.lastPosition());
        }

        committedPosition = position;
        lease.onCommitted(position);
    }

    /** Returns the position that was last passed to {@link #onCommitted}. */
    public long committedPosition()
    {
        return committedPosition;
    }

    /** Writes a SnapshotMark. Returns false if the caller must retry. */
    public boolean snapshotMark(final StoredSnapshot snapshot)
    {
        final long hlc = nextControlTimestamp();

        return hlc >= 0 && recordControlEntry(entries.snapshotMark(prepareNext(hlc, history.lastTxid()), snapshot));
    }

    /** Writes a ClientSession entry, which fences all earlier incarnations of the client. */
    public Outcome clientSession(final long clientId, final long incarnation)
    {
        final long hlc = nextControlTimestamp();
        if (hlc < 0)
        {
            return Outcome.CLOCK_CEILING;
        }

        return recordControlEntry(entries.clientSession(prepareNext(hlc, history.lastTxid()), clientId, incarnation)) ?
            Outcome.WRITTEN : Outcome.BACK_PRESSURED;
    }

    /** Adds an entry to the history that was fetched from the standby and resent to the local journal. */
    public void onFetched(final DirectBuffer buffer, final int offset)
    {
        history.onEntry(Entry.templateId(buffer, offset), buffer, offset);
        floorClock(history.lastHlc()); // The timestamp has been issued, however far ahead it is.
        if (!written.isEmpty()) // Pending positions must be contiguous, so track the entry only if others are pending.
        {
            addPending(history.lastPosition());
        }
    }

    /**
     * Replaces the history with the one that the local journal has reported. An established epoch stays established even if no
     * replica has retained its EpochEstablished entry; in that case only this process knows.
     */
    public void replace(final MarketHistory reported)
    {
        final int newest = chain().newestEstablished();
        if (newest >= 0)
        {
            reported.chain().establish(chain().epoch(newest));
        }

        history = reported;
        committedTxid = Math.min(committedTxid, reported.lastTxid()); // An operator may have discarded committed frames.
    }

    /** Resets the committed txid to what the history records, because other owners may have changed the log. */
    public void restart()
    {
        committedTxid = Math.min(history.committedTxid(), history.lastTxid());
    }

    /**
     * Returns a timestamp for a control entry, or a negative value if none is available. If the clock has jumped past the
     * ceiling, the successor of the market's last timestamp is used, since control entries only need increasing timestamps.
     */
    private long nextControlTimestamp()
    {
        final long hlc = clock.next(lease.bound());
        if (hlc >= 0)
        {
            return hlc;
        }

        final long following = history.lastHlc() + 1;
        clock.floor(following);

        return following <= lease.bound() ? following : HybridLogicalClock.CEILING_REACHED;
    }

    private EntryNumbers prepareNext(final long hlc, final long txid)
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

    /** Records a control entry that the stream has accepted. Returns false if the entry is null, because of back pressure. */
    private boolean recordControlEntry(final DirectBuffer entry)
    {
        if (null == entry)
        {
            return false;
        }

        history.onEntry(Entry.templateId(entry, 0), entry, 0);
        addPending(next.position);

        return true;
    }

    private void addPending(final long position)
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
