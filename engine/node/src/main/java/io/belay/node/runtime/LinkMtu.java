package io.belay.node.runtime;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;

import io.aeron.driver.Configuration;
import io.aeron.logbuffer.FrameDescriptor;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverSetting;
import io.belay.driver.seal.Datagram;
import io.belay.node.NodeConfig;
import io.belay.node.config.Endpoint;
import org.agrona.SystemUtil;

/**
 * Chooses the MTU for datagrams between nodes. The default fits into an Ethernet frame. The path MTU is known only on loopback,
 * so only there is the default raised, which lets a batch fit into one datagram.
 */
final class LinkMtu
{
    /** The overhead of IPv6, UDP and encryption. */
    private static final int HEADER_BYTES = 40 + 8 + Datagram.OVERHEAD;
    private static final int DATAGRAMS_PER_BUFFER = 8;
    /** The MTU on loopback if the driver's buffers are unknown or small. */
    private static final int LOOPBACK_BASE_BYTES = 8192;
    private static final List<String> BUFFER_KEYS = List.of(
        Configuration.SOCKET_SNDBUF_LENGTH_PROP_NAME,
        Configuration.SOCKET_RCVBUF_LENGTH_PROP_NAME,
        Configuration.INITIAL_WINDOW_LENGTH_PROP_NAME);

    private LinkMtu()
    {
    }

    /** Returns the MTU in bytes for the machine's shared driver. */
    static int of(final NodeConfig config)
    {
        final int raisedBytes = Math.min(config.loopbackMtuBytes(), LOOPBACK_BASE_BYTES) & -FrameDescriptor.FRAME_ALIGNMENT;

        return isLoopback(config) ? Math.max(config.walMtuBytes(), raisedBytes) : config.walMtuBytes();
    }

    /**
     * Returns the MTU in bytes for a private driver.
     *
     * @param driver the settings of the private driver.
     */
    static int of(final NodeConfig config, final DriverConfig driver)
    {
        if (null != driver.setting(Configuration.PUBLICATION_TERM_WINDOW_LENGTH_PROP_NAME) || !isLoopback(config))
        {
            return of(config);
        }

        long bufferBytes = config.walTermBytes();
        for (final String key : BUFFER_KEYS)
        {
            final DriverSetting setting = driver.setting(key);
            bufferBytes = Math.min(bufferBytes, null == setting ? 0 : SystemUtil.parseSize(key, setting.value()));
        }

        final long bytes = Math.min(bufferBytes / DATAGRAMS_PER_BUFFER, Math.min(Datagram.MTU_MAX, loopbackMtu() - HEADER_BYTES));

        return Math.min(config.loopbackMtuBytes(), Math.max(of(config), (int)bytes)) & -FrameDescriptor.FRAME_ALIGNMENT;
    }

    private static boolean isLoopback(final NodeConfig config)
    {
        return config.nodes().values().stream().allMatch((node) -> Endpoint.isLoopback(node.forPeers().host()));
    }

    /** Returns the MTU of the loopback interface, or 0 if it is unknown. */
    private static int loopbackMtu()
    {
        try
        {
            final NetworkInterface loopback = NetworkInterface.getByInetAddress(InetAddress.getLoopbackAddress());

            return null == loopback ? 0 : loopback.getMTU();
        }
        catch (final SocketException ex)
        {
            return 0;
        }
    }
}
