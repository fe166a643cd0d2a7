package io.belay.node.status;

import java.nio.MappedByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

import io.belay.clock.TimeBuckets;
import io.belay.transport.SharedFile;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Totals of a node that are too many for counters of its driver, in a file beside those: int64 instance, then the int64 values.
 * Places are only ever added. Each has one thread that writes it, once a second at the most.
 */
public final class NodeTotals
{
    /** Of the buckets of a histogram, whose bounds are the powers of two from {@link #FIRST_BOUND_NS} on. */
    public static final int BUCKETS = 19;
    /** Some 33 microseconds; the last one is 8.6 s. */
    public static final long FIRST_BOUND_NS = 1 << 15;
    /** Behind the first place of a histogram: its count, its sum in nanoseconds, then how many took no longer than each bound. */
    public static final int COUNT = 0;
    public static final int SUM_NS = 1;
    public static final int FIRST_BUCKET = 2;

    /** Markets that the node has taken over by itself from a silent owner. */
    public static final int FAILOVERS = 0;
    /** Markets that it has taken over in any way. */
    public static final int TAKEOVERS = 1;
    /** Of the journal when the node was started. */
    public static final int FIRST_SEQUENCE = 2;
    /** The node's {@link ProductVersion}, encoded. */
    public static final int VERSION = 3;
    /** 1 if the node is configured with {@code belay.link=sealed}. */
    public static final int ENCRYPTION_REQUIRED = 4;
    public static final int ACKS = 8;
    public static final int SYNCS = 32;
    /** One for each code, by its number. */
    public static final int REFUSALS = 64;

    private static final int PLACES = 128;
    private static final int LENGTH = (1 + PLACES) * Long.BYTES;

    private final UnsafeBuffer buffer;

    /** In place of that of an earlier run. */
    public NodeTotals(final String aeronDirectory, final int nodeId, final long instance)
    {
        buffer = new UnsafeBuffer(NewMapping.of(file(aeronDirectory, nodeId).toFile(), LENGTH));
        set(VERSION, ProductVersion.encoded());
        buffer.putLongRelease(0, instance);
    }

    private static Path file(final String aeronDirectory, final int nodeId)
    {
        return Path.of(aeronDirectory, "belay-node-" + nodeId + ".totals");
    }

    public void set(final int place, final long value)
    {
        buffer.putLongRelease((1 + place) * Long.BYTES, value);
    }

    public void add(final int place, final long value)
    {
        set(place, buffer.getLong((1 + place) * Long.BYTES) + value);
    }

    /** From the count down, and it is read from the first bucket up: so no bucket is ever seen above a later one. */
    public void add(final int histogram, final TimeBuckets times)
    {
        add(histogram + COUNT, times.count());
        add(histogram + SUM_NS, times.sumNs());
        for (int i = BUCKETS - 1; i >= 0 && times.count() > 0; i--)
        {
            add(histogram + FIRST_BUCKET + i, times.countUpTo(FIRST_BOUND_NS << i));
        }
    }

    /**
     * @param directory of a node.
     * @return by place; null where the node shows none: it is dead, or of an earlier version.
     */
    public static long[] read(final Path directory)
    {
        try (NodeMarkFile mark = NodeMarkFile.open(directory))
        {
            final MappedByteBuffer mapping = SharedFile.map(file(mark.aeronDirectory(), mark.nodeId()), LENGTH);
            if (null == mapping)
            {
                return null;
            }

            final UnsafeBuffer buffer = new UnsafeBuffer(mapping);
            final long[] values = new long[PLACES];
            Arrays.setAll(values, (place) -> buffer.getLongVolatile((1 + place) * Long.BYTES));
            for (final int histogram : new int[]{ ACKS, SYNCS })
            {
                values[histogram + COUNT] = buffer.getLongVolatile((1 + histogram + COUNT) * Long.BYTES);
            }

            final boolean isOwn = mark.instance() == buffer.getLongVolatile(0);
            IoUtil.unmap(mapping);

            return isOwn ? values : null;
        }
    }
}
