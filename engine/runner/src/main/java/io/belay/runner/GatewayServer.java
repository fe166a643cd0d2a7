package io.belay.runner;

import io.belay.sbe.runner.Flag;
import io.belay.sbe.runner.MessageHeaderDecoder;
import io.belay.sbe.runner.MessageHeaderEncoder;
import io.belay.sbe.runner.ReplyCode;
import io.belay.sbe.runner.RunnerHelloDecoder;
import io.belay.sbe.runner.RunnerReplyEncoder;
import io.belay.sbe.runner.RunnerStatusEncoder;
import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;
import io.belay.transport.ServerSession;
import io.belay.transport.SessionTable;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

import java.util.concurrent.TimeUnit;

/**
 * A replica's sessions with gateways. A session is only a position in the gateway's replicated replies, so the replica never
 * waits for a gateway and never drops a reply, and a gateway that does not read costs it nothing more. Not thread-safe.
 */
final class GatewayServer implements AutoCloseable
{
    /** Each session uses 1.5 MiB of the media driver's memory. */
    static final int SESSIONS_MAX = 512;

    private static final int HELLOS_MAX = 64;
    private static final int HELLO_LENGTH_MAX = 512;
    private static final long SESSION_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    /** Nothing is sent to a gateway that has not polled for this long. It continues with its next hello. */
    private static final long INACTIVE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long SWEEP_NS = TimeUnit.SECONDS.toNanos(1);
    /** Replies are sent again if the gateway has received none for this long, as when its stream was replaced. */
    private static final long RESEND_NS = TimeUnit.MILLISECONDS.toNanos(150);

    private final ReplicatedState state;
    private final Host host;
    private final long instance;
    private final SessionTable<Session> sessions = new SessionTable<>(SESSIONS_MAX, SESSION_TIMEOUT_NS);
    private final MessageHandler onLocal = (buffer, offset, length, source) -> onMessage(buffer, offset, length, source, true);
    private final MessageHandler onRemote = (buffer, offset, length, source) -> onMessage(buffer, offset, length, source, false);
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final RunnerHelloDecoder hello = new RunnerHelloDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final RunnerStatusEncoder status = new RunnerStatusEncoder();
    private final RunnerReplyEncoder expired = new RunnerReplyEncoder();
    private final ExpandableArrayBuffer out = new ExpandableArrayBuffer();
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

    private static final class Session extends ServerSession
    {
        private final String key;
        private final long gatewayInstance;
        private final int sourceId;
        private final boolean isLocal;
        /** The gateway in the replicated table, whichever of its runs has the session; null if it is unknown. */
        private GatewayTable.Sender sender;
        private long announcedSession;
        private boolean wantsReplies;
        private boolean isStatusPending;
        private long answered;
        private long sent;
        /** Since when the gateway has not confirmed a reply although it was sent one. */
        private long waitingSinceNs;
        private long connectedNs;

        Session(final OutboundStream replies, final String name, final long instance, final int sourceId, final boolean isLocal)
        {
            super(replies);
            key = GatewayTable.key(name, instance);
            gatewayInstance = instance;
            this.sourceId = sourceId;
            this.isLocal = isLocal;
        }

        @Override
        protected boolean isExpired(final long nowNs, final boolean isTimedOut)
        {
            // Hellos do not keep the session, so that the next one replaces a stream that the driver has refused.
            connectedNs = replies().isConnected() ? nowNs : connectedNs;

            return nowNs - connectedNs >= SESSION_TIMEOUT_NS;
        }
    }

    GatewayServer(final ReplicatedState state, final Host host, final long instance, final long startNs)
    {
        this.state = state;
        this.host = host;
        this.instance = instance;
        sweptNs = startNs;
    }

    /** Polls a stream of hellos, and returns the number received. */
    int poll(final InboundStream hellos, final boolean isLocal, final long timeNs)
    {
        nowNs = timeNs;

        return hellos.poll(isLocal ? onLocal : onRemote, HELLOS_MAX);
    }

    private boolean onMessage(
        final DirectBuffer buffer, final int offset, final int length, final int sourceId, final boolean isLocal)
    {
        if (length > HELLO_LENGTH_MAX || Defect.NONE != MessageGuard.check(buffer, offset, length) ||
            RunnerHelloDecoder.TEMPLATE_ID != Entry.templateId(buffer, offset))
        {
            return true;
        }

        hello.wrapAndApplyHeader(buffer, offset, header);
        final long answered = Math.max(0, hello.answered());
        final boolean wantsReplies = Flag.T == hello.wantsReplies();
        final Session known = sessions.find(hello.connection());
        final Session session = null == known ? open(sourceId, isLocal) : known;
        if (null != session && session.sourceId == sourceId && session.isLocal == isLocal)
        {
            if (answered != session.answered || session.sent <= answered)
            {
                session.waitingSinceNs = nowNs;
            }
            else if (nowNs - session.waitingSinceNs >= RESEND_NS)
            {
                session.waitingSinceNs = nowNs;
                session.sent = answered;
            }

            session.onReceived(nowNs);
            session.answered = answered;
            session.wantsReplies = wantsReplies;
            session.isStatusPending = true;
        }

        return true;
    }

    private Session open(final int sourceId, final boolean isLocal)
    {
        final long connection = hello.connection();
        final long gatewayInstance = hello.instance();
        final int streamId = hello.streamId();
        final String endpoint = hello.endpoint();
        final String name = hello.name();

        return sessions.open(connection, endpoint, isLocal, nowNs, (valid) ->
        {
            final Session session = new Session(host.openReplies(valid, streamId), name, gatewayInstance, sourceId, isLocal);
            session.sender = state.gateways.find(session.key);
            session.connectedNs = nowNs;

            return session;
        });
    }

    /** Sends the statuses that are due and, as the primary, the replies. Returns the number of replies. */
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
        for (int i = 0; i < sessions.size(); i++)
        {
            final Session session = sessions.get(i);
            session.sender = haveGatewaysChanged ? state.gateways.find(session.key) : session.sender;
            session.isStatusPending |=
                hasChanged || session.announcedSession != (null == session.sender ? 0 : session.sender.session);
            count += nowNs - session.lastReceivedNs() < INACTIVE_NS ? respond(session, role) : 0;
        }

        if (nowNs - sweptNs >= SWEEP_NS)
        {
            sweptNs = nowNs;
            sessions.expire(nowNs);
        }

        return count;
    }

    private int respond(final Session session, final Role role)
    {
        session.isStatusPending = session.isStatusPending && !sendStatus(session, role);
        final GatewayTable.Sender sender = session.sender;
        if (Role.PRIMARY != role || !session.wantsReplies || null == sender || sender.instance != session.gatewayInstance)
        {
            return 0;
        }

        session.sent = Math.max(session.sent, Math.max(session.answered, sender.answered));
        final long before = session.sent;
        while (!session.isStatusPending && session.sent < sender.received && sendReply(session, session.sent + 1))
        {
            session.sent++;
        }

        isBackPressured |= session.sent < sender.received;

        return (int)(session.sent - before);
    }

    private boolean sendReply(final Session session, final long sequence)
    {
        final RecordQueue replies = session.sender.replies;
        if (sequence >= replies.first())
        {
            return session.replies().offer(replies.buffer(), replies.offset(sequence), replies.length(sequence));
        }

        final int length = expired.wrapAndApplyHeader(out, 0, headerEncoder).sequence(sequence).epoch(0).txid(0).commandCrc(0)
            .code(ReplyCode.REPLY_EXPIRED).putBytes(out, 0, 0).limit();

        return session.replies().offer(out, 0, length);
    }

    private boolean sendStatus(final Session session, final Role role)
    {
        final GatewayTable.Sender sender = session.sender;
        final boolean isKnown = null != sender;
        final byte[] node = host.nodeName();
        final byte[] addresses = host.nodeAddresses();
        session.announcedSession = isKnown ? sender.session : 0;
        status.wrapAndApplyHeader(out, 0,
            headerEncoder).replica(instance).epoch(state.termEpoch).term(state.term).txid(state.txid)
            .instance(isKnown ? sender.instance : 0).session(session.announcedSession).received(isKnown ? sender.received : 0)
            .lastSequence(isKnown ? sender.replies.last() : 0).role(role.code())
            .putNode(node, 0, node.length).putAddresses(addresses, 0, addresses.length);

        return session.replies().offer(out, 0, status.limit());
    }

    /** Returns whether replies remain for a gateway that is reading. No wake-up signal comes when its stream has space. */
    boolean isBackPressured()
    {
        return isBackPressured;
    }

    /** Closes all sessions. The server can be used again afterwards. */
    @Override
    public void close()
    {
        sessions.close();
    }
}
