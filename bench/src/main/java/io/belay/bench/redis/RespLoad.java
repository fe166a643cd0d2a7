package io.belay.bench.redis;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.BlockingCallTarget;
import io.belay.bench.kv.Workload;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.Target;
import io.belay.bench.process.RunProcesses;
import org.agrona.CloseHelper;

/**
 * A load generator for any server that speaks RESP2. It runs on the caller's thread, and allocates nothing for a request. The
 * requests that are ready for a connection are sent in one write. A wrong reply or a closed connection throws a
 * {@link LoadException}.
 */
final class RespLoad implements Target
{
    /** The time without any reply after which the silence handler is called. It is the shortest timeout of a selector. */
    private static final long SILENCE_MS = 1;
    /** Room for the text of an error. */
    private static final int INPUT_BYTES_MIN = 1024;
    private static final long FILL_STALL_NS = TimeUnit.MINUTES.toNanos(1);

    private final String server;
    private final RespRequest request;
    private final Workload workload;
    private final int depth;
    private final Selector selector;
    private final List<Connection> connections = new ArrayList<>();
    /** Has a connection once for each further request that it may send. */
    private final ArrayDeque<Connection> available;
    private final ArrayDeque<Connection> unwritten;
    private final Consumer<SelectionKey> readyHandler = this::onReady;
    private LongConsumer completionHandler = (id) -> { };
    private Runnable silenceHandler;
    private long completedCount;

    /**
     * Connects to a server.
     *
     * @param server the name of the server in messages.
     * @param keys   the number of keys, from which each request draws one at random.
     * @param count  the number of connections.
     * @param depth  the most requests in flight on each connection.
     */
    RespLoad(
        final String server, final InetSocketAddress address, final RespRequest request, final int keys, final int count,
        final int depth) throws IOException
    {
        this.server = server;
        this.request = request;
        this.depth = depth;
        workload = new Workload(keys);
        available = new ArrayDeque<>(count * depth);
        unwritten = new ArrayDeque<>(count);
        selector = Selector.open();
        try
        {
            for (int i = 0; i < count; i++)
            {
                final Connection connection = new Connection(SocketChannel.open());
                connections.add(connection);
                connection.connect(address);
            }
        }
        catch (final IOException ex)
        {
            close();
            throw new LoadException("cannot connect to " + server + ": " + ex.getMessage(), ex);
        }

        for (int i = 0; i < depth; i++)
        {
            available.addAll(connections);
        }
    }

    /** Sets a handler that is called whenever a wait has had no reply for a millisecond. */
    RespLoad onSilence(final Runnable handler)
    {
        silenceHandler = handler;

        return this;
    }

    /** Returns the runner of loads. Call it only once. */
    AlternatingRunner.Loaded loaded(final RunProcesses processes)
    {
        return BlockingCallTarget.of(processes, (listener) ->
        {
            completionHandler = listener::onCompleted;

            return this;
        });
    }

    /** Sends the request once for each key, and waits for all replies. Call it before {@link #loaded}. */
    void sendForEachKey()
    {
        final long endCount = completedCount + workload.count();
        long progressNs = System.nanoTime();
        int key = 0;
        while (completedCount < endCount)
        {
            while (key < workload.count() && enqueue(key, key))
            {
                key++;
            }

            final long before = completedCount;
            poll();
            await(TimeUnit.SECONDS.toNanos(1));
            if (completedCount > before)
            {
                progressNs = System.nanoTime();
            }
            else if (System.nanoTime() - progressNs > FILL_STALL_NS)
            {
                throw failure("no reply for a minute", null);
            }
        }
    }

    @Override
    public boolean send(final long id)
    {
        return !available.isEmpty() && enqueue(id, workload.draw());
    }

    private boolean enqueue(final long id, final int key)
    {
        final Connection connection = available.poll();
        if (null == connection)
        {
            return false;
        }

        if (0 == connection.output.position())
        {
            unwritten.add(connection);
        }

        connection.enqueue(id, key);

        return true;
    }

    /** Writes the requests. Only {@link #await} reads replies, which saves a system call in each cycle. */
    @Override
    public int poll()
    {
        try
        {
            while (!unwritten.isEmpty())
            {
                unwritten.remove().write();
            }

            return 0;
        }
        catch (final IOException ex)
        {
            throw failure(ex.getMessage(), ex);
        }
    }

    @Override
    public void await(final long timeoutNs)
    {
        final long timeoutMs = null == silenceHandler ? Math.max(1, TimeUnit.NANOSECONDS.toMillis(timeoutNs)) : SILENCE_MS;
        try
        {
            if (0 == selector.select(readyHandler, timeoutMs) && null != silenceHandler)
            {
                silenceHandler.run();
            }
        }
        catch (final IOException ex)
        {
            throw failure(ex.getMessage(), ex);
        }
    }

    private void onReady(final SelectionKey key)
    {
        final Connection connection = (Connection)key.attachment();
        try
        {
            if (key.isWritable())
            {
                connection.write();
            }

            if (key.isReadable())
            {
                connection.read();
            }
        }
        catch (final IOException | LoadException ex)
        {
            throw failure(ex.getMessage(), ex);
        }
    }

    private LoadException failure(final String reason, final Exception cause)
    {
        return new LoadException(request.name() + " failed at " + server + ": " + reason, cause);
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(selector);
        connections.forEach((connection) -> CloseHelper.quietClose(connection.channel));
    }

    private final class Connection
    {
        private final SocketChannel channel;
        private final ByteBuffer output = ByteBuffer.allocateDirect(depth * request.requestBytes());
        private final ByteBuffer input = ByteBuffer.allocate(INPUT_BYTES_MIN + depth * request.replyBytesMax());
        /** The ids and keys of the requests in flight, in a ring. */
        private final long[] ids = new long[depth];
        private final int[] keys = new int[depth];
        private int oldest;
        private int inFlight;
        private SelectionKey selectionKey;

        Connection(final SocketChannel channel)
        {
            this.channel = channel;
        }

        void connect(final InetSocketAddress address) throws IOException
        {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true).connect(address);
            selectionKey = channel.configureBlocking(false).register(selector, SelectionKey.OP_READ, this);
        }

        void enqueue(final long id, final int key)
        {
            final int slot = (oldest + inFlight++) % depth;
            ids[slot] = id;
            keys[slot] = key;
            request.encode(output, key);
        }

        void write() throws IOException
        {
            channel.write(output.flip());
            selectionKey.interestOps(SelectionKey.OP_READ | (output.hasRemaining() ? SelectionKey.OP_WRITE : 0));
            output.compact();
        }

        void read() throws IOException
        {
            if (channel.read(input) < 0)
            {
                throw new LoadException("the server closed the connection");
            }

            final int end = input.position();
            int position = 0;
            while (position < end)
            {
                if (0 == inFlight)
                {
                    throw RespRequest.wrongReply("reply without a request", input.array(), position, end);
                }

                final int length = request.verify(input.array(), position, end, keys[oldest]);
                if (0 == length)
                {
                    break;
                }

                position += length;
                completionHandler.accept(ids[oldest]);
                completedCount++;
                oldest = (oldest + 1) % depth;
                inFlight--;
                available.add(this);
            }

            input.limit(end).position(position).compact();
        }
    }
}
