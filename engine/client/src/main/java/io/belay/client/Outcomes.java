package io.belay.client;

import io.belay.sbe.client.HeldDecoder;
import io.belay.sbe.client.OutcomeDecoder;
import org.agrona.ErrorHandler;

/**
 * Hands over exactly one outcome for each append that was sent: the node's, or UNKNOWN when that does not come in time. Who has
 * asked for it hears before, once, that an append is held.
 */
final class Outcomes
{
    private final OutcomeHandler handler;
    private final HeldHandler heldHandler;
    private final Outcome outcome = new Outcome();
    private final Held held = new Held();

    private final Retries retries;
    private final Resends resends;
    private final InFlight inFlight;

    private int delivered;
    private long awaitedSequence;
    private Outcome awaited;
    /** The call that awaits an append may send it again, and its caller knows of one only. */
    private long heldAwaitedSequence;
    private long lateCount;
    private Throwable failure;

    /**
     * @param context  with the handlers of the caller.
     * @param inFlight what awaits its outcome.
     * @param resends  that takes what the caller need not hear of; null when it hears of all.
     * @param retries  that the caller has sent again itself.
     */
    Outcomes(final BelayClient.Context context, final InFlight inFlight, final Resends resends, final Retries retries)
    {
        handler = context.outcomeHandler;
        heldHandler = context.heldHandler;
        this.inFlight = inFlight;
        this.resends = resends;
        this.retries = retries;
    }

    Retries retries()
    {
        return retries;
    }

    /**
     * Takes what a node says; false when it never was asked that.
     *
     * @param index    of the outcome in its range; 0 for a single one.
     * @param isRemote whether its times are of another machine's clock.
     */
    boolean onOutcome(final OutcomeDecoder decoder, final int index, final boolean isRemote, final long nowNs)
    {
        final long sequence = decoder.clientSequence() + index;
        final Retries.Attempt retry = 0 == retries.count() ? null : retries.get(sequence);
        if (null != retry)
        {
            return onRetried(retry, decoder, index, isRemote, nowNs);
        }

        if (!inFlight.contains(sequence))
        {
            lateCount += inFlight.wasAdded(sequence) ? 1 : 0;
            return inFlight.wasAdded(sequence);
        }
        if (inFlight.market(sequence).id() != decoder.marketId())
        {
            return false;
        }

        if (null == resends || !resends.take(
            sequence, OutcomeKind.of(decoder.kindRaw()), RefusalCode.of(decoder.codeRaw()), nowNs))
        {
            take(decoder, index, inFlight.market(sequence), inFlight.appendTimeNs(sequence), isRemote, nowNs);
            if (outcome.isRefused() && inFlight.isInDoubt(sequence))
            {
                outcome.doubt(); // This attempt was refused, but the caller knows of one append only.
            }

            deliver(sequence);
        }

        return true;
    }

    /** Takes a node's word that both machines hold an append; false when it never was asked that. */
    boolean onHeld(final HeldDecoder decoder, final long nowNs)
    {
        final long sequence = decoder.clientSequence();
        final Retries.Attempt retry = 0 == retries.count() ? null : retries.get(sequence);
        if (null == retry && !inFlight.contains(sequence))
        {
            return inFlight.wasAdded(sequence);
        }

        final Market market = null == retry ? inFlight.market(sequence) : retry.market();
        if (null == heldHandler || market.id() != decoder.marketId())
        {
            return false;
        }

        if (null == retry ? inFlight.hold(sequence) : retry.hold())
        {
            tell(held.of(market, sequence, decoder.epoch(), decoder.txid(),
                null == retry ? inFlight.appendTimeNs(sequence) : retry.timeNs(), nowNs, /* early= */ true));
        }

        return true;
    }

    private void tell(final Held word)
    {
        if (word.clientSequence() == heldAwaitedSequence)
        {
            return;
        }

        heldAwaitedSequence = word.clientSequence() == awaitedSequence ? awaitedSequence : heldAwaitedSequence;
        delivered++;
        try
        {
            heldHandler.onHeld(word);
        }
        catch (final RuntimeException | Error ex)
        {
            failure = ex;
        }
    }

    private boolean onRetried(
        final Retries.Attempt retry, final OutcomeDecoder decoder, final int index, final boolean isRemote, final long nowNs)
    {
        if (retry.market().id() != decoder.marketId())
        {
            return false;
        }

        if (retry.take(OutcomeKind.of(decoder.kindRaw()), RefusalCode.of(decoder.codeRaw()), nowNs))
        {
            return true;
        }

        take(decoder, index, retry.market(), retry.timeNs(), isRemote, nowNs);
        if (outcome.isRefused() && RefusalCode.SEQUENCE_USED == outcome.code())
        {
            outcome.doubt(); // Of two numbers that this process may have had, the node knows one.
        }
        else if (outcome.isDurable() && outcome.ownerTimeNs() - retry.timeNs() < 0)
        {
            outcome.repeated(true); // The owner had the first attempt by then, and answers that one late.
        }

        deliver(outcome.clientSequence());

        return true;
    }

    private void take(
        final OutcomeDecoder decoder,
        final int index,
        final Market market,
        final long appendTimeNs,
        final boolean isRemote,
        final long nowNs)
    {
        outcome
            .begin(
                market,
                decoder.clientSequence() + index,
                OutcomeKind.of(decoder.kindRaw()),
                RefusalCode.of(decoder.codeRaw()),
                appendTimeNs,
                nowNs)
            .repeated(1 == decoder.repeatedRaw())
            .numbers(decoder.w(), decoder.epoch(), decoder.txid() + index, decoder.hlc() + index)
            .times(
                decoder.ownerTimeNs(),
                decoder.walTimeNs(),
                decoder.journalTimeNs(),
                decoder.standbyTimeNs(),
                decoder.outcomeTimeNs());
        if (isRemote)
        {
            outcome.translateTimes();
        }
    }

    /**
     * Appends expire in the order in which they were made.
     *
     * @param nowNs     by the clock that stamped them.
     * @param timeoutNs after which one without an outcome is UNKNOWN; 0 for all of them.
     */
    void expire(final long nowNs, final long timeoutNs)
    {
        for (long retried; null == failure && 0 != (retried = retries.expired(nowNs, timeoutNs));)
        {
            giveUpRetried(retried, nowNs);
        }

        while (inFlight.count() > 0 && null == failure)
        {
            final long sequence = inFlight.oldest();
            if (nowNs - inFlight.appendTimeNs(sequence) < timeoutNs)
            {
                return;
            }
            giveUp(sequence, nowNs);
        }
    }

    /** Nobody will say more of what a node was sent that is gone. */
    void giveUp(final Session session, final long nowNs)
    {
        for (long sequence = inFlight.oldest(); sequence < inFlight.nextSequence() && null == failure; sequence++)
        {
            if (inFlight.contains(sequence) && inFlight.market(sequence).whereabouts().isAt(session) &&
                (null == resends || !resends.take(sequence, OutcomeKind.UNKNOWN, RefusalCode.NONE, nowNs)))
            {
                giveUp(sequence, nowNs);
            }
        }
        for (long retried; null == failure && 0 != (retried = retries.lostWith(session, nowNs));)
        {
            giveUpRetried(retried, nowNs);
        }
    }

    private void giveUp(final long sequence, final long nowNs)
    {
        final RefusalCode refusal = inFlight.refusal(sequence);
        outcome.begin(
            inFlight.market(sequence),
            sequence,
            RefusalCode.NONE == refusal ? OutcomeKind.UNKNOWN : OutcomeKind.REFUSED,
            refusal,
            inFlight.appendTimeNs(sequence),
            nowNs);
        deliver(sequence);
    }

    private void giveUpRetried(final long sequence, final long nowNs)
    {
        final Retries.Attempt retry = retries.get(sequence);
        outcome.begin(retry.market(), sequence, OutcomeKind.UNKNOWN, RefusalCode.NONE, retry.timeNs(), nowNs);
        deliver(sequence);
    }

    /** Nobody will say more of the append awaited, unless it is sent again by itself. */
    void giveUpAwaited(final long nowNs)
    {
        if (null == resends)
        {
            cancelAwaited(nowNs);
        }
    }

    /** Ends the awaited append now, as its timeout would. */
    void cancelAwaited(final long nowNs)
    {
        if (null == retries.get(awaitedSequence))
        {
            giveUp(awaitedSequence, nowNs);
        }
        else
        {
            giveUpRetried(awaitedSequence, nowNs);
        }
    }

    /** Ends all as UNKNOWN; a handler that throws does not keep the others from it. */
    void expireAll(final long nowNs, final ErrorHandler errorHandler)
    {
        do
        {
            expire(nowNs, 0);
            if (null != failure)
            {
                errorHandler.onError(failure);
                failure = null;
            }
        }
        while (inFlight.count() + retries.count() > 0);
    }

    /** From now on the outcome of this append is kept for {@link #awaited}, and no handler is called for it. */
    void await(final long sequence)
    {
        awaitedSequence = sequence;
        awaited = null;
    }

    /** The outcome awaited, or null while there is none. */
    Outcome awaited()
    {
        return awaited;
    }

    /** Whether a handler threw: then nothing more is handed over until that has reached the caller. */
    boolean hasFailed()
    {
        return null != failure;
    }

    void throwFailure()
    {
        final Throwable thrown = failure;
        failure = null;
        if (thrown instanceof RuntimeException exception)
        {
            throw exception;
        }
        if (thrown instanceof Error error)
        {
            throw error;
        }
    }

    /** How many were handed over since this was last asked. */
    int takeDelivered()
    {
        final int count = delivered;
        delivered = 0;

        return count;
    }

    long lateCount()
    {
        return lateCount;
    }

    /**
     * The place is free before the handler is called, so that it can append the next one. Hence an outcome is handed
     * over once, also when the handler throws.
     */
    private void deliver(final long sequence)
    {
        final Retries.Attempt retry = retries.remove(sequence);
        final boolean isHeldUntold =
            null != heldHandler && outcome.isDurable() && (null == retry ? inFlight.hold(sequence) : retry.hold());
        if (null == retry)
        {
            inFlight.market(sequence).backlog().ended(
                sequence, inFlight.isDue(sequence), outcome.isDurable());
            inFlight.remove(sequence);
        }
        if (isHeldUntold)
        {
            tell(held.of(outcome.market(), sequence, outcome.epoch(), outcome.txid(),
                outcome.appendTimeNs(), outcome.receiveTimeNs(), /* early= */ false));
        }

        delivered++;
        if (sequence == awaitedSequence && null == failure) // Else the call that awaits it ends with that failure.
        {
            awaited = outcome.copy();
            return;
        }

        try
        {
            handler.onOutcome(outcome);
        }
        catch (final RuntimeException | Error ex)
        {
            failure = null == failure ? ex : failure;
        }
    }
}
