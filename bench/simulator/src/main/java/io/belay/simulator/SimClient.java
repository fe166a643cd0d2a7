package io.belay.simulator;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.belay.replication.MarketDefinition;
import io.belay.sbe.client.AppendEncoder;
import io.belay.sbe.client.BooleanType;
import io.belay.sbe.client.CloseSessionEncoder;
import io.belay.sbe.client.Command;
import io.belay.sbe.client.CommandAnswerDecoder;
import io.belay.sbe.client.CommandRequestEncoder;
import io.belay.sbe.client.HeldDecoder;
import io.belay.sbe.client.HeldRequestEncoder;
import io.belay.sbe.client.MarketOpenedDecoder;
import io.belay.sbe.client.MessageHeaderDecoder;
import io.belay.sbe.client.MessageHeaderEncoder;
import io.belay.sbe.client.OpenMarketEncoder;
import io.belay.sbe.client.OpenSessionEncoder;
import io.belay.sbe.client.OutcomeDecoder;
import io.belay.sbe.client.OutcomeKind;
import io.belay.sbe.client.RefusalCode;
import io.belay.sbe.client.SessionOpenedDecoder;
import io.belay.sbe.client.SnapshotPutAnswerDecoder;
import io.belay.wire.Entry;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A minimal client of a simulated node. It sends appends and receives outcomes until it dies, disconnects or loses its node.
 */
final class SimClient
{
    final int id;
    /** The client id in the journal, which later incarnations keep; 0 for an anonymous client. */
    final long clientId;
    final SimNode node;
    /** The result, W and text of the last operator command that has ended. */
    String lastCommandReply = "";

    private final SimWorld world;
    private final SimChannel channel;
    private final SimStream requests;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[2 * SimNode.FRAME_LENGTH_MAX]);
    private final MessageHeaderEncoder header = new MessageHeaderEncoder();
    private SimStream response;
    private long sessionId;
    private boolean isGone;
    private boolean isOrphan;
    private boolean isReplaced;
    private boolean isOutlived;
    private final List<SimAppend> appends = new ArrayList<>();
    /** The client's incarnation in each market. */
    private final Map<Long, Long> incarnations = new HashMap<>();
    private boolean wasBlocked;
    private long commandCount;
    private final Map<Long, SimUpload> uploads = new HashMap<>();

    SimClient(final int id, final long clientId, final SimNode node, final SimWorld world)
    {
        this.id = id;
        this.clientId = clientId;
        this.node = node;
        this.world = world;
        channel = world.network().appendsTo(node.nodeId);
        requests = channel.open(node.nodeId, (message) -> { });
        final OpenSessionEncoder open = new OpenSessionEncoder();
        open.wrapAndApplyHeader(buffer, 0, header)
            .correlationId(id)
            .clientId(clientId)
            .responseStreamId(id)
            .newClient(BooleanType.F)
            .name("c" + id);
        requests.offer(buffer, 0, open.limit());
    }

    /** Opens the stream on which the node sends this client's outcomes. */
    SimStream openResponse()
    {
        response = world.network().responses().open(node.nodeId, this::onMessage);
        if (isGone)
        {
            response.disconnect();
        }

        return response;
    }

    boolean isReady()
    {
        return 0 != sessionId && !isGone && !isOrphan && !response.isClosed();
    }

    /** Returns whether the client can no longer receive outcomes. */
    boolean isGone()
    {
        return isGone || isOrphan;
    }

    SimAppend append(final long marketId)
    {
        return append(marketId, null);
    }

    /** @param payload the payload, or null for a text that identifies the append. */
    SimAppend append(final long marketId, final byte[] payload)
    {
        final SimAppend append = world.ledger().append(this, marketId, !isReady());
        append.payload = payload;
        appends.add(append);
        send(append, marketId);

        return append;
    }

    /** Opens a market, possibly again, because the node may not have owned it at the previous request. */
    private void openMarket(final MarketDefinition market)
    {
        final OpenMarketEncoder open = new OpenMarketEncoder();
        open.wrapAndApplyHeader(buffer, 0, header)
            .correlationId(id)
            .clientSession(sessionId)
            .marketId(market.marketId())
            .incarnation(0)
            .name(market.name());
        requests.offer(buffer, 0, open.limit());
    }

    /** Returns whether a node has reported that another incarnation has replaced this client. */
    boolean isOutlived()
    {
        return isOutlived;
    }

    /** Returns whether the client has appends with unknown outcomes and may retry them. */
    boolean isInDoubt()
    {
        return 0 != clientId && !isReplaced && appends.stream().anyMatch(SimAppend::isOpen);
    }

    /** Makes this client the next incarnation of {@code former}, possibly at another node. */
    void succeed(final SimClient former)
    {
        former.isReplaced = true;
        appends.addAll(former.appends);
    }

    void repeatOpenAppends()
    {
        for (final SimAppend append : appends)
        {
            if (append.isOpen() && null != append.market)
            {
                repeat(append);
            }
        }
    }

    void repeat(final SimAppend append)
    {
        append.repeat(this);
        send(append, append.market.definition.marketId());
    }

    /** Sends appends again that were acknowledged long ago, as a later incarnation might. */
    List<SimAppend> repeatDurableAppends(final int countMax)
    {
        final List<SimAppend> repeated = appends.stream()
            .filter((append) -> append.isDurable() && node.owns(append.market.definition.marketId()))
            .limit(countMax)
            .toList();
        repeated.forEach(this::repeat);

        return repeated;
    }

    /** Acts as a buggy client: sends a different payload with the sequence of an acknowledged append. */
    void forge(final SimAppend append)
    {
        append.forge(this);
        send(append, append.market.definition.marketId());
    }

    /** Returns a random acknowledged append, or null. */
    SimAppend anyDurable()
    {
        return world.random().any(appends.stream().filter(SimAppend::isDurable).toList());
    }

    private void send(final SimAppend append, final long marketId)
    {
        world.trace(() -> this + " sends " + append + (append.isForged ? " with a different payload" : ""));
        final byte[] bytes = null != append.payload ? append.payload : append.text().getBytes(StandardCharsets.UTF_8);
        if (null != append.market && !incarnations.containsKey(marketId))
        {
            openMarket(append.market.definition);
        }

        append.incarnation = incarnations.getOrDefault(marketId, 0L);
        final AppendEncoder encoder = new AppendEncoder();
        encoder.wrapAndApplyHeader(buffer, 0, header)
            .clientSession(sessionId)
            .marketId(marketId)
            .clientSequence(append.sequence)
            .sendTimeNs(0)
            .incarnation(append.incarnation)
            .refusalsSeen(AppendEncoder.refusalsSeenNullValue())
            .again(append.isRepeated || append.isForged ? BooleanType.T : BooleanType.F)
            .putBytes(bytes, 0, bytes.length);
        requests.offer(buffer, 0, encoder.limit());
    }

    void command(
        final Command command, final MarketDefinition market, final SimNode to, final boolean isLossAccepted)
    {
        world.inject(Fault.OPERATOR, () -> "an operator at " + node + ": " + command + " " + market.name() +
            (Command.PROMOTE == command ? "" : " to " + to) + (isLossAccepted ? " --accept-loss" : ""));
        command(command, market.marketId(), "n" + to.nodeId, isLossAccepted);
    }

    /** @param marketId 0 for all markets. */
    void command(final Command command, final long marketId, final String argument, final boolean isLossAccepted)
    {
        command(command, marketId, argument, isLossAccepted, false);
    }

    void command(
        final Command command,
        final long marketId,
        final String argument,
        final boolean isLossAccepted,
        final boolean isWipeConfirmed)
    {
        final CommandRequestEncoder request = new CommandRequestEncoder();
        request.wrapAndApplyHeader(buffer, 0, header)
            .clientSession(sessionId)
            .correlationId(++commandCount)
            .marketId(marketId)
            .command(command)
            .lossAccepted(isLossAccepted ? BooleanType.T : BooleanType.F)
            .vouched(isWipeConfirmed ? BooleanType.T : BooleanType.F)
            .nodeName(argument);
        requests.offer(buffer, 0, request.limit());
    }

    /** Uploads the state of a market's application after a txid as a snapshot. */
    SimUpload store(final SimMarket market, final long txid, final byte[] state)
    {
        final SimUpload upload = new SimUpload(market, txid, state, sessionId, ++commandCount, requests);
        uploads.put(commandCount, upload);
        world.trace(() -> this + " uploads a " + upload);
        upload.send(0);

        return upload;
    }

    /** Retries the uploads that the node refused as busy, as an application would. */
    void storeAgain()
    {
        uploads.values().stream().filter(SimUpload::isToRepeat).toList()
            .forEach((upload) -> store(upload.market, upload.txid, upload.state));
    }

    void block(final boolean isBlocked)
    {
        if (null != response)
        {
            wasBlocked |= isBlocked;
            response.block(isBlocked);
        }
    }

    void die()
    {
        giveUp();
        channel.sourceDied(requests);
        if (null != response)
        {
            response.disconnect();
        }
    }

    void leave()
    {
        final CloseSessionEncoder close = new CloseSessionEncoder();
        close.wrapAndApplyHeader(buffer, 0, header).clientSession(sessionId);
        requests.offer(buffer, 0, close.limit());
        giveUp();
    }

    private void giveUp()
    {
        isGone = true;
        abandon();
    }

    /** Records that the session died with the node. The client may not have noticed, and may keep using it. */
    void onNodeDied()
    {
        isOrphan = true;
        abandon();
    }

    private void abandon()
    {
        appends.forEach((append) -> append.abandon(this));
    }

    /** Checks that the node disconnects a client only if the client has stopped receiving its outcomes. */
    void check()
    {
        if (!isGone() && null != response && response.isClosed())
        {
            Property.S9.check(wasBlocked, () -> "client " + id + " was disconnected without reason");
            giveUp();
        }
    }

    private void onMessage(final byte[] message)
    {
        final UnsafeBuffer received = new UnsafeBuffer(message);
        final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
        if (SessionOpenedDecoder.TEMPLATE_ID == Entry.templateId(received, 0))
        {
            final SessionOpenedDecoder opened = new SessionOpenedDecoder();
            opened.wrapAndApplyHeader(received, 0, headerDecoder);
            sessionId = opened.clientSession();
            if (asksForHeld())
            {
                requests.offer(
                    buffer, 0, new HeldRequestEncoder().wrapAndApplyHeader(buffer, 0, header).clientSession(sessionId).limit());
            }

            world.markets().forEach(this::openMarket);
        }
        else if (HeldDecoder.TEMPLATE_ID == Entry.templateId(received, 0))
        {
            final HeldDecoder held = new HeldDecoder().wrapAndApplyHeader(received, 0, headerDecoder);
            world.trace(() -> this + " gets an early acknowledgement of append " + held.clientSequence());
            Property.HELD.check(asksForHeld(), () -> this + " got an early acknowledgement without requesting it");
            world.earlyAcks().onEarlyAck(held.marketId(), held.epoch(), held.txid(), held.clientSequence());
        }
        else if (MarketOpenedDecoder.TEMPLATE_ID == Entry.templateId(received, 0))
        {
            final MarketOpenedDecoder opened = new MarketOpenedDecoder();
            opened.wrapAndApplyHeader(received, 0, headerDecoder);
            if (RefusalCode.NONE == opened.code())
            {
                incarnations.merge(opened.marketId(), opened.incarnation(), Math::max);
            }
        }
        else if (OutcomeDecoder.TEMPLATE_ID == Entry.templateId(received, 0))
        {
            final OutcomeDecoder outcome = new OutcomeDecoder();
            outcome.wrapAndApplyHeader(received, 0, headerDecoder);
            onOutcome(outcome);
        }
        else if (CommandAnswerDecoder.TEMPLATE_ID == Entry.templateId(received, 0))
        {
            final CommandAnswerDecoder answer = new CommandAnswerDecoder();
            answer.wrapAndApplyHeader(received, 0, headerDecoder);
            final String ending = answer.code() + " W=" + answer.w() + " " + answer.text();
            world.trace(() -> "the operator receives: " + ending);
            world.tally().onCommandEnded(ending);
            lastCommandReply = ending;
            world.onCommandEnded();
        }
        else if (SnapshotPutAnswerDecoder.TEMPLATE_ID == Entry.templateId(received, 0))
        {
            final SnapshotPutAnswerDecoder answer = new SnapshotPutAnswerDecoder();
            answer.wrapAndApplyHeader(received, 0, headerDecoder);
            uploads.get(answer.correlationId()).onAnswer(answer);
            world.archive().onAnswer(node, answer);
        }
    }

    private boolean asksForHeld()
    {
        return world.mix().asksForHeld() && 0 != id % 4;
    }

    private boolean isOtherIncarnation(final SimClient other)
    {
        return this != other && clientId == other.clientId;
    }

    private void onOutcome(final OutcomeDecoder outcome)
    {
        if (world.isLossAccepted())
        {
            world.ledger().append(outcome.clientSequence()).outcome = outcome.kind();

            return;
        }

        world.refreshDurable();
        final OutcomeKind kind = outcome.kind();
        final RefusalCode code = outcome.code();
        final long sequence = outcome.clientSequence();
        world.trace(() -> this + " gets the outcome of append " + sequence + ":" + " " + kind + " " + code);
        world.tally().refusals.add(outcome.code());
        if (OutcomeKind.REFUSED == kind && RefusalCode.CLIENT_REPLACED == code)
        {
            Property.S9.check(0 != clientId && world.clients().stream().anyMatch(this::isOtherIncarnation),
                () -> this + " was refused as replaced, but has no other incarnation");
            isOutlived = true;
        }

        final SimAppend append = world.ledger().onOutcome(
            this, outcome.clientSequence(), kind, outcome.epoch(), outcome.txid(), outcome.hlc());
        if (OutcomeKind.DURABLE == kind)
        {
            world.tally().durableAppends++;
            world.wire().assertDurable(append, node, outcome.w());
            append.w = outcome.w();
        }
        else if (null != world.marketList() && RefusalCode.BAD_REQUEST == code && this == append.client)
        {
            world.marketList().checks.onRefused(node, append); // This client does not announce that it knows MARKET_CLOSED.
        }
    }

    @Override
    public String toString()
    {
        return "client " + id + " at " + node;
    }
}
