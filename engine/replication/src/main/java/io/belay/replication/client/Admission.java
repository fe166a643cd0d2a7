package io.belay.replication.client;

import io.belay.journal.ClientWindows;
import io.belay.journal.Remembered;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.OwnerConfig;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.OutcomeKind;
import io.belay.sbe.client.RefusalCode;
import io.belay.wire.Crc32c;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Admits the appends of one market to its log. Each append is written at most once, however often it is retried. The appends of a
 * client that requires ordering are written in order or refused.
 */
public final class Admission
{
    private final ServedMarket market;
    private final MarketLog log;
    private final ClientIncarnations incarnations;
    private final OutcomeSender outcomes;
    private final CeilingWait ceiling;
    private final ClientSessions sessions;
    private final Crc32c payloadCrc;
    private final BooleanSupplier hasFreeSpace;
    private final PausedAppends queued = new PausedAppends();
    private boolean isPaused;
    private boolean isBelowMinimumW;
    private boolean isClosed;
    private long pauseDeadlineNs;

    /**
     * @param hasFreeSpace whether the local journal has free space for more frames, beyond those already in flight to it.
     */
    Admission(
        final ServedMarket market,
        final MarketLog log,
        final ClientIncarnations incarnations,
        final OutcomeSender outcomes,
        final CeilingWait ceiling,
        final ClientSessions sessions,
        final Crc32c payloadCrc,
        final BooleanSupplier hasFreeSpace)
    {
        this.market = market;
        this.log = log;
        this.incarnations = incarnations;
        this.outcomes = outcomes;
        this.ceiling = ceiling;
        this.sessions = sessions;
        this.payloadCrc = payloadCrc;
        this.hasFreeSpace = hasFreeSpace;
    }

    /** Pauses appends for a planned change. They are queued until {@link #resume} is called or the deadline passes. */
    public void pause(final long untilNs)
    {
        isPaused = true;
        pauseDeadlineNs = untilNs;
    }

    public void resume()
    {
        isPaused = false;
    }

    /** Returns whether appends are paused, without checking whether the deadline has passed. */
    public boolean isPaused()
    {
        return isPaused;
    }

    public boolean isPaused(final long nowNs)
    {
        isPaused = isPaused && nowNs - pauseDeadlineNs < 0;

        return isPaused;
    }

    /** Sets whether the current term has too few replicas to commit anything. Appends and retries are then refused. */
    public void setBelowMinimumW(final boolean isBelow)
    {
        isBelowMinimumW = isBelow;
    }

    /** Refuses new appends for good. */
    public void close()
    {
        isClosed = true;
    }

    public boolean isClosed()
    {
        return isClosed;
    }

    private boolean isLive()
    {
        return OwnerState.LIVE == market.state() && !isBelowMinimumW;
    }

    /** Returns whether no append is queued. */
    public boolean isIdle()
    {
        return queued.isEmpty();
    }

    /**
     * Writes an append's frame, or queues the append if the market is paused.
     *
     * @return null if the append was accepted; otherwise the reason for refusing it, or {@link RefusalCode#NULL_VAL} if the
     *         caller must try again later.
     */
    RefusalCode append(final Append append, final long nowNs)
    {
        if (!append.session.isInOrder(log.marketId(), append.refusalsSeen))
        {
            return outOfOrderCode(append);
        }

        final boolean isWaiting = (isPaused && isPaused(nowNs)) || !queued.isEmpty();
        final RefusalCode code = isWaiting ? null : admit(append, nowNs);
        if (!isWaiting && (RefusalCode.NULL_VAL != code || !ceiling.wasRequestedAt(nowNs)))
        {
            return code;
        }

        if (!queued.add(append))
        {
            return RefusalCode.WINDOW_FULL;
        }

        append.session.onAppendAccepted(log.marketId());
        market.activate();

        return null;
    }

    /**
     * Writes the first appends of a run as one batch, and removes them from the run. Returns false, having written none, unless
     * {@link #append} would write at least two of them immediately.
     */
    boolean appendBatch(final AppendRun run, final OwnerConfig config, final long nowNs)
    {
        final Append first = run.first;
        final ClientSession session = first.session;
        final boolean isOpen = isLive() && !isPaused(nowNs) && isIdle() && hasFreeSpace.getAsBoolean();
        if (!isOpen || isClosed || !session.isInOrder(run.marketId, first.refusalsSeen) || !areAllNew(first) ||
            null != incarnations.admit(session, first.incarnation, null, nowNs))
        {
            return false;
        }

        final long window =
            Math.min(config.clientWindowMax() - session.inFlight(run.marketId), outcomes.pending().remainingCapacity());
        final int count = run.countFitting(window, config.frameLengthMax(), log.batchLengthMax());
        if (count < 2 || !log.batch(run, count))
        {
            return false;
        }
        outcomes.register(run, count, nowNs);

        return true;
    }

    /**
     * Returns whether the sequence of an append and all higher sequences are unused. An unused sequence below a used one does not
     * qualify.
     */
    private boolean areAllNew(final Append first)
    {
        final ClientWindows windows = log.history().clients();
        final long clientId = first.session.clientId;

        return first.clientSequence > windows.lastSequence(clientId) &&
            Remembered.NEW == windows.find(clientId, first.clientSequence);
    }

    /** Writes or refuses the queued appends once the pause has ended. Returns the number of appends processed. */
    public int step(final long nowNs)
    {
        int count = 0;
        Append first;
        while (null != (first = queued.first()) && !isPaused(nowNs))
        {
            final ClientSession session = first.session;
            final boolean isInOrder = session.isInOrder(log.marketId(), first.refusalsSeen);
            final RefusalCode code =
                session.isClosed() ? null : !isInOrder ? outOfOrderCode(first) : admit(first, nowNs);
            if (RefusalCode.NULL_VAL == code)
            {
                return count;
            }

            queued.removeFirst();
            session.onAppendCompleted(log.marketId());
            count++;
            if (null != code)
            {
                sessions.sendNotDurable(
                    session, OutcomeKind.REFUSED, code, log.marketId(), first.clientSequence, nowNs);
            }
        }

        return count;
    }

    private RefusalCode admit(final Append append, final long nowNs)
    {
        if (!isLive())
        {
            return notLiveCode();
        }

        final ClientSession session = append.session;
        final ClientWindows clients = log.history().clients();
        final Remembered before = clients.find(session.clientId, append.clientSequence);
        final RefusalCode refusal = incarnations.admit(session, append.incarnation, checkSequence(append, before), nowNs);
        if (null != refusal)
        {
            if (RefusalCode.SEQUENCE_USED == refusal)
            {
                session.markUsedByAnother(append.clientSequence, sessions.windowMax());
            }

            return refusal;
        }

        // A new client enters the deduplication table with its ClientSession entry, which may just have been written.
        final Remembered remembered =
            Remembered.FORGOTTEN == before ? clients.find(session.clientId, append.clientSequence) : before;
        if (Remembered.NEW != remembered)
        {
            return handleDuplicate(remembered, append, nowNs);
        }

        if (isClosed) // Only after deduplication, because the retry of a stored append must not be refused.
        {
            return session.closedMarketCode();
        }

        if (!hasFreeSpace.getAsBoolean())
        {
            // Refuse before writing: once the frame has a txid, its outcome could only be UNKNOWN.
            return RefusalCode.JOURNAL_UNAVAILABLE;
        }

        return outcomes.isFull() ? RefusalCode.WINDOW_FULL : write(append, nowNs);
    }

    private RefusalCode write(final Append append, final long nowNs)
    {
        return switch (log.frame(
            append.session.clientId, append.clientSequence, append.buffer, append.offset, append.length))
        {
            case CLOCK_CEILING -> ceiling.await(nowNs);
            case BACK_PRESSURED -> RefusalCode.NULL_VAL;
            case WRITTEN ->
            {
                outcomes.register(append);
                yield null;
            }
        };
    }

    /**
     * Returns why the sequence of an append is unacceptable, or null if it is acceptable.
     * <p>
     * A first attempt must have an unused sequence. If the deduplication table knows the sequence, an earlier incarnation of the
     * client has used it, and the append must not receive the outcome of that other frame. The same holds for a retry whose
     * sequence turns out to belong to another incarnation.
     * <p>
     * If the client requires ordering, an append is never written after one with a higher sequence. Such an append was delayed in
     * transit, and the client has abandoned it.
     */
    private RefusalCode checkSequence(final Append append, final Remembered remembered)
    {
        final ClientSession session = append.session;
        final boolean isLate = Remembered.NEW == remembered && ClientSession.ANY_ORDER != append.refusalsSeen &&
            append.clientSequence < log.history().clients().lastSequence(session.clientId);
        final boolean isFromOtherIncarnation = session.isUsedByAnother(append.clientSequence) ||
            (Remembered.KNOWN == remembered &&
            Attempt.SAME_PROCESS_RETRY == append.attempt && !incarnations.isFoundFrameFrom(session, append.incarnation));
        if (Attempt.FIRST != append.attempt && !isFromOtherIncarnation)
        {
            return isLate ? RefusalCode.OUT_OF_TURN : null;
        }

        return isLate || isKnown(remembered) ? RefusalCode.SEQUENCE_USED : null;
    }

    private static boolean isKnown(final Remembered remembered)
    {
        return Remembered.KNOWN == remembered || Remembered.TOO_OLD == remembered;
    }

    /** Handles an append that was, or may have been, written before. Such an append is never written again. */
    private RefusalCode handleDuplicate(final Remembered remembered, final Append append, final long nowNs)
    {
        if (Remembered.KNOWN != remembered)
        {
            return Remembered.TOO_OLD == remembered ? RefusalCode.TOO_OLD : RefusalCode.CLIENT_FORGOTTEN;
        }

        final ClientWindows clients = log.history().clients();
        if (clients.foundCrc() != payloadCrc.compute(append.buffer, append.offset, append.length))
        {
            return RefusalCode.OTHER_CONTENT;
        }

        return outcomes.onRetry(append.session, append.clientSequence, clients.foundTxid(), clients.foundEpoch(), nowNs) ?
            null : RefusalCode.NULL_VAL;
    }

    /**
     * Returns the refusal code for an append that was sent before its client learnt of an earlier refusal. If the market is not
     * live, that reason takes precedence.
     */
    private RefusalCode outOfOrderCode(final Append append)
    {
        if (Attempt.FIRST == append.attempt &&
            isKnown(log.history().clients().find(append.session.clientId, append.clientSequence)))
        {
            // A retry could not detect this conflict, so record it now.
            append.session.markUsedByAnother(append.clientSequence, sessions.windowMax());
        }

        if (isClosed && isLive() && Attempt.FIRST == append.attempt)
        {
            return append.session.closedMarketCode();
        }

        return isLive() ? RefusalCode.OUT_OF_TURN : notLiveCode();
    }

    /**
     * Returns the refusal code for a client whose window is full. If the window cannot drain because the market is not live, that
     * reason takes precedence.
     */
    RefusalCode windowFullCode(final long nowNs)
    {
        return isLive() || isPaused(nowNs) ? RefusalCode.WINDOW_FULL : notLiveCode();
    }

    private RefusalCode notLiveCode()
    {
        if (!market.isOwner())
        {
            return RefusalCode.NOT_OWNER;
        }

        return market.isLocalJournalRejecting() || !hasFreeSpace.getAsBoolean() ?
            RefusalCode.JOURNAL_UNAVAILABLE : RefusalCode.NO_QUORUM;
    }

    /** See {@link io.belay.journal.HeapLayout}. */
    void listHotObjects(final Consumer<Object> list)
    {
        list.accept(this);
        list.accept(market);
        list.accept(incarnations);
        list.accept(queued);
        outcomes.listHotObjects(list);
        log.listHotObjects(list);
    }
}
