package io.belay.bench.parts;

import java.util.Map;
import java.util.TreeMap;

import io.belay.clock.HybridLogicalClock;
import io.belay.journal.MemoryJournal;
import io.belay.replication.MarketDefinition;
import io.belay.replication.OwnerView;
import io.belay.replication.Replication;
import io.belay.replication.log.OwnerConfig;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.AppendEncoder;
import io.belay.sbe.client.BooleanType;
import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.MessageHeaderEncoder;
import io.belay.sbe.client.OpenSessionEncoder;
import io.belay.sbe.client.OutcomeDecoder;
import io.belay.sbe.client.OutcomeKind;
import io.belay.sbe.client.SessionOpenedDecoder;
import io.belay.transport.InboundStream;
import io.belay.transport.MemoryStreams;
import io.belay.transport.MessageHandler;
import io.belay.transport.OutboundStream;
import io.belay.transport.SourceListener;
import io.belay.wire.Entry;
import io.belay.wire.MarketId;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An owner, its local replica, a standby and a client on one thread, with one market at W=2. The production agents run over
 * in-memory streams, with a manually advanced clock and no disk.
 */
final class MemoryPair
{
    private static final String NAME = "BTC-USD";
    private static final long MARKET_ID = MarketId.of(NAME);
    private static final int OWNER = 1;
    private static final int STANDBY = 2;
    private static final int STREAM_ID = 1;
    private static final int BUFFER_LENGTH = 1 << 20;
    private static final int CLAIM_LENGTH_MAX = 1 << 16;
    private static final int FRAME_LENGTH_MAX = 1 << 15;
    private static final int WINDOW = 1024;
    private static final long HEARTBEAT_NS = 100_000_000L;
    private static final long TIMEOUT_NS = 1_000_000_000L;
    private static final long STEP_NS = 1_000;
    private static final int STEPS_MAX = 1_000_000;

    private final MemoryStreams streams = new MemoryStreams(BUFFER_LENGTH, CLAIM_LENGTH_MAX);
    private final OutboundStream appends = streams.outbound("appends", STREAM_ID);
    private final InboundStream outcomes = streams.inbound("outcomes", STREAM_ID, SourceListener.NONE);
    private final UnsafeBuffer request = new UnsafeBuffer(new byte[FRAME_LENGTH_MAX + 256]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final AppendEncoder append = new AppendEncoder();
    private final OutcomeDecoder outcome = new OutcomeDecoder();
    private final SessionOpenedDecoder opened = new SessionOpenedDecoder();
    private final MessageHandler handler = this::onMessage;
    private final Replication alpha;
    private final Replication beta;
    private final OwnerView view;
    private long nowNs = 1;
    private long clientSession;
    private long sequence;
    private long durable;

    /** Creates both nodes and runs them until the market is live. */
    MemoryPair()
    {
        alpha = node(OWNER);
        beta = node(STANDBY);
        final MarketDefinition market = new MarketDefinition(NAME, MARKET_ID, OWNER, STANDBY, 2);
        view = alpha.addMarket(market).owner();
        beta.addMarket(market);
        alpha.open();
        openSession();
        for (int i = 0; OwnerState.LIVE != view.state() || 0 == clientSession; i++)
        {
            nowNs += HEARTBEAT_NS / 4;
            step(i);
        }
    }

    private Replication node(final int nodeId)
    {
        final Replication node = new Replication(
            new OwnerConfig(
                nodeId, "node-" + nodeId, FRAME_LENGTH_MAX, WINDOW, WINDOW, HEARTBEAT_NS, TIMEOUT_NS, TIMEOUT_NS, TIMEOUT_NS),
            100 + nodeId,
            () -> nowNs,
            new HybridLogicalClock(() -> nowNs / 1_000_000),
            new MemoryJournal(100 + nodeId),
            new MemoryReplica(1000 + nodeId),
            new MemoryNodeStreams(streams, nodeId, STREAM_ID),
            MemoryPair::fail);
        node.connect(new TreeMap<>(Map.of(OWNER, "alpha", STANDBY, "beta")));

        return node;
    }

    private static void fail(final Throwable error)
    {
        throw new IllegalStateException("unexpected error in a node", error);
    }

    private void openSession()
    {
        final OpenSessionEncoder open = new OpenSessionEncoder();
        open.wrapAndApplyHeader(request, 0, header)
            .correlationId(1)
            .clientId(0)
            .responseStreamId(STREAM_ID)
            .newClient(BooleanType.T)
            .name("bench");
        if (!appends.offer(request, 0, open.limit()))
        {
            throw new IllegalStateException("the request to open a session could not be sent");
        }
    }

    /** Sends one append. Its outcome arrives in a later step. */
    void append(final DirectBuffer event, final int length)
    {
        append.wrapAndApplyHeader(request, 0, header)
            .clientSession(clientSession)
            .marketId(MARKET_ID)
            .clientSequence(++sequence)
            .sendTimeNs(nowNs)
            .incarnation(0)
            .refusalsSeen(AppendEncoder.refusalsSeenNullValue())
            .again(BooleanType.F)
            .putBytes(event, 0, length);
        if (!appends.offer(request, 0, append.limit()))
        {
            throw new IllegalStateException("the append stream is full");
        }
    }

    /**
     * Runs all agents until every append has its outcome.
     *
     * @return the total number of durable appends.
     */
    long awaitOutcomes()
    {
        for (int i = 0; durable < sequence; i++)
        {
            step(i);
        }

        return durable;
    }

    private void step(final int index)
    {
        if (index > STEPS_MAX)
        {
            throw new IllegalStateException("market is " + view.state() + " " + view.problem() + "; " + durable +
                " of " + sequence + " are durable");
        }

        nowNs += STEP_NS;
        alpha.owner().doWork();
        alpha.journal().doWork();
        beta.journal().doWork();
        beta.owner().doWork();
        outcomes.poll(handler, Integer.MAX_VALUE);
    }

    private boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        if (OutcomeDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            outcome.wrapAndApplyHeader(buffer, offset, headerDecoder);
            if (OutcomeKind.DURABLE != outcome.kind() || outcome.txid() != ++durable)
            {
                throw new IllegalStateException(outcome.toString());
            }
        }
        else if (SessionOpenedDecoder.TEMPLATE_ID == Entry.templateId(buffer, offset))
        {
            opened.wrapAndApplyHeader(buffer, offset, headerDecoder);
            clientSession = opened.clientSession();
        }

        return true;
    }
}
