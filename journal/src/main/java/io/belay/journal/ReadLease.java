package io.belay.journal;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import io.belay.support.api.Internal;
import org.agrona.BitUtil;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

/**
 * The read lease of one market, as its owner publishes it in shared memory. While the lease is valid, no other process commits
 * entries of the market, so the owner's committed position (see {@link Watermarks}) covers everything that is committed anywhere.
 * <pre>
 *  int64 generation | int64 expiry on the monotonic clock | int64 expiry on the wall clock
 * </pre>
 * The generation is odd while a lease is published. It increases when a lease starts or is revoked, but not when one is renewed.
 * <p>
 * Only the owner's thread writes. Any thread of any process on the same machine may read. No method blocks or allocates.
 */
@Internal
public final class ReadLease
{
    /** How long a replica accepts no other owner after it has received a request, on its own clock. */
    public static final long PROMISE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /**
     * How long a lease is valid after its request was sent, on the owner's clock. The difference to {@link #PROMISE_NS} allows a
     * replica's clock to run up to a third faster than the owner's.
     */
    public static final long DURATION_NS = PROMISE_NS / 4 * 3;

    /** Returned instead of a position if there is no valid lease. */
    public static final long NONE = -1;

    /** The number of bytes that a lease occupies. */
    public static final int LENGTH = BitUtil.CACHE_LINE_LENGTH;

    private static final long DURATION_MS = TimeUnit.NANOSECONDS.toMillis(DURATION_NS);
    private static final int EXPIRY_NS_OFFSET = 8;
    private static final int EXPIRY_MS_OFFSET = 16;

    private final AtomicBuffer buffer;
    private final int offset;

    /**
     * Creates a view of a lease. Zeroed memory means that there is no lease.
     *
     * @param buffer the memory that the owner shares with its readers.
     * @param offset the offset of the lease in the buffer, a multiple of 8.
     */
    public ReadLease(final AtomicBuffer buffer, final int offset)
    {
        this.buffer = buffer;
        this.offset = offset;
    }

    /**
     * Starts or renews the lease, once all replicas have granted a request.
     *
     * @param sendTimeNs the monotonic time before the request was sent.
     * @param sendTimeMs the wall-clock time before the request was sent.
     */
    public void extend(final long sendTimeNs, final long sendTimeMs)
    {
        buffer.putLongRelease(offset + EXPIRY_NS_OFFSET, sendTimeNs + DURATION_NS);
        buffer.putLongRelease(offset + EXPIRY_MS_OFFSET, sendTimeMs + DURATION_MS);
        buffer.putLongRelease(offset, buffer.getLong(offset) | 1);
    }

    /** Ends the lease, if there is one. Readers see the end before anything that the caller does afterwards. */
    public void revoke()
    {
        final long generation = buffer.getLong(offset);
        if (isPublished(generation))
        {
            buffer.putLongVolatile(offset, generation + 1);
        }
    }

    /**
     * Returns the owner's committed position, if the lease is valid.
     *
     * @param committedPosition reads the committed position that the same process publishes for the market.
     * @param nanoClock         the machine's monotonic clock.
     * @param wallClock         the machine's wall clock, which unlike the monotonic clock advances while it is suspended.
     * @return a position that covers every entry that was committed before this call, or {@link #NONE}.
     */
    public long leasedPosition(final LongSupplier committedPosition, final NanoClock nanoClock, final EpochClock wallClock)
    {
        final long generation = buffer.getLongVolatile(offset);
        final long position = committedPosition.getAsLong();
        final long expiryNs = buffer.getLongVolatile(offset + EXPIRY_NS_OFFSET);
        final long expiryMs = buffer.getLongVolatile(offset + EXPIRY_MS_OFFSET);
        // A reader may be paused between these reads, and must not combine a position with the lease of a later term.
        if (!isPublished(generation) || generation != buffer.getLongVolatile(offset))
        {
            return NONE;
        }

        // The position is 0 until the term has committed the entries that it inherited.
        return position > 0 && isUnexpired(expiryNs - nanoClock.nanoTime(), expiryMs - wallClock.time()) ? position : NONE;
    }

    /** An expiry that is too far ahead comes from another monotonic clock, such as the one before a reboot. */
    private static boolean isUnexpired(final long remainingNs, final long remainingMs)
    {
        return remainingNs > 0 && remainingNs <= DURATION_NS && remainingMs > 0;
    }

    private static boolean isPublished(final long generation)
    {
        return 0 != (generation & 1);
    }
}
