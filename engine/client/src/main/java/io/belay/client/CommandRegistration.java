package io.belay.client;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;

import org.agrona.CloseHelper;

/**
 * Registers one operator command on the node's Unix socket, where the kernel tells the node who the caller is. A failure is not
 * an error: a node of an earlier version has no socket, and a current one decides whether to refuse an unidentified caller.
 */
final class CommandRegistration implements AutoCloseable
{
    /** The limit is generous because the node may have to wait for a name service to identify the caller. */
    private static final long TIMEOUT_NS_MAX = TimeUnit.SECONDS.toNanos(10);
    /** Kept short, because the client polls for outcomes between waits. */
    private static final long WAIT_MS = 2;

    private final Path socket;
    private final long timeoutNs;
    private byte[] request;
    private SocketChannel channel;
    private Selector selector;
    private long startNs;

    /**
     * Creates a registration, which starts with the first {@link #poll}.
     *
     * @param socket           the node's operator socket, or null if the node is on another machine.
     * @param commandTimeoutNs the timeout of the whole command; registration uses at most half of it.
     */
    CommandRegistration(final Path socket, final long commandTimeoutNs)
    {
        this.socket = socket;
        timeoutNs = Math.min(TIMEOUT_NS_MAX, commandTimeoutNs / 2);
    }

    /** Advances the registration of an encoded request. Call it repeatedly until it returns true, then send the request. */
    boolean poll(final byte[] encoded)
    {
        try
        {
            if (null != socket && !Arrays.equals(request, encoded)) // A restart of the node changes the session id.
            {
                request = encoded;
                start();
            }

            if (null != channel && !isAcknowledged() && System.nanoTime() - startNs < timeoutNs)
            {
                return false;
            }
        }
        catch (final IOException ignore)
        {
            // The command is sent unregistered.
        }

        close();

        return true;
    }

    private void start() throws IOException
    {
        close();
        startNs = System.nanoTime();
        selector = Selector.open();
        channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        channel.configureBlocking(false).register(selector, SelectionKey.OP_READ);
        if (!channel.connect(UnixDomainSocketAddress.of(socket)))
        {
            throw new IOException("the backlog of " + socket + " is full");
        }

        channel.write(ByteBuffer.wrap(request));
        channel.shutdownOutput();
    }

    private boolean isAcknowledged() throws IOException
    {
        selector.select(WAIT_MS);

        return channel.read(ByteBuffer.allocate(1)) < 0;
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(selector, channel);
        selector = null;
        channel = null;
    }
}
