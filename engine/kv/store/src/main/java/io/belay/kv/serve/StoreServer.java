package io.belay.kv.serve;

import io.belay.fanout.NodeFollower;
import io.belay.kv.state.CommandResult;
import io.belay.kv.state.ShardState;
import io.belay.kv.state.VersionedStore;
import io.belay.kv.wire.StoreFormat;
import io.belay.sbe.kv.BooleanType;
import io.belay.sbe.kv.KvAnswerEncoder;
import io.belay.sbe.kv.KvCode;
import io.belay.sbe.kv.KvHelloDecoder;
import io.belay.sbe.kv.KvReadDecoder;
import io.belay.sbe.kv.KvReplicaInfoEncoder;
import io.belay.sbe.kv.KvResultEncoder;
import io.belay.sbe.kv.KvShardInfoEncoder;
import io.belay.sbe.kv.KvShardRequestDecoder;
import io.belay.sbe.kv.KvStatisticsEncoder;
import io.belay.sbe.kv.KvStatisticsRequestDecoder;
import io.belay.sbe.kv.KvStatusEncoder;
import io.belay.sbe.kv.KvWatchDecoder;
import io.belay.sbe.kv.MessageHeaderDecoder;
import io.belay.sbe.kv.MessageHeaderEncoder;
import io.belay.sbe.kv.ResultCode;
import io.belay.support.internal.NamePatterns;
import io.belay.transport.InboundStream;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;
import io.belay.transport.ServerSession;
import io.belay.transport.SessionTable;
import io.belay.transport.internal.SenderNames;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.ArrayListUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.concurrent.TimeUnit;

/**
 * Manages the client sessions of one replica: sends status messages and command results, and passes reads to the
 * {@link ReadService}. It never waits for a client. A result that meets back pressure is dropped, because clients retry until
 * they have a response. This class does not depend on Aeron or on the node.
 */
public final class StoreServer implements AutoCloseable
{
    /** Each session uses 1.5 MiB of the media driver's memory. */
    public static final int SESSIONS_MAX = 512;

    private static final int REFUSALS_MAX = 16;
    private static final String FULL =
        "has reached its limit of " + SESSIONS_MAX + " clients: close unused clients, or let threads share one";
    private static final int REQUESTS_MAX = 64;
    private static final int READ_LENGTH_MAX = 2048;
    private static final String UPGRADE_CLIENT = "holds one of several shards, or has partition rules. This client is too old " +
        "for that: upgrade its belay-kv-client jar to version 0.3 or later";
    /** A session expires if its client has sent nothing for this long and is not subscribed to the responses. */
    private static final long SESSION_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long SWEEP_NS = TimeUnit.SECONDS.toNanos(1);

    private final VersionedStore store;
    private final ResponseStreamFactory responseStreamFactory;
    private final Replica replica;
    private final ReadService reads;
    private final LockWaiters lockWaiters = new LockWaiters(this::sendNotice);
    private final SessionTable<ClientSession> sessions = new SessionTable<>(SESSIONS_MAX, SESSION_TIMEOUT_NS);
    /** The clients that are being told that there is no space for them. */
    private final SessionTable<ServerSession> refusals = new SessionTable<>(REFUSALS_MAX, SESSION_TIMEOUT_NS);
    /** The sessions that are waiting for a status or a page, unless they wait only for changes. */
    private final ArrayList<ClientSession> pendingSessions = new ArrayList<>();
    private final MessageHandler onLocal =
        (buffer, offset, length, sourceId) -> onMessage(buffer, offset, length, sourceId, true);
    private final MessageHandler onRemote =
        (buffer, offset, length, sourceId) -> onMessage(buffer, offset, length, sourceId, false);
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final KvHelloDecoder hello = new KvHelloDecoder();
    private final KvReadDecoder read = new KvReadDecoder();
    private final KvWatchDecoder watch = new KvWatchDecoder();
    private final KvStatisticsRequestDecoder statisticsRequest = new KvStatisticsRequestDecoder();
    private final KvShardRequestDecoder envelope = new KvShardRequestDecoder();
    private final UnsafeBuffer request = new UnsafeBuffer(0, 0);
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final KvAnswerEncoder answerEncoder = new KvAnswerEncoder();
    private final KvResultEncoder resultEncoder = new KvResultEncoder();
    private final ExpandableArrayBuffer out = new ExpandableArrayBuffer();
    private final UnsafeBuffer state = new UnsafeBuffer(new byte[ShardState.LENGTH]);
    private InboundStream polled;
    private boolean isBusy;
    private RuntimeException sendFailure;
    private long nowNs;
    private long sweptNs;

    /** Opens a response stream to a client without blocking. */
    @FunctionalInterface
    public interface ResponseStreamFactory
    {
        /** @param endpoint the client's address and port; empty for a client on this machine. */
        OutboundStream open(String endpoint, int streamId);
    }

    /** What the server needs to know about its replica. */
    public interface Replica
    {
        /**
         * Returns whether the replica has caught up with its node. Until then it could return older data than before a restart.
         */
        boolean isReady();

        /** Returns the market of the replica's shard, which a client's secret must include. */
        default String market()
        {
            return "";
        }

        /** Returns whether the replica is reading the log of a running node. */
        boolean hasNode();

        /** See {@link NodeFollower#leasedPosition}. */
        long leasedPosition();

        /** See {@link NodeFollower#hasConsumed}. */
        boolean hasConsumed(long position);

        /**
         * Encodes the remaining fields of a status message, after the state.
         *
         * @param problem replaces the replica's own problem, unless it is empty.
         */
        void describe(KvStatusEncoder status, String problem);

        /** Encodes the message and returns true, or returns false if the store has only one market and is not sharded. */
        boolean describe(KvShardInfoEncoder info);

        void describe(KvReplicaInfoEncoder info);

        void describe(KvStatisticsEncoder statistics);
    }

    StoreServer(final VersionedStore store, final StoreMaintenance storeMaintenance, final HeatSampler heat,
        final ResponseStreamFactory responseStreamFactory, final Replica replica, final long nowNs)
    {
        this.store = store;
        this.responseStreamFactory = responseStreamFactory;
        this.replica = replica;
        reads = new ReadService(store, storeMaintenance, replica, heat, lockWaiters, this::list, nowNs);
        sweptNs = nowNs;
    }

    /** Polls a stream of local or remote requests, and returns the number received. */
    public int poll(final InboundStream requests, final boolean isLocal, final long timeNs)
    {
        nowNs = timeNs;
        polled = requests;
        return requests.poll(isLocal ? onLocal : onRemote, REQUESTS_MAX);
    }

    private boolean onMessage(
        final DirectBuffer buffer, final int offset, final int length, final int sourceId, final boolean isLocal)
    {
        request.wrap(buffer, offset, length);
        final int outerTemplate = templateOf(request);
        if (KvHelloDecoder.TEMPLATE_ID == outerTemplate)
        {
            hello.wrapAndApplyHeader(buffer, offset, header);
            onHello(sourceId, isLocal);
            return true;
        }

        final boolean isRouted = KvShardRequestDecoder.TEMPLATE_ID == outerTemplate;
        if (isRouted)
        {
            envelope.wrapAndApplyHeader(buffer, offset, header).wrapRequest(request);
        }

        final int template = length > READ_LENGTH_MAX ? 0 : isRouted ? templateOf(request) : outerTemplate;
        final ClientSession session = switch (template)
        {
            case KvReadDecoder.TEMPLATE_ID -> sessions.find(read.wrapAndApplyHeader(request, 0, header).session());
            case KvWatchDecoder.TEMPLATE_ID -> sessions.find(watch.wrapAndApplyHeader(request, 0, header).session());
            case KvStatisticsRequestDecoder.TEMPLATE_ID ->
                sessions.find(statisticsRequest.wrapAndApplyHeader(request, 0, header).session());
            default -> null;
        };
        if (null != session && session.isFrom(sourceId, isLocal) && session.refusal.isEmpty())
        {
            session.onReceived(nowNs);
            switch (template)
            {
                case KvReadDecoder.TEMPLATE_ID -> reads.onRead(session, request, isRouted ? envelope : null, nowNs);
                case KvWatchDecoder.TEMPLATE_ID -> reads.onWatch(session, request, isRouted ? envelope : null, nowNs);
                default -> session.areStatisticsPending = true;
            }
        }

        return true;
    }

    private static int templateOf(final DirectBuffer message)
    {
        return Defect.NONE == MessageGuard.check(message, 0, message.capacity()) ? Entry.templateId(message, 0) : 0;
    }

    private void onHello(final int sourceId, final boolean isLocal)
    {
        final ClientSession known = sessions.find(hello.session());
        final ClientSession session = null != known ? known : open(sourceId, isLocal);
        if (null == session || session.streamId != hello.streamId() || !session.isFrom(sourceId, isLocal))
        {
            return; // Rejected, or the client knows this replica by two addresses, or another client uses its session id.
        }

        session.onReceived(nowNs);
        if (null == known && !isLocal && !NamePatterns.of(polled.senderMarkets()).matches(replica.market()))
        {
            session.refusal = "refuses this client: " + SenderNames.refusal(replica.market(), polled.senderMarkets());
        }

        session.wantsResults = BooleanType.T == hello.follows() && session.refusal.isEmpty();
        session.isStatusPending = true;
        list(session);
    }

    private ClientSession open(final int sourceId, final boolean isLocal)
    {
        final String address = hello.endpoint();
        final ServerSession refusal = refusals.find(hello.session());
        final ClientSession session = sessions.openFrom(sourceId, hello.session(), address, isLocal, nowNs, (endpoint) ->
            new ClientSession(responseStreamFactory.open(endpoint, hello.streamId()), hello.streamId(),
                StoreFormat.supportsShards(hello.session()), sourceId, isLocal, this::onTimeout));
        if (null != session && null != refusal)
        {
            refusals.remove(refusal);
        }
        else if (null == session && sessions.size() >= SESSIONS_MAX)
        {
            refuse(null != refusal ? refusal : refusals.open(hello.session(), address, isLocal, nowNs,
                (endpoint) -> new ServerSession(responseStreamFactory.open(endpoint, hello.streamId()))));
        }

        return session;
    }

    /** The client repeats its hello while it needs a replica, so a status that cannot be sent yet is not kept. */
    private void refuse(final ServerSession refusal)
    {
        if (null != refusal)
        {
            refusal.onReceived(nowNs);
            sendStatus(refusal, FULL);
        }
    }

    private void list(final ClientSession session)
    {
        if (!session.isListed)
        {
            session.isListed = true;
            pendingSessions.add(session);
        }
    }

    private void onTimeout(final ClientSession session)
    {
        reads.discard(session);
        session.isStatusPending = false;
        if (session.isListed)
        {
            session.isListed = false;
            pendingSessions.remove(session);
        }
    }

    /** Sends every client a status, so that busy clients too learn of a new format, of sharding, or of a pending move. */
    void announceStatus()
    {
        for (int i = 0; i < sessions.size(); i++)
        {
            sessions.get(i).isStatusPending = true;
            list(sessions.get(i));
        }
    }

    public void onResult(final CommandResult result)
    {
        lockWaiters.onResult(result, nowNs);
        final ClientSession session = sessions.find(result.session());
        if (null == session || !session.wantsResults)
        {
            return;
        }

        if (null != result.lock() && session.supportsShards)
        {
            send(session, reads.guard().describe(out, result.ticket(), false, result.lock()));
        }

        final DirectBuffer key = result.key();
        if (result.isTransaction() || (session.supportsShards && result.code().value() >= ResultCode.LOCKED.value()))
        {
            final DirectBuffer sums = result.sums();
            send(session, resultEncoder.wrapAndApplyHeader(out, 0, headerEncoder).ticket(result.ticket()).start(result.start())
                .timestamp(result.timestamp()).count(result.count()).attempt(result.attempt()).code(result.code())
                .putKey(key, 0, key.capacity()).putSums(sums, 0, sums.capacity()).limit());
        }
        else
        {
            // A KvCommand can get a newer code only by reusing the id of a KvTransaction that was rejected.
            final short code = result.code().value();
            send(session, answerEncoder.wrapAndApplyHeader(out, 0, headerEncoder).ticket(result.ticket()).start(result.start())
                .timestamp(result.timestamp()).count(result.count())
                .code(code <= KvCode.FUTURE.value() ? KvCode.get(code) : KvCode.CONFLICT).putKey(key, 0, key.capacity()).limit());
        }
    }

    private void sendNotice(final long sessionId, final long ticket, final DirectBuffer key)
    {
        final ClientSession session = sessions.find(sessionId);
        if (null != session && session.wantsResults)
        {
            send(session, reads.guard().notice(out, ticket, key));
        }
    }

    /** Results are sent in the middle of a frame, which must be applied completely. {@link #respond} reports a failure. */
    private boolean send(final ServerSession session, final int length)
    {
        try
        {
            return session.replies().offer(out, 0, length);
        }
        catch (final RuntimeException ex) // Aeron reports a lost media driver with many different exceptions.
        {
            sendFailure = null == sendFailure ? ex : sendFailure;

            return false;
        }
    }

    /** Sends the pending responses that are ready, and returns whether any client is still waiting for more than a change. */
    public boolean respond(final long timeNs)
    {
        final RuntimeException failure = sendFailure;
        if (null != failure)
        {
            sendFailure = null;
            throw failure;
        }

        nowNs = timeNs;
        isBusy = false;
        reads.beginTurns(nowNs);
        for (int i = pendingSessions.size() - 1; i >= 0; i--)
        {
            final ClientSession session = pendingSessions.get(i);
            if (session.replies().isConnected())
            {
                session.isStatusPending = session.isStatusPending && !sendStatus(session);
                isBusy |= replica.isReady() && reads.serve(session);
            }

            if (!session.isStatusPending && session.queue.isEmpty())
            {
                session.isListed = false;
                ArrayListUtil.fastUnorderedRemove(pendingSessions, i);
            }
        }

        if (nowNs - sweptNs >= SWEEP_NS)
        {
            sweptNs = nowNs;
            sessions.expire(nowNs);
            refusals.expire(nowNs);
        }

        return !pendingSessions.isEmpty();
    }

    /** Returns whether the last call of {@link #respond} has left responses that could be sent at once. */
    boolean isBusy()
    {
        return isBusy;
    }

    private boolean sendStatus(final ClientSession session)
    {
        if (session.areStatisticsPending)
        {
            final KvStatisticsEncoder statistics = new KvStatisticsEncoder().wrapAndApplyHeader(out, 0, headerEncoder);
            replica.describe(statistics);
            session.areStatisticsPending = !send(session, statistics.limit());
        }

        return !session.areStatisticsPending &&
            sendStatus(session, store.routing().isSharded() && !session.supportsShards ? UPGRADE_CLIENT : session.refusal);
    }

    /**
     * The status comes last, because it completes the others. A client of release 4599dc31 ignores those.
     *
     * @param problem why this client cannot use the replica, or an empty string.
     */
    private boolean sendStatus(final ServerSession session, final String problem)
    {
        final KvReplicaInfoEncoder info = new KvReplicaInfoEncoder().wrapAndApplyHeader(out, 0, headerEncoder);
        replica.describe(info);
        if (!send(session, info.limit()))
        {
            return false;
        }

        final KvShardInfoEncoder shardInfo = new KvShardInfoEncoder().wrapAndApplyHeader(out, 0, headerEncoder);
        if (replica.describe(shardInfo) && !send(session, shardInfo.limit()))
        {
            return false;
        }

        final KvStatusEncoder status = new KvStatusEncoder().wrapAndApplyHeader(out, 0, headerEncoder);
        store.state().encode(state);
        status.ready(replica.isReady() && problem.isEmpty() ? BooleanType.T : BooleanType.F).putState(state, 0, state.capacity());
        replica.describe(status, problem);

        return send(session, status.limit());
    }

    ReadService reads()
    {
        return reads;
    }

    public int sessionCount()
    {
        return sessions.size();
    }

    /** Returns the number of connected clients of release 4599dc31. */
    int releasedClientCount()
    {
        int count = 0;
        for (int i = 0; i < sessions.size(); i++)
        {
            count += !sessions.get(i).supportsShards && sessions.get(i).replies().isConnected() ? 1 : 0;
        }

        return count;
    }

    @Override
    public void close()
    {
        for (int i = 0; i < sessions.size(); i++)
        {
            reads.discard(sessions.get(i));
        }

        sessions.close();
        refusals.close();
        pendingSessions.clear();
    }
}
