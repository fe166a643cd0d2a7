package io.belay.transport;

import io.aeron.ChannelUri;
import io.aeron.ChannelUriStringBuilder;
import io.aeron.CommonContext;
import io.aeron.logbuffer.FrameDescriptor;
import org.agrona.BitUtil;

/**
 * The channels that streams run on.
 */
public final class Channels
{
    /** The shortest term that carries the longest frame that a node can accept. */
    public static final int FRAME_TERM_BYTES = 2 << 20;

    /**
     * The term of a client's requests. Its window holds the padding before a frame of 1 MiB even if the driver has not yet seen
     * that the previous frame was read, so a client that awaits each outcome is not told to try later.
     */
    static final int REQUEST_TERM_BYTES = 2 * FRAME_TERM_BYTES;

    /** A frame of 1 MiB and ample space for headers. */
    private static final int LONG_MESSAGE_BYTES = 1280 << 10;
    /** With shorter fragments, their headers and such a message exceed the term. */
    private static final int LONG_MESSAGE_MTU_MIN = 96;

    /** The largest that Aeron allows, for IPC has no datagrams to fit: what is shorter can be claimed in place. */
    private static final int IPC_MTU_BYTES = 65_504;

    private static final int HEADER_BYTES = 32;
    private static final int TERM_BYTES_MIN = 64 * 1024;
    private static final int TERM_BYTES_MAX = 1024 * 1024 * 1024;

    private Channels()
    {
    }

    /**
     * @param termBytes of a stream.
     * @param mtuBytes  of its fragments.
     * @return its longest message: an eighth of the term, but at least 1.25 MiB from {@link #FRAME_TERM_BYTES} on.
     */
    public static int messageLengthMax(final int termBytes, final int mtuBytes)
    {
        final boolean carriesLong = termBytes >= FRAME_TERM_BYTES && mtuBytes >= LONG_MESSAGE_MTU_MIN;

        return Math.max(FrameDescriptor.computeMaxMessageLength(termBytes), carriesLong ? LONG_MESSAGE_BYTES : 0);
    }

    /**
     * A WAL stream: unicast to one standby, listened to by the own journal. Spies count as receivers, so that the owner
     * goes on writing to its own journal when the standby vanishes.
     *
     * @param endpoint  host and port of the standby.
     * @param sessionId of the publication, so that the spy hears this one and no other.
     * @param mtuBytes  of a datagram, a multiple of 32.
     * @param termBytes of a term buffer, a power of two; see {@link #messageLengthMax}.
     * @return the channel.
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
     * What a spy on a publication of this driver listens to.
     *
     * @param channel of the publication.
     * @return the channel of the spy.
     */
    public static String spy(final String channel)
    {
        return CommonContext.SPY_PREFIX + channel;
    }

    /**
     * The same channel with nobody at its other end yet, see {@link AeronStreams#addEndpoint}.
     *
     * @param channel with an endpoint.
     * @param tag     number that no other channel of the driver has, by which a spy finds the stream.
     * @param local   what it is sent from, which tells the kinds of addresses that it can go to.
     * @return the channel without it.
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
     * Unicast to an endpoint, with the driver's own lengths; for a reader, all that arrives there.
     *
     * @param endpoint host and port.
     * @return the channel.
     */
    public static String udp(final String endpoint)
    {
        return new ChannelUriStringBuilder().media(CommonContext.UDP_MEDIA).endpoint(endpoint).build();
    }

    /**
     * Unicast to an endpoint, with the driver's own lengths, by which a reader knows the sender.
     *
     * @param endpoint  host and port.
     * @param sessionId that the reader expects.
     * @return the channel.
     */
    public static String udp(final String endpoint, final int sessionId)
    {
        return new ChannelUriStringBuilder().media(CommonContext.UDP_MEDIA).endpoint(endpoint).sessionId(sessionId).build();
    }

    /**
     * Unicast to an endpoint, with lengths of choice.
     *
     * @param endpoint  host and port.
     * @param mtuBytes  of a datagram, a multiple of 32.
     * @param termBytes of a term buffer, a power of two; see {@link #messageLengthMax}.
     * @return the channel.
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
     * Shared memory between processes of one driver; for a sender, with the driver's own lengths.
     *
     * @return the channel.
     */
    public static String ipc()
    {
        return CommonContext.IPC_CHANNEL;
    }

    /**
     * Shared memory between processes of one driver, where messages up to nearly 64 KiB can be claimed.
     *
     * @param termBytes of a term buffer, a power of two; see {@link #messageLengthMax}.
     * @return the channel.
     */
    public static String ipc(final int termBytes)
    {
        return ipc(termBytes, IPC_MTU_BYTES);
    }

    /**
     * Shared memory between processes of one driver, with lengths of choice.
     *
     * @param termBytes of a term buffer, a power of two; see {@link #messageLengthMax}.
     * @param mtuBytes  of a fragment, a multiple of 32: 32 more than what can be claimed.
     * @return the channel.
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
     * Marks a channel as the reply to a session of requests. The mark is the initial term id, which is otherwise random. The
     * media driver sees it in the first frame of the publication, and a driver that knows nothing of roles is not affected.
     */
    static String replyTo(final int sessionId, final String channel)
    {
        final ChannelUri uri = ChannelUri.parse(channel);
        uri.put(CommonContext.INITIAL_TERM_ID_PARAM_NAME, Integer.toString(sessionId));
        uri.put(CommonContext.TERM_ID_PARAM_NAME, Integer.toString(sessionId));
        uri.put(CommonContext.TERM_OFFSET_PARAM_NAME, "0");

        return uri.toString();
    }

    /** Whether a stream stays in the memory of this machine. */
    static boolean isIpc(final String channel)
    {
        return channel.startsWith(CommonContext.IPC_CHANNEL);
    }

    /** Whether the driver receives a stream from the network: a spy reads it where it is written. */
    static boolean isReceived(final String channel)
    {
        return !isIpc(channel) && !channel.startsWith(CommonContext.SPY_PREFIX);
    }

    private static void requireLengths(final int mtuBytes, final int termBytes)
    {
        if (mtuBytes <= HEADER_BYTES || mtuBytes > IPC_MTU_BYTES || 0 != mtuBytes % HEADER_BYTES)
        {
            throw new IllegalArgumentException("MTU of " + mtuBytes + " bytes is no multiple of " + HEADER_BYTES +
                " up to " + IPC_MTU_BYTES);
        }
        if (!BitUtil.isPowerOfTwo(termBytes) || termBytes < TERM_BYTES_MIN || termBytes > TERM_BYTES_MAX)
        {
            throw new IllegalArgumentException("term of " + termBytes + " bytes is no power of two from " +
                TERM_BYTES_MIN + " to " + TERM_BYTES_MAX);
        }
    }
}
