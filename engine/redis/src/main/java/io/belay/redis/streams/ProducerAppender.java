package io.belay.redis.streams;

import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.redis.command.GatewayRuntime;
import io.belay.redis.command.Inbox;
import io.belay.redis.command.Job;
import io.belay.redis.resp.Reply;
import org.agrona.CloseHelper;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The thread that appends the frames of one producer at a time. The producer is a client id and its ids are client sequences, so
 * the market's deduplication table decides whether a frame is new, and the gateway needs no state of its own.
 * <p>
 * The next id is an ordinary append, and is pipelined. A lower id is a retry, which is sent alone because the owner does not keep
 * retries in order. Whenever the client's view of the producer may be wrong, the client is replaced, and the requests without a
 * result begin again.
 */
final class ProducerAppender
{
    private static final String UNAVAILABLE = "the frames of a producer cannot be appended";
    private static final int RESEND_BYTES = 2 << 20;
    private static final long IDLE_CLOSE_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long WITHOUT_MARKET_NS = TimeUnit.SECONDS.toNanos(5);

    /** A client that gives up on an append still resends the later ones, which would leave a gap. It is closed before that. */
    private static final long OUTCOME_TIMEOUT_MARGIN_NS = TimeUnit.HOURS.toNanos(1);

    private final Supplier<BelayClient.Context> contexts;
    private final Predicate<String> isExpected;
    private final GatewayRuntime runtime;
    private final MarketAppender.Listener listener;
    private final Inbox<Request> inbox = new Inbox<>();
    private final AtomicInteger unfinishedCount = new AtomicInteger();
    private final ArrayDeque<Request> unsent = new ArrayDeque<>();
    private final Long2ObjectHashMap<Request> sentById = new Long2ObjectHashMap<>();
    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private BelayClient client;
    private Market market;
    private Producer connectedProducer;
    private long connectionCount;
    private long nextConnectNs = System.nanoTime();
    private long lastProgressNs;
    private long oldestSentId;
    private boolean isClientStale;
    private boolean isRetryInFlight;
    private String problem = "";

    /** The producer that has a name from {@code XPRODUCER} and no frame yet, or null. Only this client can declare it new. */
    private volatile Producer unusedName;

    private static final class Request
    {
        private final Job job;
        private final Producer producer;
        private final long id;
        private final byte[] data;
        private long connectionCountOnArrival;
        private boolean isInDoubt;

        Request(final Job job, final Producer producer, final long id, final byte[] data)
        {
            this.job = job;
            this.producer = producer;
            this.id = id;
            this.data = data;
        }

        boolean isForNewProducer()
        {
            return null == data;
        }

        @Override
        public String toString()
        {
            return (isForNewProducer() ? "" : "id " + id + " of ") + producer;
        }
    }

    ProducerAppender(
        final Supplier<BelayClient.Context> contexts,
        final Predicate<String> isExpected,
        final GatewayRuntime runtime,
        final MarketAppender.Listener listener)
    {
        this.isExpected = isExpected;
        this.contexts = contexts;
        this.runtime = runtime;
        this.listener = listener;
        runtime.start("producer", this::run);
    }

    /**
     * Queues a request. The producer may differ from that of the previous request only if this appender {@link #isIdle}.
     *
     * @param data the frame, or null to connect as a producer whose name has never been used, and to reply with that name.
     */
    void submit(final Job job, final Producer producer, final long id, final byte[] data)
    {
        if (null == data)
        {
            unusedName = producer;
        }

        unfinishedCount.incrementAndGet();
        inbox.add(new Request(job, producer, id, data));
    }

    void signal()
    {
        inbox.signal();
    }

    boolean isIdle()
    {
        return 0 == unfinishedCount.get();
    }

    boolean hasUnusedName()
    {
        return null != unusedName;
    }

    private void releaseName(final Producer producer)
    {
        if (producer.equals(unusedName))
        {
            unusedName = null;
        }
    }

    private void run()
    {
        try
        {
            while (runtime.isRunning())
            {
                for (Request request = inbox.poll(); null != request; request = inbox.poll())
                {
                    request.connectionCountOnArrival = connectionCount;
                    unsent.add(request);
                }

                if (null != client && (isClientStale || !client.isUsable() || hasTimedOut()))
                {
                    disconnect();
                }

                send();
                awaitWork();
            }
        }
        finally
        {
            CloseHelper.quietClose(client);
        }
    }

    private boolean hasTimedOut()
    {
        final Request oldest = sentById.get(oldestSentId);
        return null == oldest ? isIdle() && System.nanoTime() - lastProgressNs >= IDLE_CLOSE_NS :
            System.nanoTime() - oldest.job.deadlineNs() >= 0;
    }

    private void awaitWork()
    {
        if (null == client)
        {
            inbox.await(unsent.isEmpty() ? IDLE_CLOSE_NS : nextConnectNs - System.nanoTime());
        }
        else if (isIdle() || (null == market && !isClientStale))
        {
            client.poll();
            inbox.await(MarketAppender.RETRY_NS);
        }
        else if (!isClientStale)
        {
            client.await(MarketAppender.outcomeWaitNs(lastProgressNs));
        }
    }

    private void disconnect()
    {
        client.close(); // Delivers an outcome for each request in flight.
        client = null;
        market = null;
        releaseName(connectedProducer);
        sentById.values().stream().sorted(Comparator.comparingLong((request) -> -request.id)).forEach(unsent::addFirst);
        sentById.clear();
        isClientStale = false;
        isRetryInFlight = false;
    }

    /**
     * Returns whether the client is that of the request's producer, and has opened the market. Connecting is costly for the node,
     * so its rate is limited, and a client is kept for some seconds while its market has no owner.
     */
    private boolean connect(final Request request)
    {
        if (null != client)
        {
            isClientStale = !request.producer.equals(connectedProducer);
            if (isClientStale || null != market)
            {
                return !isClientStale;
            }
        }

        if (System.nanoTime() - nextConnectNs < 0)
        {
            return false;
        }

        nextConnectNs = System.nanoTime() + MarketAppender.RETRY_NS;
        if (null == client)
        {
            connectedProducer = request.producer;
            lastProgressNs = System.nanoTime();
            client = newClient(request);
        }

        connectionCount++;
        market = client.market(request.producer.market());
        lastProgressNs = System.nanoTime();
        return true;
    }

    private BelayClient newClient(final Request request)
    {
        final long clientId = request.producer.clientId();
        final BelayClient.Context context = MarketAppender.configure(contexts.get()).resendBufferLength(RESEND_BYTES)
            .endAfterLoss(true).outcomeTimeoutNs(runtime.timeoutNs() + OUTCOME_TIMEOUT_MARGIN_NS).outcomeHandler(this::onOutcome);
        return BelayClient.connect(request.isForNewProducer() ? context.newClientId(clientId) : context.clientId(clientId));
    }

    private void send()
    {
        try
        {
            if (null != client && !unsent.isEmpty())
            {
                client.beginBatch();
            }

            while (!unsent.isEmpty() && !isClientStale && trySend(unsent.peek()))
            {
                unsent.remove();
            }
        }
        catch (final BelayException ex)
        {
            problem = ex.getMessage();
            if (BelayException.Code.UNKNOWN_MARKET == ex.code() && !unsent.isEmpty() && !unsent.peek().isInDoubt &&
                !isExpected.test(unsent.peek().producer.market()))
            {
                final Request request = unsent.remove();
                releaseName(request.producer);
                finish(request).complete(ExposedMarkets.unknown(List.of(request.producer.market())));
            }
            else
            {
                runtime.warn(UNAVAILABLE, problem);
            }

            isClientStale = null != market || (null != client && System.nanoTime() - lastProgressNs >= WITHOUT_MARKET_NS);
        }
    }

    /** Returns whether the request has been sent or has a result. */
    private boolean trySend(final Request request)
    {
        if (request.job.isOverdue())
        {
            giveUp(request);
            return true;
        }

        if (isRetryInFlight || !connect(request))
        {
            return false;
        }

        if (request.isForNewProducer())
        {
            unusedName = request.producer; // An earlier attempt to connect may have released it.
            finish(request).complete(Reply.bulk(request.producer.name()));
            return true;
        }

        final long nextId = market.nextSequence();
        if (Market.TRY_LATER == nextId || (request.id != nextId && !sentById.isEmpty()))
        {
            return false;
        }

        return request.id > nextId ? tryRefuseGap(request, nextId) : tryAppend(request, request.id < nextId);
    }

    private boolean tryAppend(final Request request, final boolean isRetry)
    {
        final int length = request.data.length;
        buffer.wrap(request.data);
        try
        {
            if (Market.TRY_LATER == (isRetry ? market.retry(request.id, buffer, 0, length) : market.append(buffer, 0, length)))
            {
                return false;
            }
        }
        catch (final IllegalArgumentException ex)
        {
            refuse(request, ex.getMessage());
            return true;
        }

        if (sentById.isEmpty())
        {
            releaseName(request.producer);
            oldestSentId = request.id;
            lastProgressNs = System.nanoTime();
        }

        sentById.put(request.id, request);
        isRetryInFlight = isRetry;
        return true;
    }

    /** The missing ids may have gone through another gateway, which only a client that is newer than the request can tell. */
    private boolean tryRefuseGap(final Request request, final long nextId)
    {
        if (request.connectionCountOnArrival == connectionCount)
        {
            isClientStale = true;
            return false;
        }

        refuse(request, 1 == nextId ?
            request + " is not the first, but the market has no record of this producer: a new one begins with id 1, and one " +
            "that the market has forgotten needs a new name from XPRODUCER " + request.producer.market() :
            request + " would leave a gap: the next id is " + nextId);
        return true;
    }

    private void giveUp(final Request request)
    {
        final String reason = problem.isEmpty() ? "check 'belay status'" : problem;
        if (request.isForNewProducer())
        {
            releaseName(request.producer);
        }

        // The client may have counted this id, and would then append the next one.
        isClientStale = null != market && !hasUnusedName();
        if (request.isInDoubt)
        {
            finish(request).abandon("the outcome of " + request + " is unknown: " + reason);
        }
        else
        {
            finish(request).failTemporarily("the market was not available in time for " + request + ": " + reason);
        }
    }

    private void refuse(final Request request, final String reason)
    {
        finish(request).complete(Reply.error("ERR " + reason));
    }

    private Job finish(final Request request)
    {
        unfinishedCount.decrementAndGet();
        return request.job;
    }

    private void onOutcome(final Outcome outcome)
    {
        final Request request = sentById.get(outcome.clientSequence());
        final String reason = outcome.isDurable() ? null : permanentReason(request, outcome);
        lastProgressNs = System.nanoTime();
        if (outcome.isDurable())
        {
            problem = "";
            listener.onCommitted(finish(request), request.producer.market(), outcome, isRetryInFlight && outcome.isRepeated());
        }
        else if (null != reason)
        {
            refuse(request, reason);
            isClientStale |= !isRetryInFlight; // The client has counted an id that the market may lack.
        }
        else
        {
            // The client resends a retry too, but reports only the last attempt.
            request.isInDoubt |= outcome.isUnknown() || isRetryInFlight;
            problem = outcome.isRefused() ? "the owner has refused the frame with " + outcome.code() : problem;
            isClientStale = true;
            return;
        }

        isRetryInFlight = false;
        sentById.remove(request.id);
        while (!sentById.isEmpty() && !sentById.containsKey(oldestSentId))
        {
            oldestSentId++;
        }
    }

    /** Returns why no further attempt can succeed, or null if one can. */
    private static String permanentReason(final Request request, final Outcome outcome)
    {
        return switch (outcome.code())
        {
            case TOO_OLD -> request + " is too old to check. It has been used before, and nothing was appended now";
            case OTHER_CONTENT -> request + " is already stored with other data: use each id for one frame, and each name for " +
                "one producer";
            case CLIENT_FORGOTTEN -> request + " cannot be checked, because the market has forgotten some of its clients and " +
                "cannot tell a new name from one of those. Nothing was appended now. Call XPRODUCER " +
                request.producer.market() + ", keep the name that it returns, and number that name's frames from id 1";
            // The owner deduplicates first, so this refusal also settles an earlier attempt.
            case MARKET_CLOSED -> outcome.isRefused() ? request + " was refused with " + outcome.code() : null;
            case FRAME_TOO_LONG, UNKNOWN_MARKET, BAD_REQUEST, UNSUPPORTED_VERSION ->
                outcome.isRefused() && !request.isInDoubt ? request + " was refused with " + outcome.code() : null;
            default -> null;
        };
    }
}
