package io.belay.transport.internal;

import java.util.regex.Pattern;

import io.aeron.logbuffer.FrameDescriptor;

/** The sizes of datagrams that IP does not fragment. A size is what Aeron calls the MTU, and so excludes encryption. */
public final class DatagramSize
{
    /** Fits into an Ethernet frame, even when it is encrypted and sent over IPv6. */
    public static final int ETHERNET_BYTES = 1408;
    /** Fits likewise into a packet of 1,280 bytes, which every IPv6 path carries, as do the common tunnels and overlays. */
    public static final int ANY_PATH_BYTES = 1184;
    /** The smallest size that can be configured. */
    public static final int BYTES_MIN = 1024;

    /** The overhead of IPv6, UDP and encryption. Encryption can be enabled while a stream is open. */
    private static final int OVERHEAD_BYTES = 40 + 8 + 40;
    private static final Pattern LOOPBACK = Pattern.compile("(localhost|127(\\.[0-9]+){3}|\\[[0:]+:1(%\\w+)?]):[0-9]+");

    private DatagramSize()
    {
    }

    /** Returns the size for a link between a client and a server, about whose path only one {@code host:port} is known. */
    public static int forClientLink(final String endpoint)
    {
        return isLoopback(endpoint) ? ETHERNET_BYTES : ANY_PATH_BYTES;
    }

    /** Returns the largest size that fits into an IP packet of the given length. */
    public static int fitting(final int packetBytes)
    {
        return (packetBytes - OVERHEAD_BYTES) & -FrameDescriptor.FRAME_ALIGNMENT;
    }

    /** Returns whether a {@code host:port} is known to be a loopback address without asking the name service. */
    public static boolean isLoopback(final String endpoint)
    {
        return LOOPBACK.matcher(endpoint).matches();
    }
}
