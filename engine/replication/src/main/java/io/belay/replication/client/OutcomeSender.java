package io.belay.replication.client;

import io.belay.clock.TimeBuckets;
import io.belay.replication.log.MarketLog;
import io.belay.sbe.client.OutcomeKind;
import io.belay.sbe.client.RefusalCode;

import java.util.function.Consumer;

/**
 * Sends the outcomes of one market's appends, in log order, as their entries are committed.
 */
public final class OutcomeSender
{
    private final ServedMarket market;
    private final MarketLog log;
    private final PendingAppends pending;
    private final ClientSessions sessions;
    private final EarlyAckSender earlyAcks;
    private final TimeBuckets outcomeTimes = new TimeBuckets();
    private long appendCount;
    private long durableCount;
    private long unknownCount;
    private long committedPosition;
    private int w;
    private boolean backPressured;

    OutcomeSender(
        final ServedMarket market, final MarketLog log, final PendingAppends pending, final ClientSessions sessions)
    {
        this.market = market;
        this.log = log;
        this.pending = pending;
        this.sessions = sessions;
        earlyAcks = new EarlyAckSender(log.marketId(), pending, sessions.publisher());
    }

    boolean isFull()
    {
        return pending.isFull();
    }

    /** Returns whether outcomes are waiting because a client's stream is back pressured. */
    public boolean isBackPressured()
    {
        return backPressured;
    }

    /**
     * Returns the histogram of latencies from an append's arrival to its DURABLE outcome. The caller that publishes the histogram
     * resets it.
     */
    public TimeBuckets outcomeTimes()
    {
        return outcomeTimes;
    }

    public long appendCount()
    {
        return appendCount;
    }

    public long durableCount()
    {
        return durableCount;
    }

    public long unknownCount()
    {
        return unknownCount;
    }

    public PendingAppends pending()
    {
        return pending;
    }

    public EarlyAckSender earlyAcks()
    {
        return earlyAcks;
    }

    /** Registers the client that awaits the outcome of the frame just written. */
    void register(final Append append)
    {
        pending.assign(pending.lastPosition(), append.session, append.clientSequence, append.arrivalNs, append.length);
        earlyAcks.onAwaited(pending.lastPosition());
        appendCount++;
        append.session.onAppendAccepted(log.marketId());
    }

    /** Registers the first {@code count} appends of a run, whose frames were just written, and removes them from the run. */
    void register(final AppendRun run, final int count, final long arrivalNs)
    {
        final ClientSession session = run.first.session;
        final long firstPosition = pending.lastPosition() - count + 1;
        final long firstSequence = run.first.clientSequence;
        pending.assign(firstPosition, session, firstSequence, arrivalNs, run.removeFirst(count));
        earlyAcks.onAwaited(firstPosition);
        appendCount += count;
        session.addInFlight(run.marketId, count);
    }

    /**
     * Handles the retry of an append that is already in the log. If the frame is committed, the outcome is sent immediately; in a
     * live market, committed means fsynced at W replicas of the current sessions (rule R15). Otherwise the retry waits for the
     * commit of the first attempt. If several sessions of the client wait for the same frame, the newest one receives the
     * outcome.
     *
     * @return false if the append must be delivered again.
     */
    boolean onRetry(
        final ClientSession session,
        final long clientSequence,
        final long txid,
        final long epoch,
        final long nowNs)
    {
        if (txid <= log.committedTxid())
        {
            return !session.stream.isConnected() ||
                sessions.publisher().durableRetry(session, w, log.marketId(), clientSequence, txid, epoch, nowNs);
        }

        final long position = pending.positionOf(txid);
        if (0 == position)
        {
            return false;
        }

        final ClientSession first = pending.session(position);
        if (null != first && session.id < first.id)
        {
            // The append of an earlier incarnation has arrived after the same append of a later one.
            sendUnknown(session, RefusalCode.CLIENT_REPLACED, clientSequence, nowNs);

            return true;
        }

        if (first == session)
        {
            first.onAppendCompleted(log.marketId());
        }
        else
        {
            abandon(position, RefusalCode.CLIENT_REPLACED, nowNs);
        }

        session.onAppendAccepted(log.marketId());
        pending.reassign(position, session);
        earlyAcks.onAwaited(position);

        return true;
    }

    /** Resets the commit state when this node becomes the owner again, because other owners may have changed the log. */
    public void restart()
    {
        committedPosition = 0;
        log.restart();
    }

    /** Sets the W that outcomes report in the new term. */
    public void begin(final int termW)
    {
        w = termW;
    }

    public void advance(final long position, final long nowNs)
    {
        if (position > committedPosition)
        {
            committedPosition = position;
            sendOutcomes(nowNs);
            if (!backPressured && !pending.isEmpty() && pending.firstPosition() != position + 1)
            {
                throw new IllegalStateException("position " + position + " is committed and its outcome sent, but the first " +
                    "pending position is " + pending.firstPosition());
            }
        }
    }

    /** Sends the outcomes of committed entries until a client's stream is back pressured. Returns the amount of work done. */
    public int sendOutcomes(final long nowNs)
    {
        int count = 0;
        backPressured = false;
        while (!pending.isEmpty() && pending.firstPosition() <= committedPosition)
        {
            if (!sendFirst(nowNs))
            {
                backPressured = true;
                market.activate();

                return count;
            }

            count++;
        }

        return count;
    }

    /**
     * Sends the outcome of the first pending entry, or of a range of frames if the client supports ranges, and removes the
     * entries. Returns false under back pressure.
     */
    private boolean sendFirst(final long nowNs)
    {
        final long position = pending.firstPosition();
        final ClientSession session = pending.session(position);
        final int count = null != session && session.acceptsRanges ?
            pending.rangeLength(Math.min(committedPosition, position + ClientPublisher.RANGE_LENGTH_MAX - 1)) : 1;
        assert position + count - 1 <= committedPosition :
            "position " + (position + count - 1) + " is being acknowledged, but the committed position is " + committedPosition;
        if (null != session)
        {
            if (!session.isClosed() && !sendDurable(session, position, count, nowNs) &&
                session.stream.isConnected() && !sessions.disconnectIfStuck(session, nowNs))
            {
                return false;
            }

            session.isStuck = false;
            session.addInFlight(log.marketId(), -count);
        }

        log.commit(pending.txid(position + count - 1));
        pending.removeFirst(count);

        return true;
    }

    private boolean sendDurable(final ClientSession session, final long position, final int count, final long nowNs)
    {
        if (!sessions.publisher().durable(session, w, log.marketId(), pending, position, count, nowNs))
        {
            return false;
        }

        durableCount += count;
        outcomeTimes.record(nowNs - pending.ownerTimeNs(position), count);

        return true;
    }

    /**
     * Removes the pending entries after a position, at which the local journal ends. The standby may or may not have them, so
     * their outcome is UNKNOWN.
     */
    public void truncateAfter(final long position, final long nowNs)
    {
        while (!pending.isEmpty() && pending.lastPosition() > position)
        {
            final long last = pending.lastPosition();
            abandon(last, RefusalCode.JOURNAL_UNAVAILABLE, nowNs);
            pending.removeLast();
        }

        committedPosition = Math.min(committedPosition, position);
    }

    /** Ends all pending appends with UNKNOWN, because this node has lost ownership. */
    public void abandonAll(final long nowNs)
    {
        while (!pending.isEmpty())
        {
            abandon(pending.firstPosition(), RefusalCode.NOT_OWNER, nowNs);
            pending.removeFirst();
        }
    }

    private void abandon(final long position, final RefusalCode code, final long nowNs)
    {
        final ClientSession session = pending.session(position);
        if (null != session)
        {
            session.onAppendCompleted(log.marketId());
            sendUnknown(session, code, pending.clientSequence(position), nowNs);
        }
    }

    private void sendUnknown(
        final ClientSession session, final RefusalCode code, final long clientSequence, final long nowNs)
    {
        unknownCount++;
        sessions.sendNotDurable(session, OutcomeKind.UNKNOWN, code, log.marketId(), clientSequence, nowNs);
    }

    /** See {@link io.belay.journal.HeapLayout}. */
    public void listHotObjects(final Consumer<Object> list)
    {
        list.accept(this);
        list.accept(earlyAcks);
        pending.listHotObjects(list);
    }
}
