package io.belay.files.cold;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * An append-only list of longs that uses four bytes per value while neighbouring values are close, and eight otherwise. The list
 * grows in small blocks, so it never needs memory for a full copy of itself.
 */
final class LongColumn
{
    private static final int BLOCK_SIZE = 1_024;

    private final List<Block> blocks = new ArrayList<>();
    private int size;

    /**
     * Stores each value as its difference from the block's first value. The upper 32 bits are allocated only when a difference
     * needs them.
     */
    private static final class Block
    {
        private final long base;
        private int[] low = new int[1];
        private int[] high;

        Block(final long base)
        {
            this.base = base;
        }

        void add(final int index, final long value)
        {
            final long difference = value - base;
            low = index < low.length ? low : Arrays.copyOf(low, 2 * low.length);
            low[index] = (int)difference;
            if (difference != low[index])
            {
                high = null != high && index < high.length ? high : Arrays.copyOf(null == high ? new int[0] : high, low.length);
                high[index] = (int)((difference - low[index]) >> Integer.SIZE);
            }
        }

        long get(final int index)
        {
            return base + low[index] + (null == high || index >= high.length ? 0 : (long)high[index] << Integer.SIZE);
        }
    }

    void add(final long value)
    {
        if (0 == size % BLOCK_SIZE)
        {
            blocks.add(new Block(value));
        }

        blocks.get(size / BLOCK_SIZE).add(size % BLOCK_SIZE, value);
        size++;
    }

    long get(final int index)
    {
        return blocks.get(Objects.checkIndex(index, size) / BLOCK_SIZE).get(index % BLOCK_SIZE);
    }

    int size()
    {
        return size;
    }
}
