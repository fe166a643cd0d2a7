package io.belay.client;

import io.belay.sbe.client.HeldDecoder;
import org.agrona.ErrorHandler;

/**
 * Delivers exactly one outcome for each append that was sent: the node's, or a locally generated one after a timeout or a lost
 * session. If the client has a {@link HeldHandler}, at most one early acknowledgement precedes the outcome.
 */
final class OutcomeDispatcher
{
    private final OutcomeHandler handler;
    private final HeldHandler heldHandler;
    private final Outcome outcome = new Outcome();
    private final Held held = new Held();

    private final ExplicitRetries explicitRetries;
    private final AutoResender autoResender;
    private final InFlight inFlight;

    private int delivered;
    private long awaitedSequence;
    /** A blocking append whose earlier attempt may have been stored, which the application does not know yet; or 0. */
    private long inDoubtSequence;
    private Outcome awaited;
    /** Suppresses duplicate early acknowledgements when a blocking append retries, since its caller made only one append. */
    private long earlyAckedAwaitedSequence;
    private long lateCount;
    private Throwable failure;

    /**
     * Creates a dispatcher.
     *
     * @param context  supplies the application's handlers.
     * @param inFlight the appends that await their outcome.
     * @param autoResender  intercepts the failures that it can resolve by resending; null without a resend buffer.
     * @param explicitRetries  the application's explicit retries that await their outcome.
     */
    OutcomeDispatcher(final BelayClient.Context context, final InFlight inFlight, final AutoResender autoResender,
        final ExplicitRetries explicitRetries)
    {
        handler = context.outcomeHandler;
        heldHandler = context.heldHandler;
        this.inFlight = inFlight;
        this.autoResender = autoResender;
        this.explicitRetries = explicitRetries;
    }

    ExplicitRetries explicitRetries()
    {
        return explicitRetries;
    }

    /**
     * Processes an outcome from a node. Returns false if it matches no append of this client.
     *
     * @param isRemote whether the outcome's times come from another machine's clock.
     */
    boolean onOutcome(final NodeOutcome received, final boolean isRemote, final long nowNs)
    {
        final long sequence = received.clientSequence;
        final ExplicitRetries.Attempt retry = 0 == explicitRetries.count() ? null : explicitRetries.get(sequence);
        if (null != retry)
        {
            return onRetried(retry, received, isRemote, nowNs);
        }

        if (!inFlight.contains(sequence))
        {
            lateCount += inFlight.wasAdded(sequence) ? 1 : 0;
            return inFlight.wasAdded(sequence);
        }
        if (inFlight.market(sequence).id() != received.marketId)
        {
            return false;
        }

        if (null == autoResender || !autoResender.scheduleResend(sequence, received.kind, received.code, nowNs))
        {
            setOutcome(received, inFlight.market(sequence), inFlight.appendTimeNs(sequence), isRemote, nowNs);
            if (outcome.isRefused() && inFlight.isInDoubt(sequence))
            {
                outcome.markUnknown(); // This resend was refused, but an earlier attempt at the same append may be stored.
            }

            deliver(sequence);
        }

        return true;
    }

    /** Processes an early acknowledgement from a node. Returns false if it matches no append of this client. */
    boolean onHeld(final HeldDecoder decoder, final long nowNs)
    {
        final long sequence = decoder.clientSequence();
        final ExplicitRetries.Attempt retry = 0 == explicitRetries.count() ? null : explicitRetries.get(sequence);
        if (null == retry && !inFlight.contains(sequence))
        {
            return inFlight.wasAdded(sequence);
        }

        final Market market = null == retry ? inFlight.market(sequence) : retry.market();
        if (null == heldHandler || market.id() != decoder.marketId())
        {
            return false;
        }

        if (null == retry ? inFlight.markEarlyAck(sequence) : retry.markEarlyAck())
        {
            deliverEarlyAck(held.set(market, sequence, decoder.epoch(), decoder.txid(),
                null == retry ? inFlight.appendTimeNs(sequence) : retry.timeNs(), nowNs, /* early= */ true));
        }

        return true;
    }

    private void deliverEarlyAck(final Held earlyAck)
    {
        if (earlyAck.clientSequence() == earlyAckedAwaitedSequence)
        {
            return;
        }

        earlyAckedAwaitedSequence = earlyAck.clientSequence() == awaitedSequence ? awaitedSequence : earlyAckedAwaitedSequence;
        delivered++;
        try
        {
            heldHandler.onHeld(earlyAck);
        }
        catch (final RuntimeException | Error ex)
        {
            failure = ex;
        }
    }

    private boolean onRetried(
        final ExplicitRetries.Attempt retry, final NodeOutcome received, final boolean isRemote, final long nowNs)
    {
        if (retry.market().id() != received.marketId)
        {
            return false;
        }

        if (retry.scheduleResend(received.kind, received.code, nowNs))
        {
            return true;
        }

        setOutcome(received, retry.market(), retry.timeNs(), isRemote, nowNs);
        if (outcome.isRefused() && RefusalCode.SEQUENCE_USED == outcome.code())
        {
            // The first attempt may be stored: this process may have had two incarnations, and the node knows only one.
            outcome.markUnknown();
        }
        else if (outcome.isDurable() && outcome.ownerTimeNs() - retry.timeNs() < 0)
        {
            // The owner received the append before the retry was sent, so this is the first attempt's late outcome.
            outcome.repeated(true);
        }

        deliver(outcome.clientSequence());

        return true;
    }

    private void setOutcome(
        final NodeOutcome received, final Market market, final long appendTimeNs, final boolean isRemote, final long nowNs)
    {
        received.copyTo(outcome, market, appendTimeNs, nowNs);
        if (isRemote)
        {
            outcome.translateTimes();
        }
    }

    /**
     * Completes the appends that have timed out, oldest first.
     *
     * @param nowNs     the current time, from the clock that stamped the appends.
     * @param timeoutNs the age at which an append without an outcome expires; 0 to expire all.
     */
    void expire(final long nowNs, final long timeoutNs)
    {
        for (long retried; null == failure && 0 != (retried = explicitRetries.expired(nowNs, timeoutNs));)
        {
            abandonRetry(retried, nowNs);
        }

        while (inFlight.count() > 0 && null == failure)
        {
            final long sequence = inFlight.oldest();
            if (nowNs - inFlight.appendTimeNs(sequence) < timeoutNs)
            {
                return;
            }
            abandon(sequence, nowNs);
        }
    }

    /** Completes the appends that were sent over a lost session, or schedules them for resending if there is a resend buffer. */
    void abandon(final Session session, final long nowNs)
    {
        for (long sequence = inFlight.oldest(); sequence < inFlight.nextSequence() && null == failure; sequence++)
        {
            if (inFlight.contains(sequence) && inFlight.market(sequence).ownerLocation().isAt(session) &&
                (null == autoResender || !autoResender.scheduleResend(sequence, OutcomeKind.UNKNOWN, RefusalCode.NONE, nowNs)))
            {
                abandon(sequence, nowNs);
            }
        }
        for (long retried; null == failure && 0 != (retried = explicitRetries.nextLostWith(session, nowNs));)
        {
            abandonRetry(retried, nowNs);
        }
    }

    private void abandon(final long sequence, final long nowNs)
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

    private void abandonRetry(final long sequence, final long nowNs)
    {
        final ExplicitRetries.Attempt retry = explicitRetries.get(sequence);
        outcome.begin(retry.market(), sequence, OutcomeKind.UNKNOWN, RefusalCode.NONE, retry.timeNs(), nowNs);
        deliver(sequence);
    }

    /** Abandons the awaited append after a change of owner, unless it is resent automatically. */
    void abandonAwaited(final long nowNs)
    {
        if (null == autoResender)
        {
            cancelAwaited(nowNs);
        }
    }

    /** Completes the awaited append immediately, as if it had timed out. */
    void cancelAwaited(final long nowNs)
    {
        if (null == explicitRetries.get(awaitedSequence))
        {
            abandon(awaitedSequence, nowNs);
        }
        else
        {
            abandonRetry(awaitedSequence, nowNs);
        }
    }

    /** Completes every append as if it had timed out. An exception from the handler is reported, and does not stop the others. */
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
        while (inFlight.count() + explicitRetries.count() > 0);
    }

    /** Diverts the outcome of this sequence to {@link #awaited} instead of the handler; 0 diverts nothing. */
    void await(final long sequence)
    {
        awaitedSequence = sequence;
        awaited = null;
    }

    /** Returns the awaited outcome, or null if it has not arrived. */
    Outcome awaited()
    {
        return awaited;
    }

    /** Keeps an outcome, or null, that the blocking call will return unless a retry has a better one. Diverts nothing. */
    void retain(final Outcome unreturned)
    {
        awaitedSequence = 0;
        awaited = unreturned;
        inDoubtSequence = null == unreturned ? inDoubtSequence : unreturned.clientSequence();
    }

    /** Notes that the blocking call returns this outcome, so its caller knows whether the append may have been stored. */
    Outcome onReturned(final Outcome returned)
    {
        inDoubtSequence = returned.clientSequence() == inDoubtSequence ? 0 : inDoubtSequence;

        return returned;
    }

    /** If a handler has thrown, the blocking call will not return, so the outcome that was kept for it goes to the handler. */
    void deliverAwaitedIfFailed()
    {
        if (null != failure && null != awaited)
        {
            final Outcome unreturned = awaited;
            await(0);
            callHandler(unreturned);
        }
    }

    /** Returns whether a handler has thrown. Delivery is suspended until the exception has been rethrown to the caller. */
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

    /** Returns the number of deliveries since the previous call. */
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
     * Delivers the current outcome. The append's slot is freed before the handler runs, so that the handler can append again, and
     * so that the outcome is not redelivered if the handler throws.
     */
    private void deliver(final long sequence)
    {
        final ExplicitRetries.Attempt retry = 0 == explicitRetries.count() ? null : explicitRetries.remove(sequence);
        final boolean isEarlyAckPending =
            null != heldHandler && outcome.isDurable() &&
            (null == retry ? inFlight.markEarlyAck(sequence) : retry.markEarlyAck());
        if (null == retry)
        {
            inFlight.market(sequence).resendGate().onCompleted(
                sequence, inFlight.isDue(sequence), outcome.isDurable());
            inFlight.remove(sequence);
        }
        if (outcome.isDurable())
        {
            outcome.market().ownerLocation().onDurable();
        }

        if (isEarlyAckPending)
        {
            deliverEarlyAck(held.set(outcome.market(), sequence, outcome.epoch(), outcome.txid(),
                outcome.appendTimeNs(), outcome.receiveTimeNs(), /* early= */ false));
        }

        delivered++;
        // After a failure the blocking call throws, so the outcome goes to the handler.
        if (sequence == awaitedSequence && null == failure)
        {
            awaited = outcome.copy();
            return;
        }

        callHandler(outcome);
    }

    private void callHandler(final Outcome completed)
    {
        if (completed.clientSequence() == inDoubtSequence)
        {
            inDoubtSequence = 0;
            if (completed.isRefused())
            {
                completed.markUnknown(); // Only the blocking call's retry was refused.
            }
        }

        try
        {
            handler.onOutcome(completed);
        }
        catch (final RuntimeException | Error ex)
        {
            failure = null == failure ? ex : failure;
        }
    }
}
