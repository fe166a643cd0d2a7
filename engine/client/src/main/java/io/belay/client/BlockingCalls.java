package io.belay.client;

import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.Supplier;

import io.belay.wake.WakeIdleStrategy;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

/**
 * Implements the blocking calls of a client. Each polls the client on the caller's thread until its result is available.
 */
final class BlockingCalls
{
    /**
     * Time after which all nodes are queried for a market's owner. Few nodes take this long, and the extra requests are cheap.
     */
    private static final long QUERY_ALL_AFTER_NS = 100_000_000;
    private static final long RETRY_NS_MIN = 100_000;
    private static final long RETRY_NS_MAX = 50_000_000;

    /** The maximum interval between polls during a retry back-off, so that the outcomes of other appends are still delivered. */
    private static final long POLL_INTERVAL_NS = 1_000_000;

    private final ClientCore clientCore;
    private final BelayClient.Context context;
    private final NanoClock clock;
    private final OutcomeDispatcher outcomeDispatcher;

    BlockingCalls(
        final ClientCore clientCore, final BelayClient.Context context, final NanoClock clock,
        final OutcomeDispatcher outcomeDispatcher)
    {
        this.clientCore = clientCore;
        this.context = context;
        this.clock = clock;
        this.outcomeDispatcher = outcomeDispatcher;
    }

    /** Requests a session from a node and waits for the response. */
    RefusalCode open(final Session session, final long timeoutNs)
    {
        await(timeoutNs, session, () ->
        {
            session.open(context);

            return null != session.openingCode();
        });

        return session.openingCode();
    }

    /** Sends a request, and polls until its response arrives. */
    PendingResponse call(final Session session, final LongPredicate request, final long timeoutNs)
    {
        clientCore.requireNotInHandler("a blocking call");
        requireOpen(session);
        clientCore.requireNotCancelled("nothing was sent");
        final OutstandingRequest asked = new OutstandingRequest(session, request);
        await(timeoutNs, session, asked::pollResponse);

        return session.pendingResponse();
    }

    /** A request that is sent as soon as the session is established and the stream accepts it. */
    private static final class OutstandingRequest
    {
        private final Session session;
        private final LongPredicate sending;
        private long correlationId;
        private boolean isSent;

        OutstandingRequest(final Session session, final LongPredicate sending)
        {
            this.session = session;
            this.sending = sending;
        }

        boolean pollResponse()
        {
            // After a restart of the node, the request that opens the new session must complete first.
            correlationId = 0 == correlationId && session.isGranted() ? session.pendingResponse().beginRequest() : correlationId;
            isSent = isSent || (0 != correlationId && session.trySend(() -> sending.test(correlationId)));

            return isSent && null != session.pendingResponse().code();
        }
    }

    /**
     * Waits until the owner of a market is known. One node is queried first, since it normally knows the owner. If that node is
     * unresponsive or disconnects, all nodes are queried.
     *
     * @throws BelayException if no reachable node owns the market.
     */
    void openMarket(final Market market)
    {
        clientCore.requireNotInHandler("a blocking call");
        clientCore.end().requireOpen();
        final OwnerLocation location = market.ownerLocation();
        if (null != location.session() && location.session().isOpen())
        {
            return; // If that node has lost the market, polling finds the new owner anyway.
        }

        final long startNs = clock.nanoTime();
        final OwnerLocator ownerLocator = clientCore.ownerLocator();
        final boolean isNew = null == ownerLocator.market(market.id());
        ownerLocator.add(market);
        location.resetError(startNs);
        try
        {
            final Session asked = clientCore.sessions().anyOpen();
            final OutstandingRequest request =
                new OutstandingRequest(asked, (correlationId) -> asked.openMarket(correlationId, market));
            await(context.connectTimeoutNs, null, () -> timeoutMessage(asked, context.connectTimeoutNs), () ->
                request.pollResponse() || null != location.session() ||
                    ((!asked.isOpen() || clock.nanoTime() - startNs >= QUERY_ALL_AFTER_NS) &&
                    findOwner(market, !asked.isOpen())));
            final PendingResponse pendingResponse = asked.pendingResponse();
            // A node that is not a replica of a new market may not have learned of it yet.
            if (null == location.session() &&
                (RefusalCode.NOT_OWNER == pendingResponse.code() || RefusalCode.UNKNOWN_MARKET == pendingResponse.code()) &&
                ((RefusalCode.NOT_OWNER == pendingResponse.code() &&
                clientCore.sessions().isReachable(pendingResponse.ownerName())) || findUnreportedOwner(market, startNs)))
            {
                await(context.connectTimeoutNs - (clock.nanoTime() - startNs), null, () -> findOwner(market, true));
            }
            else if (null == location.session())
            {
                requireOpened(asked.nodeName(), market.name(), pendingResponse.code(), location.ownerName(), context.isRemote);
            }
        }
        catch (final RuntimeException ex)
        {
            if (isNew)
            {
                ownerLocator.remove(market);
            }
            throw ex;
        }
    }

    /** Asks the other nodes after one has named no reachable owner, and returns whether they know one. */
    private boolean findUnreportedOwner(final Market market, final long startNs)
    {
        final OwnerLocation location = market.ownerLocation();
        await(Long.MAX_VALUE, null, () -> clock.nanoTime() - startNs >= context.connectTimeoutNs ||
            !clientCore.ownerLocator().mayFindOtherOwner(location, clock.nanoTime()) || findOwner(market, false));

        return null != location.session() || clientCore.sessions().isReachable(location.ownerName());
    }

    /** Starts owner discovery on all nodes unless it is already running, and returns whether the owner has been found. */
    private boolean findOwner(final Market market, final boolean shouldThrowOnError)
    {
        final OwnerLocation location = market.ownerLocation();
        if (null == clientCore.ownerLocator().market(market.id()))
        {
            location.throwIfError(); // The search has shown that the market does not exist.
        }

        if (null == location.session() && !location.isSearching())
        {
            clientCore.ownerLocator().onOwnerLost(market, clock.nanoTime());
        }

        if (shouldThrowOnError)
        {
            location.throwIfError();
        }

        return null != location.session();
    }

    private static void requireOpened(
        final String nodeName, final String name, final RefusalCode code, final String ownerName, final boolean isRemote)
    {
        switch (code)
        {
            case NONE ->
            {
            }
            case UNKNOWN_MARKET -> throw new BelayException(BelayException.Code.UNKNOWN_MARKET, "node '" + nodeName +
                "' has no market '" + name + "'; check belay.markets in the node's configuration, and " +
                "'belay market list' for a market that was created or deleted");
            case NOT_OWNER -> throw new BelayException(BelayException.Code.NOT_OWNER, "node '" + nodeName +
                "' does not own market '" + name + "'; " + (ownerName.isEmpty() ? "the owner is unknown" :
                OwnerLocator.unreachableOwnerMessage(name, ownerName, isRemote)));
            case CLIENT_REPLACED -> throw new BelayException(BelayException.Code.REPLACED, OwnerLocator.replacedMessage(name));
            case FORBIDDEN ->
                throw new BelayException(BelayException.Code.REFUSED, OwnerLocator.forbiddenMessage(nodeName, name));
            default -> throw new BelayException(BelayException.Code.REFUSED,
                "node '" + nodeName + "' refuses market '" + name + "': " + code);
        }
    }

    /** Polls until an outcome has been delivered or the timeout expires. Returns the number delivered. */
    int awaitOutcomes(final long timeoutNs)
    {
        clientCore.requireNotInHandler("await");
        final long startNs = clock.nanoTime();
        int count = clientCore.poll();
        long leftNs = timeoutNs;
        while (0 == count && leftNs > 0 && clientCore.end().isOpen() && !clientCore.isCancelled())
        {
            if (context.idleStrategy instanceof WakeIdleStrategy waiting)
            {
                waiting.idle(leftNs);
            }
            else
            {
                context.idleStrategy.idle();
            }

            count = clientCore.poll();
            leftNs = timeoutNs - (clock.nanoTime() - startNs);
        }

        if (count > 0)
        {
            context.idleStrategy.reset();
        }

        return count;
    }

    private void await(final long timeoutNs, final Session session, final BooleanSupplier condition)
    {
        await(timeoutNs, session, () -> timeoutMessage(session, timeoutNs), condition);
    }

    /** Polls until a condition holds. {@code session} is the session that must stay open, or null if any node may respond. */
    private void await(
        final long timeoutNs, final Session session, final Supplier<String> timeoutMessage, final BooleanSupplier condition)
    {
        final long startNs = clock.nanoTime();
        context.idleStrategy.reset();
        while (!condition.getAsBoolean())
        {
            final int count = clientCore.poll();
            if (condition.getAsBoolean())
            {
                return;
            }
            requireOpen(session);
            clientCore.requireNotCancelled("the node may still act on the request");
            if (clock.nanoTime() - startNs >= timeoutNs)
            {
                throw new BelayException(BelayException.Code.TIMEOUT, timeoutMessage.get());
            }
            context.idleStrategy.idle(count);
        }
    }

    /** Builds a timeout message. While connecting it names the whole connect timeout, since the remainder would be misleading. */
    private String timeoutMessage(final Session session, final long timeoutNs)
    {
        final String connectTimeout = " within the connect timeout of " + context.connectTimeoutNs / 1_000_000 + " ms";
        if (null == session)
        {
            return "no owner was found for the market" + connectTimeout + ". Check 'belay status'";
        }

        final String subject = "node '" + session.nodeName() + "' did not respond";

        return session.isGranted() ?
            subject + " within " + timeoutNs / 1_000_000 + " ms: it is down or busy, and may have executed the request. Check " +
            "'belay status' before you try again" :
            subject + connectTimeout + ": it is down or busy, and no command was sent. Check 'belay status', and try again";
    }

    private void requireOpen(final Session session)
    {
        clientCore.end().requireOpen();
        if (null != session)
        {
            session.end().requireOpen();
        }
    }

    /**
     * Appends, and tries again after transient failures until the outcome timeout expires. An append that may have been stored is
     * retried under its original sequence, which needs no resend buffer because the caller's bytes are still available.
     */
    Outcome append(final Market market, final DirectBuffer buffer, final int offset, final int length)
    {
        try
        {
            return outcomeDispatcher.onReturned(appendAndRetry(market, buffer, offset, length));
        }
        finally
        {
            outcomeDispatcher.await(0);
        }
    }

    private Outcome appendAndRetry(final Market market, final DirectBuffer buffer, final int offset, final int length)
    {
        clientCore.end().requireOpen();
        clientCore.requireNotCancelled("nothing was appended");
        final long startNs = clock.nanoTime();
        final long deadlineNs = startNs + context.outcomeTimeoutNs;
        long retryNs = RETRY_NS_MIN;
        Outcome last = null;
        Outcome unknown = null;
        if (market.ownerLocation().hasError())
        {
            // Clear the stale error: an owner may exist again, and the application may never call poll.
            market.ownerLocation().resetError(startNs);
        }

        do
        {
            final long sequence = null == unknown ? clientCore.append(market, buffer, offset, length) :
                clientCore.retry(market, unknown.clientSequence(), buffer, offset, length);
            if (Market.TRY_LATER == sequence)
            {
                context.idleStrategy.idle(clientCore.poll());
            }
            else
            {
                last = await(market, sequence);
                unknown = last.isUnknown() ? last : unknown;
                if (last.isDurable() || (last.isRefused() && !last.code().isTransient()) ||
                    (last.isUnknown() && RefusalCode.SEQUENCE_USED == last.code()))
                {
                    return last.isDurable() || null == unknown ? last : unknown;
                }

                outcomeDispatcher.retain(unknown);
                pause(Math.min(retryNs, deadlineNs - clock.nanoTime()));
                retryNs = Math.min(2 * retryNs, RETRY_NS_MAX);
            }
        }
        while (deadlineNs - clock.nanoTime() > 0 && (null == last || canRetry(market)) && !clientCore.isCancelled());

        if (null != last)
        {
            return null != unknown ? unknown : last;
        }

        clientCore.requireNotCancelled("nothing was appended");
        clientCore.ownerLocator().requireOwner(market, clock.nanoTime());

        return new Outcome().begin(
            market,
            0,
            OutcomeKind.REFUSED,
            // The market was never live, or the window stayed full.
            0 == market.incarnation() ? RefusalCode.NO_QUORUM : RefusalCode.WINDOW_FULL,
            startNs,
            clock.nanoTime());
    }

    /**
     * Returns whether another attempt can be made without throwing. Once an attempt was sent, the caller must get its outcome.
     */
    private boolean canRetry(final Market market)
    {
        return clientCore.end().isOpen() && !market.ownerLocation().hasError();
    }

    /** Backs off by parking the thread, because a missing standby takes seconds to return, not microseconds. */
    private void pause(final long pauseNs)
    {
        final long untilNs = clock.nanoTime() + pauseNs;
        for (long leftNs = pauseNs; leftNs > 0 && !clientCore.isCancelled(); leftNs = untilNs - clock.nanoTime())
        {
            context.park.accept(Math.min(leftNs, POLL_INTERVAL_NS));
            clientCore.poll();
        }
    }

    /**
     * Waits for the outcome of one attempt. A dead owner sends none, so the attempt is abandoned once the market has a new owner.
     */
    private Outcome await(final Market market, final long sequence)
    {
        final Session sentTo = market.ownerLocation().session();
        outcomeDispatcher.await(sequence);
        context.idleStrategy.reset();
        int count = clientCore.poll();
        while (null == outcomeDispatcher.awaited())
        {
            context.idleStrategy.idle(count);
            count = clientCore.poll();
            final Session present = market.ownerLocation().session();
            if (null == outcomeDispatcher.awaited() && null != present && present != sentTo)
            {
                outcomeDispatcher.abandonAwaited(clock.nanoTime());
            }

            if (null == outcomeDispatcher.awaited() && clientCore.isCancelled())
            {
                outcomeDispatcher.cancelAwaited(clock.nanoTime());
            }
        }

        return outcomeDispatcher.awaited();
    }
}
