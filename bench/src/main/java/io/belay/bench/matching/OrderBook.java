package io.belay.bench.matching;

import io.belay.bench.matching.Response.Status;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The order book of one instrument, which matches orders by price and then by time of arrival. It does not depend on Belay. It is
 * deterministic: it reads no clock, and iterates only over sorted collections. Not thread-safe.
 */
public final class OrderBook
{
    private final NavigableSet<Order> bids =
        new TreeSet<>(Comparator.comparingLong(Order::price).reversed().thenComparingLong(Order::arrival));
    private final NavigableSet<Order> asks =
        new TreeSet<>(Comparator.comparingLong(Order::price).thenComparingLong(Order::arrival));
    private final Map<Long, Order> ordersById = new HashMap<>();
    private long requestCount;
    private long tradeCount;
    private long expiredCount;
    /** The sum of the hashes of the resting orders, which is updated with every change. */
    private long ordersHash;

    /** Carries out what a request causes outside the book. */
    public interface Effects
    {
        void publish(Trade trade);

        /** Arranges for {@link OrderBook#expire} to be called at the deadline. */
        void scheduleExpiry(long orderId, long deadlineMs);

        /** Withdraws an order's expiry, if it has one. */
        void cancelExpiry(long orderId);
    }

    /** Handles a request at the given time. An invalid request is rejected with a response, and never with an exception. */
    public Response apply(final Request request, final long timeMs, final Effects effects)
    {
        requestCount++;

        return switch (request.type())
        {
            case LIMIT, IMMEDIATE_OR_CANCEL -> place(request, timeMs, effects);
            case REDUCE -> cancel(request.orderId(), request.quantity(), effects);
            case CANCEL -> cancel(request.orderId(), Integer.MAX_VALUE, effects);
        };
    }

    private Response place(final Request request, final long timeMs, final Effects effects)
    {
        if (request.price() <= 0 || request.quantity() <= 0 || request.lifetimeMs() < 0)
        {
            return Response.rejected(requestCount, Status.INVALID);
        }

        if (ordersById.containsKey(request.orderId()))
        {
            return Response.rejected(requestCount, Status.DUPLICATE_ID);
        }

        final int traded = match(request, timeMs, effects);
        final int resting = Request.Type.LIMIT == request.type() ? request.quantity() - traded : 0;
        if (resting > 0)
        {
            add(new Order(request.orderId(), request.side(), request.price(), resting, requestCount));
            if (request.lifetimeMs() > 0)
            {
                effects.scheduleExpiry(request.orderId(), timeMs + request.lifetimeMs());
            }
        }

        return new Response(requestCount, Status.ACCEPTED, traded, resting);
    }

    /** Trades with the best orders of the other side for as long as their prices are acceptable. Returns the shares traded. */
    private int match(final Request request, final long timeMs, final Effects effects)
    {
        final NavigableSet<Order> others = queue(request.side().opposite());
        int traded = 0;
        while (traded < request.quantity() && !others.isEmpty() && isAcceptable(others.first().price(), request))
        {
            final Order best = others.first();
            final int quantity = Math.min(request.quantity() - traded, best.quantity());
            tradeCount++;
            effects.publish(new Trade(tradeCount, timeMs, best.id(), request.orderId(), best.price(), quantity));
            reduce(best, quantity, effects);
            traded += quantity;
        }

        return traded;
    }

    private static boolean isAcceptable(final long price, final Request request)
    {
        return Side.BUY == request.side() ? price <= request.price() : price >= request.price();
    }

    private Response cancel(final long orderId, final int quantity, final Effects effects)
    {
        final Order order = ordersById.get(orderId);
        if (quantity <= 0 || null == order)
        {
            return Response.rejected(requestCount, quantity <= 0 ? Status.INVALID : Status.UNKNOWN_ORDER);
        }

        final int cancelled = Math.min(quantity, order.quantity());
        reduce(order, cancelled, effects);

        return new Response(requestCount, Status.ACCEPTED, 0, order.quantity() - cancelled);
    }

    private void reduce(final Order order, final int quantity, final Effects effects)
    {
        remove(order);
        if (quantity < order.quantity())
        {
            add(order.withQuantity(order.quantity() - quantity));
        }
        else
        {
            effects.cancelExpiry(order.id()); // The expiry would otherwise remove a later order with the same id.
        }
    }

    /** Removes an order whose deadline has been reached. */
    public void expire(final long orderId)
    {
        final Order order = ordersById.get(orderId);
        if (null != order)
        {
            remove(order);
            expiredCount++;
        }
    }

    private void add(final Order order)
    {
        queue(order.side()).add(order);
        ordersById.put(order.id(), order);
        ordersHash += hash(order);
    }

    private void remove(final Order order)
    {
        queue(order.side()).remove(order);
        ordersById.remove(order.id());
        ordersHash -= hash(order);
    }

    private NavigableSet<Order> queue(final Side side)
    {
        return Side.BUY == side ? bids : asks;
    }

    /** Returns the resting orders: the bids and then the asks, each in the order in which they would trade. */
    public List<Order> orders()
    {
        return Stream.concat(bids.stream(), asks.stream()).toList();
    }

    /** Returns the number of requests that were handled, including rejected ones. */
    public long requestCount()
    {
        return requestCount;
    }

    /** Returns the number of orders that have expired. */
    public long expiredCount()
    {
        return expiredCount;
    }

    /** Returns a hash of the whole state, in constant time. */
    public long stateHash()
    {
        return hash(ordersHash, requestCount, tradeCount, expiredCount);
    }

    /** {@link Order#hashCode} would not do, because the hash code of an enum constant differs between processes. */
    private static long hash(final Order order)
    {
        return hash(order.id(), Side.BUY == order.side() ? 1 : 2, order.price(), order.quantity(), order.arrival());
    }

    private static long hash(final long... values)
    {
        long hash = 1;
        for (final long value : values)
        {
            hash = (hash ^ value) * 0x9E3779B97F4A7C15L;
            hash ^= hash >>> 32;
        }

        return hash;
    }

    /** Writes the whole state. */
    public void write(final DataOutput out) throws IOException
    {
        out.writeLong(requestCount);
        out.writeLong(tradeCount);
        out.writeLong(expiredCount);
        out.writeInt(ordersById.size());
        for (final Order order : orders())
        {
            order.write(out);
        }
    }

    /** Reads what {@link #write} has written. */
    public static OrderBook read(final DataInput in) throws IOException
    {
        final OrderBook book = new OrderBook();
        book.requestCount = in.readLong();
        book.tradeCount = in.readLong();
        book.expiredCount = in.readLong();
        for (int left = in.readInt(); left > 0; left--)
        {
            book.add(Order.read(in));
        }

        return book;
    }
}
