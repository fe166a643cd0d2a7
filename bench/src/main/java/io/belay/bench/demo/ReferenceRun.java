package io.belay.bench.demo;

import io.belay.bench.demo.EngineGateway.Received;
import io.belay.bench.matching.OrderBook;
import io.belay.bench.matching.Request;
import io.belay.bench.matching.Response;
import io.belay.bench.matching.Trade;
import io.belay.fanout.FrameHandler;
import io.belay.runner.LogReplay;
import io.belay.runner.Replica;
import io.belay.runner.Reply;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Applies the demo's requests to an order book in this process, without the runner, snapshots or a failover. The replicated
 * engine must have had the same results.
 * <p>
 * Expiries depend on time, so this run uses the log's time at each frame, and applies each request at the frame that its
 * reply names. It takes nothing else from the replicated run: the requests are generated again, and the timers are its own.
 */
public final class ReferenceRun implements OrderBook.Effects
{
    private final OrderBook book = new OrderBook();
    private final List<Response> responses = new ArrayList<>();
    private final List<Trade> trades = new ArrayList<>();
    private final Map<Long, Expiry> expiriesById = new HashMap<>();
    private final NavigableSet<Expiry> expiries =
        new TreeSet<>(Comparator.comparingLong(Expiry::deadlineMs).thenComparingLong(Expiry::orderId));
    private final List<Long> frameTimesMs;
    private int txid;
    private long timeMs;

    private record Expiry(long deadlineMs, long orderId)
    {
    }

    private ReferenceRun(final List<Long> frameTimesMs)
    {
        this.frameTimesMs = frameTimesMs;
    }

    /**
     * Performs the run.
     *
     * @param requests     the requests, from the first one.
     * @param count        the number of requests that the gateway has sent.
     * @param replies      the replies that it has received.
     * @param frameTimesMs the time of each frame of the log, from txid 1.
     */
    public static ReferenceRun of(
        final Supplier<Request> requests, final long count, final List<Received> replies, final List<Long> frameTimesMs)
    {
        final ReferenceRun run = new ReferenceRun(frameTimesMs);
        for (int i = 0; i < count; i++)
        {
            run.advanceTo(i < replies.size() ? replies.get(i).txid() : 0);
            run.responses.add(run.book.apply(requests.get(), run.timeMs, run));
        }

        run.advanceTo(frameTimesMs.size());

        return run;
    }

    /** Returns a handler for the frames of the engine's log, from txid 1, that adds the log's time at each to a list. */
    public static FrameHandler timesInto(final List<Long> frameTimesMs)
    {
        final LogReplay replay =
            new LogReplay(new Replica.Context().market(EngineDemo.ORDERS).version(Integer.MAX_VALUE), null, null);

        return (frame) ->
        {
            replay.apply(frame, (line) -> { });
            frameTimesMs.add(replay.timeMs());
        };
    }

    private void advanceTo(final long targetTxid)
    {
        while (txid < Math.min(targetTxid, frameTimesMs.size()))
        {
            timeMs = frameTimesMs.get(txid++);
            while (!expiries.isEmpty() && expiries.first().deadlineMs() <= timeMs)
            {
                final long orderId = expiries.first().orderId();
                cancelExpiry(orderId);
                book.expire(orderId);
            }
        }
    }

    @Override
    public void publish(final Trade trade)
    {
        trades.add(trade);
    }

    @Override
    public void scheduleExpiry(final long orderId, final long deadlineMs)
    {
        final Expiry expiry = new Expiry(deadlineMs, orderId);
        expiriesById.put(orderId, expiry);
        expiries.add(expiry);
    }

    @Override
    public void cancelExpiry(final long orderId)
    {
        final Expiry expiry = expiriesById.remove(orderId);
        if (null != expiry)
        {
            expiries.remove(expiry);
        }
    }

    public List<Response> responses()
    {
        return responses;
    }

    public List<Trade> trades()
    {
        return trades;
    }

    EngineReplica.Book book()
    {
        return EngineReplica.Book.of(book);
    }

    /** Describes the first violation of "each request has one reply, in order", or returns an empty string. */
    public static String replyOrderViolation(final long requestCount, final List<Received> replies)
    {
        for (int i = 0; i < replies.size(); i++)
        {
            final Received reply = replies.get(i);
            final long previousTxid = 0 == i ? 0 : replies.get(i - 1).txid();
            if (reply.sequence() != i + 1L || Reply.Code.OK != reply.code() || reply.txid() <= previousTxid)
            {
                return Demo.text("reply %,d is %s", i + 1, reply);
            }
        }

        return requestCount == replies.size() ? "" : Demo.text("%,d requests have %,d replies", requestCount, replies.size());
    }

    /** Describes the first difference between two lists, or returns an empty string if they are equal. */
    public static <T> String difference(final List<T> expected, final List<T> actual)
    {
        for (int i = 0; i < Math.min(expected.size(), actual.size()); i++)
        {
            if (!Objects.equals(expected.get(i), actual.get(i)))
            {
                return Demo.text("number %,d is %s instead of %s", i + 1, actual.get(i), expected.get(i));
            }
        }

        return expected.size() == actual.size() ? "" : Demo.text("there are %,d instead of %,d", actual.size(), expected.size());
    }
}
