package io.belay.client;

import io.belay.client.internal.OperatorRequest;
import io.belay.client.internal.OperatorResponse;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Sends one request to a node's operator socket, and waits for the response. */
final class OperatorCall
{
    /** The node's own timeout says what it was waiting for, so the client waits a little longer. */
    private static final long GRACE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int CHUNK_BYTES = 16 * 1024;

    private final String node;
    private final OperatorRequest request;
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();

    OperatorCall(final String node, final OperatorRequest request)
    {
        this.node = node;
        this.request = request;
    }

    /** Blocks, and runs the duty cycle every millisecond. That may throw to end the call. */
    OperatorResponse await(final Path socket, final Runnable dutyCycle)
    {
        try (Selector selector = Selector.open(); SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX))
        {
            channel.configureBlocking(false);
            if (!channel.connect(UnixDomainSocketAddress.of(socket)))
            {
                throw new IOException("its backlog is full");
            }
            exchange(channel, channel.register(selector, SelectionKey.OP_WRITE), dutyCycle);
        }
        catch (final IOException ex)
        {
            return OperatorResponse.refused("node '" + node + "' cannot be reached at " + socket + " (" + ex.getMessage() +
                "): check that it is running, and that this user may write to the socket. Upgrade a node of 0.3.0 or earlier");
        }

        if (0 == received.size())
        {
            return OperatorResponse.refused("node '" + node + "' did not accept the command: upgrade it if it runs 0.3.0 or " +
                "earlier; otherwise it is stopping or overloaded, so try again");
        }

        final OperatorResponse response = OperatorResponse.decode(received.toString(StandardCharsets.UTF_8).substring(1));

        return null != response ? response : OperatorResponse.failed("the connection to node '" + node +
            "' was lost, and the command may have taken effect: repeat it when the node is running");
    }

    private void exchange(final SocketChannel channel, final SelectionKey key, final Runnable dutyCycle)
    {
        final long startNs = System.nanoTime();
        final ByteBuffer unsent = request.encode();
        final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
        try
        {
            while (channel.read(chunk.clear()) >= 0)
            {
                received.write(chunk.array(), 0, chunk.position());
                if (unsent.hasRemaining() && channel.write(unsent) > 0 && !unsent.hasRemaining())
                {
                    channel.shutdownOutput();
                    key.interestOps(SelectionKey.OP_READ);
                }

                dutyCycle.run();
                if (System.nanoTime() - startNs > request.timeoutNs() + GRACE_NS)
                {
                    throw new BelayException(BelayException.Code.TIMEOUT, "node '" + node + "' did not respond within " +
                        request.timeoutNs() / 1_000_000 + " ms. The command may still take effect, and can be repeated");
                }
                key.selector().select(1);
                key.selector().selectedKeys().clear();
            }
        }
        catch (final IOException ignore)
        {
            // What has arrived shows whether the node accepted the request.
        }
    }
}
