package io.belay.client;

import io.belay.sbe.client.SessionFeaturesDecoder;
import io.belay.sbe.client.AppendEncoder;
import io.belay.sbe.client.CommandAnswerDecoder;
import io.belay.sbe.client.HeldDecoder;
import io.belay.sbe.client.OutcomeDecoder;
import io.belay.transport.NodeConnection;
import io.belay.transport.TransportException;
import io.belay.wire.Features;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongCounterMap;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

import java.util.function.BooleanSupplier;

/**
 * A client's conversation with one node over two streams. Of one thread.
 */
final class Session implements ResponseAdapter.Listener
{
    /** Number of all questions that nobody waits for: their answers say what is so now. */
    static final long LOOKING = Long.MAX_VALUE;
    /** Of an answer that the node gives on its own. */
    private static final long UNASKED = 0;

    /** An append may be taken though an earlier one was refused. */
    static final long ANY_ORDER = AppendEncoder.refusalsSeenNullValue();

    private static final int POLL_LIMIT = 256;
    /** A node of another machine may have died before it answered, and no counter of this machine's driver tells that. */
    private static final long ANSWER_NS = 3_000_000_000L;

    private final NodeConnection connection;
    private final ResponseSource source;
    private final Listener listener;
    private final RequestPublisher requests;
    private final ResponseAdapter adapter;
    private final Answer answer = new Answer();
    private final SessionEnd end = new SessionEnd();
    private final NanoClock clock;
    private final SnapshotCalls snapshots;
    private final Long2LongCounterMap refusals = new Long2LongCounterMap(0);
    private boolean isInOrder;
    private boolean isHeldToAsk;
    private long wantedFeatures;
    /** Supported by both sides, and not yet announced to the node. */
    private long pendingFeatures;
    private boolean hasProbed;
    private boolean isHeard = true;
    private long askedNs;
    private long unansweredSinceNs;
    private long openingId;
    private long openingNs;
    private String answeringName = "";
    private long askedMarketId;
    private long id;
    private long clientId;
    private int frameLengthMax;
    private int windowMax;

    /** Is told what the node says of appends and markets; false when it makes no sense. */
    interface Listener
    {
        boolean onOutcome(Session session, OutcomeDecoder decoder, int index, long nowNs);

        boolean onHeld(HeldDecoder decoder);

        boolean onMarketOpened(
            Session session, RefusalCode code, long marketId, long epoch, String ownerName, long incarnation,
            long lastSequence);

        /** The node has taken the client. */
        void onGranted();

        /** Whether nothing more is to be taken now. */
        boolean isInterrupted();

        /** Whether a blocking call must end, because its thread is interrupted or the client is being closed. */
        boolean isCancelled();

        /** For calls that wait: leads to all that any node says. */
        int poll();
    }

    Session(
        final NodeConnection connection,
        final ResponseSource source,
        final Listener listener,
        final NanoClock clock,
        final IdleStrategy idleStrategy)
    {
        this.connection = connection;
        this.source = source;
        this.listener = listener;
        this.clock = clock;
        adapter = new ResponseAdapter(this, clock);
        requests = new RequestPublisher(connection.requests());
        snapshots = new SnapshotCalls(
            () -> id, connection.requests(), listener::poll, end::requireOpen, listener::isCancelled, clock, idleStrategy);
    }

    /** For snapshots of the markets that the node owns. */
    SnapshotCalls snapshots()
    {
        return snapshots;
    }

    /** Asks the node for a session, unless that is done. What it grants holds from its answer on. */
    void open(final BelayClient.Context context)
    {
        if (0 == openingId)
        {
            isInOrder = context.resendBufferLength > 0;
            isHeldToAsk = null != context.heldHandler;
            wantedFeatures = context.isBatching ? Features.APPEND_BATCH : 0;
            final long correlationId = answer.ask();
            openingNs = clock.nanoTime();
            openingId = isSent(() -> isRemote() ?
                requests.openRemoteSession(
                    correlationId, context.clientId, context.isNewClient, connection.responseEndpoint(), context.clientName) :
                requests.openSession(
                    correlationId, context.clientId, context.isNewClient, connection.responseStreamId(), context.clientName)) ?
                correlationId : 0;
        }
    }

    /** Whether the node is on another machine. */
    boolean isRemote()
    {
        return connection.isRemote();
    }

    /** Whether a node of another machine has been asked for a session so long ago that it will not answer any more. */
    boolean isUnanswered()
    {
        return isRemote() && 0 != openingId && null == answer.code() && clock.nanoTime() - openingNs >= ANSWER_NS;
    }

    /** Why there is no session yet, for people. */
    String whyNotGranted()
    {
        if (!answeringName.isEmpty())
        {
            return "where node '" + nodeName() + "' was said to be, node '" + answeringName + "' answers";
        }

        return "node '" + nodeName() + "' " + (null != openingCode() ? "refuses this client: " + openingCode() : isRemote() ?
            "does not answer: it is down, or does not listen for other machines there (belay.node." + nodeName() +
                ".clients), or UDP does not get through, both ways, or it seals with another secret (belay.link.secret.file), " +
                "or this secret was revoked or its role may not append" :
            "does not answer");
    }

    /** Asks whether the node owns a market; somebody waits for the answer to a question of a number of its own. */
    boolean openMarket(final long correlationId, final Market market)
    {
        askedMarketId = LOOKING == correlationId ? askedMarketId : market.id();
        isHeldToAsk = isHeldToAsk && !isSent(() -> requests.heldRequest(id));

        return !isHeldToAsk && probeFeatures() &&
            isSent(() -> requests.openMarket(correlationId, id, market.id(), market.incarnation(), market.name()));
    }

    /** Asks once for the node's features, if the client wants any. Returns false while the probe cannot be sent. */
    private boolean probeFeatures()
    {
        if (0 != wantedFeatures && !hasProbed)
        {
            hasProbed = isSent(() -> requests.openMarket(LOOKING, id, MarketId.NONE, 0, Features.PROBE_NAME));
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

        pendingFeatures = decoder.features() & wantedFeatures;

        return true;
    }

    /** A feature is used only after the node has been told of it. If the stream is full, the next poll tries again. */
    private void announceFeatures()
    {
        if (isSent(() -> requests.features(id, pendingFeatures)))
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
            lose();

            return false;
        }
    }

    /**
     * Whether to ask the node once more who owns which market. One that has said nothing since the last time has those
     * questions still before it, and whatever is sent meanwhile would wait behind more of them.
     */
    boolean mayBeAsked(final long nowNs, final long silenceNs)
    {
        return isHeard || nowNs - askedNs >= silenceNs;
    }

    /** It has questions before it from now on. */
    void asked(final long nowNs)
    {
        unansweredSinceNs = isHeard ? nowNs : unansweredSinceNs;
        isHeard = false;
        askedNs = nowNs;
    }

    /** Whether it was asked so long ago, and has said nothing since. */
    boolean isSilentFor(final long nowNs, final long silenceNs)
    {
        return !isHeard && nowNs - unansweredSinceNs >= silenceNs;
    }

    /**
     * How many appends to a market this node has answered otherwise than with DURABLE: one that is sent with fewer than the
     * node counts would overtake what must be sent again, and is not taken.
     */
    long refusalsSeen(final Market market)
    {
        return isInOrder ? refusals.get(market.id()) : ANY_ORDER;
    }

    /** Why the node grants no session; null while it has not answered. */
    RefusalCode openingCode()
    {
        return 0 == openingId ? null : answer.code();
    }

    boolean isGranted()
    {
        return windowMax > 0;
    }

    /** Whether requests can be sent. */
    boolean isOpen()
    {
        return isGranted() && end.isOpen();
    }

    SessionEnd end()
    {
        return end;
    }

    Answer answer()
    {
        return answer;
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
     * Takes all that has arrived before anything is declared late: after a long pause of this process the outcomes are
     * there, one behind the other. How many that can be is bounded by what is in flight: each may be held before.
     */
    void receive(final int inFlightCount)
    {
        int remaining = 2 * inFlightCount + POLL_LIMIT;
        int received;
        do
        {
            received = connection.responses().poll(adapter, POLL_LIMIT);
            remaining -= received;
            isHeard |= received > 0;
        }
        while (POLL_LIMIT == received && remaining > 0 && !listener.isInterrupted());

        if (0 != pendingFeatures && isOpen())
        {
            announceFeatures();
        }

        if (source.hasEnded())
        {
            end.by(BelayException.Code.NODE_LOST, "node '" + nodeName() + "' is gone");
        }
    }

    /** The stream to the node cannot send any more. */
    void lose()
    {
        end.by(BelayException.Code.NODE_LOST, "the stream to node '" + nodeName() + "' cannot send any more");
    }

    /** A question that is sent or not; a stream that cannot send ends the session. */
    boolean isSent(final BooleanSupplier question)
    {
        try
        {
            return question.getAsBoolean();
        }
        catch (final TransportException ex)
        {
            lose();

            return false;
        }
    }

    /** Tells the node, if it can be told at once; it notices otherwise, when the stream ends. */
    void leave()
    {
        // A probe's answer may still arrive, and the node counts a message for a closed session as an error.
        wantedFeatures = 0;
        pendingFeatures = 0;
        if (isOpen())
        {
            isSent(() -> requests.closeSession(id));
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
        // A session that was granted stays: with another one, what is in flight would never have an outcome.
        if (isGranted() || !answer.isTo(correlationId) || (RefusalCode.NONE == code && grantedWindow < 1))
        {
            return false;
        }
        if (isRemote() && RefusalCode.NONE == code && !grantingName.equals(nodeName()))
        {
            answeringName = grantingName; // Of a market's owner only the name is known: it would be looked for there.
            isSent(() -> requests.closeSession(grantedSessionId));
            answer.set(RefusalCode.BAD_REQUEST, "");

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
        answer.set(code, "");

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
            return true; // A released node takes the probe for an unknown market, and has no features.
        }

        final boolean isAwaited = marketId == askedMarketId && answer.isTo(correlationId);
        final boolean isAnswer = isGranted() && (isAwaited || LOOKING == correlationId || UNASKED == correlationId) &&
            listener.onMarketOpened(this, code, marketId, epoch, ownerName, incarnation, lastSequence);
        if (isAnswer && isAwaited)
        {
            answer.set(code, ownerName);
        }

        return isAnswer;
    }

    @Override
    public boolean isInterrupted()
    {
        return listener.isInterrupted();
    }

    @Override
    public boolean onOutcome(final OutcomeDecoder decoder, final int index, final long nowNs)
    {
        if (isGranted() && OutcomeKind.DURABLE != OutcomeKind.of(decoder.kindRaw()))
        {
            refusals.incrementAndGet(decoder.marketId());
        }

        return isGranted() && listener.onOutcome(this, decoder, index, nowNs);
    }

    @Override
    public boolean onHeld(final HeldDecoder decoder)
    {
        return isGranted() && listener.onHeld(decoder);
    }

    @Override
    public boolean onCommandAnswer(final CommandAnswerDecoder decoder)
    {
        final boolean isAnswer = isGranted() && answer.isTo(decoder.correlationId());
        if (isAnswer)
        {
            answer.set(Change.of(decoder));
        }

        return isAnswer;
    }

    @Override
    public boolean onSnapshotAnswer(final DirectBuffer buffer, final int offset, final int length)
    {
        return snapshots.onAnswer(buffer, offset, length);
    }

    @Override
    public boolean onSessionClosed(final RefusalCode code, final long closedSessionId)
    {
        if (!isGranted() || closedSessionId != id)
        {
            return false;
        }
        end.by(BelayException.Code.NODE_LOST, "node '" + nodeName() + "' has ended the session" +
            (RefusalCode.NONE == code ? "" : " (" + code + ')'));

        return true;
    }
}
