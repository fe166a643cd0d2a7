package io.belay.journal;

import org.junit.jupiter.api.Test;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class HeapLayoutTest
{
    private final HeapLayout layout = new HeapLayout();

    @Test
    void shouldRefreshEveryMarketInTurnEvenIfOneListsTooManyObjects()
    {
        layout.refresh();
        final int[] listings = new int[2 * HeapLayout.ROWS_PER_REFRESH];
        IntStream.range(0, listings.length).forEach((market) -> layout.add((list) ->
        {
            listings[market]++;
            Collections.nCopies(HeapLayout.ROW_LENGTH + 1, this).forEach(list);
        }));

        layout.refresh();
        assertEquals(listings.length + HeapLayout.ROWS_PER_REFRESH, IntStream.of(listings).sum());
        layout.refresh();
        assertTrue(IntStream.of(listings).allMatch((count) -> 2 == count));
    }

    @Test
    void shouldReleaseAnObjectThatIsNoLongerListed()
    {
        final List<Object> state = new ArrayList<>(List.of(new Object()));
        final WeakReference<Object> replaced = new WeakReference<>(state.get(0));
        layout.add(state::forEach);
        state.clear();
        System.gc();
        assertFalse(replaced.refersTo(null));

        layout.refresh();
        System.gc();
        assertTrue(replaced.refersTo(null));
    }

    @Test
    void shouldRefreshOnlyTheMarketsThatRemain()
    {
        final List<Integer> listed = new ArrayList<>();
        final List<HeapLayout.Source> sources =
            IntStream.range(0, 3).<HeapLayout.Source>mapToObj((market) -> (list) -> listed.add(market)).toList();
        sources.forEach(layout::add);
        IntStream.of(0, 0, 2).mapToObj(sources::get).forEach(layout::remove);
        listed.clear();
        layout.refresh();

        assertEquals(List.of(1), listed);
    }

    @Test
    void shouldGrowAgainAfterMostMarketsAreRemoved()
    {
        final List<Integer> listed = new ArrayList<>();
        final List<HeapLayout.Source> sources = IntStream.range(0, HeapLayout.ROWS_PER_REFRESH)
            .<HeapLayout.Source>mapToObj((market) -> (list) -> listed.add(market)).toList();
        sources.forEach(layout::add);
        sources.stream().skip(1).forEach(layout::remove);
        sources.stream().skip(1).forEach(layout::add);
        listed.clear();
        layout.refresh();

        assertEquals(IntStream.range(0, sources.size()).boxed().toList(), listed.stream().sorted().toList());
    }
}
