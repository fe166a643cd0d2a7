package io.belay.kv.serve;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.belay.kv.wire.HeatPoint;
import io.belay.kv.wire.HeatSummary;
import io.belay.kv.wire.Keys;
import io.belay.kv.wire.StoreStreams;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** The accuracy and the size of the samples, and of the points to which they are reduced. */
class KeySampleTest
{
    private final KeySample sample = new KeySample();
    private final Random random = new Random(1);

    private void add(final String key, final long weight)
    {
        sample.add(new UnsafeBuffer(key.getBytes(ISO_8859_1)), 0, key.length(), weight);
    }

    private List<HeatPoint> points()
    {
        return SampleReducer.reduce(sample.estimates());
    }

    private long countOf(final String prefix)
    {
        return HeatPoint.sum(points().stream().filter((point) -> text(point).startsWith(prefix)).toList());
    }

    private List<String> hotKeys()
    {
        return points().stream().filter(HeatPoint::isHot).map(KeySampleTest::text).toList();
    }

    private static String text(final HeatPoint point)
    {
        return new String(point.key(), ISO_8859_1);
    }

    private static void assertAbout(final long expected, final long actual, final long tolerance)
    {
        assertTrue(Math.abs(expected - actual) <= tolerance, () -> actual + " instead of about " + expected);
    }

    @Test
    void shouldFindAHotKeyAmongManyAndKeepTheExactTotal()
    {
        IntStream.range(0, 100_001).forEach((i) -> add(0 == random.nextInt(10) ? "k5\0hot" : "k" + random.nextInt(10_000), 1));

        assertEquals(List.of("k5\0hot"), hotKeys());
        assertAbout(10_000, countOf("k5\0hot"), 3_000);
        assertEquals(100_001, countOf(""));
    }

    @Test
    void shouldSeeEachKeyOfAPeriodicWorkload()
    {
        IntStream.range(0, 1 << 16).forEach((i) -> add("k" + i % 4, 1));

        IntStream.range(0, 4).forEach((i) -> assertAbout(1 << 14, countOf("k" + i), 1 << 12));
    }

    @Test
    void shouldWeighEarlyAndLateKeysAlike()
    {
        IntStream.range(0, 60_000).forEach((i) -> add(i / 20_000 + "/" + i, 100));

        IntStream.range(0, 3).forEach((i) -> assertAbout(2_000_000, countOf(i + "/"), 100_000));
        assertEquals(List.of(), hotKeys());
    }

    @Test
    void shouldNotMissARareLargeValue()
    {
        IntStream.range(0, 50_000).forEach((i) -> add(12_345 == i ? "large" : "small" + i, 12_345 == i ? 1_000_000 : 20));

        assertEquals(List.of("large"), hotKeys());
        assertAbout(1_000_000, countOf("large"), 20_000);
    }

    @Test
    void shouldNotCountAPrefixWithLittleLoadUnderItsNeighbour()
    {
        IntStream.range(0, 1_000).forEach((i) -> add(i < 3 ? "config/" + i : (0 == i % 2 ? "account/" : "order/") + i, 1));

        assertEquals(3, countOf("config/"));
    }

    @Test
    void shouldDistinguishLongKeysAndFitThemIntoOnePage()
    {
        final String prefix = "p".repeat(Keys.LENGTH_MAX - 5);
        IntStream.range(0, 5_000).forEach((i) -> add(0 == i % 5 ? prefix + "hot" :
            (char)('A' + random.nextInt(32)) + prefix + (1_000 + random.nextInt(9_000)), 1));

        assertEquals(List.of(prefix + "hot"), hotKeys());
        assertTrue(new HeatSummary(0, points()).encode().length < StoreStreams.PAGE_BYTES - 1_000);
    }
}
