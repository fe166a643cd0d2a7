package io.belay.kv;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

import org.junit.jupiter.api.Test;

class RangeTest
{
    private static final byte[] BYTES = { 0, 1, -2, -1 };

    /** Returns all keys up to that length, including the empty key. */
    private static List<byte[]> keys(final int lengthMax)
    {
        final List<byte[]> keys = new ArrayList<>();
        keys.add(new byte[0]);
        for (int i = 0; keys.get(i).length < lengthMax; i++)
        {
            for (final byte last : BYTES)
            {
                keys.add(ByteBuffer.allocate(keys.get(i).length + 1).put(keys.get(i)).put(last).array());
            }
        }

        return keys;
    }

    private static boolean begins(final byte[] key, final byte[] prefix)
    {
        return null != prefix && key.length >= prefix.length && Arrays.equals(prefix, Arrays.copyOf(key, prefix.length));
    }

    @Test
    void shouldRejectInvalidArguments()
    {
        assertThrows(IllegalArgumentException.class, () -> Range.of("k".repeat(502), ""));
        assertThrows(IllegalArgumentException.class, () -> Range.of("", "k".repeat(502)));
        assertThrows(IllegalArgumentException.class, () -> Range.all().limit(-1));
    }

    @Test
    void shouldCoverEachPrefixedKeyOnceExceptExcludedKeys()
    {
        final List<byte[]> keys = keys(4);
        final List<byte[]> exclusions = keys(3);
        exclusions.add(null);

        keys(2).forEach((prefix) -> exclusions.forEach((exclusion) ->
        {
            if (null != exclusion && !begins(exclusion, prefix) && !begins(prefix, exclusion))
            {
                assertThrows(IllegalArgumentException.class, () -> Range.prefixWithout(prefix, exclusion));
                return;
            }

            final List<Range> ranges = Range.prefixWithout(prefix, exclusion);
            keys.forEach((key) -> assertEquals(
                begins(key, prefix) && !begins(key, exclusion) ? 1 : 0,
                ranges.stream().filter((range) -> range.contains(key)).count(),
                () -> Arrays.deepToString(new byte[][]{ prefix, exclusion, key })));
        }));
    }

    @Test
    void shouldSelectContainedKeysFromMapEvenWithInvertedBounds()
    {
        final NavigableMap<byte[], byte[]> map = new TreeMap<>(Arrays::compareUnsigned);
        keys(3).forEach((key) -> map.put(key, key));

        keys(2).forEach((from) -> keys(2).forEach((to) ->
        {
            final Range range = Range.of(from, to);
            assertEquals(map.values().stream().filter(range::contains).toList(), List.copyOf(range.within(map).values()));
        }));
    }

    @Test
    void shouldBeImmutable()
    {
        final byte[] prefix = { 'a' };
        final Range range = Range.prefix(prefix);
        final Range narrow = range.limit(3).keysOnly();
        prefix[0] = 'c';

        assertTrue(range.contains(new byte[]{ 'a', 'b' }));
        assertEquals(List.of(Long.MAX_VALUE, false, 3L, true),
            List.of(range.limit, range.isKeysOnly, narrow.limit, narrow.isKeysOnly));
    }
}
