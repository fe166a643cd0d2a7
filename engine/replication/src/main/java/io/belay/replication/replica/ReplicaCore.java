package io.belay.replication.replica;

import io.belay.journal.CommonPoint;
import io.belay.journal.EntryOrder;
import io.belay.journal.HeapLayout;
import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotHead;
import io.belay.replication.FrameSink;
import io.belay.replication.MarketDefinition;
import io.belay.replication.log.MarketShelf;
import io.belay.replication.log.ReplicationException;
import io.belay.sbe.wal.Claim;
import io.belay.sbe.wal.ResponseCode;
import io.belay.sbe.wal.StateReason;
import io.belay.wire.Crc32c;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.Epoch;
import io.belay.wire.FrameBatch;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.collections.Int2IntCounterMap;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.ArrayDeque;
import java.util.function.BiConsumer;

/**
 * The replica side of the replication protocol, with one session per market. The same code runs on the owner's node and on the
 * standby's.
 * <p>
 * This class is deterministic: its inputs are messages and the end of each poll, and its outputs go to a {@link FrameSink} and a
 * {@link ReplicaOutput}. An entry is acknowledged only after it has been appended and fsynced. Not thread-safe.
 */
public final class ReplicaCore
{
    private static final MarketHistory NOTHING = new MarketHistory(0);

    private final int nodeId;
    private final FrameSink sink;
    private final MarketShelf shelf;
    private final ReplicaOutput output;
    private final ErrorHandler errorHandler;
    private final Long2ObjectHashMap<ReplicaMarket> markets = new Long2ObjectHashMap<>();
    private final OwnerCheck ownerCheck;
    private final OwedAnswers owed;
    private final ArrayDeque<ReplicaMarket> dirty = new ArrayDeque<>();
    private final Int2IntCounterMap heardCounts = new Int2IntCounterMap(0);
    private final StoredEntries stored;
    private final TailSender tailSender;
    private final Crc32c crc = new Crc32c();
    private final FrameBatch batch = new FrameBatch();
    private final HeapLayout layout = new HeapLayout();
    private long defectCount;

    public ReplicaCore(
        final int nodeId,
        final FrameSink sink,
        final MarketShelf shelf,
        final ReplicaOutput output,
        final ErrorHandler errorHandler)
    {
        this.nodeId = nodeId;
        this.sink = sink;
        this.shelf = shelf;
        this.output = output;
        this.errorHandler = errorHandler;
        ownerCheck = new OwnerCheck(nodeId, sink);
        owed = new OwedAnswers(sink, output);
        final BiConsumer<ReplicaMarket, RuntimeException> onFailed =
            (market, cause) -> breakSession(market, ResponseCode.SERVER_INTERNAL, cause);
        stored = new StoredEntries(sink, errorHandler, onFailed);
        tailSender = new TailSender(sink, output, onFailed);
    }

    public void close()
    {
        tailSender.close();
    }

    /** Registers a market that this node stores, and the node that is initially expected to own it. */
    public ReplicaMarket add(final long marketId, final String name, final int ownerNodeId)
    {
        final ReplicaMarket market = new ReplicaMarket(
            marketId, name, sink.history(marketId), shelf.place(marketId), ownerNodeId);
        markets.put(marketId, market);
        layout.add(market::listHotObjects);
        market.notes.follow(ownerNodeId, market.fenceEpoch);
        market.tellEpochs();

        return market;
    }

    public long defectCount()
    {
        return defectCount;
    }

    public void onMarketOpen(final Opening opening)
    {
        final long session = opening.session();
        final ReplicaMarket market = markets.get(opening.marketId());
        if (null == market)
        {
            output.refuse(
                answer(opening, ResponseCode.UNKNOWN_MARKET, StateReason.ANSWER), 0, sink.entryLengthMax(), NOTHING);

            return;
        }

        if (session == market.session && opening.source() == market.source && ReplicaState.BROKEN != market.state())
        {
            owed.state(market, StateReason.ANSWER, ResponseCode.OK, session); // The first response may have been lost.

            return;
        }

        final boolean isOwn = nodeId == opening.ownerNodeId();
        if (!isOwn && CommonPoint.isForeign(CommonPoint.origin(market.history.chain()), opening.originJournalId()))
        {
            market.notes.meetForeign(opening.ownerNodeId());
            owed.refuse(market, answer(opening, ResponseCode.NOT_STANDBY, StateReason.FOREIGN));

            return;
        }

        if (sink.isFailed())
        {
            owed.refuse(market, answer(opening, ResponseCode.SERVER_INTERNAL, StateReason.ANSWER));

            return;
        }

        final StateReason refusal = opening.entryLengthMax() > sink.entryLengthMax() ?
            StateReason.ENTRY_LENGTH : ownerCheck.whyNot(market, opening);
        if (null != refusal)
        {
            owed.refuse(market, answer(opening, ResponseCode.NOT_STANDBY, refusal));
        }
        else
        {
            market.statedFrom = isOwn ? 0 : CommonPoint.statedFrom(market.history.chain(), opening.chain());
            market.isGivingUp = Claim.FORCED == opening.claim() && !isOwn;
            follow(market, opening);
        }
    }

    private static Answer answer(final Opening opening, final ResponseCode code, final StateReason reason)
    {
        return new Answer(opening.ownerNodeId(), opening.marketId(), opening.epoch(), opening.session(), code, reason);
    }

    private void follow(final ReplicaMarket market, final Opening opening)
    {
        market.raiseFence(opening.epoch(), opening.ownerInstance());
        market.source = opening.source();
        market.session = opening.session();
        market.sessionEpoch = opening.epoch();
        market.ownerNodeId = opening.ownerNodeId();
        market.forgetCommitted();
        market.ackOwed = false;
        market.isHeldWanted = false;
        market.become(ReplicaState.OPENED);
        market.notes.follow(opening.ownerNodeId(), opening.epoch());
        market.notes.idle(false);
        market.notes.hear();
        market.notes.succeededBy(Epoch.NONE);
        market.notes.meetForeign(MarketDefinition.NOBODY);
        market.notes.cueSnapshot(market.history);
        if (nodeId == opening.ownerNodeId())
        {
            market.notes.state(opening.session(), market.history.copy());
        }

        owed.state(market, StateReason.ANSWER, ResponseCode.OK, opening.session());
    }

    public void onMatch(
        final long source,
        final long session,
        final long marketId,
        final long commonPosition,
        final long commonTxid)
    {
        final ReplicaMarket market = markets.get(marketId);
        if (null == market || source != market.source || session != market.session ||
            ReplicaState.OPENED != market.state())
        {
            return;
        }

        final MarketHistory history = market.history;
        if (commonPosition > history.lastPosition())
        {
            breakSession(market, ResponseCode.SERVER_INTERNAL, new IllegalStateException(
                "market " + market.name + ": the owner reports a common position of " + commonPosition + ", but the local " +
                    "journal ends at position " + history.lastPosition()));
        }
        else if (commonPosition == history.lastPosition())
        {
            matched(market);
        }
        else if (!market.maySupersedeBehind(commonPosition, commonTxid) && !giveUp(market, commonTxid))
        {
            diverged(market);
        }
        else if (stored.supersede(market, commonPosition, commonTxid))
        {
            matched(market);
        }
    }

    /**
     * Permits superseding entries that may have been acknowledged, and reports the loss. Returns false, and does neither, unless
     * an operator has accepted the loss.
     */
    private boolean giveUp(final ReplicaMarket market, final long commonTxid)
    {
        if (market.isGivingUp)
        {
            errorHandler.onError(new ReplicationException("market " + market.name + ": txids " + (commonTxid + 1) +
                " to " + market.history.lastTxid() + ", up to position " + market.history.lastPosition() +
                ", are discarded because an operator has accepted the loss; the journal keeps them, marked as superseded", null));
            market.forgetCommittedBehind(commonTxid);
        }

        return market.isGivingUp;
    }

    /**
     * Rebases a market on a snapshot head, when retention at the other node has deleted entries that this replica lacks. If
     * frames are missing, the head belongs to a stored snapshot and the log continues after that snapshot. If only control
     * entries are missing, the head summarises them and the local frames remain valid. The session then ends, so that the owner
     * opens a new one and sends the entries that follow.
     */
    public void onBase(final SnapshotHead head)
    {
        final ReplicaMarket market = markets.get(head.numbers().marketId());
        final MarketHistory history = market.history;
        final long position = head.numbers().position();
        final long common =
            CommonPoint.position(history.chain(), history.lastPosition(), head.chain(), position);
        if (position <= history.lastPosition() || sink.isFailed())
        {
            return;
        }

        final long commonTxid = CommonPoint.txidBehind(
            history.chain(), history.lastTxid(), head.chain(), head.numbers().txid()) - 1;
        if (head.isOfEntries() && commonTxid < head.numbers().txid())
        {
            errorHandler.onError(new ReplicationException("market " + market.name + ": txids " + (commonTxid + 1) +
                " to " + head.numbers().txid() + " have been deleted by retention at the other node: store a snapshot there",
                null));
        }
        else if (common < history.lastPosition() && !market.maySupersedeBehind(common, commonTxid))
        {
            errorHandler.onError(new ReplicationException("market " + market.name + ": a snapshot is ignored because its " +
                "history has diverged from the local journal; back up both journals before you empty either", null));
        }
        else if ((!head.isOfEntries() || common == history.lastPosition() || stored.supersede(market, common, commonTxid)) &&
            stored.goOnBehind(market, head))
        {
            touch(market);
            if (market.state().canBecome(ReplicaState.BROKEN))
            {
                market.become(ReplicaState.BROKEN);
            }

            market.notes.cueSnapshot(history);
            owed.state(market, StateReason.GAP, ResponseCode.OK, market.session);
        }
    }

    private void diverged(final ReplicaMarket market)
    {
        market.become(ReplicaState.BROKEN);
        owed.state(market, StateReason.DIVERGED, ResponseCode.NOT_STANDBY, market.session);
    }

    /**
     * Handles a request from an owner whose own journal lacks a tail that this replica has. The tail is sent only if this journal
     * has every entry known to be acknowledged, or if the tail has no frames. The owner checks separately that the newest epoch
     * names one of the two journals.
     */
    public void onTailRequest(final long source, final long session, final long marketId, final long fromPosition)
    {
        final ReplicaMarket market = markets.get(marketId);
        if (null == market || source != market.source || session != market.session)
        {
            return;
        }

        if (ReplicaState.BROKEN == market.state())
        {
            owed.ack(market, ResponseCode.SERVER_INTERNAL); // The owner has missed the earlier error.
        }
        else if (ReplicaState.OPENED != market.state())
        {
            return;
        }
        else if (market.history.chain().isAllKnownHeldBy(sink.journalId()) || market.isWithoutFramesFrom(fromPosition))
        {
            tailSender.begin(market, fromPosition);
        }
        else
        {
            diverged(market);
        }
    }

    private void matched(final ReplicaMarket market)
    {
        market.become(ReplicaState.MATCHED);
        if (nodeId != market.ownerNodeId)
        {
            market.notes.retired(null); // On the owner's node, the owner agent tracks what the standby lacks.
        }

        touch(market);
    }

    /** Handles an entry or a batch of frames whose structure has been validated. */
    public void onEntry(final long source, final DirectBuffer buffer, final int offset, final int length)
    {
        final ReplicaMarket market = markets.get(Entry.marketId(buffer, offset));
        if (null == market || source != market.source || ReplicaState.MATCHED != market.state())
        {
            return;
        }

        final long expected = market.history.lastPosition() + 1;
        final long position = Entry.position(buffer, offset);
        final int count = isBatch(buffer, offset) ? FrameBatch.count(buffer, offset) : 1;
        if (position <= expected - count)
        {
            return; // Duplicates skip the checksum: the owner's journal also receives everything that is resent to a standby.
        }

        if (!crc.matches(buffer, offset, length))
        {
            onDefect(source, market.marketId, Defect.WRONG_CRC.name());

            return;
        }

        if (position == expected)
        {
            take(market, buffer, offset, length);
        }
        else if (position < expected)
        {
            // The first frames of the batch are duplicates.
            batch.wrap(buffer, offset);
            while (batch.next())
            {
                onEntry(source, batch.frame(), 0, batch.frameLength());
            }
        }
        else
        {
            market.become(ReplicaState.BROKEN);
            owed.state(market, StateReason.GAP, ResponseCode.OK, market.session);
        }
    }

    private static boolean isBatch(final DirectBuffer buffer, final int offset)
    {
        return FrameBatch.TEMPLATE_ID == Entry.templateId(buffer, offset);
    }

    private void take(final ReplicaMarket market, final DirectBuffer buffer, final int offset, final int length)
    {
        final MarketHistory history = market.history;
        if (!EntryOrder.continues(history, market.sessionEpoch, buffer, offset))
        {
            breakSession(market, ResponseCode.SERVER_INTERNAL, new IllegalStateException(
                "market " + market.name + EntryOrder.defect(history, buffer, offset)));
        }
        else if (isBatch(buffer, offset) ?
            stored.add(market, batch.wrap(buffer, offset)) : stored.add(market, buffer, offset, length))
        {
            touch(market);
            owed.held(market);
        }
    }

    /**
     * Handles a malformed message, which has a wrong checksum, length or structure. If the message belongs to a market's current
     * session, that session ends with {@code BAD_FRAME}.
     */
    void onDefect(final long source, final long marketId, final String defect)
    {
        defectCount++;
        final ReplicaMarket market = markets.get(marketId);
        if (null != market && source == market.source && market.state().canBecome(ReplicaState.BROKEN))
        {
            breakSession(market, ResponseCode.BAD_FRAME, new IllegalArgumentException(
                "market " + market.name + ": bad frame after position " + market.history.lastPosition() + ": " +
                defect));
        }
        else
        {
            errorHandler.onError(
                new IllegalArgumentException("an owner sent a message that cannot be read: " + defect));
        }
    }

    /** Ends a market's session after a message handler has thrown an exception. The node keeps running. */
    void onHandlerFailed(final long source, final long marketId)
    {
        final ReplicaMarket market = markets.get(marketId);
        if (null != market && source == market.source && market.state().canBecome(ReplicaState.BROKEN))
        {
            market.become(ReplicaState.BROKEN);
            owed.ack(market, ResponseCode.SERVER_INTERNAL);
        }
    }

    /** Rejects a session whose open request caused an exception. The owner retries later. */
    void onOpenFailed(final long session, final long marketId, final long epoch, final int ownerNodeId)
    {
        final ReplicaMarket market = markets.get(marketId);
        if (null != market)
        {
            owed.refuse(market, new Answer(
                ownerNodeId, marketId, epoch, session, ResponseCode.SERVER_INTERNAL, StateReason.ANSWER));
        }
    }

    /** Returns the number of heartbeats received from another node, whether or not it owns a market. */
    public int heardCount(final int otherNodeId)
    {
        return heardCounts.get(otherNodeId);
    }

    void onHeartbeat(final long ownerInstance, final int ownerNodeId, final boolean withFeatures)
    {
        heardCounts.incrementAndGet(ownerNodeId);
        output.heartbeat(ownerNodeId, sink.journalId(), ownerInstance, withFeatures);
    }

    void onGatheredAcksRead(final long ownerInstance, final int ownerNodeId)
    {
        output.gatherAcks(ownerNodeId, ownerInstance);
    }

    /** Records whether a market's owner wants early acknowledgements, which are sent before the fsync. */
    void onHeldWish(final long source, final long marketId, final boolean isWanted)
    {
        final ReplicaMarket market = markets.get(marketId);
        if (null != market && source == market.source)
        {
            market.isHeldWanted = isWanted;
        }
    }

    /**
     * Handles one market of an owner's heartbeat. The owner has sent all entries of the session up to {@code promisedPosition}
     * before this heartbeat. That position is 0 if the owner makes no such guarantee, as during catch-up.
     */
    public void onHeartbeatMarket(
        final long source,
        final int ownerNodeId,
        final long marketId,
        final long session,
        final long promisedPosition,
        final long committedTxid)
    {
        final ReplicaMarket market = markets.get(marketId);
        if (null == market)
        {
            return;
        }

        if (ownerNodeId != market.ownerNodeId)
        {
            // An owner that resumes after a pause then reopens its session, and learns of the current owner.
            owed.refuse(market, new Answer(
                ownerNodeId, marketId, market.fenceEpoch, session, ResponseCode.NOT_STANDBY, StateReason.NO_SESSION));

            return;
        }

        if (session == market.session && source == market.source && ReplicaState.IDLE != market.state())
        {
            market.notes.hear();
            market.hear(committedTxid, promisedPosition);
            compare(market, promisedPosition);
        }
        else
        {
            owed.state(market, StateReason.NO_SESSION, ResponseCode.OK, session);
        }
    }

    /**
     * Detects the loss of the last entries, which no later entry reveals as a gap. Also repeats the ack or the gap report, in
     * case it was lost.
     */
    private void compare(final ReplicaMarket market, final long promisedPosition)
    {
        if (ReplicaState.MATCHED == market.state() && promisedPosition <= market.history.lastPosition())
        {
            touch(market);
        }
        else if (promisedPosition > 0)
        {
            if (ReplicaState.BROKEN != market.state())
            {
                market.become(ReplicaState.BROKEN);
            }

            owed.state(market, StateReason.GAP, ResponseCode.OK, market.session);
        }
    }

    public void onSourceLost(final long source)
    {
        for (final ReplicaMarket market : markets.values())
        {
            if (market.source == source && ReplicaState.IDLE != market.state())
            {
                market.forgetCommitted();
                market.become(ReplicaState.IDLE);
                market.notes.idle(true);
                market.source = 0;
                owed.state(market, StateReason.NO_SESSION, ResponseCode.OK, market.session);
            }
        }
    }

    /**
     * Sends early acknowledgements for the entries of this poll to the owners that want them, and returns the number of markets.
     * The caller must call {@link #endOfPoll} next.
     */
    public int tellHeld()
    {
        return owed.flushHeld();
    }

    /**
     * Fsyncs the entries of this poll, once for all markets and owners, and queues an ack for each affected market. Returns the
     * number of those markets.
     */
    public int endOfPoll()
    {
        final int count = dirty.size();
        if (0 == count)
        {
            return 0;
        }

        final RuntimeException failure = stored.sync();
        ReplicaMarket market;
        while (null != (market = dirty.pollFirst()))
        {
            market.dirty = false;
            if (null == failure)
            {
                market.noteDurable();
            }

            if (null == failure && ReplicaState.MATCHED == market.state())
            {
                owed.ack(market, ResponseCode.OK);
            }
            else if (null != failure && market.state().canBecome(ReplicaState.BROKEN))
            {
                market.become(ReplicaState.BROKEN); // Also if just opened: the position in its status is not durable.
                owed.ack(market, ResponseCode.SERVER_INTERNAL);
            }
        }

        return count;
    }

    /** Sends pending tails, acks and status messages, as far as the streams accept them. */
    public int flush()
    {
        return tailSender.work() + owed.flush();
    }

    private void breakSession(final ReplicaMarket market, final ResponseCode code, final RuntimeException cause)
    {
        errorHandler.onError(cause);
        if (market.state().canBecome(ReplicaState.BROKEN)) // A rebase can also fail while there is no session.
        {
            market.become(ReplicaState.BROKEN);
        }

        owed.ack(market, code);
    }

    private void touch(final ReplicaMarket market)
    {
        if (!market.dirty)
        {
            market.dirty = true;
            dirty.addLast(market);
        }
    }

    int nodeId()
    {
        return nodeId;
    }
}
