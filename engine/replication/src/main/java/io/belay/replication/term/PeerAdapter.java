package io.belay.replication.term;

import io.belay.replication.log.Defects;
import io.belay.replication.log.OwnerNode;
import io.belay.sbe.wal.HandoverAnswerDecoder;
import io.belay.sbe.wal.HandoverCode;
import io.belay.sbe.wal.HandoverRequestDecoder;
import io.belay.sbe.wal.HoldingDecoder;
import io.belay.sbe.wal.HoldingRequestDecoder;
import io.belay.sbe.wal.MessageHeaderDecoder;
import io.belay.sbe.wal.OwnerHelloDecoder;
import io.belay.sbe.wal.PassDecoder;
import io.belay.transport.MessageHandler;
import io.belay.wire.Defect;
import io.belay.wire.Entry;
import io.belay.wire.MessageGuard;
import org.agrona.DirectBuffer;

/**
 * Decodes and handles the ownership messages that other nodes' owner agents send: hand-overs, shutdown notices and status
 * queries.
 */
public final class PeerAdapter implements MessageHandler
{
    private final OwnerNode node;
    private final PeerNodes nodes;
    private final OwnerMarkets markets;
    private final Defects defects;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final HandoverRequestDecoder request = new HandoverRequestDecoder();
    private final PassDecoder pass = new PassDecoder();
    private final OwnerHelloDecoder hello = new OwnerHelloDecoder();
    private final HandoverAnswerDecoder answer = new HandoverAnswerDecoder();
    private final HoldingRequestDecoder holdingRequest = new HoldingRequestDecoder();
    private final HoldingDecoder holding = new HoldingDecoder();

    public PeerAdapter(final OwnerNode node, final PeerNodes nodes, final OwnerMarkets markets, final Defects defects)
    {
        this.node = node;
        this.nodes = nodes;
        this.markets = markets;
        this.defects = defects;
    }

    @Override
    public boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        final Defect defect = MessageGuard.check(buffer, offset, length);
        if (Defect.NONE != defect)
        {
            defects.add("a node", defect.name());

            return true;
        }

        switch (Entry.templateId(buffer, offset))
        {
            case HandoverRequestDecoder.TEMPLATE_ID -> onRequest(request.wrapAndApplyHeader(buffer, offset, header));
            case PassDecoder.TEMPLATE_ID -> onPass(pass.wrapAndApplyHeader(buffer, offset, header));
            case HandoverAnswerDecoder.TEMPLATE_ID -> onAnswer(answer.wrapAndApplyHeader(buffer, offset, header));
            case OwnerHelloDecoder.TEMPLATE_ID -> onHello(hello.wrapAndApplyHeader(buffer, offset, header));
            case HoldingRequestDecoder.TEMPLATE_ID ->
                onHoldingRequest(holdingRequest.wrapAndApplyHeader(buffer, offset, header));
            case HoldingDecoder.TEMPLATE_ID -> onHolding(holding.wrapAndApplyHeader(buffer, offset, header));
            default -> defects.add("a node", "unexpected message type");
        }

        return true;
    }

    /** Handles another node's request that a market be handed over to it. */
    private void onRequest(final HandoverRequestDecoder asked)
    {
        final PeerPublisher asker = nodes.publisher(asked.fromNodeId());
        if (asked.toNodeId() != node.id() || null == asker || node.disk().isStalled())
        {
            return; // The requester times out, and takes over without this node if it is permitted to.
        }

        final OwnerMarket market = markets.get(asked.marketId());
        if (null == market)
        {
            asker.handoverAnswer(asked.handover(), asked.marketId(), 0, HandoverCode.UNKNOWN_MARKET);

            return;
        }

        final boolean isAgain = market.changes.present() instanceof final Handover present &&
            present.isFor(asked.fromNodeId(), asked.handover());
        final HandoverCode code = isAgain ? HandoverCode.ACCEPTED : Handover.whyNot(market, asked.fromNodeId());
        if (HandoverCode.ACCEPTED == code && !isAgain)
        {
            final boolean isItsOwn = asked.fromNodeId() == market.changes.lenderNodeId() && markets.departure.isBegun();
            market.changes.begin(new Handover( // A new id makes a failback look unsolicited, so that it does not cause another.
                market, node, nodes, null, asker, isItsOwn ? node.nextSession() : asked.handover()));
        }

        asker.handoverAnswer(asked.handover(), asked.marketId(), market.epoch(), code);
    }

    /** Handles a Pass, by which an owner hands a market over to this node or announces its shutdown. */
    private void onPass(final PassDecoder passed)
    {
        final PeerPublisher owner = nodes.publisher(passed.fromNodeId());
        final OwnerMarket market = markets.get(passed.marketId());
        if (passed.toNodeId() == node.id() && null != owner && Departure.ALL_MARKETS == passed.marketId())
        {
            owner.handoverAnswer(
                passed.handover(), Departure.ALL_MARKETS, 0, markets.leaving.onWord(passed.fromNodeId(), node.nanoTime()));
        }
        else if (passed.toNodeId() == node.id() && null != owner)
        {
            final long epoch = null == market ? 0 : market.epoch();
            owner.handoverAnswer(passed.handover(), passed.marketId(), epoch,
                null == market ? HandoverCode.UNKNOWN_MARKET : take(market, passed));
        }
    }

    /** Accepts a Pass only from the node to which the request was sent or, if there was no request, from the current owner. */
    private HandoverCode take(final OwnerMarket market, final PassDecoder passed)
    {
        final int fromNodeId = passed.fromNodeId();
        if (node.disk().isStalled() || markets.departure.isBegun())
        {
            return HandoverCode.NOT_ELIGIBLE;
        }

        if (market.changes.present() instanceof final Promotion promotion)
        {
            return promotion.onPass(fromNodeId, passed.handover(), passed.lastPosition(), passed.lastTxid());
        }

        if (market.isOwner())
        {
            return fromNodeId == market.standbyNodeId() ? HandoverCode.ACCEPTED : HandoverCode.NOT_ELIGIBLE;
        }

        if (fromNodeId != market.place().followedNodeId())
        {
            return HandoverCode.NOT_ELIGIBLE;
        }

        market.changes.begin(new Promotion(
            market, node, nodes, fromNodeId, passed.handover(), passed.lastPosition(), passed.lastTxid()));

        return HandoverCode.ACCEPTED;
    }

    /** Handles the response to a HandoverRequest or a Pass. */
    private void onAnswer(final HandoverAnswerDecoder said)
    {
        final OwnerMarket market = markets.get(said.marketId());
        if (said.toNodeId() == node.id() && null != market && market.changes.isBusy())
        {
            market.changes.present().onAnswer(said.fromNodeId(), said.handover(), said.code(), node.nanoTime());
        }
        else if (said.toNodeId() == node.id() && Departure.ALL_MARKETS == said.marketId())
        {
            markets.departure.onAnswer(said.fromNodeId(), said.handover(), said.code());
        }
    }

    /** Handles a request for this node's replica status, a liveness probe, or a node's query whether it is a spare. */
    private void onHoldingRequest(final HoldingRequestDecoder asked)
    {
        final PeerPublisher asker = nodes.publisher(asked.fromNodeId());
        final boolean isToLive = Heir.SIGN_OF_LIFE != asked.inquiry() || !node.disk().isStalled();
        if (asked.toNodeId() == node.id() && null != asker && isToLive)
        {
            final OwnerMarket market = markets.get(asked.marketId());
            if (SpareCheck.REQUEST != asked.inquiry())
            {
                // The request is repeated if the response is lost.
                final Holding own = null == market ? Holding.NOTHING : Holding.of(node.id(), market.place());
                asker.holding(asked.inquiry(), asked.marketId(), own.epoch(), own.position(), own.txid());
            }
            else if (null != market)
            {
                market.spare.onRequest(asker);
            }
        }
    }

    private void onHolding(final HoldingDecoder said)
    {
        final OwnerMarket market = markets.get(said.marketId());
        if (said.toNodeId() != node.id() || null == market || null == nodes.publisher(said.fromNodeId()))
        {
            return;
        }

        if (SpareCheck.isConfirmation(said.inquiry()))
        {
            market.spare.onConfirmation(said.fromNodeId(), said.inquiry());

            return;
        }

        final Holding held = new Holding(said.fromNodeId(), said.epoch(), said.lastPosition(), said.lastTxid());
        if (Heir.SIGN_OF_LIFE == said.inquiry())
        {
            nodes.silent.hear(said.fromNodeId());
        }
        else if (FirstTerm.INQUIRY == said.inquiry())
        {
            final long nowNs = node.nanoTime();
            market.terms.obey(market.rules.onHolding(held, nowNs), nowNs);
        }
        else if (market.changes.present() instanceof final Promotion promotion)
        {
            promotion.onHolding(said.inquiry(), held);
        }
    }

    /**
     * Handles the notice that this node is the owner. An unconfigured sender is ignored, because no term could use it as the
     * standby.
     */
    private void onHello(final OwnerHelloDecoder said)
    {
        final OwnerMarket market = markets.get(said.marketId());
        if (said.toNodeId() == node.id() && null != market && null != nodes.publisher(said.fromNodeId()) &&
            !market.changes.isBusy())
        {
            market.terms.obey(
                market.rules.onHello(said.fromNodeId(), said.epoch(), said.originJournalId()), node.nanoTime());
        }
    }
}
