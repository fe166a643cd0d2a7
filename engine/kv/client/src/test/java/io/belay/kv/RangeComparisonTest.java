package io.belay.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

class RangeComparisonTest
{
    private static final Item LASTING = item("a", "1", 10, 0);
    private static final Item EXPIRED = item("b", "1", 10, 1);
    private static final Item EXPIRING = item("c", "1", 10, 60 * Timestamps.SECOND);

    private static Item item(final String key, final String value, final long timestamp, final long remainingTtl)
    {
        return new Item(key.getBytes(UTF_8), value.getBytes(UTF_8), timestamp, remainingTtl);
    }

    private static boolean isComplete(final List<Item> released, final Item... copy)
    {
        return RangeComparison.isComplete(List.of(copy).iterator(), released.iterator());
    }

    @Test
    void shouldAllowOnlyExpiredKeysToBeMissing()
    {
        final List<Item> released = List.of(LASTING, EXPIRED, EXPIRING);

        assertTrue(isComplete(released, LASTING, EXPIRED, EXPIRING));
        assertTrue(isComplete(released, LASTING, EXPIRING));
        assertTrue(isComplete(List.of(EXPIRED)));
        assertFalse(isComplete(released, LASTING, EXPIRED));
        assertFalse(isComplete(released, EXPIRED, EXPIRING));
    }

    @Test
    void shouldRejectACopyThatLacksAChangeOrAPartOfAValue()
    {
        assertFalse(isComplete(List.of(LASTING), item("a", "1", 9, 0)));
        assertFalse(isComplete(List.of(LASTING), item("a", "", 10, 0)));
        assertFalse(isComplete(List.of(EXPIRED), item("b", "0", 9, 0)));
        assertFalse(isComplete(List.of(EXPIRED), LASTING));
        assertFalse(isComplete(List.of(LASTING), LASTING, EXPIRING));
    }

    @Test
    void shouldStopAtTheFirstDifference()
    {
        final Iterator<Item> released = Stream.of(LASTING, EXPIRING).iterator();

        assertFalse(RangeComparison.isComplete(List.of(EXPIRING).iterator(), released));
        assertTrue(released.hasNext());
    }
}
