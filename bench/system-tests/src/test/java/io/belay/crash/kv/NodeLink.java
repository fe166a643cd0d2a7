package io.belay.crash.kv;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

import io.belay.node.config.ClusterConfig;
import io.belay.transport.UdpPorts;
import org.agrona.CloseHelper;

/** Forwards the datagrams between two nodes on the loopback interface, so that a test can drop them without privileges. */
final class NodeLink implements AutoCloseable
{
    private final Selector selector;
    private final ByteBuffer datagram = ByteBuffer.allocateDirect(1 << 16);
    private final Map<String, String> endpoints = new HashMap<>();
    private final CompletableFuture<Void> thread;
    private volatile Set<String> silencedNodes = Set.of();
    private volatile boolean isClosed;

    /** Where the datagrams that arrive at a socket come from, and where they go. */
    private interface Route
    {
        void forward(SocketAddress source) throws IOException;
    }

    /** @param ports the port of each of the two nodes, by its name. */
    NodeLink(final Map<String, Integer> ports) throws IOException
    {
        selector = Selector.open();
        for (final Map.Entry<String, Integer> node : ports.entrySet())
        {
            final String peer = ports.keySet().stream().filter((name) -> !name.equals(node.getKey())).findFirst().orElseThrow();
            listenFor(node.getKey(), loopback(node.getValue()), peer);
        }
        thread = CompletableFuture.runAsync(this::run, (task) -> new Thread(task, "node-link").start());
    }

    /** Returns the endpoint through which a node's peer must send to it. */
    String endpointOf(final String node)
    {
        return endpoints.get(node);
    }

    /** Drops all datagrams that these nodes send from now on, and no others. */
    void silence(final Set<String> nodes)
    {
        silencedNodes = nodes;
    }

    /** Each socket of the peer gets one of its own here, because Aeron sends status messages back to a datagram's source. */
    private void listenFor(final String node, final SocketAddress address, final String peer) throws IOException
    {
        final DatagramChannel front = open();
        final Map<SocketAddress, DatagramChannel> backs = new HashMap<>();
        endpoints.put(node, ClusterConfig.endpoint((InetSocketAddress)front.getLocalAddress()));
        register(front, (source) ->
        {
            if (!backs.containsKey(source))
            {
                backs.put(source, open());
                register(backs.get(source), (responder) -> send(node, front, source));
            }
            send(peer, backs.get(source), address);
        });
    }

    private static DatagramChannel open() throws IOException
    {
        return DatagramChannel.open().bind(loopback(UdpPorts.free()));
    }

    private static SocketAddress loopback(final int port)
    {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private void register(final DatagramChannel channel, final Route route) throws IOException
    {
        channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, route);
    }

    private void send(final String sender, final DatagramChannel channel, final SocketAddress target) throws IOException
    {
        if (!silencedNodes.contains(sender))
        {
            channel.send(datagram.flip(), target);
        }
    }

    private void run()
    {
        try
        {
            while (!isClosed)
            {
                selector.select();
                for (final SelectionKey key : selector.selectedKeys())
                {
                    final SocketAddress source = ((DatagramChannel)key.channel()).receive(datagram.clear());
                    if (null != source)
                    {
                        ((Route)key.attachment()).forward(source);
                    }
                }
                selector.selectedKeys().clear();
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    public void close()
    {
        isClosed = true;
        selector.wakeup();
        CloseHelper.closeAll(thread::join, () -> selector.keys().forEach((key) -> CloseHelper.close(key.channel())), selector);
    }
}
