package io.belay.redis.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class GetOrderTest
{
    private final Random random = new Random(Long.getLong("belay.test.seed", 1));
    private final List<Integer> unserved = new ArrayList<>();
    private final List<Response> undelivered = new ArrayList<>();
    private final NavigableMap<Integer, Long> results = new TreeMap<>();
    private final GetOrder<Integer> order = new GetOrder<>(unserved::add);

    private record Response(Integer get, long timestamp)
    {
    }

    @Test
    void shouldNotRepeatGetsThatAreServedInOrder()
    {
        List.of(1, 2, 3).forEach(order::onStarted);
        for (final int get : List.of(1, 2, 3))
        {
            assertTrue(order.accepts(get, 7));
            order.onFinished(get);
        }

        assertEquals(List.of(), unserved);
    }

    @Test
    @SuppressWarnings("ListRemoveAmbiguous") // By index.
    void shouldFinishEveryGetWithRisingTimestampsHoweverTheStoreReordersOrFailsThem()
    {
        final int count = 20_000;
        int started = 0;
        int finished = 0;
        for (long clock = 1; finished < count; clock++)
        {
            assertTrue(clock < 100L * count, "a get is never read again");
            final int step = random.nextInt(3);
            if (0 == step && started < count && started - finished < 8)
            {
                order.onStarted(++started);
                unserved.add(started);
            }
            else if (1 == step && !unserved.isEmpty())
            {
                undelivered.add(new Response(unserved.remove(random.nextInt(unserved.size())), clock));
            }
            else if (!undelivered.isEmpty())
            {
                finished += deliver(undelivered.remove(random.nextInt(undelivered.size()))) ? 1 : 0;
            }
        }

        assertTrue(results.size() > count / 2);
        assertEquals(results.values().stream().sorted().toList(), List.copyOf(results.values()));
    }

    private boolean deliver(final Response response)
    {
        final boolean hasFailed = 0 == random.nextInt(20);
        if (!hasFailed && !order.accepts(response.get(), response.timestamp()))
        {
            return false;
        }

        if (!hasFailed)
        {
            results.put(response.get(), response.timestamp());
        }

        order.onFinished(response.get());
        return true;
    }
}
