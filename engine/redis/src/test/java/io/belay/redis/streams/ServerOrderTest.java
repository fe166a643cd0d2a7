package io.belay.redis.streams;

import org.junit.jupiter.api.Test;

import static io.belay.redis.streams.ServerOrder.RESET_NS;
import static io.belay.redis.streams.ServerOrder.SLOW_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

class ServerOrderTest
{
    private final ServerOrder order = new ServerOrder("a:1,b:1,c:1");

    @Test
    void shouldKeepTheOrderAfterAQuickConnection()
    {
        order.onConnected(order.get(0), 0, SLOW_NS - 1);

        assertEquals("a:1,b:1,c:1", order.get(SLOW_NS));
    }

    @Test
    void shouldKeepASingleServer()
    {
        final ServerOrder single = new ServerOrder("a:1");
        single.onConnected(single.get(0), 0, SLOW_NS);

        assertEquals("a:1", single.get(SLOW_NS));
    }

    @Test
    void shouldMoveOnlyOneServerWhenSeveralReadersHaveWaitedForIt()
    {
        final String used = order.get(0);
        order.onConnected(used, 0, SLOW_NS);
        order.onConnected(used, 0, SLOW_NS);

        assertEquals("b:1,c:1,a:1", order.get(SLOW_NS));
    }

    @Test
    void shouldSkipEachSlowServerAndLaterReturnToTheConfiguredOrder()
    {
        order.onConnected(order.get(0), 0, SLOW_NS);
        order.onConnected(order.get(SLOW_NS), SLOW_NS, 2 * SLOW_NS);

        assertEquals("c:1,a:1,b:1", order.get(2 * SLOW_NS + RESET_NS - 1));
        assertEquals("a:1,b:1,c:1", order.get(2 * SLOW_NS + RESET_NS));
    }
}
