package io.belay.kv.serve;

import io.belay.kv.wire.HeatPoint;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * A weighted random sample of a stream of keys, in bounded memory. The stream is divided into intervals of equal weight, and the
 * key at a random position of each interval is copied. Random positions keep a periodic workload from hiding a key. When the
 * sample is full it is halved and the intervals grow, so most keys cost only an addition and a comparison.
 */
final class KeySample
{
    private static final int KEYS_MAX = 1024;
    private static final int TYPICAL_KEY_BYTES = 32;

    private final SplittableRandom random = new SplittableRandom(1);
    /** The sampled keys, one after the other. The buffer grows only until it fits the longest keys of the workload. */
    private final ExpandableArrayBuffer keys = new ExpandableArrayBuffer(KEYS_MAX * TYPICAL_KEY_BYTES);
    private final int[] offsets = new int[KEYS_MAX + 1];
    private final long[] weights = new long[KEYS_MAX];
    private int count;
    private long total;
    private long interval = 1;
    /** The start of the current interval, which is also the sum of the weights. */
    private long intervalStart;
    private long nextPosition;

    void add(final DirectBuffer buffer, final int offset, final int length, final long weight)
    {
        total += weight;
        if (total > nextPosition)
        {
            take(buffer, offset, length);
        }
    }

    private void take(final DirectBuffer buffer, final int offset, final int length)
    {
        final long start = intervalStart;
        while (total > nextPosition)
        {
            intervalStart += interval * Math.max(1, (total - intervalStart) / interval);
            nextPosition = intervalStart + random.nextLong(interval);
        }

        append(buffer, offset, length, intervalStart - start);
        if (KEYS_MAX == count)
        {
            halve();
        }
    }

    private void append(final DirectBuffer buffer, final int offset, final int length, final long weight)
    {
        keys.putBytes(offsets[count], buffer, offset, length);
        weights[count] = weight;
        offsets[count + 1] = offsets[count] + length;
        count++;
    }

    /** Keeps one key of each pair, with a probability in proportion to its weight, and gives it the weight of both. */
    private void halve()
    {
        count = 0;
        for (int i = 0; i < KEYS_MAX; i += 2)
        {
            final long weight = weights[i] + weights[i + 1];
            final int kept = random.nextLong(weight) < weights[i] ? i : i + 1;
            append(keys, offsets[kept], offsets[kept + 1] - offsets[kept], weight);
        }

        interval = intervalStart / count;
    }

    void clear()
    {
        count = 0;
        total = 0;
        interval = 1;
        intervalStart = 0;
        nextPosition = 0;
    }

    /** Returns the estimated weight of each sampled key, in key order. The estimates add up to the exact total. */
    List<HeatPoint> estimates()
    {
        final Map<byte[], Long> weightsByKey = new TreeMap<>(Arrays::compareUnsigned);
        for (int i = 0; i < count; i++)
        {
            weightsByKey.merge(Arrays.copyOfRange(keys.byteArray(), offsets[i], offsets[i + 1]), weights[i], Long::sum);
        }

        final List<HeatPoint> estimates = new ArrayList<>();
        long sampledSoFar = 0;
        long estimatedSoFar = 0;
        for (final Map.Entry<byte[], Long> entry : weightsByKey.entrySet())
        {
            sampledSoFar += entry.getValue();
            final long estimate = Math.round((double)sampledSoFar / intervalStart * total) - estimatedSoFar;
            estimates.add(new HeatPoint(entry.getKey(), estimate, false));
            estimatedSoFar += estimate;
        }

        return estimates;
    }
}
