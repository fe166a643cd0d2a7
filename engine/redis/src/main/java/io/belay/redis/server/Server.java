package io.belay.redis.server;

import io.belay.redis.command.GatewayRuntime;
import io.belay.redis.command.Inbox;
import io.belay.redis.command.Job;
import io.belay.redis.command.RedisStatistic;
import io.belay.redis.resp.Reply;
import io.belay.redis.store.StoreExecutor;
import io.belay.redis.streams.StreamCommands;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import jdk.net.ExtendedSocketOptions;
import org.agrona.CloseHelper;

/** The network thread. It accepts connections, serves them without blocking, and limits their number and their memory. */
public final class Server
{
    private static final int BUFFER_BYTES = 64 << 10;
    private static final long TICK_MS = 100;
    private static final long TIMEOUT_CHECK_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long STOP_NS = TimeUnit.SECONDS.toNanos(4);
    private static final int KEEPALIVE_SECONDS = 300;
    private static final int ACCEPTS_PER_CYCLE = 256;
    private static final int STACK_FRAMES = 5;
    private static final int LOGIN_BYTES = 4 << 10;
    private static final byte[] TOO_MANY_CLIENTS = Reply.error("ERR max number of clients reached").encode(false);

    /** Clients that hold more than a login needs, and have not logged in, are closed before any user. */
    private static final Comparator<Connection> EVICTION_ORDER =
        Comparator.<Connection, Boolean>comparing((each) -> each.countedBytes > LOGIN_BYTES && !each.isLoggedIn())
            .thenComparingLong((each) -> each.countedBytes);

    final ServerSettings settings;
    final GatewayRuntime runtime;
    final Authenticator authenticator;
    final CommandTable commands;
    final StoreExecutor store;
    final long startNs = System.nanoTime();

    /** These buffers are shared by all connections, so an idle connection needs little memory. */
    final ByteBuffer inputBuffer = ByteBuffer.allocateDirect(BUFFER_BYTES);

    final ByteBuffer outputBuffer = ByteBuffer.allocateDirect(BUFFER_BYTES);

    /** The time at which the current cycle has begun. */
    long nowNs = startNs;

    /** The requests in flight of all connections, open or closed. */
    long inFlightBytes;

    /** The requests in flight whose connections are closed. */
    long orphanedBytes;

    private final ServerSocketChannel listener;
    private final InetSocketAddress address;
    private final StreamCommands streams;
    private final Selector selector;
    private final SelectionKey acceptKey;
    private final Inbox<Runnable> inbox = new Inbox<>();
    private final Inbox<Runnable> handshakes = new Inbox<>();
    private final Set<Connection> connections = new LinkedHashSet<>();

    /** The connections that were not logged in when last checked, from the oldest to the newest. */
    private final Set<Connection> newcomers = new LinkedHashSet<>();

    private final ArrayDeque<Connection> scheduled = new ArrayDeque<>();
    private final ByteBuffer receivedRecords = ByteBuffer.allocateDirect(TlsTransport.RECORDS_BYTES);
    private final ByteBuffer encryptedRecords = ByteBuffer.allocateDirect(TlsTransport.RECORDS_BYTES);
    private final List<SelectionKey> readyKeys = new ArrayList<>();
    private Thread thread;
    private long lastId;
    private long memoryBytes;
    private long tickNs = startNs;
    private long timeoutCheckNs = startNs;
    private long stopDeadlineNs;

    /**
     * Prepares to serve a bound channel, which the server closes when it stops.
     *
     * @param store null if the gateway serves only streams.
     */
    public Server(
        final ServerSocketChannel listener,
        final ServerSettings settings,
        final StoreExecutor store,
        final StreamCommands streams,
        final GatewayRuntime runtime) throws IOException
    {
        this.listener = listener;
        this.settings = settings;
        this.store = store;
        this.streams = streams;
        this.runtime = runtime;
        address = (InetSocketAddress)listener.getLocalAddress();
        authenticator = new Authenticator(settings.users(), runtime);
        commands = new CommandTable(streams, null != store, settings.isFlushAllowed());
        selector = Selector.open();
        acceptKey = listener.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
        runtime.add(RedisStatistic.CONNECTIONS_MAX, settings.connectionsMax());
        runtime.add(RedisStatistic.MEMORY_MAX_BYTES, settings.memoryBytes());
    }

    public void start()
    {
        thread = runtime.start("network", this::run);
        if (null != settings.tls())
        {
            runtime.start("handshakes", this::computeHandshakes);
        }
    }

    public InetSocketAddress address()
    {
        return address;
    }

    /** Stops accepting requests, and waits a few seconds for the replies to those that have started. */
    public void stop()
    {
        post(() ->
        {
            stopDeadlineNs = nowNs + STOP_NS;
            CloseHelper.quietClose(listener);
            connections().forEach(Connection::finishSoon);
        });
        GatewayRuntime.join(thread);
    }

    /** Formats an address as {@code HOST:PORT}, without looking up a name. */
    public static String text(final InetSocketAddress address)
    {
        final String host = address.getAddress().getHostAddress();
        return (address.getAddress() instanceof Inet6Address ? "[" + host + "]" : host) + ':' + address.getPort();
    }

    /** Runs an action on the network thread. Thread-safe. */
    void post(final Runnable action)
    {
        inbox.send(action);
    }

    /** Has a connection served soon, although its socket may not be ready. */
    void schedule(final Connection connection)
    {
        if (!connection.isScheduled)
        {
            connection.isScheduled = true;
            scheduled.add(connection);
        }
    }

    List<Connection> connections()
    {
        return List.copyOf(connections);
    }

    boolean hasSpareMemory()
    {
        return memoryBytes < settings.memoryBytes() / 4;
    }

    /** Returns whether connections may deepen their pipelines. Making them wait avoids closing one at the limit of memory. */
    boolean hasRoomInFlight()
    {
        return inFlightBytes < settings.memoryBytes() / 2;
    }

    /** Starts a job, unless clients that have left have filled the queues. Closing connections could not free that memory. */
    void admit(final Job job, final Consumer<Job> starter)
    {
        if (orphanedBytes > settings.memoryBytes() / 2)
        {
            job.failTemporarily("the gateway has too many unfinished commands");
        }
        else
        {
            starter.accept(job);
        }
    }

    private void run()
    {
        final Runnable wakeUp = selector::wakeup;
        final Consumer<SelectionKey> collector = readyKeys::add;
        try (selector; listener)
        {
            while (runtime.isRunning() && (listener.isOpen() || (!connections.isEmpty() && nowNs - stopDeadlineNs < 0)))
            {
                if (scheduled.isEmpty() && inbox.beginWait(wakeUp))
                {
                    selector.select(collector, TICK_MS);
                }
                else
                {
                    selector.selectNow(collector);
                }

                inbox.endWait();
                doWork();
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        finally
        {
            connections().forEach(Connection::close);
        }
    }

    private void doWork()
    {
        nowNs = System.nanoTime();
        readyKeys.forEach(this::onReady);
        readyKeys.clear();
        signalExecutors();
        for (Runnable action = inbox.poll(); null != action; action = inbox.poll())
        {
            action.run();
        }

        for (int count = scheduled.size(); count > 0; count--)
        {
            final Connection connection = scheduled.remove();
            connection.isScheduled = false;
            serve(connection, false);
        }

        signalExecutors();
        if (nowNs - tickNs >= TimeUnit.MILLISECONDS.toNanos(TICK_MS))
        {
            tickNs = nowNs;
            onTick();
        }
    }

    /** The other threads are woken once for all requests of a cycle, so that those can share a frame. */
    private void signalExecutors()
    {
        streams.signal();
        if (null != store)
        {
            store.signal();
        }
    }

    private void onTick()
    {
        authenticator.onTick(this);
        if (acceptKey.isValid())
        {
            acceptKey.interestOps(SelectionKey.OP_ACCEPT);
        }

        if (nowNs - timeoutCheckNs >= TIMEOUT_CHECK_NS)
        {
            timeoutCheckNs = nowNs;
            connections().forEach((connection) -> connection.checkTimeouts(settings.stallTimeoutNs()));
            newcomers.removeIf(Connection::isLoggedIn);
        }
    }

    private void onReady(final SelectionKey key)
    {
        if (key.isValid() && key.attachment() instanceof Connection connection)
        {
            serve(connection, key.isReadable());
        }
        else if (key.isValid())
        {
            accept();
        }
    }

    private void serve(final Connection connection, final boolean isReadable)
    {
        try
        {
            connection.serve(isReadable);
        }
        catch (final RuntimeException ex)
        {
            runtime.warn("closing a connection after an internal error", connection.describe() + ": " + ex + " at " +
                Arrays.stream(ex.getStackTrace()).limit(STACK_FRAMES).toList());
            connection.close();
        }

        count(connection);
        while (memoryBytes > settings.memoryBytes())
        {
            final Connection largest = Collections.max(connections, EVICTION_ORDER);
            runtime.add(RedisStatistic.EVICTED_CONNECTIONS, 1);
            runtime.warn("closing a connection at the limit of memory", largest.describe() + " has " + largest.countedBytes +
                " bytes of requests and unread replies; the limit for all clients is " + settings.memoryBytes());
            largest.close();
        }
    }

    private void count(final Connection connection)
    {
        final long change = connection.memoryBytes() - connection.countedBytes;
        connection.countedBytes += change;
        memoryBytes += change;
        runtime.add(RedisStatistic.MEMORY_BYTES, change);
    }

    void onClosed(final Connection connection)
    {
        count(connection);
        connections.remove(connection);
        newcomers.remove(connection);
        authenticator.onClosed(connection);
        runtime.add(RedisStatistic.CONNECTIONS, -1);
    }

    private void accept()
    {
        try
        {
            for (int count = 0; count < ACCEPTS_PER_CYCLE; count++)
            {
                final SocketChannel channel = listener.accept();
                if (null == channel)
                {
                    return;
                }

                open(channel);
            }
        }
        catch (final IOException ex)
        {
            acceptKey.interestOps(0); // Until the next tick, or the thread would spin while it has no file descriptors.
            runtime.warn("cannot accept a connection", String.valueOf(ex.getMessage()));
        }
    }

    private void open(final SocketChannel channel)
    {
        try
        {
            channel.configureBlocking(false);
            if (!makeRoom())
            {
                reject(channel);
                return;
            }

            channel.setOption(StandardSocketOptions.TCP_NODELAY, true).setOption(StandardSocketOptions.SO_KEEPALIVE, true)
                .setOption(ExtendedSocketOptions.TCP_KEEPIDLE, KEEPALIVE_SECONDS);
            final Connection connection = new Connection(this, ++lastId, (InetSocketAddress)channel.getRemoteAddress());
            connection.open(transport(channel, connection), channel.register(selector, SelectionKey.OP_READ, connection));
            connections.add(connection);
            newcomers.add(connection);
            runtime.add(RedisStatistic.ACCEPTED_CONNECTIONS, 1);
            runtime.add(RedisStatistic.CONNECTIONS, 1);
        }
        catch (final IOException ex)
        {
            CloseHelper.quietClose(channel); // The client has already left.
        }
    }

    /** At the limit, the oldest client that has not logged in gives way, so that such clients cannot lock out the users. */
    private boolean makeRoom()
    {
        while (connections.size() >= settings.connectionsMax() && !newcomers.isEmpty())
        {
            final Connection oldest = newcomers.iterator().next();
            newcomers.remove(oldest);
            if (!oldest.isLoggedIn())
            {
                runtime.add(RedisStatistic.REJECTED_CONNECTIONS, 1);
                oldest.close();
            }
        }

        return connections.size() < settings.connectionsMax();
    }

    private void reject(final SocketChannel channel) throws IOException
    {
        runtime.add(RedisStatistic.REJECTED_CONNECTIONS, 1);
        runtime.warn("rejecting a connection", "the limit of " + settings.connectionsMax() + " connections is reached");
        if (null == settings.tls())
        {
            channel.write(ByteBuffer.wrap(TOO_MANY_CLIENTS));
        }

        channel.read(inputBuffer.clear()); // Unread input would turn the close into a reset.
        channel.close();
    }

    private Transport transport(final SocketChannel channel, final Connection connection)
    {
        return null == settings.tls() ? new Transport(channel) :
            new TlsTransport(channel, settings.tls().get().context(), receivedRecords, encryptedRecords,
                (step) -> handshakes.send(() ->
                {
                    step.run();
                    post(() -> schedule(connection));
                }));
    }

    /** A handshake takes milliseconds of CPU time, which would delay the commands of all other clients. */
    private void computeHandshakes()
    {
        while (runtime.isRunning())
        {
            final Runnable step = handshakes.poll();
            if (null == step)
            {
                handshakes.await(TimeUnit.SECONDS.toNanos(1));
            }
            else
            {
                step.run();
            }
        }
    }
}
