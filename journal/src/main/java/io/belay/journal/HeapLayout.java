package io.belay.journal;

import io.belay.support.api.Internal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps the objects that a market's messages touch next to each other in the heap. Not thread-safe.
 * <p>
 * The serial collector copies young objects breadth-first, which puts each object of a market on another page. With hundreds of
 * active markets, most of a frame's time then goes to cache and TLB misses. This class holds one array that refers to those
 * objects, market by market. The collector reaches the array before the objects, and copies them in its order.
 * <p>
 * Nothing reads the array, so only speed depends on it.
 */
@Internal
public final class HeapLayout
{
    static final int ROW_LENGTH = 32;
    static final int ROWS_PER_REFRESH = 64;

    private final List<Source> sources = new ArrayList<>();
    private final IdentityHashMap<Source, Integer> rows = new IdentityHashMap<>();
    private final Consumer<Object> collector = this::collect;
    private Object[] objects = new Object[ROW_LENGTH];
    private int refreshedRow;
    private int index;
    private int rowEnd;

    /** The state of one market. */
    @FunctionalInterface
    public interface Source
    {
        /** Lists the objects that a typical message touches. Must not allocate or change anything. */
        void listHotObjects(Consumer<Object> list);
    }

    /** Registers a market. Call this as soon as its objects exist: once they are in the old generation, their order is fixed. */
    public void add(final Source source)
    {
        if (sources.size() * ROW_LENGTH == objects.length)
        {
            objects = Arrays.copyOf(objects, 2 * objects.length);
        }

        rows.put(source, sources.size());
        sources.add(source);
        fill(sources.size() - 1);
    }

    /** Releases a market in amortised constant time. The source must be the same object that was added; any other is ignored. */
    public void remove(final Source source)
    {
        final Integer row = rows.remove(source);
        if (null == row)
        {
            return;
        }

        final int lastRow = sources.size() - 1;
        final Source moved = sources.remove(lastRow);
        Arrays.fill(objects, lastRow * ROW_LENGTH, (lastRow + 1) * ROW_LENGTH, null);
        if (row < lastRow)
        {
            sources.set(row, moved);
            rows.put(moved, row);
            fill(row);
        }

        if (4 * (sources.size() + 1) * ROW_LENGTH <= objects.length)
        {
            objects = Arrays.copyOf(objects, objects.length / 2);
        }
    }

    /** Lists the next few markets again, to include new objects and release replaced ones. Allocates nothing. */
    public void refresh()
    {
        for (int i = Math.min(ROWS_PER_REFRESH, sources.size()); i > 0; i--)
        {
            refreshedRow = (refreshedRow + 1) % sources.size();
            fill(refreshedRow);
        }
    }

    private void fill(final int row)
    {
        index = row * ROW_LENGTH;
        rowEnd = index + ROW_LENGTH;
        sources.get(row).listHotObjects(collector);
        Arrays.fill(objects, index, rowEnd, null);
    }

    private void collect(final Object object)
    {
        if (index < rowEnd)
        {
            objects[index++] = object;
        }
    }
}
