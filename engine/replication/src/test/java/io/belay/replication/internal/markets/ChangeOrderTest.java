package io.belay.replication.internal.markets;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ChangeOrderTest
{
    @Test
    void shouldStoreEachCommandAsOneRange()
    {
        final ChangeOrder order = new ChangeOrder();
        for (int command = 0; command < 3; command++)
        {
            IntStream.range(0, 1_000).forEach(order::add);
        }

        assertEquals(3, order.rangeCount());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldReturnTheIndexOfEveryChange(final int seed)
    {
        final Random random = new Random(seed);
        final ChangeOrder order = new ChangeOrder();
        final List<Integer> expected = new ArrayList<>();
        for (int command = 0; command < 500; command++)
        {
            final int first = random.nextInt(10);
            IntStream.range(first, first + random.nextInt(5)).forEach((index) ->
            {
                order.add(index);
                expected.add(index);
            });
        }

        assertEquals(expected, IntStream.range(0, order.count()).mapToObj(order::indexOf).toList());
    }
}
