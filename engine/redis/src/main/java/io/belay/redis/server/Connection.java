package io.belay.redis.server;

import io.belay.redis.command.Arguments;
import io.belay.redis.command.GatewayRuntime;
import io.belay.redis.command.Job;
import io.belay.redis.command.RedisStatistic;
import io.belay.redis.command.Requester;
import io.belay.redis.keys.Keyspace;
import io.belay.redis.resp.MalformedRequestException;
import io.belay.redis.resp.Reply;
import io.belay.redis.streams.StreamCommands;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;

/**
 * A client's connection. It executes requests as far as their order and the limits allow, and sends the replies in order. Only
 * the network thread uses it, except where stated.
 */
final class Connection
{
    /** The total weight of the commands that may be in flight; see {@link Command#weight}. */
    static final int WINDOW = 1_024;

    private static final long IN_FLIGHT_BYTES_MAX = 4 << 20;

    /** A connection may have this much in flight whatever the others have. */
    private static final long OWN_IN_FLIGHT_BYTES = 8 << 10;

    /** The objects that any command needs while it is in flight. */
    private static final int COMMAND_OVERHEAD_BYTES = 768;

    private static final long READ_AHEAD_BYTES = 64 << 10;

    /** While its commands wait, a connection reads further ahead, so that the timeouts of a long pipeline run together. */
    private static final long WAITING_READ_AHEAD_BYTES = 8 << 20;

    private static final long WAITING_NS = TimeUnit.MILLISECONDS.toNanos(500);

    /**
     * Requests wait while this much of the replies is unsent. Input is then read without limit, because many clients write a
     * whole pipeline before they read, and would otherwise wait for the gateway while it waits for them.
     */
    private static final long UNSENT_BYTES_MAX = 8 << 20;

    /** Closing a socket with unread input resets it, which can destroy the last replies, so the client gets time to close. */
    private static final long LINGER_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long LOGIN_NS_MAX = TimeUnit.SECONDS.toNanos(10);

    final long id;
    final InetSocketAddress address;
    final long acceptedNs = System.nanoTime();
    final Session session;

    /** Whether the connection is in the server's queue of connections to serve. */
    boolean isScheduled;

    /** The memory that the server has counted for this connection. */
    long countedBytes;

    private final Server server;
    private final GatewayRuntime runtime;
    private final RequestQueue requests = new RequestQueue();
    private final ReplyQueue replies = new ReplyQueue();
    private Transport transport;
    private SelectionKey key;
    private State state = State.OPEN;
    /** The queue that each market has used since no command was in flight. */
    private final Map<Object, Object> orderByMarket = new HashMap<>();
    private Object inFlightOrder;
    private int inFlightWeight;
    private long inFlightBytes;
    private boolean isBlocked;
    private long requestSinceNs = acceptedNs;
    private long sendSinceNs = acceptedNs;

    /**
     * A command's timeout counts from its arrival, or from this time if that is later. Otherwise a command would fail behind a
     * blocked read, a long pipeline or unread replies, although nothing is unavailable.
     */
    private long progressNs = acceptedNs;

    private boolean isWaiting;
    private boolean hasUnknownOutcome;
    private volatile boolean isGone;
    private volatile boolean hasEndedInput;

    private enum State
    {
        OPEN,

        /** No further request is executed, and the remaining replies are being sent. */
        FINISHING,

        /** All replies are sent, and input is discarded until the client closes. */
        LINGERING,

        CLOSED
    }

    /** A command in flight, and the thread-safe view of the connection that the other threads get with it. */
    private final class InFlight implements Requester
    {
        private final int weight;
        private final long bytes;
        private ReplyQueue.Slot slot;
        private boolean hasStartedInTime;

        InFlight(final int weight, final long bytes)
        {
            this.weight = weight;
            this.bytes = bytes;
        }

        @Override
        public boolean isGone()
        {
            return isGone;
        }

        @Override
        public boolean hasEndedInput()
        {
            return hasEndedInput;
        }

        @Override
        public void onCompleted(final Job job)
        {
            if (null == job.reply())
            {
                isGone = true; // Immediately, because the replies to later commands could not be sent.
            }

            server.post(() -> onJobCompleted(this, job));
        }
    }

    Connection(final Server server, final long id, final InetSocketAddress address)
    {
        this.server = server;
        this.id = id;
        this.address = address;
        runtime = server.runtime;
        session = new Session(this, server);
    }

    void open(final Transport newTransport, final SelectionKey newKey)
    {
        transport = newTransport;
        key = newKey;
    }

    boolean isClosed()
    {
        return State.CLOSED == state;
    }

    /** Returns whether the client has completed the TLS handshake and has authenticated, where those are required. */
    boolean isLoggedIn()
    {
        return transport.isEstablished() && session.hasAuthenticated();
    }

    long memoryBytes()
    {
        return isClosed() ? 0 :
            requests.memoryBytes() + inFlightBytes + replies.memoryBytes() + session.memoryBytes() + transport.memoryBytes();
    }

    /** Reads, executes and sends what is possible without blocking. */
    void serve(final boolean isReadable)
    {
        try
        {
            if (State.LINGERING == state && isReadable && transport.channel.read(server.inputBuffer.clear()) < 0)
            {
                close();
            }

            if (State.OPEN == state || State.FINISHING == state)
            {
                exchange(isReadable);
            }
        }
        catch (final SSLException ex)
        {
            runtime.add(RedisStatistic.PROTOCOL_ERRORS, 1);
            runtime.warn("a TLS connection has failed", describe() + ": " + ex.getMessage());
            linger();
        }
        catch (final IOException ex)
        {
            close(); // The client has reset a lingering connection.
        }

        if (!isClosed())
        {
            key.interestOps(State.LINGERING == state ? SelectionKey.OP_READ :
                (wantsInput() ? SelectionKey.OP_READ : 0) | (transport.isWriteBlocked() ? SelectionKey.OP_WRITE : 0));
        }
    }

    private void exchange(final boolean isReadable) throws IOException
    {
        if ((isReadable || transport.hasBufferedInput()) && wantsInput())
        {
            requestSinceNs = requests.isWaitingForRest() ? requestSinceNs : server.nowNs;
            final ByteBuffer input = server.inputBuffer.clear();
            hasEndedInput = !transport.read(input);
            runtime.add(RedisStatistic.RECEIVED_BYTES, input.position());
            requests.borrow(State.OPEN == state ? input.flip() : null, server.nowNs);
        }

        execute();
        final boolean hasBacklog = requests.endTurn();
        final boolean wasUnsentFull = isUnsentFull();
        final long sent = replies.send(transport, server.outputBuffer);
        runtime.add(RedisStatistic.SENT_BYTES, transport.isBroken() ? 0 : sent);
        progressNs = wasUnsentFull ? server.nowNs : progressNs;
        sendSinceNs = sent > 0 || !transport.isWriteBlocked() ? server.nowNs : sendSinceNs;
        if (hasBacklog || (wasUnsentFull && !isUnsentFull()) || (transport.hasBufferedInput() && wantsInput()))
        {
            server.schedule(this);
        }

        final boolean hasNoMoreRequests = State.FINISHING == state || (hasEndedInput && !requests.hasMore());
        if (hasNoMoreRequests && replies.isFinished() && !transport.isWriteBlocked())
        {
            linger();
        }
    }

    private boolean isUnsentFull()
    {
        return replies.memoryBytes() >= Math.min(UNSENT_BYTES_MAX, server.settings.memoryBytes() / 4);
    }

    private boolean wantsInput()
    {
        return !hasEndedInput && transport.mayRead() &&
            (requests.unparsedBytes() < READ_AHEAD_BYTES || (isUnsentFull() && isLoggedIn()) || isBlocked ||
            (isWaiting && requests.unparsedBytes() < WAITING_READ_AHEAD_BYTES && server.hasSpareMemory()));
    }

    private void execute()
    {
        try
        {
            while (State.OPEN == state && !isGone && !isUnsentFull())
            {
                final Arguments arguments = requests.peek(session.isAuthenticated());
                if (null == arguments || !session.tryExecute(arguments))
                {
                    return;
                }

                requests.remove();
                requestSinceNs = server.nowNs;
                runtime.add(RedisStatistic.COMMANDS, 1);
            }
        }
        catch (final MalformedRequestException ex)
        {
            runtime.add(RedisStatistic.PROTOCOL_ERRORS, 1);
            reply(Reply.error(ex.getMessage()));
            finish();
        }
    }

    /** Returns the command of the current request, if that is too large to have arguments. */
    String skippedName()
    {
        return requests.skippedName();
    }

    /** Adds the reply to the current request. */
    void reply(final Reply reply)
    {
        replies.add(counted(reply.encode(session.isResp3)));
    }

    private byte[] counted(final byte[] reply)
    {
        runtime.add(RedisStatistic.ERROR_REPLIES, '-' == reply[0] ? 1 : 0);
        return reply;
    }

    /** Raises the weight of a command that returns a value, so that a window of values fits in half the memory limit. */
    int weightOf(final Command command)
    {
        final long valuesMax = Math.max(1, server.settings.memoryBytes() / 2 / Keyspace.WRITE_BYTES_MAX);

        return 1 == command.weight() ? 1 : Math.max(command.weight(), (int)(WINDOW / valuesMax));
    }

    /**
     * Returns whether a command may start now.
     *
     * @param order identifies the queue that will execute it. Only the commands of one queue take effect in order.
     */
    boolean mayStart(final Object order, final int weight)
    {
        return 0 == inFlightWeight ||
            (keepsOrder(order) && inFlightWeight + weight <= WINDOW &&
            inFlightBytes < (server.hasRoomInFlight() ? IN_FLIGHT_BYTES_MAX : OWN_IN_FLIGHT_BYTES));
    }

    /** One market has several queues: one for each producer, and one for the appends without a producer. */
    private boolean keepsOrder(final Object order)
    {
        return order.equals(inFlightOrder) ||
            (server.settings.isOrderPerMarket() &&
                order.equals(orderByMarket.getOrDefault(StreamCommands.marketOf(order), order)));
    }

    /** Starts the current request, unless the starter throws. Its job supplies the reply. */
    void start(final Object order, final int weight, final long bytes, final Consumer<Job> starter)
    {
        final InFlight command = new InFlight(weight, bytes + COMMAND_OVERHEAD_BYTES);
        final long sinceNs = requests.arrivalNs() - progressNs > 0 ? requests.arrivalNs() : progressNs;
        command.hasStartedInTime = server.nowNs - sinceNs < runtime.timeoutNs();
        server.admit(new Job(command, session.isResp3, runtime, sinceNs), starter);
        command.slot = replies.reserve();
        if (server.settings.isOrderPerMarket())
        {
            if (0 == inFlightWeight)
            {
                orderByMarket.clear();
            }

            orderByMarket.put(StreamCommands.marketOf(order), order);
        }

        inFlightOrder = order;
        inFlightWeight += weight;
        inFlightBytes += command.bytes;
        server.inFlightBytes += command.bytes;
    }

    /**
     * Notes that the only command in flight may wait without a limit. All input is read until it completes, because the end of
     * the input is the only sign that the client has left.
     */
    void onBlocked()
    {
        isBlocked = true;
    }

    private void onJobCompleted(final InFlight command, final Job job)
    {
        isBlocked = false;
        inFlightWeight -= command.weight;
        inFlightBytes -= command.bytes;
        server.inFlightBytes -= command.bytes;
        runtime.addUndeliveredBytes(null == job.reply() ? 0 : -job.reply().length);
        if (isClosed())
        {
            server.orphanedBytes -= command.bytes;
            return;
        }

        if (job.hasFailedTemporarily() && transport.isBroken())
        {
            close(); // Nobody will repeat the command, so the later ones must not run without it.
            return;
        }

        if (command.hasStartedInTime && !job.hasFailedTemporarily())
        {
            progressNs = server.nowNs;
            isWaiting = false;
        }

        if (null == job.reply() && !hasUnknownOutcome)
        {
            hasUnknownOutcome = true;
            runtime.add(RedisStatistic.UNKNOWN_OUTCOMES, 1);
            runtime.warn("closing a connection, because a write may or may not have taken effect",
                describe() + ": " + job.unknownOutcome());
            finish();
        }

        replies.fill(command.slot, null == job.reply() ? null : counted(job.reply()));
        server.schedule(this);
    }

    /** Executes no further request, and closes the connection once the replies to the earlier ones are sent. */
    void finish()
    {
        if (State.OPEN == state)
        {
            state = State.FINISHING;
            requests.clear();
        }
    }

    /** Like {@link #finish}, and ends a blocked read, because the gateway is stopping. */
    void finishSoon()
    {
        if (transport.isBroken())
        {
            close();
            return;
        }

        finish();
        hasEndedInput = true;
        server.schedule(this);
    }

    private void linger()
    {
        state = State.LINGERING;
        isGone = true;
        sendSinceNs = server.nowNs;
        requests.clear();
        try
        {
            transport.endOutput();
        }
        catch (final IOException ex)
        {
            close();
        }
    }

    /** Closes the connection if the client has taken too long for something. */
    void checkTimeouts(final long timeoutNs)
    {
        final long nowNs = server.nowNs;
        if (State.LINGERING == state)
        {
            if (nowNs - sendSinceNs >= LINGER_NS)
            {
                close();
            }

            return;
        }

        isWaiting = inFlightWeight > 0 && nowNs - progressNs >= WAITING_NS;
        if (isWaiting && requests.unparsedBytes() >= READ_AHEAD_BYTES)
        {
            server.schedule(this);
        }

        final String omission =
            !isLoggedIn() && nowNs - acceptedNs >= Math.min(timeoutNs, LOGIN_NS_MAX) ? "authenticate" :
            transport.isWriteBlocked() && nowNs - sendSinceNs >= timeoutNs ? "read its replies" :
            !hasEndedInput && requests.isWaitingForRest() && nowNs - requestSinceNs >= timeoutNs ? "finish a request" : null;
        if (null != omission)
        {
            runtime.add(RedisStatistic.STALLED_CONNECTIONS, 1);
            runtime.warn("closing a stalled connection", describe() + " did not " + omission + " in time");
            close();
        }
    }

    String describe()
    {
        return "client " + Server.text(address) + (session.name.isEmpty() ? "" : " (" + session.name + ")");
    }

    void close()
    {
        if (!isClosed())
        {
            state = State.CLOSED;
            isGone = true;
            requests.clear();
            replies.clear();
            session.discardTransaction();
            transport.close();
            server.orphanedBytes += inFlightBytes;
            server.onClosed(this);
        }
    }
}
