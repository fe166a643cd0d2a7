package io.belay.node.operators;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

import io.belay.support.thread.Daemons;
import io.belay.support.thread.Interrupts;
import io.belay.wake.SharedAccess;
import org.agrona.CloseHelper;

/**
 * The Unix socket on which a client registers an operator command before it sends the command through shared memory, which does
 * not identify the writer of a message. The client writes the request and shuts down its output. The node passes the request to
 * {@link CommandRegistry}, and acknowledges it by closing the connection.
 * <p>
 * The socket has its own thread and uses non-blocking I/O, so a slow client does not delay others. A failure here never stops the
 * node.
 */
public final class OperatorSocket implements AutoCloseable
{
    /** The maximum number of connections. When it is exceeded, the oldest connection is closed. */
    static final int CONNECTIONS_MAX = 64;

    private static final int REQUEST_BYTES_MAX = 4096;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long CLOSE_TIMEOUT_MS = 500;

    private final Path path;
    private final CommandRegistry registry;
    private final Consumer<String> warnings;
    private final Deque<SocketChannel> connections = new ArrayDeque<>();
    private final Thread thread = Daemons.create("belay-operators", this::run);
    private ServerSocketChannel server;
    private Selector selector;
    private volatile boolean isClosed;

    private OperatorSocket(final Path path, final CommandRegistry registry, final Consumer<String> warnings)
    {
        this.path = path;
        this.registry = registry;
        this.warnings = warnings;
    }

    /**
     * Starts listening, replacing the socket of an earlier run. If that fails, all callers remain unidentified.
     *
     * @param warnings receives warnings, on any thread.
     */
    public static OperatorSocket open(final Path path, final CommandRegistry registry, final Consumer<String> warnings)
    {
        final OperatorSocket socket = new OperatorSocket(path, registry, warnings);
        registry.publishGroup(path);
        try
        {
            socket.listen();
        }
        catch (final IOException ex)
        {
            CloseHelper.quietCloseAll(socket.server, socket.selector);
            registry.onNoSocket("the node cannot listen on " + path + " (" + ex.getMessage() + "); check aeron.dir, whose " +
                "path must not be longer than 84 bytes, and restart the node");
        }

        return socket;
    }

    /**
     * Asks the nodes of a media driver whether this process may run a command that it carries out itself. Blocks.
     *
     * @param configured a group that the process must also be in.
     * @param command    the command as the event log shows it.
     * @return the reason for a refusal, or null if the command may run.
     */
    public static String refusalOf(final Path driverDirectory, final OperatorGroup configured, final String command)
        throws IOException
    {
        return ToolCommands.refusalOf(driverDirectory, configured, command);
    }

    private void listen() throws IOException
    {
        Files.deleteIfExists(path);
        selector = Selector.open();
        server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        server.bind(UnixDomainSocketAddress.of(path), CONNECTIONS_MAX);
        SharedAccess.grant(path);
        server.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
        thread.start();
    }

    private void run()
    {
        registry.checkGroup();
        while (!isClosed && !thread.isInterrupted())
        {
            try
            {
                selector.select();
                for (final SelectionKey key : selector.selectedKeys().toArray(new SelectionKey[0]))
                {
                    selector.selectedKeys().remove(key);
                    onReady(key);
                }
            }
            catch (final IOException | RuntimeException | LinkageError ex)
            {
                warnings.accept("the caller of an operator command cannot be identified on " + path + ": " + ex);
                LockSupport.parkNanos(RETRY_NS);
            }
        }

        connections.forEach(CloseHelper::quietClose);
        CloseHelper.quietCloseAll(server, selector);
    }

    private void onReady(final SelectionKey key) throws IOException
    {
        if (server == key.channel())
        {
            accept();
        }
        else if (key.isValid())
        {
            read((SocketChannel)key.channel(), (ByteBuffer)key.attachment());
        }
    }

    private void accept() throws IOException
    {
        final SocketChannel connection = server.accept();
        if (null != connection)
        {
            if (CONNECTIONS_MAX == connections.size())
            {
                connections.remove().close();
            }

            connections.add(connection);
            connection.configureBlocking(false).register(selector, SelectionKey.OP_READ, ByteBuffer.allocate(REQUEST_BYTES_MAX));
        }
    }

    private void read(final SocketChannel connection, final ByteBuffer request) throws IOException
    {
        boolean isFinished = true;
        try
        {
            if (connection.read(request) < 0)
            {
                registry.register(connection, request.flip());
            }
            else
            {
                isFinished = !request.hasRemaining();
            }
        }
        finally
        {
            if (isFinished)
            {
                connections.remove(connection);
                connection.close();
            }
        }
    }

    @Override
    public void close()
    {
        isClosed = true;
        if (thread.isAlive())
        {
            selector.wakeup();
            // A name service that hangs must not delay the node's shutdown.
            Interrupts.runUntilInterrupted(() -> thread.join(CLOSE_TIMEOUT_MS));
        }
    }
}
