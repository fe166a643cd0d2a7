package io.belay.node.operators;

import io.belay.client.internal.OperatorRequest;
import io.belay.client.internal.OperatorResponse;
import io.belay.node.internal.requests.OperatorRequests;
import io.belay.support.thread.Daemons;
import io.belay.support.thread.Interrupts;
import io.belay.wake.SharedAccess;
import org.agrona.CloseHelper;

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
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * The Unix socket on which a client registers an operator command before it sends the command through shared memory, which does
 * not identify the writer of a message. The client writes the request and shuts down its output. The node passes the request to
 * {@link CommandRegistry}, and acknowledges it by closing the connection. An {@link OperatorRequest} is instead executed by
 * {@link OperatorRequests}, and gets its response on the connection.
 * <p>
 * The socket has its own thread and uses non-blocking I/O, so a slow client does not delay others. A failure here never stops the
 * node.
 */
public final class OperatorSocket implements AutoCloseable
{
    /** The maximum number of connections that await their client. When it is exceeded, the oldest is closed. */
    static final int CONNECTIONS_MAX = 64;

    private static final int PENDING_MAX = 256;
    private static final int REQUEST_BYTES_MAX = 4096;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long CLOSE_TIMEOUT_MS = 500;

    private final Path path;
    private final CommandRegistry registry;
    private final Consumer<String> warnings;
    private final Deque<SocketChannel> connections = new ArrayDeque<>();
    /** The connections whose request is being executed. */
    private final Set<SocketChannel> pending = new HashSet<>();
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final OperatorRequests requests;
    private final Thread thread = Daemons.create("belay-operators", this::run);
    private ServerSocketChannel server;
    private Selector selector;
    private volatile boolean isClosed;

    private OperatorSocket(
        final Path path, final CommandRegistry registry, final OperatorRequests requests, final Consumer<String> warnings)
    {
        this.requests = requests;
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
        return open(path, registry, null, warnings);
    }

    /** Like {@link #open(Path, CommandRegistry, Consumer)}, and serves requests unless that is null. The socket closes it. */
    public static OperatorSocket open(
        final Path path, final CommandRegistry registry, final OperatorRequests requests, final Consumer<String> warnings)
    {
        final OperatorSocket socket = new OperatorSocket(path, registry, requests, warnings);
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
                for (Runnable task = tasks.poll(); null != task; task = tasks.poll())
                {
                    task.run();
                }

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

        pending.forEach(CloseHelper::quietClose);
        connections.forEach(CloseHelper::quietClose);
        CloseHelper.quietCloseAll(server, selector);
    }

    @SuppressWarnings("ReferenceEquality")
    private void onReady(final SelectionKey key) throws IOException
    {
        if (server == key.channel())
        {
            accept();
        }
        else if (key.isValid() && key.isWritable())
        {
            write((SocketChannel)key.channel(), (ByteBuffer)key.attachment());
        }
        else if (key.isValid())
        {
            read(key, (ByteBuffer)key.attachment());
        }
    }

    private void accept() throws IOException
    {
        final SocketChannel connection = server.accept();
        if (null != connection)
        {
            while (connections.size() >= CONNECTIONS_MAX)
            {
                connections.remove().close();
            }

            connections.add(connection);
            connection.configureBlocking(false).register(selector, SelectionKey.OP_READ, ByteBuffer.allocate(REQUEST_BYTES_MAX));
        }
    }

    private void read(final SelectionKey key, final ByteBuffer request) throws IOException
    {
        final SocketChannel connection = (SocketChannel)key.channel();
        boolean isFinished = true;
        try
        {
            final boolean isComplete = connection.read(request) < 0;
            final boolean needsResponse = null != requests && OperatorRequest.beginsIn(request);
            if (isComplete && needsResponse)
            {
                serve(key, request.flip());
                isFinished = false;
            }
            else if (isComplete)
            {
                registry.register(connection, request.flip());
            }
            else if (needsResponse && REQUEST_BYTES_MAX == request.capacity() && !request.hasRemaining())
            {
                key.attach(ByteBuffer.allocate(OperatorRequest.BYTES_MAX).put(request.flip()));
                isFinished = false;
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

    @SuppressWarnings("FutureReturnValueIgnored") // A failure has become a response by then.
    private void serve(final SelectionKey key, final ByteBuffer request) throws IOException
    {
        final SocketChannel connection = (SocketChannel)key.channel();
        connection.write(ByteBuffer.wrap(new byte[]{ OperatorResponse.RECEIVED }));
        final CompletableFuture<OperatorResponse> result = start(connection, request);
        key.interestOps(0).attach(null);
        connections.remove(connection);
        pending.add(connection);
        result.exceptionally((ex) -> OperatorResponse.failed(ex.toString())).thenAcceptAsync((response) ->
        {
            pending.remove(connection);
            connections.add(connection);
            key.interestOps(SelectionKey.OP_WRITE).attach(response.encode());
        }, this::runLater);
    }

    private CompletableFuture<OperatorResponse> start(final SocketChannel connection, final ByteBuffer bytes) throws IOException
    {
        final OperatorRequest request;
        try
        {
            request = OperatorRequest.decode(bytes);
        }
        catch (final IllegalArgumentException ex)
        {
            return CompletableFuture.completedFuture(
                OperatorResponse.refused("the node does not understand the request: upgrade it to the version of the client"));
        }

        if (pending.size() >= PENDING_MAX)
        {
            return CompletableFuture.completedFuture(OperatorResponse.refused(
                PENDING_MAX + " commands are in progress: try again later, and name many markets in one command"));
        }

        return requests.start(
            request, OperatorRequest.Kind.LIST == request.kind() ? null : registry.decide(connection), this::runLater);
    }

    private void runLater(final Runnable task)
    {
        tasks.add(task);
        selector.wakeup();
    }

    private void write(final SocketChannel connection, final ByteBuffer response) throws IOException
    {
        try
        {
            connection.write(response);
        }
        catch (final IOException ex)
        {
            response.limit(0); // The client has stopped waiting.
        }

        if (!response.hasRemaining())
        {
            connections.remove(connection);
            connection.close();
        }
    }

    @Override
    public void close()
    {
        CloseHelper.close(requests);
        isClosed = true;
        if (thread.isAlive())
        {
            selector.wakeup();
            // A name service that hangs must not delay the node's shutdown.
            Interrupts.runUntilInterrupted(() -> thread.join(CLOSE_TIMEOUT_MS));
        }
    }
}
