package io.belay.transport.internal;

import java.util.concurrent.TimeUnit;

import io.aeron.Aeron;
import io.aeron.ChannelUriStringBuilder;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.exceptions.RegistrationException;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Tests whether the path to a subscriber carries datagrams of a given size. The subscriber must discard messages of zeros.
 * <p>
 * No reply is needed, so the test works with earlier releases and through firewalls. Flow control stops a publication within one
 * term of what the subscriber has read, so a publication that gets further has been delivered. If the publication of full
 * datagrams stalls, a second one sends small datagrams, which tells a narrow path from a subscriber that has stopped reading.
 * Never blocks. Not thread-safe.
 */
public final class PathProbe implements AutoCloseable
{
    private static final int SMALL_BYTES = 512;
    private static final long STALL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long PROGRESS_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final int MESSAGES_PER_TERM_MIN = 8;
    /** More than one term, because a subscriber that restarts extends the window without having read anything. */
    private static final int PROOF_TERMS = 2;
    /** Several windows of small datagrams must overtake the full ones, which random loss does not cause. */
    private static final int OVERTAKING_TERMS = 4;

    private final Aeron aeron;
    private final String endpoint;
    private final int streamId;
    private final Sender full;
    private Sender small;

    /** The result of a test. */
    public enum Result
    {
        /** Full datagrams arrive. */
        PASSED,
        /** Small datagrams arrive, but full ones do not. */
        DROPS_LARGE,
        /** Nothing arrives, nobody reads the stream, or the media driver cannot open it. */
        UNKNOWN
    }

    /** Starts a test of the path to a {@code host:port}, with datagrams of the given size. */
    public PathProbe(final Aeron aeron, final String endpoint, final int streamId, final int datagramBytes, final long nowNs)
    {
        this.aeron = aeron;
        this.endpoint = endpoint;
        this.streamId = streamId;
        full = new Sender(datagramBytes, nowNs);
    }

    /** Describes the result {@link Result#DROPS_LARGE} for the path to a receiver, such as "node beta". */
    public static String describeDrop(final String receiver, final int datagramBytes)
    {
        return "the path to " + receiver + " carries small datagrams, but drops those of " + datagramBytes + " bytes";
    }

    /** Returns the number of full datagrams that a test has at least delivered when it has passed. */
    public int datagramCount()
    {
        return (PROOF_TERMS - 1) * full.termBytes / (full.message.capacity() + DataHeaderFlyweight.HEADER_LENGTH);
    }

    /** Continues the test. Returns null until it has a result, after which the probe must be closed. */
    public Result poll(final long nowNs)
    {
        try
        {
            if (full.send(nowNs))
            {
                CloseHelper.close(small);
                small = null;

                return full.hasSent(PROOF_TERMS) ? Result.PASSED : null;
            }

            if (!full.isConnected())
            {
                return nowNs - full.progressNs > CONNECT_TIMEOUT_NS ? Result.UNKNOWN : null;
            }

            return nowNs - full.progressNs > STALL_NS ? pollSmall(nowNs) : null;
        }
        catch (final RegistrationException ex)
        {
            return Result.UNKNOWN;
        }
    }

    private Result pollSmall(final long nowNs)
    {
        small = null == small ? new Sender(SMALL_BYTES, nowNs) : small;
        if (small.send(nowNs) && small.hasSent(OVERTAKING_TERMS))
        {
            return Result.DROPS_LARGE;
        }

        return nowNs - small.progressNs > PROGRESS_TIMEOUT_NS ? Result.UNKNOWN : null;
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(small, full);
    }

    /** A publication on which each message fills a datagram. */
    private final class Sender implements AutoCloseable
    {
        private final UnsafeBuffer message;
        private final int termBytes;
        private final long registrationId;
        private ExclusivePublication publication;
        private long progressNs;

        Sender(final int datagramBytes, final long nowNs)
        {
            message = new UnsafeBuffer(new byte[datagramBytes - DataHeaderFlyweight.HEADER_LENGTH]);
            termBytes = Math.max(
                LogBufferDescriptor.TERM_MIN_LENGTH, BitUtil.findNextPositivePowerOfTwo(MESSAGES_PER_TERM_MIN * datagramBytes));
            registrationId = aeron.asyncAddExclusivePublication(new ChannelUriStringBuilder().media(CommonContext.UDP_MEDIA)
                .endpoint(endpoint).mtu(datagramBytes).termLength(termBytes).build(), streamId);
            progressNs = nowNs;
        }

        /** Fills the window, and returns whether it had any space. */
        boolean send(final long nowNs)
        {
            publication = null == publication ? aeron.getExclusivePublication(registrationId) : publication;
            boolean hasSent = false;
            while (null != publication && publication.offer(message) > 0) // Ends with the term at the latest.
            {
                hasSent = true;
                progressNs = nowNs;
            }

            return hasSent;
        }

        boolean isConnected()
        {
            return null != publication && publication.isConnected();
        }

        boolean hasSent(final int terms)
        {
            return publication.position() >= (long)terms * termBytes;
        }

        /** Revokes the publication. After an ordinary close, the driver would retransmit the dropped datagrams forever. */
        @Override
        public void close()
        {
            if (null == publication)
            {
                aeron.asyncRemovePublication(registrationId);
            }
            else
            {
                publication.revoke();
            }
        }
    }
}
