package io.belay.node.status;

import java.nio.MappedByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;

import io.belay.clock.TimeBuckets;
import io.belay.transport.SharedFile;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Publishes the node's totals and histograms, which are too numerous for Aeron counters, in a file in the media driver's
 * directory. The file consists of the int64 instance, followed by int64 slots. Slots may be added, but never moved or reused.
 * Each slot has a single writer thread, which updates it about once a second or when an event occurs.
 */
public final class NodeTotals
{
    /** The number of buckets in a histogram. Their upper bounds are the powers of two, starting at {@link #FIRST_BOUND_NS}. */
    public static final int BUCKETS = 19;
    /** The upper bound of the first bucket, about 33 microseconds. The last bound is 8.6 s. */
    public static final long FIRST_BOUND_NS = 1 << 15;
    /** Offsets from a histogram's first slot: the count, the sum in nanoseconds, and the cumulative count of each bucket. */
    public static final int COUNT = 0;
    public static final int SUM_NS = 1;
    public static final int FIRST_BUCKET = 2;

    /** The number of markets that the node has taken over automatically from an unresponsive owner. */
    public static final int FAILOVERS = 0;
    /** The number of markets that the node has taken over for any reason. */
    public static final int TAKEOVERS = 1;
    /** The journal's sequence when the node started. */
    public static final int FIRST_SEQUENCE = 2;
    /** The node's {@link ProductVersion}, encoded. */
    public static final int VERSION = 3;
    /** 1 if the node is configured with {@code belay.link=sealed}. */
    public static final int ENCRYPTION_REQUIRED = 4;
    public static final int ACKS = 8;
    public static final int FSYNCS = 32;
    /** The first of the slots that count refused appends, which are indexed by refusal code. */
    public static final int REFUSALS = 64;

    private static final int SLOTS = 128;
    private static final int LENGTH = (1 + SLOTS) * Long.BYTES;

    private final UnsafeBuffer buffer;

    /** Creates the file, replacing that of an earlier run. */
    public NodeTotals(final String aeronDirectory, final int nodeId, final long instance)
    {
        buffer = new UnsafeBuffer(StatusFileMapper.create(file(aeronDirectory, nodeId).toFile(), LENGTH));
        set(VERSION, ProductVersion.encoded());
        buffer.putLongRelease(0, instance);
    }

    private static Path file(final String aeronDirectory, final int nodeId)
    {
        return Path.of(aeronDirectory, "belay-node-" + nodeId + ".totals");
    }

    public void set(final int slot, final long value)
    {
        buffer.putLongRelease((1 + slot) * Long.BYTES, value);
    }

    public void add(final int slot, final long value)
    {
        set(slot, buffer.getLong((1 + slot) * Long.BYTES) + value);
    }

    /**
     * Adds durations to a histogram. The count is written first, then the buckets from last to first. Readers read in the
     * opposite order, so they never see a bucket that exceeds a later one.
     */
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
     * Reads the totals of a node.
     *
     * @param directory the node directory.
     * @return the values by slot, or null if the node publishes none because it is dead or runs an earlier version.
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
            final long[] values = new long[SLOTS];
            Arrays.setAll(values, (slot) -> buffer.getLongVolatile((1 + slot) * Long.BYTES));
            for (final int histogram : new int[]{ ACKS, FSYNCS })
            {
                values[histogram + COUNT] = buffer.getLongVolatile((1 + histogram + COUNT) * Long.BYTES);
            }

            final boolean isCurrentRun = mark.instance() == buffer.getLongVolatile(0);
            IoUtil.unmap(mapping);

            return isCurrentRun ? values : null;
        }
    }
}
