package io.belay.files.cold;

import java.io.IOException;
import java.util.AbstractList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.IntBinaryOperator;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Unmodifiable lists that compute their elements on demand. A market may have millions of objects, and a view uses at most four
 * bytes per element. The source of a view must not change.
 */
final class ListViews
{
    private ListViews()
    {
    }

    private static final class View<T> extends AbstractList<T> implements RandomAccess
    {
        private final int size;
        private final IntFunction<T> elements;

        View(final int size, final IntFunction<T> elements)
        {
            this.size = size;
            this.elements = elements;
        }

        @Override
        public T get(final int index)
        {
            return elements.apply(Objects.checkIndex(index, size));
        }

        @Override
        public int size()
        {
            return size;
        }
    }

    static <T> List<T> of(final int size, final IntFunction<T> elements)
    {
        return new View<>(size, elements);
    }

    static <T> List<T> filter(final List<T> source, final Predicate<T> isKept)
    {
        final int[] indexes = IntStream.range(0, source.size()).filter((index) -> isKept.test(source.get(index))).toArray();

        return indexes.length == source.size() ? source : select(source, indexes);
    }

    /** Returns a sorted view. The sort is stable. */
    static <T> List<T> sort(final List<T> source, final Comparator<T> order)
    {
        if (IntStream.range(1, source.size()).allMatch((index) -> order.compare(source.get(index - 1), source.get(index)) <= 0))
        {
            return source;
        }

        final int[] indexes = IntStream.range(0, source.size()).toArray();
        mergeSort(indexes.clone(), indexes, 0, indexes.length, (one, other) -> order.compare(source.get(one), source.get(other)));

        return select(source, indexes);
    }

    private static <T> List<T> select(final List<T> source, final int[] indexes)
    {
        return of(indexes.length, (index) -> source.get(indexes[index]));
    }

    /**
     * Sorts a range of {@code target}; {@code spare} must contain the same range. The JDK cannot sort primitives with a
     * comparator.
     */
    private static void mergeSort(
        final int[] spare, final int[] target, final int from, final int to, final IntBinaryOperator order)
    {
        if (to - from < 2)
        {
            return;
        }

        final int middle = (from + to) >>> 1;
        mergeSort(target, spare, from, middle, order);
        mergeSort(target, spare, middle, to, order);
        int left = from;
        int right = middle;
        for (int i = from; i < to; i++)
        {
            final boolean isLeft = right == to || (left < middle && order.applyAsInt(spare[left], spare[right]) <= 0);
            target[i] = isLeft ? spare[left++] : spare[right++];
        }
    }

    /** A predicate that may read from the object store. */
    interface Condition<T>
    {
        boolean test(T element) throws IOException;
    }

    /** Returns the first element that meets a condition, or null. This is a binary search: all later ones must meet it too. */
    static <T> T firstMatch(final List<T> list, final Condition<T> condition) throws IOException
    {
        int low = 0;
        int high = list.size();
        while (low < high)
        {
            final int middle = (low + high) >>> 1;
            if (condition.test(list.get(middle)))
            {
                high = middle;
            }
            else
            {
                low = middle + 1;
            }
        }

        return low < list.size() ? list.get(low) : null;
    }
}
