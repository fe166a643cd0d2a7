package io.belay.kv.serve;

import java.util.ArrayList;
import java.util.concurrent.TimeUnit;

import io.belay.clock.Hlc;
import io.belay.kv.state.CommandResult;
import io.belay.kv.state.ShardState;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.Keys;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvAnswerEncoder;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvHelloDecoder;
import io.belay.sbe.kv.KvReadDecoder;
import io.belay.sbe.kv.KvStatusEncoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.ReadMode;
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
import org.agrona.collections.ArrayListUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Manages the client sessions of one replica: sends status messages and command results, and serves reads. It never waits for a
 * client. A result or page that meets back pressure is dropped, because clients retry until they have a response. This class does
 * not depend on Aeron or on the node.
 */
public final class StoreServer implements AutoCloseable
{
    /** Each session uses 1.5 MiB of the media driver's memory. */
    public static final int SESSIONS_MAX = 512;

    private static final int REQUESTS_MAX = 64;
    private static final int READ_LENGTH_MAX = 2048;
    /** A session expires if its client has sent nothing for this long and is not subscribed to the responses. */
    private static final long SESSION_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long SWEEP_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long FUTURE_MAX = Hlc.of(5_000, 0);

    private final VersionedStore store;
    private final StoreMaintenance storeMaintenance;
    private final ResponseStreamFactory responseStreamFactory;
    private final StatusSource statusSource;
    private final PageWriter pages;
    private final SessionTable<ClientSession> sessions = new SessionTable<>(SESSIONS_MAX, SESSION_TIMEOUT_NS);
    /** The sessions that are waiting for a status or a page. */
    private final ArrayList<ClientSession> pendingSessions = new ArrayList<>();
    private final MessageHandler onLocal =
        (buffer, offset, length, sourceId) -> onMessage(buffer, offset, length, sourceId, true);
    private final MessageHandler onRemote =
        (buffer, offset, length, sourceId) -> onMessage(buffer, offset, length, sourceId, false);
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final KvHelloDecoder hello = new KvHelloDecoder();
    private final KvReadDecoder read = new KvReadDecoder();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final KvAnswerEncoder answerEncoder = new KvAnswerEncoder();
    private final ExpandableArrayBuffer out = new ExpandableArrayBuffer();
    private final UnsafeBuffer state = new UnsafeBuffer(new byte[ShardState.LENGTH]);
    private long nowNs;
    private long sweptNs;

    /** Opens a response stream to a client without blocking. */
    @FunctionalInterface
    public interface ResponseStreamFactory
    {
        /** @param endpoint the client's address and port; empty for a client on this machine. */
        OutboundStream open(String endpoint, int streamId);
    }

    /** Provides the status of the replica. */
    public interface StatusSource
    {
        /**
         * Returns whether the replica has caught up with its node. Until then it could return older data than before a restart.
         */
        boolean isReady();

        /** Encodes the remaining fields of a status message, after the state. */
        void describe(KvStatusEncoder status);
    }

    private final class ClientSession extends ServerSession
    {
        private final int streamId;
        private final int sourceId;
        private final boolean isLocal;
        private final ExpandableArrayBuffer read = new ExpandableArrayBuffer();
        private boolean wantsResults;
        private boolean isStatusPending;
        private boolean isPagePending;
        private long ticket;
        /** The read barrier that the pending read is waiting for, or 0 if it has not requested one. */
        private long readBarrier;

        ClientSession(final OutboundStream responses, final int streamId, final int sourceId, final boolean isLocal)
        {
            super(responses);
            this.streamId = streamId;
            this.sourceId = sourceId;
            this.isLocal = isLocal;
        }

        /** Checks the source of a request. The session id alone proves nothing, because every reader of the market can see it. */
        boolean isFrom(final int source, final boolean isLocalSource)
        {
            return sourceId == source && isLocal == isLocalSource;
        }

        /** An idle client sends nothing, so its session lasts as long as it is subscribed. */
        @Override
        protected boolean isExpired(final long timeNs, final boolean isTimedOut)
        {
            if (isTimedOut)
            {
                pendingSessions.remove(this); // A client that was still waiting would have repeated its request.
                isStatusPending = false;
                isPagePending = false;
            }

            return isTimedOut && !replies().isConnected();
        }
    }

    public StoreServer(final VersionedStore store, final StoreMaintenance storeMaintenance,
        final ResponseStreamFactory responseStreamFactory, final StatusSource statusSource, final long nowNs)
    {
        this.store = store;
        this.storeMaintenance = storeMaintenance;
        this.responseStreamFactory = responseStreamFactory;
        this.statusSource = statusSource;
        pages = new PageWriter(store);
        sweptNs = nowNs;
    }

    /** Polls a stream of local or remote requests, and returns the number received. */
    public int poll(final InboundStream requests, final boolean isLocal, final long timeNs)
    {
        nowNs = timeNs;
        return requests.poll(isLocal ? onLocal : onRemote, REQUESTS_MAX);
    }

    private boolean onMessage(
        final DirectBuffer buffer, final int offset, final int length, final int sourceId, final boolean isLocal)
    {
        final int template = Defect.NONE == MessageGuard.check(buffer, offset, length) ? Entry.templateId(buffer, offset) : 0;
        if (KvHelloDecoder.TEMPLATE_ID == template)
        {
            onHello(hello.wrapAndApplyHeader(buffer, offset, header), sourceId, isLocal);
        }
        else if (KvReadDecoder.TEMPLATE_ID == template && length <= READ_LENGTH_MAX)
        {
            onRead(buffer, offset, length, sourceId, isLocal);
        }

        return true;
    }

    private void onHello(final KvHelloDecoder request, final int sourceId, final boolean isLocal)
    {
        final ClientSession known = sessions.find(request.session());
        final ClientSession session = null != known ? known : open(request, sourceId, isLocal);
        if (null == session || session.streamId != request.streamId() || !session.isFrom(sourceId, isLocal))
        {
            return; // Rejected, or the client knows this replica by two addresses, or another client uses its session id.
        }

        markPending(session);
        session.wantsResults = BooleanType.T == request.follows();
        session.isStatusPending = true;
    }

    private ClientSession open(final KvHelloDecoder request, final int sourceId, final boolean isLocal)
    {
        return sessions.open(request.session(), request.endpoint(), isLocal, nowNs,
            (endpoint) -> new ClientSession(responseStreamFactory.open(endpoint, request.streamId()), request.streamId(),
            sourceId, isLocal));
    }

    private void onRead(final DirectBuffer buffer, final int offset, final int length, final int sourceId, final boolean isLocal)
    {
        final ClientSession session = sessions.find(read.wrapAndApplyHeader(buffer, offset, header).session());
        if (null != session && session.isFrom(sourceId, isLocal) &&
            read.skipFrom() <= Keys.BOUND_LENGTH_MAX && read.toLength() <= Keys.BOUND_LENGTH_MAX)
        {
            markPending(session);
            // A repeated linearizable read keeps its barrier. A read of a future timestamp needs a new one, to advance the clock.
            session.readBarrier = session.ticket == read.ticket() && ReadMode.CURRENT == read.mode() ? session.readBarrier : 0;
            session.ticket = read.ticket();
            session.read.putBytes(0, buffer, offset, length);
            session.isPagePending = true;
        }
    }

    private void markPending(final ClientSession session)
    {
        session.onReceived(nowNs);
        if (!session.isStatusPending && !session.isPagePending)
        {
            pendingSessions.add(session);
        }
    }

    public void onResult(final CommandResult result)
    {
        final ClientSession session = sessions.find(result.session());
        if (null != session && session.wantsResults)
        {
            answerEncoder.wrapAndApplyHeader(out, 0, headerEncoder).ticket(result.ticket()).start(result.start())
                .timestamp(result.timestamp()).count(result.count()).code(result.code())
                .putKey(result.key(), 0, result.key().capacity());
            send(session, answerEncoder.limit());
        }
    }

    private boolean send(final ClientSession session, final int length)
    {
        return session.replies().offer(out, 0, length);
    }

    /** Sends the pending responses that are ready, and returns whether any client is still waiting. */
    public boolean respond(final long timeNs)
    {
        nowNs = timeNs;
        for (int i = pendingSessions.size() - 1; i >= 0; i--)
        {
            final ClientSession session = pendingSessions.get(i);
            if (session.replies().isConnected())
            {
                session.isStatusPending = session.isStatusPending && !send(session, status());
                session.isPagePending = session.isPagePending && !(statusSource.isReady() && tryServeRead(session));
            }

            if (!session.isStatusPending && !session.isPagePending)
            {
                ArrayListUtil.fastUnorderedRemove(pendingSessions, i);
            }
        }

        if (nowNs - sweptNs >= SWEEP_NS)
        {
            sweptNs = nowNs;
            sessions.expire(nowNs);
        }

        return !pendingSessions.isEmpty();
    }

    private int status()
    {
        final KvStatusEncoder status = new KvStatusEncoder().wrapAndApplyHeader(out, 0, headerEncoder);
        store.state().encode(state);
        statusSource.describe(status.ready(statusSource.isReady() ? BooleanType.T : BooleanType.F)
            .putState(state, 0, state.capacity()));

        return status.limit();
    }

    private boolean tryServeRead(final ClientSession session)
    {
        final ReadMode mode = read.wrapAndApplyHeader(session.read, 0, header).mode();
        final long clock = store.state().clock();
        final boolean isAhead = read.timestamp() > clock;
        if (ReadMode.CURRENT == mode || (ReadMode.AT == mode && isAhead))
        {
            session.readBarrier = 0 == session.readBarrier ? storeMaintenance.requestReadBarrier() : session.readBarrier;
            if (!storeMaintenance.hasPassed(session.readBarrier))
            {
                return false;
            }
        }

        final long at = ReadMode.AT == mode ? read.timestamp() : clock;
        if (at < store.state().compacted())
        {
            send(session, pages.refuse(out, read.ticket(), KvCode.COMPACTED, store.state().compacted()));
        }
        else if (at - clock > FUTURE_MAX)
        {
            send(session, pages.refuse(out, read.ticket(), KvCode.FUTURE, clock));
        }
        else if (isAhead)
        {
            return false;
        }
        else
        {
            send(session, pages.write(out, read, at));
        }

        return true;
    }

    public int sessionCount()
    {
        return sessions.size();
    }

    @Override
    public void close()
    {
        sessions.close();
        pendingSessions.clear();
    }
}
