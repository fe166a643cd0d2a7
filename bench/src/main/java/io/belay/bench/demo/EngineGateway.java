package io.belay.bench.demo;

import io.belay.bench.matching.Request;
import io.belay.bench.matching.Response;
import io.belay.bench.process.RunException;
import io.belay.node.cli.ExitCodes;
import io.belay.runner.Gateway;
import io.belay.runner.Reply;
import io.belay.support.thread.Daemons;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Sends requests to the matching engine at a steady rate, on a thread of its own, and records the replies. It has no code for
 * failovers: the {@link Gateway} finds the new primary, and sends again what may have been lost.
 */
public final class EngineGateway
{
    private static final long WAIT_NS = TimeUnit.MILLISECONDS.toNanos(1);

    private final List<Received> replies = new ArrayList<>();
    private final AtomicLong sentCount = new AtomicLong();
    private final AtomicLong replyCount = new AtomicLong();
    private final AtomicLong longestPauseNs = new AtomicLong();
    private CompletableFuture<Void> result;
    private long lastReplyNs;
    private volatile boolean isStopping;
    private volatile boolean isAbandoned;

    /** A reply. The response is null if the reply has none. */
    public record Received(long sequence, Reply.Code code, long txid, Response response)
    {
    }

    /** @param context a context that says how to reach the engine. */
    public void start(final Gateway.Context context, final Supplier<Request> requests, final double rate)
    {
        context
            .market(EngineDemo.ORDERS)
            .replyHandler(this::onReply)
            .connectTimeout(Duration.ofMillis(Demo.TIMEOUT_MS));
        result = CompletableFuture.runAsync(
            () -> run(context, requests, rate), (task) -> Daemons.create("demo-gateway", task::run).start());
    }

    private void run(final Gateway.Context context, final Supplier<Request> requests, final double rate)
    {
        try (Gateway gateway = Gateway.connect(context))
        {
            final long startNs = System.nanoTime();
            lastReplyNs = startNs;
            UnsafeBuffer next = new UnsafeBuffer(requests.get().encode());
            while (!isAbandoned && (!isStopping || gateway.inFlight() > 0))
            {
                // Requests that become due while the gateway is full are sent as soon as it accepts them.
                final long dueCount = (long)(rate * (System.nanoTime() - startNs) / TimeUnit.SECONDS.toNanos(1));
                while (!isStopping && sentCount.get() < dueCount && Gateway.TRY_LATER != gateway.offer(next, 0, next.capacity()))
                {
                    sentCount.incrementAndGet();
                    next = new UnsafeBuffer(requests.get().encode());
                }

                gateway.await(WAIT_NS);
                if (null != gateway.failure())
                {
                    throw gateway.failure();
                }
            }
        }
    }

    private void onReply(final Reply reply)
    {
        final long nowNs = System.nanoTime();
        longestPauseNs.accumulateAndGet(nowNs - lastReplyNs, Math::max);
        lastReplyNs = nowNs;
        replies.add(new Received(reply.sequence(), reply.code(), reply.txid(), Response.decode(reply.bytes())));
        replyCount.incrementAndGet();
    }

    public long sentCount()
    {
        return sentCount.get();
    }

    public long replyCount()
    {
        return replyCount.get();
    }

    /** Returns the longest time between two replies since the previous call. */
    long takeLongestPauseMs()
    {
        return TimeUnit.NANOSECONDS.toMillis(longestPauseNs.getAndSet(0));
    }

    /** Stops sending. The thread ends when all requests have their replies. */
    public void stop()
    {
        isStopping = true;
    }

    /** Ends the thread without waiting for replies. */
    public void abandon()
    {
        isAbandoned = true;
    }

    public boolean hasStopped()
    {
        return result.isDone();
    }

    /** Returns the replies in the order of their arrival. The gateway must have stopped. */
    public List<Received> replies()
    {
        return replies;
    }

    public void requireNoFailure() throws RunException
    {
        final Throwable failure = result.handle((none, thrown) -> null == thrown ? null : thrown.getCause()).getNow(null);
        if (null != failure)
        {
            throw new RunException(ExitCodes.NOT_DURABLE, "the gateway has failed: " + failure.getMessage(), failure);
        }
    }
}
