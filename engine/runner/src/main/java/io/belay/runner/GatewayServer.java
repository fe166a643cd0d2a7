package io.belay.runner;

import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.MessageHeaderDecoder;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.ReplyCode;
import io.belay.sbe.runner.RunnerHelloDecoder;
import io.belay.sbe.runner.RunnerMessageDecoder;
import io.belay.sbe.runner.RunnerOrderedReplyEncoder;
import io.belay.sbe.runner.RunnerQueryDecoder;
import io.belay.sbe.runner.RunnerReplyEncoder;
import io.belay.sbe.runner.RunnerSessionHelloDecoder;
import io.belay.sbe.runner.RunnerSessionStatusEncoder;
import io.belay.sbe.runner.RunnerStatusEncoder;
import io.belay.sbe.runner.SessionCode;
import io.belay.support.internal.NamePatterns;
import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;
import io.belay.transport.ServerSession;
import io.belay.transport.SessionTable;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.TimeUnit;

/**
 * A replica's connections to gateways. Each is only a position in the gateway's replicated replies and messages, so the replica
 * never waits for a gateway and drops nothing, and a gateway that does not read costs it nothing more. Not thread-safe.
 */
final class GatewayServer implements AutoCloseable
{
    /** Each session uses 1.5 MiB of the media driver's memory. */
    static final int SESSIONS_MAX = 512;

    private static final int REFUSALS_MAX = 16;
    private static final int HELLOS_MAX = 64;
    private static final int HELLO_LENGTH_MAX = 512;
    private static final int QUERY_LENGTH_MAX = HELLO_LENGTH_MAX + Gateway.QUERY_LENGTH_MAX;
    private static final long SWEEP_NS = TimeUnit.SECONDS.toNanos(1);

    private final ReplicatedState state;
    private final String market;
    private final Host host;
    private final long instance;
    private final QueryServer queries;
    private final SessionTable<GatewayConnection> connections = new SessionTable<>(SESSIONS_MAX, GatewayConnection.TIMEOUT_NS);
    /** The gateways that are being told that there is no space for them. */
    private final SessionTable<ServerSession> refusals = new SessionTable<>(REFUSALS_MAX, GatewayConnection.TIMEOUT_NS);
    private final MessageHandler onLocal = (buffer, offset, length, source) -> onMessage(buffer, offset, length, source, true);
    private final MessageHandler onRemote = (buffer, offset, length, source) -> onMessage(buffer, offset, length, source, false);
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final RunnerHelloDecoder hello = new RunnerHelloDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final RunnerStatusEncoder status = new RunnerStatusEncoder();
    private final RunnerReplyEncoder expired = new RunnerReplyEncoder();
    private final ExpandableArrayBuffer out = new ExpandableArrayBuffer();
    private final RunnerSessionHelloDecoder sessionHello = new RunnerSessionHelloDecoder();
    private final RunnerQueryDecoder query = new RunnerQueryDecoder();
    private final RunnerMessageDecoder message = new RunnerMessageDecoder();
    private final RunnerSessionStatusEncoder sessionStatus = new RunnerSessionStatusEncoder();
    private final RunnerOrderedReplyEncoder orderedReply = new RunnerOrderedReplyEncoder();
    private final UnsafeBuffer nested = new UnsafeBuffer(new byte[0]);
    private final ExpandableArrayBuffer envelope = new ExpandableArrayBuffer();
    private InboundStream polled;
    private Role announcedRole = Role.RECOVERING;
    private long announcedTerm;
    private long changeCount;
    private boolean isBackPressured;
    private long nowNs;
    private long sweptNs;

    /** Provides the streams and the addresses of a replica. */
    interface Host
    {
        /**
         * Opens a stream to a gateway without blocking.
         *
         * @param endpoint the gateway's address and port; empty for a gateway on this machine.
         */
        OutboundStream openReplies(String endpoint, int streamId);

        /** Returns the name of the replica's node in UTF-8. */
        byte[] nodeName();

        /** Returns the nodes' addresses for remote appends in UTF-8, as {@code NAME=HOST:PORT} separated by commas. */
        byte[] nodeAddresses();
    }

    GatewayServer(
        final ReplicatedState state,
        final String market,
        final Host host,
        final QueryServer queries,
        final long instance,
        final long startNs)
    {
        this.market = market;
        this.state = state;
        this.queries = queries;
        this.host = host;
        this.instance = instance;
        sweptNs = startNs;
    }

    /** Polls a stream of hellos and queries, and returns the number received. */
    int poll(final InboundStream hellos, final boolean isLocal, final long timeNs)
    {
        nowNs = timeNs;
        polled = hellos;

        return hellos.poll(isLocal ? onLocal : onRemote, HELLOS_MAX);
    }

    private boolean onMessage(
        final DirectBuffer buffer, final int offset, final int length, final int sourceId, final boolean isLocal)
    {
        final int template = RunnerMessages.templateOf(buffer, offset, length);
        if (RunnerQueryDecoder.TEMPLATE_ID == template && length <= QUERY_LENGTH_MAX)
        {
            final GatewayConnection connection = connections.find(query.wrapAndApplyHeader(buffer, offset, header).connection());
            if (null != connection && connection.isFrom(sourceId, isLocal) && connection.hasSession() &&
                connection.sender.isOpen() && connection.acceptQuery(query.number(), nowNs))
            {
                queries.add(connection, buffer, offset, length);
            }
        }
        else if (RunnerHelloDecoder.TEMPLATE_ID == template)
        {
            nested.wrap(buffer, offset, length);
            onHello(false, sourceId, isLocal);
        }
        else if (RunnerSessionHelloDecoder.TEMPLATE_ID == template)
        {
            sessionHello.wrapAndApplyHeader(buffer, offset, header).wrapHello(nested);
            onHello(true, sourceId, isLocal);
        }

        return true;
    }

    private void onHello(final boolean isSessionHello, final int sourceId, final boolean isLocal)
    {
        if (nested.capacity() > HELLO_LENGTH_MAX || RunnerHelloDecoder.TEMPLATE_ID != RunnerMessages.templateOf(nested))
        {
            return;
        }

        final GatewayConnection known = connections.find(hello.wrapAndApplyHeader(nested, 0, header).connection());
        final GatewayConnection connection = null == known ? open(isSessionHello, sourceId, isLocal) : known;
        if (null != connection && connection.isFrom(sourceId, isLocal))
        {
            connection.wantsReplies = Flag.T == hello.wantsReplies();
            connection.hasSentSessionHello |= isSessionHello;
            connection.onHello(Math.max(0, hello.answered()),
                isSessionHello ? sessionHello.lastMessage() : GatewayConnection.NO_MESSAGES, nowNs);
        }
    }

    private GatewayConnection open(final boolean isSessionHello, final int sourceId, final boolean isLocal)
    {
        final long id = hello.connection();
        final long gatewayInstance = hello.instance();
        final int streamId = hello.streamId();
        final String endpoint = hello.endpoint();
        final String name = hello.name();
        final ServerSession refusal = refusals.find(id);
        final GatewayConnection opened = connections.openFrom(sourceId, id, endpoint, isLocal, nowNs, (valid) ->
        {
            final GatewayConnection connection =
                new GatewayConnection(host.openReplies(valid, streamId), name, gatewayInstance, sourceId, isLocal);
            connection.isForbidden = !isLocal && !NamePatterns.of(polled.senderMarkets()).matches(market);
            connection.sender = senderOf(connection);
            connection.connectedNs = nowNs;

            return connection;
        });
        if (null != opened && null != refusal)
        {
            refusals.remove(refusal);
        }
        else if (null == opened && isSessionHello && connections.size() >= SESSIONS_MAX)
        {
            refuse(null != refusal ? refusal :
                refusals.open(id, endpoint, isLocal, nowNs, (valid) -> new ServerSession(host.openReplies(valid, streamId))));
        }

        return opened;
    }

    /** Sends no RunnerStatus, from which the gateway would draw conclusions about its session. It repeats its hello. */
    private void refuse(final ServerSession refusal)
    {
        if (null != refusal)
        {
            refusal.onReceived(nowNs);
            refusal.replies().offer(envelope, 0, sessionStatus.wrapAndApplyHeader(envelope, 0, headerEncoder).confirmedMessage(0)
                .lastMessage(0).format(state.format).code(SessionCode.TABLE_FULL).putStatus(out, 0, 0).limit());
        }
    }

    private Sender senderOf(final GatewayConnection connection)
    {
        return connection.isForbidden ? null : state.gateways.find(connection.key);
    }

    /** Sends the statuses that are due and, as the primary, the replies and messages. Returns the number of the latter two. */
    int respond(final Role role, final long timeNs)
    {
        nowNs = timeNs;
        isBackPressured = false;
        final boolean hasChanged = role != announcedRole || state.term != announcedTerm;
        final boolean haveGatewaysChanged = changeCount != state.gateways.changeCount();
        announcedRole = role;
        announcedTerm = state.term;
        changeCount = state.gateways.changeCount();
        int count = 0;
        for (int i = 0; i < connections.size(); i++)
        {
            final GatewayConnection connection = connections.get(i);
            final Sender sender = haveGatewaysChanged ? senderOf(connection) : connection.sender;
            connection.sender = sender;
            connection.isStatusPending |= hasChanged ||
                connection.announcedSession != (null == sender ? 0 : sender.session.id()) ||
                (null != sender && connection.announcedIgnoredTxid != sender.ignoredTxid && state.clock.isKnown());
            count += connection.isActive(nowNs) ? respond(connection, role) : 0;
        }

        if (nowNs - sweptNs >= SWEEP_NS)
        {
            sweptNs = nowNs;
            connections.expire(nowNs);
            refusals.expire(nowNs);
        }

        return count;
    }

    private int respond(final GatewayConnection connection, final Role role)
    {
        connection.isStatusPending = connection.isStatusPending && !sendStatus(connection, role);
        if (Role.PRIMARY != role || !connection.wantsReplies || !connection.hasSession())
        {
            return 0;
        }

        final Sender sender = connection.sender;
        connection.sent = Math.max(connection.sent, Math.max(connection.answered, sender.answered));
        if (sender.receivesMessages)
        {
            connection.sentMessage =
                Math.max(connection.sentMessage, Math.max(connection.lastMessage, sender.messages.first() - 1));
        }

        for (int count = 0; ; count++)
        {
            final boolean isMessageNext = isMessageNext(connection);
            if (isMessageNext ? GatewayConnection.NO_MESSAGES == connection.lastMessage : connection.sent >= sender.received)
            {
                return count;
            }

            if (connection.isStatusPending || !(isMessageNext ? sendMessage(connection) : sendReply(connection)))
            {
                isBackPressured = true;
                return count;
            }
        }
    }

    private boolean isMessageNext(final GatewayConnection connection)
    {
        final RecordQueue messages = connection.sender.messages;

        return connection.sender.receivesMessages && connection.sentMessage < messages.last() && connection.sent >=
            message.wrapAndApplyHeader(messages.buffer(), messages.offset(connection.sentMessage + 1), header).afterSequence();
    }

    private static boolean sendMessage(final GatewayConnection connection)
    {
        final RecordQueue messages = connection.sender.messages;
        final long number = connection.sentMessage + 1;
        final boolean isSent = connection.replies().offer(messages.buffer(), messages.offset(number), messages.length(number));
        connection.sentMessage += isSent ? 1 : 0;

        return isSent;
    }

    private boolean sendReply(final GatewayConnection connection)
    {
        final RecordQueue replies = connection.sender.replies;
        final long sequence = connection.sent + 1;
        if (sequence >= replies.first())
        {
            nested.wrap(replies.buffer(), replies.offset(sequence), replies.length(sequence));
        }
        else
        {
            nested.wrap(out, 0, expired.wrapAndApplyHeader(out, 0, headerEncoder).sequence(sequence).epoch(0).txid(0)
                .commandCrc(0).code(ReplyCode.REPLY_EXPIRED).putBytes(out, 0, 0).limit());
        }

        if (connection.sentMessage > connection.lastMessage)
        {
            nested.wrap(envelope, 0, orderedReply.wrapAndApplyHeader(envelope, 0, headerEncoder)
                .afterMessage(connection.sentMessage).putReply(nested, 0, nested.capacity()).limit());
        }

        final boolean isSent = connection.replies().offer(nested, 0, nested.capacity());
        connection.sent += isSent ? 1 : 0;

        return isSent;
    }

    private boolean sendStatus(final GatewayConnection connection, final Role role)
    {
        final Sender sender = connection.sender;
        final boolean isKnown = null != sender;
        // A gateway of version 0.3 ends only if the primary no longer knows its session.
        final boolean isOldGateway = !connection.hasSentSessionHello;
        final boolean hasInstance =
            connection.hasSession() && (sender.isOpen() || !isOldGateway || connection.answered < sender.received);
        final byte[] node = host.nodeName();
        final byte[] addresses = host.nodeAddresses();
        connection.announcedSession = isKnown ? sender.session.id() : 0;
        connection.announcedIgnoredTxid = isKnown ? sender.ignoredTxid : 0;
        status.wrapAndApplyHeader(out, 0, headerEncoder).replica(instance).epoch(state.termEpoch).term(state.term)
            .txid(state.txid).instance(hasInstance ? sender.instance : 0).session(connection.announcedSession)
            .received(isKnown ? sender.received : 0).lastSequence(isKnown ? sender.replies.last() : 0).role(role.code())
            .putNode(node, 0, node.length).putAddresses(addresses, 0, addresses.length);
        if (isOldGateway)
        {
            return connection.replies().offer(out, 0, status.limit());
        }

        sessionStatus.wrapAndApplyHeader(envelope, 0, headerEncoder).confirmedMessage(isKnown ? sender.messages.first() - 1 : 0)
            .lastMessage(isKnown ? sender.messages.last() : 0)
            .format(connection.hasSession() && !sender.isAuthenticated ? ReplicatedState.FIRST_FORMAT : state.format)
            .code(connection.hasSession() ? sender.code : state.gateways.refusalOf(connection.gatewayInstance))
            .putStatus(out, 0, status.limit());

        return connection.replies().offer(envelope, 0, sessionStatus.limit());
    }

    /** Returns whether replies remain for a gateway that is reading. No wake-up signal comes when its stream has space. */
    boolean isBackPressured()
    {
        return isBackPressured;
    }

    /** Closes all connections. The server can be used again afterwards. */
    @Override
    public void close()
    {
        connections.close();
        refusals.close();
    }
}
