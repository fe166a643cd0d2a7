package io.belay.bench.book;

import java.util.stream.Stream;

import io.belay.bench.flow.OrderEvent;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The book of one market, as its order events say. Of one thread; allocates nothing once it has had its largest size.
 * <p>
 * It follows what an exchange did and decides nothing itself. A recording begins in the middle of a day, so events of
 * orders that it has never seen are normal: they are counted and change no price. An event that contradicts the book
 * (a second order with the id of one that rests, more shares taken than there are) is counted as a contradiction; the
 * book then keeps what is certain: the first order stays, and an order never has fewer than 0 shares.
 */
public final class LimitOrderBook
{
    /** What {@link #bestBid()} and {@link #bestAsk()} answer for an empty side. */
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
     * Follows one event.
     *
     * @param event of this market, in order.
     * @throws IllegalArgumentException when its type is unknown.
     */
    public void apply(final OrderEvent event)
    {
        eventCount++;
        switch (event.type())
        {
            case OrderEvent.NEW -> place(event);
            case OrderEvent.PARTIAL_CANCEL -> take(event, false);
            case OrderEvent.DELETE -> delete(event);
            case OrderEvent.EXECUTION -> take(event, true);
            case OrderEvent.HIDDEN_EXECUTION -> hiddenShares += event.size();
            case OrderEvent.CROSS_TRADE -> crossedShares += event.size();
            case OrderEvent.HALT -> state = Long.signum(event.price());
            default -> throw new IllegalArgumentException("unknown type of event: " + event);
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

    private void take(final OrderEvent event, final boolean isTrade)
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
     * Hashes the whole state: each resting order with its place in its queue, and every count. The sum over the orders
     * does not depend on the order in which a hash map lists them.
     *
     * @return 64 bits.
     */
    public long stateHash()
    {
        final StateHash hash = new StateHash();
        final long[] ofOrders = new long[1];
        orders.forEachLong((orderId, order) -> ofOrders[0] += hash.begin()
            .add(orderId)
            .add(order.price)
            .add(order.shares)
            .add(order.direction)
            .add(order.priority)
            .value());

        return hash.begin()
            .add(ofOrders[0])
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
     * @return highest price that somebody offers to buy at, {@link #NO_PRICE} when there is none.
     */
    public long bestBid()
    {
        return side(OrderEvent.BUY).mapToLong((order) -> order.price).max().orElse(NO_PRICE);
    }

    /**
     * @return lowest price that somebody offers to sell at, {@link #NO_PRICE} when there is none.
     */
    public long bestAsk()
    {
        return side(OrderEvent.SELL).mapToLong((order) -> order.price).min().orElse(NO_PRICE);
    }

    /** How many shares rest at a price. */
    long sharesAt(final int direction, final long price)
    {
        return side(direction).filter((order) -> price == order.price).mapToLong((order) -> order.shares).sum();
    }

    /** Prices are asked for once, when all events were followed: so nothing keeps them in order meanwhile. */
    private Stream<RestingOrder> side(final int direction)
    {
        return orders.values().stream().filter((order) -> (OrderEvent.BUY == direction) == (OrderEvent.BUY == order.direction));
    }

    /**
     * @return how many orders rest.
     */
    public int orderCount()
    {
        return orders.size();
    }

    /**
     * @return how many events were followed.
     */
    public long eventCount()
    {
        return eventCount;
    }

    /**
     * @return how many events were of orders never seen.
     */
    public long unseenCount()
    {
        return unseenCount;
    }

    /**
     * @return how many events contradicted the book.
     */
    public long contradictionCount()
    {
        return contradictionCount;
    }

    /**
     * @return shares of visible orders that were executed.
     */
    public long tradedShares()
    {
        return tradedShares;
    }

    /**
     * @return shares of hidden orders that were executed.
     */
    public long hiddenShares()
    {
        return hiddenShares;
    }

    /**
     * @return shares traded in auctions.
     */
    public long crossedShares()
    {
        return crossedShares;
    }

    /** As the last halt says: 1 when orders are executed, 0 when they are only taken, -1 when nothing happens. */
    int state()
    {
        return state;
    }
}
