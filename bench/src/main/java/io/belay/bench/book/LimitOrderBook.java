package io.belay.bench.book;

import java.util.stream.Stream;

import io.belay.bench.flow.OrderEvent;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The order book of one market, built from its order events. Not thread-safe. Allocates nothing once it has reached its peak
 * size.
 * <p>
 * The book mirrors what an exchange did; it does no matching. A recording may start in the middle of a trading day, so events for
 * unknown orders are normal: they are counted and change no price level. An event that contradicts the book (a new order with the
 * id of a resting one, or the removal of more shares than an order has) is counted as a contradiction. In that case the first
 * order stays, and an order's size never drops below 0.
 */
public final class LimitOrderBook
{
    /** The value that {@link #bestBid()} and {@link #bestAsk()} return for an empty side. */
    public static final long NO_PRICE = 0;

    private static final int TRADING = 1;

    private final Long2ObjectHashMap<RestingOrder> orders = new Long2ObjectHashMap<>();
    private RestingOrder free;
    private long eventCount;
    private long unseenCount;
    private long contradictionCount;
    private long tradedShares;
    private long hiddenShares;
    private long crossedShares;
    private int state = TRADING;

    /**
     * Applies one event.
     *
     * @param event the next event of this market.
     * @throws IllegalArgumentException if the event's type is unknown.
     */
    public void apply(final OrderEvent event)
    {
        eventCount++;
        switch (event.type())
        {
            case OrderEvent.NEW -> place(event);
            case OrderEvent.PARTIAL_CANCEL -> removeShares(event, false);
            case OrderEvent.DELETE -> delete(event);
            case OrderEvent.EXECUTION -> removeShares(event, true);
            case OrderEvent.HIDDEN_EXECUTION -> hiddenShares += event.size();
            case OrderEvent.CROSS_TRADE -> crossedShares += event.size();
            case OrderEvent.HALT -> state = Long.signum(event.price());
            default -> throw new IllegalArgumentException("unknown event type: " + event);
        }
    }

    private void place(final OrderEvent event)
    {
        if (orders.containsKey(event.orderId()))
        {
            contradictionCount++;

            return;
        }

        final RestingOrder order = null == free ? new RestingOrder() : free;
        free = order.nextFree;
        order.nextFree = null;
        order.price = event.price();
        order.shares = event.size();
        order.direction = event.direction();
        order.priority = eventCount;
        orders.put(event.orderId(), order);
    }

    private void removeShares(final OrderEvent event, final boolean isTrade)
    {
        if (isTrade)
        {
            tradedShares += event.size();
        }

        final RestingOrder order = orders.get(event.orderId());
        if (null == order)
        {
            unseenCount++;

            return;
        }

        if (order.shares < event.size())
        {
            contradictionCount++;
        }

        reduce(event.orderId(), order, Math.min(order.shares, event.size()));
    }

    private void delete(final OrderEvent event)
    {
        final RestingOrder order = orders.get(event.orderId());
        if (null == order)
        {
            unseenCount++;

            return;
        }

        if (order.shares != event.size())
        {
            contradictionCount++;
        }

        reduce(event.orderId(), order, order.shares);
    }

    private void reduce(final long orderId, final RestingOrder order, final int shares)
    {
        order.shares -= shares;
        if (0 == order.shares)
        {
            orders.remove(orderId);
            order.nextFree = free;
            free = order;
        }
    }

    /**
     * Returns a 64-bit hash of the whole state: each resting order with its time priority, and all counters. The hashes of the
     * orders are summed, so the result does not depend on the iteration order of the hash map.
     */
    public long stateHash()
    {
        final StateHash hash = new StateHash();
        final long[] ordersHash = new long[1];
        orders.forEachLong((orderId, order) -> ordersHash[0] += hash.begin()
            .add(orderId)
            .add(order.price)
            .add(order.shares)
            .add(order.direction)
            .add(order.priority)
            .value());

        return hash.begin()
            .add(ordersHash[0])
            .add(orders.size())
            .add(eventCount)
            .add(unseenCount)
            .add(contradictionCount)
            .add(tradedShares)
            .add(hiddenShares)
            .add(crossedShares)
            .add(state)
            .value();
    }

    /**
     * Returns the highest price of a resting buy order, or {@link #NO_PRICE} if there is none.
     */
    public long bestBid()
    {
        return side(OrderEvent.BUY).mapToLong((order) -> order.price).max().orElse(NO_PRICE);
    }

    /**
     * Returns the lowest price of a resting sell order, or {@link #NO_PRICE} if there is none.
     */
    public long bestAsk()
    {
        return side(OrderEvent.SELL).mapToLong((order) -> order.price).min().orElse(NO_PRICE);
    }

    /** Returns the number of resting shares at a price. */
    long sharesAt(final int direction, final long price)
    {
        return side(direction).filter((order) -> price == order.price).mapToLong((order) -> order.shares).sum();
    }

    /** Scans all orders. Prices are queried only once, after the last event, so the book maintains no sorted price levels. */
    private Stream<RestingOrder> side(final int direction)
    {
        return orders.values().stream().filter((order) -> (OrderEvent.BUY == direction) == (OrderEvent.BUY == order.direction));
    }

    /**
     * Returns the number of resting orders.
     */
    public int orderCount()
    {
        return orders.size();
    }

    /**
     * Returns the number of events applied.
     */
    public long eventCount()
    {
        return eventCount;
    }

    /**
     * Returns the number of events that referred to unknown orders.
     */
    public long unseenCount()
    {
        return unseenCount;
    }

    /**
     * Returns the number of events that contradicted the book.
     */
    public long contradictionCount()
    {
        return contradictionCount;
    }

    /**
     * Returns the number of shares executed against visible orders.
     */
    public long tradedShares()
    {
        return tradedShares;
    }

    /**
     * Returns the number of shares executed against hidden orders.
     */
    public long hiddenShares()
    {
        return hiddenShares;
    }

    /**
     * Returns the number of shares traded in auctions.
     */
    public long crossedShares()
    {
        return crossedShares;
    }

    /** Returns the state set by the last halt event: 1 for trading, 0 for quoting without executions, -1 for halted. */
    int state()
    {
        return state;
    }
}
