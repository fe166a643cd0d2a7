package io.belay.transport;

import io.aeron.ChannelUri;
import io.aeron.ChannelUriStringBuilder;
import io.aeron.CommonContext;
import io.aeron.logbuffer.FrameDescriptor;
import org.agrona.BitUtil;

/**
 * Builds the Aeron channel URIs of Belay's streams.
 */
public final class Channels
{
    /** The smallest term length that can carry the longest frame that a node accepts. */
    public static final int FRAME_TERM_BYTES = 2 << 20;

    /**
     * The term length of a client's request stream. Its window has space for the padding before a 1 MiB frame even if the driver
     * has not yet noticed that the previous frame was consumed. A client that waits for each outcome is therefore never back
     * pressured.
     */
    static final int REQUEST_TERM_BYTES = 2 * FRAME_TERM_BYTES;

    /** A 1 MiB frame plus ample space for headers. */
    private static final int LONG_MESSAGE_BYTES = 1280 << 10;
    /** With a smaller MTU, a long message and its fragment headers would exceed the term. */
    private static final int LONG_MESSAGE_MTU_MIN = 96;

    /** The largest MTU that Aeron allows. IPC has no datagram limit, and any message within the MTU can be claimed in place. */
    private static final int IPC_MTU_BYTES = 65_504;

    private static final int HEADER_BYTES = 32;
    private static final int TERM_BYTES_MIN = 64 * 1024;
    private static final int TERM_BYTES_MAX = 1024 * 1024 * 1024;

    private Channels()
    {
    }

    /**
     * Returns the maximum message length of a stream.
     *
     * @param termBytes the stream's term length.
     * @param mtuBytes  the stream's MTU.
     * @return an eighth of the term, but at least 1.25 MiB for terms of {@link #FRAME_TERM_BYTES} or more.
     */
    public static int messageLengthMax(final int termBytes, final int mtuBytes)
    {
        final boolean carriesLong = termBytes >= FRAME_TERM_BYTES && mtuBytes >= LONG_MESSAGE_MTU_MIN;

        return Math.max(FrameDescriptor.computeMaxMessageLength(termBytes), carriesLong ? LONG_MESSAGE_BYTES : 0);
    }

    /**
     * Returns the channel of a WAL stream, which is unicast to one standby and read by the local journal through a spy. Spies
     * count as receivers, so the owner can keep writing to its local journal when the standby is down.
     *
     * @param endpoint  the standby's host and port.
     * @param sessionId the publication's session id, so that the spy receives only this publication.
     * @param mtuBytes  the maximum datagram length, a multiple of 32.
     * @param termBytes the term length, a power of two; see {@link #messageLengthMax}.
     */
    public static String wal(final String endpoint, final int sessionId, final int mtuBytes, final int termBytes)
    {
        requireLengths(mtuBytes, termBytes);

        return new ChannelUriStringBuilder()
            .media(CommonContext.UDP_MEDIA)
            .endpoint(endpoint)
            .sessionId(sessionId)
            .mtu(mtuBytes)
            .termLength(termBytes)
            .spiesSimulateConnection(true)
            .build();
    }

    /**
     * Returns the channel on which a spy reads a publication of the same driver.
     *
     * @param channel the publication's channel.
     */
    public static String spy(final String channel)
    {
        return CommonContext.SPY_PREFIX + channel;
    }

    /**
     * Converts a channel to manual multi-destination mode, without any destination. See {@link AeronStreams#addEndpoint}.
     *
     * @param channel a channel with an endpoint.
     * @param tag     a number that is unique among the driver's channels, by which a spy finds the stream.
     * @param local   the local endpoint to send from, which determines the address family of the destinations.
     */
    public static String withoutEndpoint(final String channel, final long tag, final String local)
    {
        final ChannelUri uri = ChannelUri.parse(channel);
        uri.remove(CommonContext.ENDPOINT_PARAM_NAME);
        uri.put(CommonContext.MDC_CONTROL_PARAM_NAME, local);
        uri.put(CommonContext.MDC_CONTROL_MODE_PARAM_NAME, CommonContext.MDC_CONTROL_MODE_MANUAL);
        uri.put(CommonContext.TAGS_PARAM_NAME, Long.toString(tag));

        return uri.toString();
    }

    /**
     * Returns a unicast channel with the driver's default MTU and term length. A subscriber receives from all senders.
     *
     * @param endpoint the host and port.
     */
    public static String udp(final String endpoint)
    {
        return new ChannelUriStringBuilder().media(CommonContext.UDP_MEDIA).endpoint(endpoint).build();
    }

    /**
     * Returns a unicast channel with the driver's default MTU and term length, and a session id that identifies the sender.
     *
     * @param endpoint  the host and port.
     * @param sessionId the session id that the subscriber expects.
     */
    public static String udp(final String endpoint, final int sessionId)
    {
        return new ChannelUriStringBuilder().media(CommonContext.UDP_MEDIA).endpoint(endpoint).sessionId(sessionId).build();
    }

    /**
     * Returns a unicast channel with the given MTU and term length.
     *
     * @param endpoint  the host and port.
     * @param mtuBytes  the maximum datagram length, a multiple of 32.
     * @param termBytes the term length, a power of two; see {@link #messageLengthMax}.
     */
    public static String udp(final String endpoint, final int mtuBytes, final int termBytes)
    {
        requireLengths(mtuBytes, termBytes);

        return new ChannelUriStringBuilder()
            .media(CommonContext.UDP_MEDIA)
            .endpoint(endpoint)
            .mtu(mtuBytes)
            .termLength(termBytes)
            .build();
    }

    /**
     * Returns the IPC channel with the driver's default MTU and term length.
     */
    public static String ipc()
    {
        return CommonContext.IPC_CHANNEL;
    }

    /**
     * Returns an IPC channel on which messages of up to almost 64 KiB can be claimed.
     *
     * @param termBytes the term length, a power of two; see {@link #messageLengthMax}.
     */
    public static String ipc(final int termBytes)
    {
        return ipc(termBytes, IPC_MTU_BYTES);
    }

    /**
     * Returns an IPC channel with the given term length and MTU.
     *
     * @param termBytes the term length, a power of two; see {@link #messageLengthMax}.
     * @param mtuBytes  the maximum fragment length, a multiple of 32. The longest claim is 32 bytes less.
     */
    public static String ipc(final int termBytes, final int mtuBytes)
    {
        requireLengths(mtuBytes, termBytes);

        return new ChannelUriStringBuilder()
            .media(CommonContext.IPC_MEDIA)
            .mtu(mtuBytes)
            .termLength(termBytes)
            .build();
    }

    /**
     * Marks a channel as the reply to a request session, by setting its otherwise random initial term id to that session id. The
     * media driver reads it from the first frame of the publication. A driver without support for roles is not affected.
     */
    static String replyTo(final int sessionId, final String channel)
    {
        final ChannelUri uri = ChannelUri.parse(channel);
        uri.put(CommonContext.INITIAL_TERM_ID_PARAM_NAME, Integer.toString(sessionId));
        uri.put(CommonContext.TERM_ID_PARAM_NAME, Integer.toString(sessionId));
        uri.put(CommonContext.TERM_OFFSET_PARAM_NAME, "0");

        return uri.toString();
    }

    /** Returns whether a channel uses shared memory. */
    static boolean isIpc(final String channel)
    {
        return channel.startsWith(CommonContext.IPC_CHANNEL);
    }

    /** Returns whether a subscription receives from the network. IPC subscriptions and spies read the publisher's log. */
    static boolean isFromNetwork(final String channel)
    {
        return !isIpc(channel) && !channel.startsWith(CommonContext.SPY_PREFIX);
    }

    private static void requireLengths(final int mtuBytes, final int termBytes)
    {
        if (mtuBytes <= HEADER_BYTES || mtuBytes > IPC_MTU_BYTES || 0 != mtuBytes % HEADER_BYTES)
        {
            throw new IllegalArgumentException("MTU of " + mtuBytes + " bytes is not a multiple of " + HEADER_BYTES +
                " up to " + IPC_MTU_BYTES);
        }
        if (!BitUtil.isPowerOfTwo(termBytes) || termBytes < TERM_BYTES_MIN || termBytes > TERM_BYTES_MAX)
        {
            throw new IllegalArgumentException("term length of " + termBytes + " bytes is not a power of two from " +
                TERM_BYTES_MIN + " to " + TERM_BYTES_MAX);
        }
    }
}
