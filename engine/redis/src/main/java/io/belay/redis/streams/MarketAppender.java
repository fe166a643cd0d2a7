package io.belay.redis.streams;

import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Market;
import io.belay.client.Outcome;
import io.belay.client.RefusalCode;
import io.belay.redis.command.GatewayRuntime;
import io.belay.redis.command.Inbox;
import io.belay.redis.command.Job;
import io.belay.redis.resp.Reply;
import org.agrona.CloseHelper;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The thread that appends the frames of {@code XADD} through one client, which resends them during a failover. Its markets share
 * the client's window, so one without an owner can delay the others.
 */
final class MarketAppender
{
    static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final String UNAVAILABLE = "frames cannot be appended";
    private static final int RESEND_BYTES = 4 << 20;
    /** A client keeps each market that it has opened, even after its deletion, so it is replaced after this many. */
    private static final int IDLE_MARKETS_MAX = 8_192;
    private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    /** A new frame cannot end the client's wait for outcomes, so that wait is short unless a market is unavailable. */
    private static final long SHORT_WAIT_NS = TimeUnit.MICROSECONDS.toNanos(100);

    private static final long LONG_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long SHORT_WAITS_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Supplier<BelayClient.Context> contexts;
    private final Predicate<String> isExpected;
    private final GatewayRuntime runtime;
    private final Listener listener;
    private final Inbox<Append> inbox = new Inbox<>();
    private final Map<String, MarketQueue> queues = new HashMap<>();
    /** The queues that have unsent appends. */
    private final List<MarketQueue> busyQueues = new ArrayList<>();
    private final AtomicBoolean isContextStale = new AtomicBoolean();
    private final Long2ObjectHashMap<Append> sentBySequence = new Long2ObjectHashMap<>();

    /** The appends of a lost client whose outcome is unknown, by sequence. The next client has the same id, and retries them. */
    private final NavigableMap<Long, Append> unresolved = new TreeMap<>();

    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private BelayClient client;
    private long clientId;
    private boolean mustReplaceClient;
    private boolean isRetryInFlight;
    private String problem = "";
    private long lastOutcomeNs;

    /** Receives the appends that are committed, and completes their jobs. */
    interface Listener
    {
        /** @param isRepeated whether an earlier command has stored the frame. */
        void onCommitted(Job job, String market, Outcome outcome, boolean isRepeated);
    }

    private static final class Append
    {
        private final Job job;
        private final String market;
        private final byte[] data;
        private boolean isInDoubt;

        Append(final Job job, final String market, final byte[] data)
        {
            this.job = job;
            this.market = market;
            this.data = data;
        }
    }

    private static final class MarketQueue
    {
        private final ArrayDeque<Append> unsent = new ArrayDeque<>();
        private Market market;
        private long retryNs = System.nanoTime();
    }

    MarketAppender(
        final Supplier<BelayClient.Context> contexts,
        final Predicate<String> isExpected,
        final GatewayRuntime runtime,
        final Listener listener)
    {
        this.isExpected = isExpected;
        this.contexts = contexts;
        this.runtime = runtime;
        this.listener = listener;
        runtime.start("appender", this::run);
    }

    /** Queues a frame. Call {@link #signal} after the last of a series. Thread-safe. */
    void submit(final Job job, final String market, final byte[] data)
    {
        inbox.add(new Append(job, market, data));
    }

    void signal()
    {
        inbox.signal();
    }

    /** Connects with a new context, once the appends in flight have their outcomes. Thread-safe. */
    void replaceClient()
    {
        isContextStale.set(true);
    }

    /** Applies the settings that all clients for appends have in common. */
    static BelayClient.Context configure(final BelayClient.Context context)
    {
        return context.clientName("redis-" + ProcessHandle.current().pid()).batchAppends(true)
            .connectTimeoutNs(CONNECT_TIMEOUT_NS);
    }

    /** Returns how long to wait for outcomes before looking for new frames. */
    static long outcomeWaitNs(final long lastOutcomeNs)
    {
        return System.nanoTime() - lastOutcomeNs < SHORT_WAITS_NS ? SHORT_WAIT_NS : LONG_WAIT_NS;
    }

    private void run()
    {
        try
        {
            while (runtime.isRunning())
            {
                for (Append append = inbox.poll(); null != append; append = inbox.poll())
                {
                    enqueue(append);
                }

                if (connect())
                {
                    client.beginBatch();
                    retryUnresolved();
                }

                for (int i = 0; i < busyQueues.size(); i++)
                {
                    send(busyQueues.get(i));
                }

                busyQueues.removeIf((queue) -> queue.unsent.isEmpty());
                abandonOverdue();
                awaitWork(!busyQueues.isEmpty() || !sentBySequence.isEmpty() || !unresolved.isEmpty());
            }
        }
        finally
        {
            CloseHelper.quietClose(client);
        }
    }

    private MarketQueue queueOf(final String name)
    {
        return queues.computeIfAbsent(name, (market) -> new MarketQueue());
    }

    private void enqueue(final Append append)
    {
        final MarketQueue queue = queueOf(append.market);
        if (queue.unsent.isEmpty())
        {
            busyQueues.add(queue);
        }
        queue.unsent.add(append);
    }

    private void awaitWork(final boolean isBusy)
    {
        if (null == client)
        {
            LockSupport.parkNanos(RETRY_NS);
        }
        else if (isBusy)
        {
            client.await(outcomeWaitNs(lastOutcomeNs));
        }
        else
        {
            client.poll();
            inbox.await(RETRY_NS);
            lastOutcomeNs = System.nanoTime();
        }
    }

    private boolean connect()
    {
        mustReplaceClient |= isContextStale.compareAndSet(true, false) || queues.size() - busyQueues.size() > IDLE_MARKETS_MAX;
        if (null != client && (!client.isUsable() || (mustReplaceClient && sentBySequence.isEmpty())))
        {
            client.close(); // Completes the appends in flight.
            client = null;
            queues.values().forEach((queue) -> queue.market = null);
        }

        try
        {
            if (null == client)
            {
                queues.values().removeIf((queue) -> queue.unsent.isEmpty());
                final BelayClient.Context context = configure(contexts.get()).resendBufferLength(RESEND_BYTES)
                    .outcomeTimeoutNs(runtime.timeoutNs()).outcomeHandler(this::onOutcome);
                client = BelayClient.connect(unresolved.isEmpty() ? context : context.clientId(clientId));
                clientId = client.clientId();
                mustReplaceClient = false;
                runtime.clearWarning(UNAVAILABLE, "connected to a node again for appends");
            }
        }
        catch (final BelayException ex)
        {
            onProblem(ex);
        }

        return null != client;
    }

    private void onProblem(final BelayException exception)
    {
        problem = exception.getMessage();
        runtime.warn(UNAVAILABLE, problem);
    }

    /**
     * Returns the market, or null if it cannot be opened now. Opening blocks, so it is not tried at every cycle.
     *
     * @throws BelayException if the market does not exist. That is not remembered, because it may be created at any time.
     */
    private Market open(final String name)
    {
        final MarketQueue queue = queueOf(name);
        try
        {
            if (null == queue.market && null != client && System.nanoTime() - queue.retryNs >= 0)
            {
                queue.market = client.market(name);
            }
        }
        catch (final BelayException ex)
        {
            if (BelayException.Code.UNKNOWN_MARKET == ex.code() && unresolved.isEmpty() && !isExpected.test(name))
            {
                throw ex;
            }

            onProblem(ex);
            queue.retryNs = System.nanoTime() + 5 * RETRY_NS;
        }

        return queue.market;
    }

    /** Retries one append at a time, to keep their order. */
    private void retryUnresolved()
    {
        if (unresolved.isEmpty() || !sentBySequence.isEmpty())
        {
            return;
        }

        final long sequence = unresolved.firstKey();
        final Append append = unresolved.get(sequence);
        try
        {
            final Market market = open(append.market);
            buffer.wrap(append.data);
            if (null != market && Market.TRY_LATER != market.retry(sequence, buffer, 0, append.data.length))
            {
                sentBySequence.put(sequence, unresolved.remove(sequence));
                isRetryInFlight = true;
            }
        }
        catch (final BelayException ex)
        {
            onProblem(ex);
        }
    }

    private void abandonOverdue()
    {
        while (!unresolved.isEmpty() && unresolved.firstEntry().getValue().job.isOverdue())
        {
            unresolved.pollFirstEntry().getValue().job.abandon("the outcome of an XADD is unknown: " + problem);
        }
    }

    private void send(final MarketQueue queue)
    {
        while (!queue.unsent.isEmpty() && trySend(queue.unsent.peek()))
        {
            queue.unsent.remove();
        }
    }

    /** Returns whether the append has been sent or has failed. */
    private boolean trySend(final Append append)
    {
        if (append.job.isOverdue())
        {
            append.job.failTemporarily("the frame was not appended to market '" + append.market + "' in time: " +
                (problem.isEmpty() ? "check 'belay status'" : problem));
            return true;
        }

        try
        {
            final Market market = unresolved.isEmpty() && !isRetryInFlight && !mustReplaceClient ? open(append.market) : null;
            buffer.wrap(append.data);
            final long sequence = null == market ? Market.TRY_LATER : market.append(buffer, 0, append.data.length);
            if (Market.TRY_LATER != sequence)
            {
                sentBySequence.put(sequence, append);
            }

            return Market.TRY_LATER != sequence;
        }
        catch (final IllegalArgumentException ex)
        {
            append.job.complete(Reply.error("ERR " + ex.getMessage()));
            return true;
        }
        catch (final BelayException ex)
        {
            if (BelayException.Code.UNKNOWN_MARKET == ex.code())
            {
                queueOf(append.market).market = null;
                append.job.complete(ExposedMarkets.unknown(List.of(append.market)));
                return true;
            }

            onProblem(ex);
            return false;
        }
    }

    private void onOutcome(final Outcome outcome)
    {
        final Append append = sentBySequence.remove(outcome.clientSequence());
        lastOutcomeNs = System.nanoTime();
        isRetryInFlight = false;
        mustReplaceClient |= RefusalCode.CLIENT_FORGOTTEN == outcome.code();
        if (outcome.isDurable())
        {
            problem = "";
            listener.onCommitted(append.job, append.market, outcome, false);
        }
        else if (outcome.isRefused() && !append.isInDoubt)
        {
            refuse(append, outcome.code());
        }
        else if (outcome.isUnknown() && !client.isUsable())
        {
            append.isInDoubt = true;
            unresolved.put(outcome.clientSequence(), append);
        }
        else
        {
            append.job.abandon("the outcome of an XADD to market '" + append.market + "' is unknown: " + outcome);
        }
    }

    private static void refuse(final Append append, final RefusalCode code)
    {
        final String reason = "market '" + append.market + "' has refused the frame with " + code;
        switch (code)
        {
            case FRAME_TOO_LONG, UNKNOWN_MARKET, MARKET_CLOSED, BAD_REQUEST, UNSUPPORTED_VERSION ->
                append.job.complete(Reply.error("ERR " + reason));
            default -> append.job.failTemporarily(reason + ": check 'belay status'");
        }
    }
}
