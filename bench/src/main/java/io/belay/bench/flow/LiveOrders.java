package io.belay.bench.flow;

import java.util.stream.Stream;

/**
 * The orders that a generator has placed and that are still open, in no particular order.
 */
final class LiveOrders
{
    private final Order[] orders;
    private int count;

    /** An open order. Instances are reused, so that a flow allocates nothing. */
    static final class Order
    {
        long id;
        long price;
        int size;
        int direction;

        /** Returns whether this order has a better price than another; false if they are on different sides. */
        boolean isBetter(final Order other)
        {
            return direction == other.direction && direction * (price - other.price) > 0;
        }
    }

    LiveOrders(final int countMax)
    {
        orders = Stream.generate(Order::new).limit(countMax).toArray(Order[]::new);
    }

    int count()
    {
        return count;
    }

    boolean isFull()
    {
        return orders.length == count;
    }

    void add(final long id, final long price, final int size, final int direction)
    {
        final Order order = orders[count++];
        order.id = id;
        order.price = price;
        order.size = size;
        order.direction = direction;
    }

    /** Removes shares from an order. An order with no shares left is removed, and the last order moves to its index. */
    void reduce(final int index, final int shares)
    {
        final Order order = orders[index];
        order.size -= shares;
        if (0 == order.size)
        {
            orders[index] = orders[--count];
            orders[count] = order;
        }
    }

    Order get(final int index)
    {
        return orders[index];
    }
}
