package io.belay.client;

import java.util.function.BooleanSupplier;

import io.belay.sbe.client.AppendEncoder;
import io.belay.sbe.client.CommandAnswerDecoder;
import io.belay.sbe.client.HeldDecoder;
import io.belay.sbe.client.SessionFeaturesDecoder;
import io.belay.transport.MessageHandler;
import io.belay.transport.NodeConnection;
import io.belay.transport.TransportException;
import io.belay.wire.Features;
import io.belay.wire.MarketId;
import io.belay.wire.internal.RefusalCounts;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongCounterMap;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

/**
 * A client's session with one node, over a request stream and a response stream. Not thread-safe.
 */
final class Session implements ResponseAdapter.Listener
{
    /** The correlation id of all discovery queries. No caller waits for their responses, which report the current owner. */
    static final long DISCOVERY_ID = Long.MAX_VALUE;
    /** The correlation id of a message that the node sends without a request. */
    private static final long UNSOLICITED_ID = 0;

    /** Sent instead of a refusal count to let the node accept an append even if an earlier one was refused. */
    static final long ANY_ORDER = AppendEncoder.refusalsSeenNullValue();

    private static final int POLL_LIMIT = 256;
    /** The timeout for opening a remote session. No local driver counter shows that a remote node has died before responding. */
    private static final long REMOTE_OPEN_TIMEOUT_NS = 3_000_000_000L;

    /** A client that does not batch asks for outcome ranges once an append finds this many others in flight. */
    static final int PIPELINED_IN_FLIGHT_MIN = 16;

    private final NodeConnection connection;
    private final ResponseStreamMonitor source;
    private final Listener listener;
    private final RequestPublisher requests;
    private final ResponseAdapter adapter;
    private final MessageHandler responseHandler;
    private final PendingResponse pendingResponse;
    private final SessionEnd end = new SessionEnd();
    private final NanoClock clock;
    private final long createdNs;
    private final SnapshotCalls snapshots;
    private final Long2LongCounterMap refusals = new Long2LongCounterMap(0);
    private boolean isInOrder;
    private boolean isEarlyAckRequestPending;
    private long wantedFeatures;
    private long nodeFeatures;
    /** The features that both sides support, but that have not been announced to the node yet. */
    private long pendingFeatures;
    private boolean hasProbed;
    private boolean hasResponded = true;
    private long queriedNs;
    private final QueryPacer pacer = new QueryPacer();
    private long unansweredSinceNs;
    private long openingId;
    private long openingNs;
    private String unexpectedNodeName = "";
    private long requestedMarketId;
    private long id;
    private long clientId;
    private int frameLengthMax;
    private int windowMax;

    /** Receives the node's messages about appends and markets. A handler returns false if its message is unexpected. */
    interface Listener
    {
        boolean onOutcome(Session session, NodeOutcome received, long nowNs);

        boolean onHeld(HeldDecoder decoder);

        boolean onMarketOpened(
            Session session, RefusalCode code, long marketId, long epoch, String ownerName, long incarnation,
            long lastSequence);

        /** Called when the node has granted the session. */
        void onGranted();

        /** Returns whether messages must stay in the stream for now, because an application's handler has thrown. */
        boolean isDeliverySuspended();

        /** Returns whether the application has claimed space in a request stream, which then takes no other message. */
        boolean isClaimOpen();

        /** Returns whether a blocking call must end, because its thread is interrupted or the client is being closed. */
        boolean isCancelled();

        /** Polls all sessions of the client, on behalf of a blocking call. */
        int poll();
    }

    Session(
        final NodeConnection connection,
        final ResponseStreamMonitor source,
        final Listener listener,
        final NanoClock clock,
        final IdleStrategy idleStrategy)
    {
        this.connection = connection;
        this.source = source;
        this.listener = listener;
        this.clock = clock;
        createdNs = clock.nanoTime();
        adapter = new ResponseAdapter(this, clock);
        responseHandler = connection.isRemote() ? this::onRemoteMessage : adapter;
        // The time keeps the ids apart from those of an earlier session at the same UDP port, whose grant may still arrive.
        pendingResponse = new PendingResponse(connection.isRemote() ? clock.nanoTime() >>> 2 : 0);
        requests = new RequestPublisher(connection.requests());
        snapshots = new SnapshotCalls(
            () -> id, connection.requests(), listener::poll, end::requireOpen, listener::isCancelled, clock, idleStrategy);
    }

    /** Returns the uploader for snapshots of the markets that this node owns. */
    SnapshotCalls snapshots()
    {
        return snapshots;
    }

    /** Sends the request to open the session, unless it was already sent. The node's response sets the session's limits. */
    void open(final BelayClient.Context context)
    {
        if (0 == openingId)
        {
            isInOrder = context.resendBufferLength > 0;
            isEarlyAckRequestPending = null != context.heldHandler;
            wantedFeatures = Features.MARKET_CLOSED | (context.isBatching ? Features.APPEND_BATCH : 0);
            final long correlationId = pendingResponse.beginRequest();
            openingNs = clock.nanoTime();
            openingId = trySend(() -> isRemote() ?
                requests.openRemoteSession(
                    correlationId, context.clientId, context.isNewClient, connection.responseEndpoint(), context.clientName) :
                requests.openSession(
                    correlationId, context.clientId, context.isNewClient, connection.responseStreamId(), context.clientName)) ?
                correlationId : 0;
        }
    }

    /** Returns whether the node is on another machine. */
    boolean isRemote()
    {
        return connection.isRemote();
    }

    /** Returns whether the request to open a session with a remote node has timed out. */
    boolean hasOpenTimedOut()
    {
        return isRemote() && 0 != openingId && null == pendingResponse.code() &&
            clock.nanoTime() - openingNs >= REMOTE_OPEN_TIMEOUT_NS;
    }

    /** Returns whether a remote node has not granted the session in time, whether or not the request could be sent. */
    boolean isUnreachable()
    {
        return isRemote() && !isGranted() && clock.nanoTime() - createdNs >= REMOTE_OPEN_TIMEOUT_NS;
    }

    /** Returns whether a node with another name responds at this node's address. */
    boolean isAtAnotherNode()
    {
        return !isGranted() && !unexpectedNodeName.isEmpty();
    }

    /** Returns a message that explains why the session has not been granted. */
    String whyNotGranted()
    {
        if (isAtAnotherNode())
        {
            return "the address configured for node '" + nodeName() + "' belongs to node '" + unexpectedNodeName + "'";
        }

        return "node '" + nodeName() + "' " + (null != openingCode() ? "refuses this client: " + openingCode() : isRemote() ?
            "does not respond: it is down, or does not listen for remote clients at that address (belay.node." + nodeName() +
                ".clients), or UDP is blocked in either direction, or it encrypts with a different secret " +
                "(belay.link.secret.file), or this secret was revoked or its role may not append" :
            "does not respond");
    }

    /**
     * Queries whether the node owns a market. A correlation id other than {@link #DISCOVERY_ID} means that a caller awaits the
     * response.
     */
    boolean openMarket(final long correlationId, final Market market)
    {
        requestedMarketId = DISCOVERY_ID == correlationId ? requestedMarketId : market.id();
        isEarlyAckRequestPending = isEarlyAckRequestPending && !trySend(() -> requests.heldRequest(id));

        return !isEarlyAckRequestPending && probeFeatures() &&
            trySend(() -> requests.openMarket(correlationId, id, market.id(), market.incarnation(), market.name()));
    }

    /** Records an append that was sent while the given number of others were in flight. */
    void onAppended(final int inFlightCount)
    {
        if (inFlightCount >= PIPELINED_IN_FLIGHT_MIN && Features.MARKET_CLOSED == wantedFeatures)
        {
            wantedFeatures |= Features.OUTCOME_RANGE;
            pendingFeatures = nodeFeatures & wantedFeatures;
        }
    }

    /** Asks once for the node's features, if the client wants any. Returns false while the probe cannot be sent. */
    private boolean probeFeatures()
    {
        if (0 != wantedFeatures && !hasProbed)
        {
            hasProbed = trySend(() -> requests.openMarket(DISCOVERY_ID, id, MarketId.NONE, 0, Features.PROBE_NAME));
        }

        return 0 == wantedFeatures || hasProbed;
    }

    @Override
    public boolean onFeatures(final SessionFeaturesDecoder decoder)
    {
        if (!hasProbed || id != decoder.clientSession())
        {
            return false;
        }

        nodeFeatures = decoder.features();
        pendingFeatures = nodeFeatures & wantedFeatures;

        return true;
    }

    /** Announces the features, which may be used only once the node knows of them. On back pressure the next poll tries again. */
    private void announceFeatures()
    {
        if (trySend(() -> requests.features(id, pendingFeatures)))
        {
            if (Features.has(pendingFeatures, Features.APPEND_BATCH) && null == requests.batcher())
            {
                requests.enableBatches(id);
            }

            pendingFeatures = 0;
        }
    }

    /** Sends the batched appends; returns false if some remain. */
    boolean flush()
    {
        try
        {
            return requests.flush();
        }
        catch (final TransportException ex)
        {
            onStreamFailed();

            return false;
        }
    }

    /**
     * Returns whether another discovery query may be sent. A node that has not responded since the last query still has that
     * query queued, and more queries would only delay the appends behind them.
     */
    boolean mayQuery(final long nowNs, final long durationNs)
    {
        return hasResponded || nowNs - queriedNs >= durationNs;
    }

    QueryPacer pacer()
    {
        return pacer;
    }

    /** Records that queries have been sent and are unanswered. */
    void onQueried(final long nowNs)
    {
        unansweredSinceNs = hasResponded ? nowNs : unansweredSinceNs;
        hasResponded = false;
        queriedNs = nowNs;
    }

    /** Returns whether the node has sent nothing for the given time since it was queried. */
    boolean isUnresponsiveFor(final long nowNs, final long durationNs)
    {
        return !hasResponded && nowNs - unansweredSinceNs >= durationNs;
    }

    /**
     * Returns how many non-durable outcomes this node has sent for a market. The node rejects an append that carries a lower
     * count than its own, because that append would overtake one that must be resent.
     */
    long refusalsSeen(final Market market)
    {
        return isInOrder ? RefusalCounts.encode(refusals.get(market.id())) : ANY_ORDER;
    }

    /** Returns the node's response code for opening the session, or null if it has not responded. */
    RefusalCode openingCode()
    {
        return 0 == openingId ? null : pendingResponse.code();
    }

    boolean isGranted()
    {
        return windowMax > 0;
    }

    /** Returns whether the session is granted and has not ended. */
    boolean isOpen()
    {
        return isGranted() && end.isOpen();
    }

    SessionEnd end()
    {
        return end;
    }

    PendingResponse pendingResponse()
    {
        return pendingResponse;
    }

    RequestPublisher requests()
    {
        return requests;
    }

    NodeConnection connection()
    {
        return connection;
    }

    String nodeName()
    {
        return connection.node().nodeName();
    }

    int nodeId()
    {
        return connection.node().nodeId();
    }

    long id()
    {
        return id;
    }

    long clientId()
    {
        return clientId;
    }

    int frameLengthMax()
    {
        return frameLengthMax;
    }

    int windowMax()
    {
        return windowMax;
    }

    long invalidMessages()
    {
        return adapter.invalidCount();
    }

    /**
     * Drains the response stream before any append is timed out, because after a long pause of this process the outcomes are
     * already queued. The work is bounded by two messages for each append in flight: an early acknowledgement and an outcome.
     */
    void receive(final int inFlightCount)
    {
        int remaining = 2 * inFlightCount + POLL_LIMIT;
        int received;
        do
        {
            received = connection.responses().poll(responseHandler, POLL_LIMIT);
            remaining -= received;
            hasResponded |= received > 0;
        }
        while (POLL_LIMIT == received && remaining > 0 && !listener.isDeliverySuspended());

        if (0 != pendingFeatures && isOpen() && !listener.isClaimOpen())
        {
            announceFeatures();
        }

        if (source.hasEnded())
        {
            end.terminate(BelayException.Code.NODE_LOST, "node '" + nodeName() + "' is gone");
        }
    }

    /** Skips the messages of other sessions, once the grant has shown which source is this session's. */
    private boolean onRemoteMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        if (!source.accepts(sourceId))
        {
            return true;
        }

        final boolean isConsumed = adapter.onMessage(buffer, offset, length, sourceId);
        if (isGranted())
        {
            source.restrictTo(sourceId);
        }

        return isConsumed;
    }

    /** Ends the session because its request stream has failed. */
    void onStreamFailed()
    {
        end.terminate(BelayException.Code.NODE_LOST, "the stream to node '" + nodeName() + "' has failed");
    }

    /** Runs a send operation and returns its result. A transport failure ends the session and returns false. */
    boolean trySend(final BooleanSupplier sender)
    {
        try
        {
            return sender.getAsBoolean();
        }
        catch (final TransportException ex)
        {
            onStreamFailed();

            return false;
        }
    }

    /** Tries once to tell the node that the session is closed. Otherwise the node notices when the stream ends. */
    void sendClose()
    {
        // A probe's answer may still arrive, and the node counts a message for a closed session as an error.
        wantedFeatures = 0;
        pendingFeatures = 0;
        if (isOpen())
        {
            trySend(() -> requests.closeSession(id));
        }
    }

    @Override
    public boolean onSessionOpened(
        final RefusalCode code,
        final long correlationId,
        final long grantedSessionId,
        final long grantedClientId,
        final long grantedFrameLengthMax,
        final long grantedWindow,
        final String grantingName)
    {
        // A granted session is never replaced, because its appends in flight would then get no outcome.
        if (isGranted() || !pendingResponse.isAwaiting(correlationId) || (RefusalCode.NONE == code && grantedWindow < 1))
        {
            return false;
        }
        if (isRemote() && RefusalCode.NONE == code && !grantingName.equals(nodeName()))
        {
            // Owners are identified by name, so a node with another name must not be used for this one.
            unexpectedNodeName = grantingName;
            trySend(() -> requests.closeSession(grantedSessionId));
            pendingResponse.set(RefusalCode.BAD_REQUEST, "");

            return true;
        }
        if (RefusalCode.NONE == code)
        {
            id = grantedSessionId;
            clientId = grantedClientId;
            frameLengthMax = (int)Math.min(grantedFrameLengthMax, requests.frameLengthMax());
            windowMax = (int)Math.min(grantedWindow, Integer.MAX_VALUE);
            listener.onGranted();
        }
        pendingResponse.set(code, "");

        return true;
    }

    @Override
    public boolean onMarketOpened(
        final RefusalCode code,
        final long correlationId,
        final long marketId,
        final long epoch,
        final String ownerName,
        final long incarnation,
        final long lastSequence)
    {
        if (MarketId.NONE == marketId && hasProbed)
        {
            return true; // A node of an earlier version treats the probe as an unknown market, and supports no features.
        }

        if (RefusalCode.UNKNOWN_MARKET == code)
        {
            refusals.remove(marketId);
        }

        final boolean isAwaited = marketId == requestedMarketId && pendingResponse.isAwaiting(correlationId);
        final boolean isExpected = isGranted() &&
            (isAwaited || DISCOVERY_ID == correlationId || UNSOLICITED_ID == correlationId) &&
            listener.onMarketOpened(this, code, marketId, epoch, ownerName, incarnation, lastSequence);
        if (isExpected && isAwaited)
        {
            pendingResponse.set(code, ownerName);
        }

        return isExpected;
    }

    @Override
    public boolean isDeliverySuspended()
    {
        return listener.isDeliverySuspended();
    }

    @Override
    public boolean onOutcome(final NodeOutcome received, final long nowNs)
    {
        if (RefusalCode.UNKNOWN_MARKET == received.code)
        {
            refusals.remove(received.marketId); // The node keeps no count either.
        }
        else if (isGranted() && OutcomeKind.DURABLE != received.kind)
        {
            refusals.incrementAndGet(received.marketId);
        }

        return isGranted() && listener.onOutcome(this, received, nowNs);
    }

    @Override
    public boolean onHeld(final HeldDecoder decoder)
    {
        return isGranted() && listener.onHeld(decoder);
    }

    @Override
    public boolean onCommandResponse(final CommandAnswerDecoder decoder)
    {
        final boolean isExpected = isGranted() && pendingResponse.isAwaiting(decoder.correlationId());
        if (isExpected)
        {
            pendingResponse.set(Change.of(decoder));
        }

        return isExpected;
    }

    @Override
    public boolean onSnapshotResponse(final DirectBuffer buffer, final int offset, final int length)
    {
        return snapshots.onResponse(buffer, offset, length);
    }

    @Override
    public boolean onSessionClosed(final RefusalCode code, final long closedSessionId)
    {
        if (!isGranted() || closedSessionId != id)
        {
            return false;
        }
        end.terminate(BelayException.Code.NODE_LOST, "node '" + nodeName() + "' has ended the session" +
            (RefusalCode.NONE == code ? "" : " (" + code + ')'));

        return true;
    }
}
