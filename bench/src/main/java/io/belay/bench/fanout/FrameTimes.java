package io.belay.bench.fanout;

import java.nio.MappedByteBuffer;
import java.nio.file.Path;

import io.belay.bench.result.HistogramText;
import org.HdrHistogram.Histogram;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * When each of a market's last frames was seen somewhere: a file that processes share, of which one notes the times. Noting one
 * is two writes into memory, so that it can be done for each frame.
 */
public final class FrameTimes implements AutoCloseable
{
    /** More frames than any window at 5,000/s has that takes less than 26 s; of longer ones the last frames count. */
    private static final int SLOTS = 1 << 17;
    private static final int SLOT_LENGTH = 2 * Long.BYTES;
    private static final int BEGUN_OFFSET = 0;
    private static final int ENDED_OFFSET = 8;
    private static final int FOLLOWED_OFFSET = 16;
    private static final int HEADER_LENGTH = 64;

    private final MappedByteBuffer mapped;
    private final UnsafeBuffer buffer;

    private FrameTimes(final MappedByteBuffer mapped)
    {
        this.mapped = mapped;
        buffer = new UnsafeBuffer(mapped);
    }

    /**
     * @param file that is not there yet.
     * @return no times.
     */
    public static FrameTimes create(final Path file)
    {
        return new FrameTimes(IoUtil.mapNewFile(file.toFile(), HEADER_LENGTH + (long)SLOTS * SLOT_LENGTH));
    }

    /**
     * @param file that another process has created.
     * @return its times.
     */
    public static FrameTimes open(final Path file)
    {
        return new FrameTimes(IoUtil.mapExistingFile(file.toFile(), "times of frames"));
    }

    private static int slot(final long txid)
    {
        return HEADER_LENGTH + (int)(txid & (SLOTS - 1)) * SLOT_LENGTH;
    }

    /**
     * @param txid   of a frame.
     * @param timeNs when it was seen, by {@link System#nanoTime()}, which is one clock for all processes of a machine.
     */
    public void note(final long txid, final long timeNs)
    {
        final int slot = slot(txid);
        buffer.putLong(slot, txid);
        buffer.putLong(slot + Long.BYTES, timeNs);
    }

    /** Times are wanted from now on. */
    public void begin()
    {
        buffer.putLongVolatile(BEGUN_OFFSET, 1);
    }

    /**
     * @return whether times are wanted, or were.
     */
    public boolean hasBegun()
    {
        return 0 != buffer.getLongVolatile(BEGUN_OFFSET);
    }

    /** All readers have connected, and miss no frame from now on. */
    public void followed()
    {
        buffer.putLongVolatile(FOLLOWED_OFFSET, 1);
    }

    public boolean isFollowed()
    {
        return 0 != buffer.getLongVolatile(FOLLOWED_OFFSET);
    }

    /** No more times are wanted: whoever notes them may go. */
    public void end()
    {
        buffer.putLongVolatile(ENDED_OFFSET, 1);
    }

    /**
     * @return whether no more times are wanted.
     */
    public boolean hasEnded()
    {
        return 0 != buffer.getLongVolatile(ENDED_OFFSET);
    }

    /**
     * @param later times of the same market at another place.
     * @return how long the frames took from here to there, of those that were seen at both.
     */
    public Histogram until(final FrameTimes later)
    {
        final Histogram trips = HistogramText.empty();
        for (int slot = HEADER_LENGTH; slot < buffer.capacity(); slot += SLOT_LENGTH)
        {
            final long txid = buffer.getLong(slot);
            if (0 != txid && txid == later.buffer.getLong(slot))
            {
                final long tripNs = later.buffer.getLong(slot + Long.BYTES) - buffer.getLong(slot + Long.BYTES);
                trips.recordValue(Math.max(1, Math.min(tripNs, HistogramText.VALUE_NS_MAX)));
            }
        }

        return trips;
    }

    @Override
    public void close()
    {
        IoUtil.unmap(mapped);
    }
}
