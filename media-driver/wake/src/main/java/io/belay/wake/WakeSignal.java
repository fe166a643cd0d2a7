package io.belay.wake;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.function.Consumer;

import org.agrona.CloseHelper;

/**
 * The wake-up signal on which a thread blocks. The thread is woken by a new connection to its Unix socket, by a byte on such a
 * connection, or by a datagram on a watched channel.
 * <p>
 * The socket is in the driver's private directory. Unlike a port, it cannot be taken over by an unrelated program, and it works
 * between containers that share only that directory.
 */
final class WakeSignal implements AutoCloseable
{
    private static final int ACCEPT_BACKLOG = 64;

    private final Selector selector;
    private final ServerSocketChannel server;
    private final ByteBuffer signalBytes = ByteBuffer.allocateDirect(64);
    private final Consumer<SelectionKey> readyHandler = this::onReady;
    private boolean isSignalled;
    private volatile boolean isSignalledLocally;

    /** A connection whose byte woke the thread and has not been read yet. */
    private SocketChannel unread;

    WakeSignal(final Path path) throws IOException
    {
        server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        Selector opened = null;
        try
        {
            server.bind(UnixDomainSocketAddress.of(path), ACCEPT_BACKLOG);
            SharedAccess.grant(path);
            server.configureBlocking(false);
            opened = Selector.open();
            server.register(opened, SelectionKey.OP_ACCEPT, this);
        }
        catch (final IOException | RuntimeException ex)
        {
            CloseHelper.quietCloseAll(server, opened);
            throw ex;
        }

        selector = opened;
    }

    /** Also wakes the thread when the given channel is readable. */
    void watch(final SelectableChannel channel) throws ClosedChannelException
    {
        channel.register(selector, SelectionKey.OP_READ, null);
    }

    /** Wakes the thread from another thread of the same process. */
    void signal()
    {
        isSignalledLocally = true;
        selector.wakeup();
    }

    /** Deregisters closed channels from the selector. Their ports stay bound until then. */
    void deregisterClosed() throws IOException
    {
        selector.selectNow(readyHandler);
        if (isSignalledLocally)
        {
            selector.wakeup(); // The selection has consumed the pending one.
        }
    }

    /** Blocks until a signal or a datagram arrives, or the timeout expires. Returns false on timeout. */
    boolean await(final long timeoutMs) throws IOException
    {
        isSignalled = false;
        selector.select(readyHandler, timeoutMs);
        if (isSignalledLocally)
        {
            isSignalledLocally = false;
            return true;
        }

        return isSignalled;
    }

    @SuppressWarnings("ReferenceEquality")
    private void onReady(final SelectionKey key)
    {
        isSignalled = true;
        if (null == key.attachment())
        {
            return; // A watched channel is readable. The thread reads it in its next duty cycle.
        }

        try
        {
            if (key.channel() == server)
            {
                final SocketChannel connection = server.accept();
                if (null != connection)
                {
                    connection.configureBlocking(false);
                    connection.register(selector, SelectionKey.OP_READ, this);
                }
            }
            else
            {
                drain();
                unread = (SocketChannel)key.channel();
            }
        }
        catch (final IOException ignore)
        {
            // The thread has been woken, and the connection is accepted at the next attempt.
        }
    }

    /**
     * Reads the byte that last woke the thread. The read is deferred so that the thread handles its messages first. Call this
     * before the thread sets its asleep flag again, because afterwards it could consume a new wake-up.
     */
    void drain()
    {
        try
        {
            if (null != unread && unread.read(signalBytes.clear()) < 0)
            {
                unread.close();
            }
        }
        catch (final IOException ex)
        {
            CloseHelper.quietClose(unread);
        }

        unread = null;
    }

    @Override
    public void close()
    {
        for (final SelectionKey key : selector.keys())
        {
            CloseHelper.quietClose(null == key.attachment() ? null : key.channel());
        }

        CloseHelper.quietClose(selector);
    }
}
