package io.belay.replication;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;

import io.belay.clock.HybridLogicalClock;
import io.belay.journal.Journal;
import io.belay.journal.JournalReader;
import io.belay.journal.MemoryJournal;
import io.belay.replication.log.OwnerConfig;
import io.belay.replication.log.OwnerState;
import io.belay.replication.log.SharedMarketStates;
import io.belay.sbe.client.AppendEncoder;
import io.belay.sbe.client.BooleanType;
import io.belay.sbe.client.CloseSessionEncoder;
import io.belay.sbe.client.HeldDecoder;
import io.belay.sbe.client.HeldRequestEncoder;
import io.belay.sbe.client.MarketOpenedDecoder;
import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.MessageHeaderEncoder;
import io.belay.sbe.client.OpenMarketEncoder;
import io.belay.sbe.client.OpenSessionEncoder;
import io.belay.sbe.client.OutcomeDecoder;
import io.belay.sbe.client.OutcomeKind;
import io.belay.sbe.client.OutcomeRangeDecoder;
import io.belay.sbe.client.RefusalCode;
import io.belay.sbe.client.SessionFeaturesEncoder;
import io.belay.sbe.client.SessionOpenedDecoder;
import io.belay.transport.OutboundStream;
import io.belay.wire.Entry;
import io.belay.wire.Features;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A real owner and standby on one thread, with in-memory streams and journals, and a clock that the test advances. */
public final class TestCluster
{
    public static final int ALPHA = 1;
    public static final int BETA = 2;
    public static final int FRAME_LENGTH_MAX = 64 * 1024;
    public static final int CLIENT_WINDOW = 64;
    public static final int MARKET_WINDOW = 128;
    public static final long HEARTBEAT_NS = 100_000_000L;
    public static final long REPLICA_TIMEOUT_NS = 1_000_000_000L;
    public static final long DISK_TIMEOUT_NS = 2_000_000_000L;
    public static final long RETRY_NS = 1_000_000_000L;

    public final List<Throwable> errors = new ArrayList<>();
    public final List<String> outcomes = new ArrayList<>();
    /** The client sequence and txid of each early acknowledgement. */
    public final List<String> held = new ArrayList<>();
    public final List<Long> durableTxids = new ArrayList<>();
    public final List<Long> epochs = new ArrayList<>();
    /** The client sequence acknowledged under each txid. */
    public final Map<Long, Long> durable = new TreeMap<>();
    public final MarketDefinition market;
    public MemoryJournal alphaJournal = new MemoryJournal(101);
    public MemoryJournal betaJournal = new MemoryJournal(202);
    public FrameSink betaSink;
    /** Wraps the journal from which the owner reads. */
    public UnaryOperator<Journal> ownerJournal = UnaryOperator.identity();

    public final Pipe wal = new Pipe();
    public final Pipe solo = new Pipe();
    public final Pipe ownAcks = new Pipe();
    public final Pipe betaAcks = new Pipe();
    public final Pipe appends = new Pipe();
    public final Pipe responses = new Pipe();
    public final Pipe.Receiver client = responses.listen(null);
    public IntFunction<OutboundStream> clientStreams = (streamId) -> responses.reopen();

    public OwnerAgent owner;
    public JournalAgent alpha;
    public SharedMarketStates.SharedState alphaSharedState;
    public JournalAgent beta;
    public Pipe.Receiver betaWal;
    public Pipe.Receiver alphaWal;
    private Pipe.Receiver betaAcksAtAlpha;
    public OwnerView view;
    public ReplicaView alphaView;
    public ReplicaView betaView;
    public int clientWindow = CLIENT_WINDOW;
    public int marketWindow = MARKET_WINDOW;
    public long replicaTimeoutNs = REPLICA_TIMEOUT_NS;
    public long nowNs = 1;
    public long wallAheadMs;
    public long sessionId;
    /** The client id, or 0 to let the node assign one. */
    public long clientId;
    public boolean isNewClient;
    /** The number of refusals that the client has seen, or the null value if it does not enforce the order of its appends. */
    public long refusalsSeen = AppendEncoder.refusalsSeenNullValue();
    /** The client's incarnation in the market, or 0 until it has opened the market. */
    public long incarnation;
    public RefusalCode marketCode;

    private final TestClient requests = new TestClient(appends);
    private long nextInstance = 1000;
    private long nextClientSequence = 1;

    public TestCluster(final int w)
    {
        this(w, 0);
    }

    /**
     * @param degradeAfterNs the time after losing the standby at which the owner runs degraded, or 0 for never.
     */
    public TestCluster(final int w, final long degradeAfterNs)
    {
        market = new MarketDefinition("BTC-USD", MarketId.of("BTC-USD"), ALPHA, 2 == w ? BETA : 0, w, degradeAfterNs);
        betaSink = new JournalFrameSink(betaJournal);
    }

    /** Starts both nodes, connects a client, and runs until the market is live. */
    public static TestCluster live()
    {
        return live(new TestCluster(2));
    }

    /** Like {@link #live()}, for a cluster that the test has configured. */
    public static TestCluster live(final TestCluster cluster)
    {
        cluster.startAlpha();
        cluster.startBeta();
        cluster.connect();
        cluster.runUntilLive();

        return cluster;
    }

    public void startAlpha()
    {
        final long instance = nextInstance++;
        final SharedMarketStates sharedStates = new SharedMarketStates();
        alphaSharedState = sharedStates.get(market.marketId());
        alpha = new JournalAgent(
            ALPHA, instance, new JournalFrameSink(alphaJournal), sharedStates, errors::add);
        alpha.addInbound((listener) -> alphaWal = wal.listen(listener));
        alpha.addInbound(solo::listen);
        alpha.addAckStream(ALPHA, ownAcks);
        alphaView = alpha.addMarket(market);

        owner = new OwnerAgent(
            new OwnerConfig(ALPHA, "alpha", FRAME_LENGTH_MAX, clientWindow, marketWindow, HEARTBEAT_NS,
                replicaTimeoutNs, DISK_TIMEOUT_NS, RETRY_NS),
            instance,
            () -> nowNs,
            new HybridLogicalClock(() -> nowNs / 1_000_000 + wallAheadMs),
            sharedStates,
            ownerJournal.apply(alphaJournal),
            (streamId) -> clientStreams.apply(streamId),
            errors::add);
        owner.addNode(BETA, "beta");
        owner.addAckStream(ownAcks.listen(null));
        betaAcksAtAlpha = betaAcks.listen(null);
        owner.addAckStream(betaAcksAtAlpha);
        if (MarketDefinition.NOBODY != market.standbyNodeId())
        {
            owner.addLink(MarketDefinition.NOBODY, "", solo);
        }

        owner.addLink(market.standbyNodeId(), "beta", wal);
        view = owner.addMarket(market, alphaJournal.markets().getOrCreate(market.marketId()));
        owner.appendStream(appends::listen);
    }

    public void startBeta()
    {
        startBetaWithoutMarket();
        betaView = beta.addMarket(market);
    }

    public void startBetaWithoutMarket()
    {
        betaSink = betaSink instanceof JournalFrameSink ? new JournalFrameSink(betaJournal) : betaSink;
        beta = new JournalAgent(BETA, nextInstance++, betaSink, new SharedMarketStates(), errors::add);
        beta.addInbound((listener) -> betaWal = wal.listen(listener));
        beta.addAckStream(ALPHA, betaAcks);
    }

    /** Kills beta, which loses everything that it has not fsynced. */
    public void killBeta()
    {
        wal.removeReceiver(betaWal);
        beta = null;
        betaJournal.loseUnsynced();
    }

    /** Kills alpha, which loses everything that it has not fsynced. */
    public void killAlpha()
    {
        wal.removeReceiver(alphaWal);
        alpha = null;
        owner = null;
        sessionId = 0;
        alphaJournal.loseUnsynced();
        wal.restart(0);
    }

    public Pipe.Receiver lastBetaAcks()
    {
        return betaAcksAtAlpha;
    }

    public void connect()
    {
        requestSession();
        while (0 == sessionId)
        {
            step();
        }
    }

    public void requestSession()
    {
        requests.openSession(7, clientId, isNewClient);
    }

    /** Requests early acknowledgements, and runs until a heartbeat has informed the replicas. */
    public void requestEarlyAcks()
    {
        requests.heldRequest(sessionId);
        openMarket();
        pass(2 * HEARTBEAT_NS);
    }

    public void requestBatches()
    {
        announce(Features.APPEND_BATCH);
    }

    public void announce(final long features)
    {
        requests.features(sessionId, features);
        step();
    }

    /** Opens the market with the current {@link #incarnation}, and waits for the response. */
    public void openMarket()
    {
        marketCode = null;
        requests.openMarket(sessionId, market.marketId(), market.name(), incarnation);
        while (null == marketCode)
        {
            step();
        }
    }

    /** Imitates a restart of the client: opens a new session, and gets a new incarnation. */
    public void restartClient()
    {
        sessionId = 0;
        incarnation = 0;
        connect();
        openMarket();
    }

    public void closeSession()
    {
        requests.closeSession(sessionId);
    }

    public long append(final String text)
    {
        final byte[] bytes = text.getBytes(StandardCharsets.UTF_8);

        return append(market.marketId(), bytes);
    }

    /** Sends an append with a chosen sequence, not marked as a retry. */
    public void appendAs(final long sequence, final String text)
    {
        requests.append(
            sessionId, market.marketId(), incarnation, refusalsSeen, false, sequence, text.getBytes(StandardCharsets.UTF_8));
    }

    /** Sends an append once more. */
    public void retry(final long sequence, final String text)
    {
        requests.append(
            sessionId, market.marketId(), incarnation, refusalsSeen, true, sequence, text.getBytes(StandardCharsets.UTF_8));
    }

    public long append(final long marketId, final byte[] bytes)
    {
        final long sequence = nextClientSequence++;
        requests.append(sessionId, marketId, incarnation, refusalsSeen, false, sequence, bytes);

        return sequence;
    }

    /** Runs one duty cycle of each running agent. */
    public void step()
    {
        nowNs += 10_000;
        if (null != owner)
        {
            owner.doWork();
        }

        if (null != alpha)
        {
            alpha.doWork();
        }

        if (null != beta)
        {
            beta.doWork();
        }

        pollClient();
    }

    public void pollClient()
    {
        client.poll(this::onClientMessage, Integer.MAX_VALUE);
    }

    public void run(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            step();
        }
    }

    /** Advances the clock in steps shorter than the heartbeat interval. */
    public void pass(final long durationNs)
    {
        final long end = nowNs + durationNs;
        while (nowNs < end)
        {
            nowNs += HEARTBEAT_NS / 4;
            run(4);
        }
    }

    public void runUntilLive()
    {
        for (int i = 0; OwnerState.LIVE != view.state(); i++)
        {
            if (i > 1000)
            {
                throw new AssertionError("the market did not become live, but is " + view.state() + ": " + view.problem() + " " +
                    errors);
            }

            nowNs += HEARTBEAT_NS / 4;
            step();
        }
    }

    /** Returns the live frames of a journal in order, as "txid:text". */
    public static List<String> frames(final MemoryJournal journal)
    {
        return frames(journal, 0);
    }

    /** Returns the live frames of one market, or of all markets if the id is 0. */
    public static List<String> frames(final MemoryJournal journal, final long marketId)
    {
        final List<String> frames = new ArrayList<>();
        final List<Long> positions = new ArrayList<>();
        try (JournalReader reader = journal.newReader(journal.firstSequence()))
        {
            reader.poll((sequence, buffer, offset, length) ->
            {
                if (0 != marketId && marketId != Entry.marketId(buffer, offset))
                {
                    return true;
                }

                if (Entry.SUPERSEDED == Entry.templateId(buffer, offset))
                {
                    final long from = Entry.position(buffer, offset);
                    while (!positions.isEmpty() && positions.get(positions.size() - 1) >= from)
                    {
                        positions.remove(positions.size() - 1);
                        frames.remove(frames.size() - 1);
                    }
                }
                else if (Entry.WAL_FRAME == Entry.templateId(buffer, offset))
                {
                    positions.add(Entry.position(buffer, offset));
                    frames.add(Entry.txid(buffer, offset) + ":" + buffer.getStringWithoutLengthUtf8(
                        offset + Entry.FRAME_BYTES_OFFSET, length - Entry.FRAME_BYTES_OFFSET));
                }

                return true;
            }, Integer.MAX_VALUE);
        }

        return frames;
    }

    private boolean onClientMessage(
        final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        final MessageHeaderDecoder header = new MessageHeaderDecoder();
        if (SessionOpenedDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            final SessionOpenedDecoder opened = new SessionOpenedDecoder();
            opened.wrapAndApplyHeader(buffer, offset, header);
            if (RefusalCode.NONE == opened.code())
            {
                sessionId = opened.clientSession();
            }
        }
        else if (MarketOpenedDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            final MarketOpenedDecoder opened = new MarketOpenedDecoder();
            opened.wrapAndApplyHeader(buffer, offset, header);
            marketCode = opened.code();
            incarnation = opened.incarnation();
        }
        else if (HeldDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            final HeldDecoder earlyAck = new HeldDecoder().wrapAndApplyHeader(buffer, offset, header);
            held.add(earlyAck.clientSequence() + " as " + earlyAck.txid());
        }
        else if (OutcomeRangeDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            final OutcomeRangeDecoder range = new OutcomeRangeDecoder().wrapAndApplyHeader(buffer, offset, header);
            outcomes.add(range.clientSequence() + "-" + (range.clientSequence() + range.appendCount() - 1) + " " + range.kind());
        }
        else if (OutcomeDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            final OutcomeDecoder outcome = new OutcomeDecoder();
            outcome.wrapAndApplyHeader(buffer, offset, header);
            final OutcomeKind kind = outcome.kind();
            final RefusalCode code = outcome.code();
            final boolean isRepeated = BooleanType.T == outcome.repeated();
            outcomes.add(outcome.clientSequence() + " " + kind + (RefusalCode.NONE == code ? "" : " " + code) +
                (isRepeated ? " again as " + outcome.txid() : ""));
            if (OutcomeKind.DURABLE == kind && !isRepeated)
            {
                durableTxids.add(outcome.txid());
                epochs.add(outcome.epoch());
                final Long other = durable.put(outcome.txid(), outcome.clientSequence());
                if (null != other)
                {
                    throw new AssertionError("txid " + outcome.txid() + " was acknowledged twice");
                }
            }
        }

        return true;
    }

    /** Encodes what a client sends. */
    private static final class TestClient
    {
        private final Pipe stream;
        private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[2 * FRAME_LENGTH_MAX]);
        private final MessageHeaderEncoder header = new MessageHeaderEncoder();

        TestClient(final Pipe stream)
        {
            this.stream = stream;
        }

        void openSession(final long correlationId, final long clientId, final boolean isNewClient)
        {
            final OpenSessionEncoder open = new OpenSessionEncoder();
            open.wrapAndApplyHeader(buffer, 0, header)
                .correlationId(correlationId)
                .clientId(clientId)
                .responseStreamId(1)
                .newClient(0 == clientId || isNewClient ? BooleanType.T : BooleanType.F)
                .name("test");
            stream.offer(buffer, 0, open.limit());
        }

        void openMarket(final long session, final long marketId, final String name, final long incarnation)
        {
            final OpenMarketEncoder open = new OpenMarketEncoder();
            open.wrapAndApplyHeader(buffer, 0, header)
                .correlationId(8)
                .clientSession(session)
                .marketId(marketId)
                .incarnation(incarnation)
                .name(name);
            stream.offer(buffer, 0, open.limit());
        }

        void features(final long session, final long features)
        {
            stream.offer(buffer, 0, new SessionFeaturesEncoder().wrapAndApplyHeader(buffer, 0, header)
                .clientSession(session).features(features).limit());
        }

        void heldRequest(final long session)
        {
            final HeldRequestEncoder request = new HeldRequestEncoder();
            request.wrapAndApplyHeader(buffer, 0, header).clientSession(session);
            stream.offer(buffer, 0, request.limit());
        }

        void closeSession(final long session)
        {
            final CloseSessionEncoder close = new CloseSessionEncoder();
            close.wrapAndApplyHeader(buffer, 0, header).clientSession(session);
            stream.offer(buffer, 0, close.limit());
        }

        void append(
            final long session,
            final long marketId,
            final long incarnation,
            final long refusalsSeen,
            final boolean isAgain,
            final long sequence,
            final byte[] bytes)
        {
            final AppendEncoder append = new AppendEncoder();
            append.wrapAndApplyHeader(buffer, 0, header)
                .clientSession(session)
                .marketId(marketId)
                .clientSequence(sequence)
                .sendTimeNs(0)
                .incarnation(incarnation)
                .refusalsSeen(refusalsSeen)
                .again(isAgain ? BooleanType.T : BooleanType.F)
                .putBytes(bytes, 0, bytes.length);
            stream.offer(buffer, 0, append.limit());
        }
    }
}
