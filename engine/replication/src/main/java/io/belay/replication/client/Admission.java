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
    private final AppendAnswers answers;
    private final CeilingWait ceiling;
    private final ClientSessions sessions;
    private final Crc32c payloadCrc;
    private final BooleanSupplier hasRoom;
    private final WaitingAppends held = new WaitingAppends();
    private boolean isHeld;
    private long holdEndNs;

    /**
     * @param hasRoom whether the local journal has free space for more frames, beyond those already in flight to it.
     */
    Admission(
        final ServedMarket market,
        final MarketLog log,
        final ClientIncarnations incarnations,
        final AppendAnswers answers,
        final CeilingWait ceiling,
        final ClientSessions sessions,
        final Crc32c payloadCrc,
        final BooleanSupplier hasRoom)
    {
        this.market = market;
        this.log = log;
        this.incarnations = incarnations;
        this.answers = answers;
        this.ceiling = ceiling;
        this.sessions = sessions;
        this.payloadCrc = payloadCrc;
        this.hasRoom = hasRoom;
    }

    /** Pauses appends for a planned change. They are queued until {@link #release} is called or the deadline passes. */
    public void hold(final long untilNs)
    {
        isHeld = true;
        holdEndNs = untilNs;
    }

    public void release()
    {
        isHeld = false;
    }

    /** Returns whether appends are paused, without checking whether the deadline has passed. */
    public boolean isHeld()
    {
        return isHeld;
    }

    public boolean isHeld(final long nowNs)
    {
        isHeld = isHeld && nowNs - holdEndNs < 0;

        return isHeld;
    }

    /** Returns whether no append is queued. */
    public boolean isIdle()
    {
        return held.isEmpty();
    }

    /**
     * Writes an append's frame, or queues the append if the market is paused.
     *
     * @return null if the append was accepted; otherwise the reason for refusing it, or {@link RefusalCode#NULL_VAL} if the
     *         caller must try again later.
     */
    RefusalCode append(final Append append, final long nowNs)
    {
        if (!append.session.isInTurn(log.marketId(), append.refusalsSeen))
        {
            return whyNotInTurn(append);
        }

        final boolean isWaiting = (isHeld && isHeld(nowNs)) || !held.isEmpty();
        final RefusalCode code = isWaiting ? null : number(append, nowNs);
        if (!isWaiting && (RefusalCode.NULL_VAL != code || !ceiling.isAsked(nowNs)))
        {
            return code;
        }

        if (!held.add(append))
        {
            return RefusalCode.WINDOW_FULL;
        }

        append.session.took(log.marketId());
        market.unsettle();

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
        final boolean isOpen = OwnerState.LIVE == market.state() && !isHeld(nowNs) && isIdle() && hasRoom.getAsBoolean();
        if (!isOpen || !session.isInTurn(run.marketId, first.refusalsSeen) || !areAllNew(first) ||
            null != incarnations.admit(session, first.incarnation, null, nowNs))
        {
            return false;
        }

        final long window = Math.min(config.clientWindowMax() - session.inFlight(run.marketId), answers.pending().room());
        final int count = run.countFitting(window, config.frameLengthMax(), log.batchLengthMax());
        if (count < 2 || !log.batch(run, count))
        {
            return false;
        }
        answers.await(run, count, nowNs);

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
        while (null != (first = held.first()) && !isHeld(nowNs))
        {
            final ClientSession session = first.session;
            final boolean isInTurn = session.isInTurn(log.marketId(), first.refusalsSeen);
            final RefusalCode code =
                session.isClosed() ? null : !isInTurn ? whyNotInTurn(first) : number(first, nowNs);
            if (RefusalCode.NULL_VAL == code)
            {
                return count;
            }

            held.removeFirst();
            session.answered(log.marketId());
            count++;
            if (null != code)
            {
                sessions.answer(
                    session, OutcomeKind.REFUSED, code, log.marketId(), first.clientSequence, nowNs);
            }
        }

        return count;
    }

    private RefusalCode number(final Append append, final long nowNs)
    {
        if (OwnerState.LIVE != market.state())
        {
            return whyNotLive();
        }

        final ClientSession session = append.session;
        final ClientWindows clients = log.history().clients();
        final Remembered before = clients.find(session.clientId, append.clientSequence);
        final RefusalCode refusal = incarnations.admit(session, append.incarnation, whyNotNext(append, before), nowNs);
        if (null != refusal)
        {
            if (RefusalCode.SEQUENCE_USED == refusal)
            {
                session.usedByAnother(append.clientSequence);
            }

            return refusal;
        }

        // A new client enters the deduplication table with its ClientSession entry, which may just have been written.
        final Remembered remembered =
            Remembered.FORGOTTEN == before ? clients.find(session.clientId, append.clientSequence) : before;
        if (Remembered.NEW != remembered)
        {
            return notNew(remembered, append, nowNs);
        }

        if (!hasRoom.getAsBoolean())
        {
            // Refuse before writing: once the frame has a txid, its outcome could only be UNKNOWN.
            return RefusalCode.JOURNAL_UNAVAILABLE;
        }

        return answers.isFull() ? RefusalCode.WINDOW_FULL : write(append, nowNs);
    }

    private RefusalCode write(final Append append, final long nowNs)
    {
        return switch (log.frame(
            append.session.clientId, append.clientSequence, append.buffer, append.offset, append.length))
        {
            case CLOCK_CEILING -> ceiling.await(nowNs);
            case NO_ROOM -> RefusalCode.NULL_VAL;
            case WRITTEN ->
            {
                answers.await(append);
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
    private RefusalCode whyNotNext(final Append append, final Remembered remembered)
    {
        final ClientSession session = append.session;
        final boolean isLate = Remembered.NEW == remembered && ClientSession.ANY_ORDER != append.refusalsSeen &&
            append.clientSequence < log.history().clients().lastSequence(session.clientId);
        final boolean isOfAnother = session.isUsedByAnother(append.clientSequence) || (Remembered.KNOWN == remembered &&
            Attempt.OWN_AGAIN == append.attempt && !incarnations.isFoundOf(session, append.incarnation));
        if (Attempt.FIRST != append.attempt && !isOfAnother)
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
    private RefusalCode notNew(final Remembered remembered, final Append append, final long nowNs)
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

        return answers.repeat(append.session, append.clientSequence, clients.foundTxid(), clients.foundEpoch(), nowNs) ?
            null : RefusalCode.NULL_VAL;
    }

    /**
     * Returns the refusal code for an append that was sent before its client learnt of an earlier refusal. If the market is not
     * live, that reason takes precedence.
     */
    private RefusalCode whyNotInTurn(final Append append)
    {
        if (Attempt.FIRST == append.attempt &&
            isKnown(log.history().clients().find(append.session.clientId, append.clientSequence)))
        {
            append.session.usedByAnother(append.clientSequence); // A retry could not detect this conflict, so record it now.
        }

        return OwnerState.LIVE == market.state() ? RefusalCode.OUT_OF_TURN : whyNotLive();
    }

    /**
     * Returns the refusal code for a client whose window is full. If the window cannot drain because the market is not live, that
     * reason takes precedence.
     */
    RefusalCode whyFull(final long nowNs)
    {
        return OwnerState.LIVE == market.state() || isHeld(nowNs) ? RefusalCode.WINDOW_FULL : whyNotLive();
    }

    private RefusalCode whyNotLive()
    {
        if (!market.isOwner())
        {
            return RefusalCode.NOT_OWNER;
        }

        return market.isOwnRefusing() || !hasRoom.getAsBoolean() ?
            RefusalCode.JOURNAL_UNAVAILABLE : RefusalCode.NO_QUORUM;
    }

    /** See {@link io.belay.journal.HeapLayout}. */
    void listHotObjects(final Consumer<Object> list)
    {
        list.accept(this);
        list.accept(market);
        list.accept(incarnations);
        list.accept(held);
        answers.listHotObjects(list);
        log.listHotObjects(list);
    }
}
