package io.belay.replication.internal.markets;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ChangeOrderTest
{
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 50})
    void shouldReturnTheIndexOfEveryChange(final int marketCount)
    {
        final Random random = new Random(marketCount);
        final ChangeOrder order = new ChangeOrder(marketCount);
        final List<Integer> expected = new ArrayList<>(IntStream.range(0, marketCount).boxed().toList());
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
