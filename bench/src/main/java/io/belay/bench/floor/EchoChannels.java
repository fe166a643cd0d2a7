package io.belay.bench.floor;

import java.util.concurrent.TimeUnit;

import io.aeron.ChannelUriStringBuilder;
import io.aeron.CommonContext;
import io.aeron.Subscription;
import io.belay.bench.load.LoadException;
import io.belay.bench.process.Until;

/**
 * The Aeron channels of an echo benchmark.
 *
 * @param isUdp     true for UDP over loopback, false for shared memory.
 * @param termBytes the term buffer length, a power of two.
 */
record EchoChannels(boolean isUdp, int termBytes)
{
    /** Maximum length of a datagram or fragment. */
    static final int MTU_BYTES = 8192;
    static final int PING_STREAM_ID = 1001;
    static final int PONG_STREAM_ID = 1002;
    /** An ephemeral port, so that concurrent runs never collide. */
    static final String ANY_PORT = "127.0.0.1:0";

    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(20);

    String to(final String endpoint)
    {
        final ChannelUriStringBuilder channel = new ChannelUriStringBuilder().mtu(MTU_BYTES).termLength(termBytes);

        return isUdp ?
            channel.media(CommonContext.UDP_MEDIA).endpoint(endpoint).build() :
            channel.media(CommonContext.IPC_MEDIA).build();
    }

    String at(final String endpoint)
    {
        return isUdp ?
            new ChannelUriStringBuilder().media(CommonContext.UDP_MEDIA).endpoint(endpoint).build() :
            CommonContext.IPC_CHANNEL;
    }

    /** Returns the endpoint to which the subscription was bound, or an empty string for shared memory. */
    String endpoint(final Subscription subscription) throws InterruptedException
    {
        if (isUdp && !Until.holds(1, TIMEOUT_NS, () -> null != subscription.resolvedEndpoint()))
        {
            throw new LoadException("the media driver bound no port for " + subscription.channel());
        }

        return isUdp ? subscription.resolvedEndpoint() : "";
    }
}
