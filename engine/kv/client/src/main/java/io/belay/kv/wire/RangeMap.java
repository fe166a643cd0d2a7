package io.belay.kv.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Divides all keys into consecutive ranges, each with a value that differs from those of its neighbours. Immutable; lookups are
 * binary searches that allocate nothing. An empty end means that a range has none.
 *
 * @param <T> the type of the values, which must implement {@code equals}.
 */
public final class RangeMap<T>
{
    private static final byte[] NONE = {};

    private final List<byte[]> starts;
    private final List<DirectBuffer> startBuffers;
    private final List<T> values;

    private RangeMap(final List<byte[]> starts, final List<T> values)
    {
        this.starts = starts;
        this.values = values;
        startBuffers = starts.stream().<DirectBuffer>map(UnsafeBuffer::new).toList();
    }

    /** Returns the map in which all keys have the same value. */
    public static <T> RangeMap<T> of(final T value)
    {
        return new RangeMap<>(List.of(NONE), List.of(value));
    }

    public int size()
    {
        return values.size();
    }

    /** Returns the start of a range. The caller must not modify it. */
    public byte[] from(final int index)
    {
        return starts.get(index);
    }

    /** Returns the end of a range. The caller must not modify it. */
    public byte[] to(final int index)
    {
        return index + 1 < size() ? starts.get(index + 1) : NONE;
    }

    public T value(final int index)
    {
        return values.get(index);
    }

    public List<T> values()
    {
        return values;
    }

    /** Returns the index of the range that contains a key. */
    public int indexOf(final DirectBuffer key)
    {
        final int found = Collections.binarySearch(startBuffers, key, Keys::compare);

        return found >= 0 ? found : -found - 2;
    }

    public int indexOf(final byte[] key)
    {
        final int found = Collections.binarySearch(starts, key, Arrays::compareUnsigned);

        return found >= 0 ? found : -found - 2;
    }

    /** Returns the index of the last range that begins before an end. */
    public int indexBefore(final DirectBuffer to)
    {
        final int found = Collections.binarySearch(startBuffers, to, Keys::compare);

        return 0 == found ? size() - 1 : found > 0 ? found - 1 : -found - 2;
    }

    public int indexBefore(final byte[] to)
    {
        final int found = Collections.binarySearch(starts, to, Arrays::compareUnsigned);

        return 0 == found ? size() - 1 : found > 0 ? found - 1 : -found - 2;
    }

    /** Returns the values of the ranges that overlap the given one. If that is empty, it is the value at its start. */
    public List<T> valuesIn(final byte[] from, final byte[] to)
    {
        final int first = indexOf(from);

        return values.subList(first, Math.max(first, indexBefore(to)) + 1);
    }

    /** Returns a map in which the values within a range are replaced. */
    public RangeMap<T> update(final byte[] from, final byte[] to, final UnaryOperator<T> replacement)
    {
        final Builder<T> updated = new Builder<>();
        for (int i = 0; i < size(); i++)
        {
            final byte[] start = Keys.laterStart(from(i), from);
            final byte[] end = Keys.earlierEnd(to(i), to);
            final boolean overlaps = Keys.isBefore(start, end);
            if (!overlaps || !Arrays.equals(start, from(i)))
            {
                updated.add(from(i), value(i));
            }

            if (overlaps)
            {
                updated.add(start, replacement.apply(value(i)));
                if (!Arrays.equals(end, to(i)))
                {
                    updated.add(end, value(i));
                }
            }
        }

        return updated.build();
    }

    public RangeMap<T> updateAll(final UnaryOperator<T> replacement)
    {
        return update(NONE, NONE, replacement);
    }

    /** Returns a map whose values are computed from those that the same keys have in this map and in another one. */
    public <U, R> RangeMap<R> combine(final RangeMap<U> other, final BiFunction<T, U, R> function)
    {
        final Builder<R> combined = new Builder<>();
        byte[] start = NONE;
        do
        {
            final int index = indexOf(start);
            final int otherIndex = other.indexOf(start);
            combined.add(start, function.apply(value(index), other.value(otherIndex)));
            start = Keys.earlierEnd(to(index), other.to(otherIndex));
        }
        while (start.length > 0);

        return combined.build();
    }

    /** Writes the number of ranges as an int32, and then the start and the value of each. */
    public void write(final DataOutput out, final Records.Encoder<T> encoder) throws IOException
    {
        out.writeInt(size());
        for (int i = 0; i < size(); i++)
        {
            Records.writeKey(from(i), out);
            encoder.write(value(i), out);
        }
    }

    public static <T> RangeMap<T> read(final DataInput in, final Records.Decoder<T> decoder) throws IOException
    {
        final Builder<T> map = new Builder<>();
        final int size = in.readInt();
        Records.require(size > 0);
        byte[] previous = NONE;
        for (int i = 0; i < size; i++)
        {
            final byte[] start = Records.readKey(in);
            Records.require(0 == i ? 0 == start.length : Arrays.compareUnsigned(previous, start) < 0);
            map.add(start, decoder.read(in));
            previous = start;
        }

        return map.build();
    }

    @Override
    public boolean equals(final Object other)
    {
        return other instanceof RangeMap<?> map && values.equals(map.values) && startBuffers.equals(map.startBuffers);
    }

    @Override
    public int hashCode()
    {
        return values.hashCode();
    }

    @Override
    public String toString()
    {
        return IntStream.range(0, size()).mapToObj((i) -> "'" + new String(from(i), UTF_8) + "': " + value(i)).toList()
            .toString();
    }

    /**
     * Collects ranges in ascending order, of which the first must have an empty start.
     *
     * @param <T> the type of the values.
     */
    public static final class Builder<T>
    {
        private final List<byte[]> starts = new ArrayList<>();
        private final List<T> values = new ArrayList<>();

        /** Sets the value from a key on. It replaces a range with the same start. */
        public Builder<T> add(final byte[] start, final T value)
        {
            if (!starts.isEmpty() && Arrays.equals(start, starts.get(starts.size() - 1)))
            {
                starts.remove(starts.size() - 1);
                values.remove(values.size() - 1);
            }

            if (values.isEmpty() || !value.equals(values.get(values.size() - 1)))
            {
                starts.add(start);
                values.add(value);
            }

            return this;
        }

        public RangeMap<T> build()
        {
            return new RangeMap<>(List.copyOf(starts), List.copyOf(values));
        }
    }
}
