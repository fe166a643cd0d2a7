package io.belay.files.cold;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.belay.files.segment.ObjectName;
import io.belay.files.store.SegmentStore;
import io.belay.files.store.StoredObject;
import org.junit.jupiter.api.Test;

class MarketListingTest
{
    private static final long[] EXTREMES = {0, 1, -1, Integer.MAX_VALUE, 1L << 31, 1L << 32, Integer.MIN_VALUE - 1L,
        Long.MAX_VALUE, Long.MIN_VALUE};

    @Test
    void shouldRefuseAnIndexBeyondTheEndOfAColumnOrAView()
    {
        final LongColumn column = new LongColumn();
        LongStream.range(0, 3).forEach(column::add);

        assertThrows(IndexOutOfBoundsException.class, () -> column.get(3));
        assertThrows(IndexOutOfBoundsException.class, () -> ListViews.of(3, (index) -> index).get(3));
    }

    @Test
    void shouldKeepNearAndDistantValuesInOneColumn()
    {
        final Random random = new Random(1);
        for (final long first : EXTREMES)
        {
            final long[] values = LongStream.range(0, 3_000)
                .map((i) -> 0 == i || random.nextInt(50) > 0 ? first + i : EXTREMES[random.nextInt(EXTREMES.length)]).toArray();
            final LongColumn column = new LongColumn();
            LongStream.of(values).forEach(column::add);

            assertArrayEquals(values, IntStream.range(0, column.size()).mapToLong(column::get).toArray());
        }
    }

    @Test
    void shouldSortAndFilterAsStreamsDo()
    {
        final Random random = new Random(1);
        final Comparator<Integer> byTens = Comparator.comparingInt((value) -> value / 10);
        for (int size = 0; size < 70; size++)
        {
            final List<Integer> values = random.ints(size, 0, 100).boxed().toList();

            assertEquals(values.stream().sorted(byTens).toList(), ListViews.sort(values, byTens));
            assertEquals(values.stream().filter((value) -> value > 5).toList(), ListViews.filter(values, (value) -> value > 5));
        }
    }

    @Test
    void shouldReturnEveryObjectOfAnUnorderedListingInOrder() throws IOException
    {
        final Random random = new Random(1);
        final List<ObjectName.Kind> kinds = List.of(ObjectName.Kind.values());
        final Map<ObjectName, Long> lengths = new HashMap<>();
        for (int i = 0; i < 3_000; i++)
        {
            final long first = 1 + (random.nextLong() >>> (6 + random.nextInt(58)));
            final ObjectName name = new ObjectName(
                kinds.get(i % kinds.size()), MarketHistoryFixture.MARKET_ID, first, first + random.nextInt(3),
                random.nextLong() >> i);
            lengths.put(name, random.nextLong() >>> (20 + random.nextInt(44)));
        }

        final List<StoredObject> objects = new ArrayList<>();
        lengths.forEach((name, length) -> objects.add(new StoredObject(name.toString(), length, 0)));
        final SegmentStore store = (SegmentStore)Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[]{SegmentStore.class}, (proxy, method, arguments) ->
            method.isDefault() ? InvocationHandler.invokeDefault(proxy, method, arguments) : objects);
        final MarketListing listing = MarketListing.of(store, MarketHistoryFixture.MARKET_ID);

        assertEquals(lengths.keySet().stream().sorted(ObjectName.ORDER).toList(), listing.names());
        lengths.forEach((name, length) -> assertEquals(length, listing.length(name)));
        assertEquals(-1, listing.length(new ObjectName(ObjectName.Kind.REST, MarketHistoryFixture.MARKET_ID, 5, 500, 1)));
    }
}
