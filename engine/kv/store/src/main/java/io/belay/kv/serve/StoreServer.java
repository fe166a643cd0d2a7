package io.belay.kv.serve;

import java.util.ArrayList;
import java.util.concurrent.TimeUnit;

import io.belay.clock.Hlc;
import io.belay.kv.state.ShardState;
import io.belay.kv.state.Verdict;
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
    private static final long DEAF_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long SWEEP_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long FUTURE_MAX = Hlc.of(5_000, 0);

    private final VersionedStore store;
    private final Upkeep upkeep;
    private final Opener opener;
    private final Self self;
    private final PageWriter pages;
    private final SessionTable<ClientSession> sessions = new SessionTable<>(SESSIONS_MAX, DEAF_NS);
    /** The sessions that are waiting for a status or a page. */
    private final ArrayList<ClientSession> owed = new ArrayList<>();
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
    public interface Opener
    {
        /** @param endpoint the client's address and port; empty for a client on this machine. */
        OutboundStream open(String endpoint, int streamId);
    }

    /** Provides the status of the replica. */
    public interface Self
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
        private boolean follows;
        private boolean isStatusOwed;
        private boolean isPageOwed;
        private long ticket;
        /** The read barrier that the pending read is waiting for, or 0 if it has not requested one. */
        private long tick;

        ClientSession(final OutboundStream answers, final int streamId, final int sourceId, final boolean isLocal)
        {
            super(answers);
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
        protected boolean isOver(final long timeNs, final boolean isTimedOut)
        {
            if (isTimedOut)
            {
                owed.remove(this); // A client that was still waiting would have repeated its request.
                isStatusOwed = false;
                isPageOwed = false;
            }

            return isTimedOut && !replies().isConnected();
        }
    }

    public StoreServer(final VersionedStore store, final Upkeep upkeep, final Opener opener, final Self self, final long nowNs)
    {
        this.store = store;
        this.upkeep = upkeep;
        this.opener = opener;
        this.self = self;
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

    private void onHello(final KvHelloDecoder said, final int sourceId, final boolean isLocal)
    {
        final ClientSession known = sessions.find(said.session());
        final ClientSession session = null != known ? known : open(said, sourceId, isLocal);
        if (null == session || session.streamId != said.streamId() || !session.isFrom(sourceId, isLocal))
        {
            return; // Rejected, or the client knows this replica by two addresses, or another client uses its session id.
        }

        owe(session);
        session.follows = BooleanType.T == said.follows();
        session.isStatusOwed = true;
    }

    private ClientSession open(final KvHelloDecoder said, final int sourceId, final boolean isLocal)
    {
        return sessions.open(said.session(), said.endpoint(), isLocal, nowNs,
            (endpoint) -> new ClientSession(opener.open(endpoint, said.streamId()), said.streamId(), sourceId, isLocal));
    }

    private void onRead(final DirectBuffer buffer, final int offset, final int length, final int sourceId, final boolean isLocal)
    {
        final ClientSession session = sessions.find(read.wrapAndApplyHeader(buffer, offset, header).session());
        if (null != session && session.isFrom(sourceId, isLocal) &&
            read.skipFrom() <= Keys.BOUND_LENGTH_MAX && read.toLength() <= Keys.BOUND_LENGTH_MAX)
        {
            owe(session);
            // A repeated linearizable read keeps its barrier. A read of a future timestamp needs a new one, to advance the clock.
            session.tick = session.ticket == read.ticket() && ReadMode.CURRENT == read.mode() ? session.tick : 0;
            session.ticket = read.ticket();
            session.read.putBytes(0, buffer, offset, length);
            session.isPageOwed = true;
        }
    }

    private void owe(final ClientSession session)
    {
        session.onHeard(nowNs);
        if (!session.isStatusOwed && !session.isPageOwed)
        {
            owed.add(session);
        }
    }

    public void onVerdict(final Verdict verdict)
    {
        final ClientSession session = sessions.find(verdict.session());
        if (null != session && session.follows)
        {
            answerEncoder.wrapAndApplyHeader(out, 0, headerEncoder).ticket(verdict.ticket()).start(verdict.start())
                .timestamp(verdict.timestamp()).count(verdict.count()).code(verdict.code())
                .putKey(verdict.key(), 0, verdict.key().capacity());
            send(session, answerEncoder.limit());
        }
    }

    private boolean send(final ClientSession session, final int length)
    {
        return session.replies().offer(out, 0, length);
    }

    /** Sends the pending responses that are ready, and returns whether any client is still waiting. */
    public boolean answer(final long timeNs)
    {
        nowNs = timeNs;
        for (int i = owed.size() - 1; i >= 0; i--)
        {
            final ClientSession session = owed.get(i);
            if (session.replies().isConnected())
            {
                session.isStatusOwed = session.isStatusOwed && !send(session, status());
                session.isPageOwed = session.isPageOwed && !(self.isReady() && isReadAnswered(session));
            }

            if (!session.isStatusOwed && !session.isPageOwed)
            {
                ArrayListUtil.fastUnorderedRemove(owed, i);
            }
        }

        if (nowNs - sweptNs >= SWEEP_NS)
        {
            sweptNs = nowNs;
            sessions.expire(nowNs);
        }

        return !owed.isEmpty();
    }

    private int status()
    {
        final KvStatusEncoder status = new KvStatusEncoder().wrapAndApplyHeader(out, 0, headerEncoder);
        store.state().encode(state);
        self.describe(status.ready(self.isReady() ? BooleanType.T : BooleanType.F).putState(state, 0, state.capacity()));

        return status.limit();
    }

    private boolean isReadAnswered(final ClientSession session)
    {
        final ReadMode mode = read.wrapAndApplyHeader(session.read, 0, header).mode();
        final long clock = store.state().clock();
        final boolean isAhead = read.timestamp() > clock;
        if (ReadMode.CURRENT == mode || (ReadMode.AT == mode && isAhead))
        {
            session.tick = 0 == session.tick ? upkeep.askForTick() : session.tick;
            if (!upkeep.hasPassed(session.tick))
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
        owed.clear();
    }
}
