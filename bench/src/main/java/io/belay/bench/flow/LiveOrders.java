package io.belay.bench.flow;

import java.util.stream.Stream;

/**
 * The orders that a generator has placed and not yet taken back, in no particular order.
 */
final class LiveOrders
{
    private final Order[] orders;
    private int count;

    /** Reused, so that a flow allocates nothing. */
    static final class Order
    {
        long id;
        long price;
        int size;
        int direction;

        /** Whether it is nearer to the market than another one; false when they are on different sides. */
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

    /** Takes shares off an order; one without shares is gone, and the last order takes its place. */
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
