package io.belay.cli.common;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;

import org.junit.jupiter.api.Test;

class CompactNumbersTest
{
    @Test
    void shouldShowDashForMissingValue()
    {
        assertEquals("-", CompactNumbers.count(Double.NaN));
        assertEquals("-", CompactNumbers.time(0));
    }

    @Test
    void shouldShowCountsInThousands()
    {
        assertEquals("0", CompactNumbers.count(0));
        assertEquals("0.3", CompactNumbers.count(0.3));
        assertEquals("7", CompactNumbers.count(7));
        assertEquals("9999", CompactNumbers.count(9999));
        assertEquals("10.0k", CompactNumbers.count(9999.7));
        assertEquals("12.3k", CompactNumbers.count(12_345));
        assertEquals("123k", CompactNumbers.count(123_456));
        assertEquals("1.0M", CompactNumbers.count(999_999));
        assertEquals("5.0G", CompactNumbers.count(5e9));
    }

    @Test
    void shouldShowTimesInTheUnitThatFits()
    {
        assertEquals("0.1us", CompactNumbers.time(100));
        assertEquals("9.1us", CompactNumbers.time(9_100));
        assertEquals("123us", CompactNumbers.time(123_400));
        assertEquals("1.0ms", CompactNumbers.time(999_900));
        assertEquals("12ms", CompactNumbers.time(12_300_000));
        assertEquals("12.3s", CompactNumbers.time(12_300_000_000L));
        assertEquals("1.0m", CompactNumbers.time(59_900_000_000L));
        assertEquals("2.0h", CompactNumbers.time(7_200_000_000_000L));
        assertEquals("99.0d", CompactNumbers.time(99 * 86_400_000_000_000L));
    }

    @Test
    void shouldNeverTakeMoreThanFiveCharacters()
    {
        final long seed = Long.getLong("belay.test.seed", 1);
        final SplittableRandom random = new SplittableRandom(seed);
        for (int i = 0; i < 20_000; i++)
        {
            final long value = random.nextLong(1L << random.nextInt(1, 63));
            final String count = CompactNumbers.count(value);
            final String fraction = CompactNumbers.count(value / 1e3);
            final String time = CompactNumbers.time(value);
            assertTrue(count.length() <= 5 && fraction.length() <= 5, () -> value + ": " + count + ", " + fraction +
                ", seed " + seed);
            assertTrue(time.length() <= 5 || value > 9_999 * 86_400_000_000_000L, () -> value + ": " + time +
                ", seed " + seed);
        }
    }
}
