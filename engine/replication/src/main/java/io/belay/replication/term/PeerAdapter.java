package io.belay.replication.term;

import io.belay.replication.log.MalformedMessages;
import io.belay.replication.log.OwnerNode;
import io.belay.sbe.lease.ClockReportDecoder;
import io.belay.sbe.lease.ForcedEpochNoticeDecoder;
import io.belay.sbe.runner.RunnerReadinessDecoder;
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
    private final MalformedMessages malformedMessages;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final HandoverRequestDecoder request = new HandoverRequestDecoder();
    private final PassDecoder pass = new PassDecoder();
    private final OwnerHelloDecoder hello = new OwnerHelloDecoder();
    private final HandoverAnswerDecoder response = new HandoverAnswerDecoder();
    private final HoldingRequestDecoder statusRequest = new HoldingRequestDecoder();
    private final HoldingDecoder status = new HoldingDecoder();
    private final io.belay.sbe.lease.MessageHeaderDecoder leaseHeader = new io.belay.sbe.lease.MessageHeaderDecoder();
    private final ForcedEpochNoticeDecoder forcedEpochNotice = new ForcedEpochNoticeDecoder();

    public PeerAdapter(final OwnerNode node, final PeerNodes nodes, final OwnerMarkets markets,
        final MalformedMessages malformedMessages)
    {
        this.node = node;
        this.nodes = nodes;
        this.markets = markets;
        this.malformedMessages = malformedMessages;
    }

    @Override
    public boolean onMessage(final DirectBuffer buffer, final int offset, final int length, final int sourceId)
    {
        final Defect defect = MessageGuard.check(buffer, offset, length);
        if (Defect.NONE != defect)
        {
            malformedMessages.add("a node", defect.name());

            return true;
        }

        switch (Entry.templateId(buffer, offset))
        {
            case HandoverRequestDecoder.TEMPLATE_ID -> onRequest(request.wrapAndApplyHeader(buffer, offset, header));
            case PassDecoder.TEMPLATE_ID -> onPass(pass.wrapAndApplyHeader(buffer, offset, header));
            case HandoverAnswerDecoder.TEMPLATE_ID -> onResponse(response.wrapAndApplyHeader(buffer, offset, header));
            case OwnerHelloDecoder.TEMPLATE_ID -> onHello(hello.wrapAndApplyHeader(buffer, offset, header));
            case HoldingRequestDecoder.TEMPLATE_ID ->
                onStatusRequest(statusRequest.wrapAndApplyHeader(buffer, offset, header));
            case HoldingDecoder.TEMPLATE_ID -> onStatus(status.wrapAndApplyHeader(buffer, offset, header));
            case RunnerReadinessDecoder.TEMPLATE_ID -> markets.machines.onNotice(buffer, offset);
            case ClockReportDecoder.TEMPLATE_ID -> markets.clockReports.onReport(buffer, offset);
            case ForcedEpochNoticeDecoder.TEMPLATE_ID ->
                onForcedEpochNotice(forcedEpochNotice.wrapAndApplyHeader(buffer, offset, leaseHeader));
            default -> onOtherMessage(buffer, offset);
        }

        return true;
    }

    private void onOtherMessage(final DirectBuffer buffer, final int offset)
    {
        if (null == nodes.marketList || !nodes.marketList.onMessage(buffer, offset))
        {
            malformedMessages.add("a node", "unexpected message type");
        }
    }

    /** Handles another node's request that a market be handed over to it. */
    private void onRequest(final HandoverRequestDecoder received)
    {
        final PeerPublisher requester = nodes.publisher(received.fromNodeId());
        if (received.toNodeId() != node.id() || null == requester || node.disk().isStalled())
        {
            return; // The requester times out, and takes over without this node if it is permitted to.
        }

        final OwnerMarket market = markets.get(received.marketId());
        if (null == market)
        {
            requester.handoverResponse(received.handover(), received.marketId(), 0, HandoverCode.UNKNOWN_MARKET);

            return;
        }

        if (SiteSwitch.isRequest(received.handover()))
        {
            requester.handoverResponse(received.handover(), received.marketId(), market.epoch(),
                SiteSwitch.onRequest(market, node, nodes, received.fromNodeId(), received.handover()));
            return;
        }

        final boolean isRetry = market.ownerChangeRunner.current() instanceof final Handover current &&
            current.isFor(received.fromNodeId(), received.handover());
        final HandoverCode code = isRetry ? HandoverCode.ACCEPTED : Handover.checkPreconditions(market, received.fromNodeId());
        if (HandoverCode.ACCEPTED == code && !isRetry)
        {
            final boolean isFailback = received.fromNodeId() == market.ownerChangeRunner.failbackNodeId() &&
                markets.shutdown.isInProgress();
            // A new id makes a failback look unsolicited, so that it does not cause another.
            market.ownerChangeRunner.begin(new Handover(
                market, node, nodes, null, requester, isFailback ? node.nextSession() : received.handover()));
        }

        requester.handoverResponse(received.handover(), received.marketId(), market.epoch(), code);
    }

    /** Handles a Pass, by which an owner hands a market over to this node or announces its shutdown. */
    private void onPass(final PassDecoder passed)
    {
        final PeerPublisher owner = nodes.publisher(passed.fromNodeId());
        final OwnerMarket market = markets.get(passed.marketId());
        if (passed.toNodeId() == node.id() && null != owner && GracefulShutdown.ALL_MARKETS == passed.marketId())
        {
            owner.handoverResponse(
                passed.handover(), GracefulShutdown.ALL_MARKETS, 0,
                markets.peerShutdowns.onShutdownNotice(passed.fromNodeId(), node.nanoTime()));
        }
        else if (passed.toNodeId() == node.id() && null != owner)
        {
            final long epoch = null == market ? 0 : market.epoch();
            owner.handoverResponse(passed.handover(), passed.marketId(), epoch,
                null == market ? HandoverCode.UNKNOWN_MARKET : acceptPass(market, passed));
        }
    }

    /** Accepts a Pass only from the node to which the request was sent or, if there was no request, from the current owner. */
    private HandoverCode acceptPass(final OwnerMarket market, final PassDecoder passed)
    {
        final int fromNodeId = passed.fromNodeId();
        if (node.disk().isStalled() || markets.shutdown.isInProgress())
        {
            return HandoverCode.NOT_ELIGIBLE;
        }

        if (market.ownerChangeRunner.current() instanceof final Promotion promotion)
        {
            return promotion.onPass(fromNodeId, passed.handover(), passed.lastPosition(), passed.lastTxid());
        }

        if (market.isOwner())
        {
            return fromNodeId == market.standbyNodeId() ? HandoverCode.ACCEPTED : HandoverCode.NOT_ELIGIBLE;
        }

        if (fromNodeId != market.sharedState().followedNodeId())
        {
            return HandoverCode.NOT_ELIGIBLE;
        }

        market.ownerChangeRunner.begin(new Promotion(
            market, node, nodes, fromNodeId, passed.handover(), passed.lastPosition(), passed.lastTxid()));

        return HandoverCode.ACCEPTED;
    }

    /** Handles the response to a HandoverRequest or a Pass. */
    private void onResponse(final HandoverAnswerDecoder received)
    {
        final OwnerMarket market = markets.get(received.marketId());
        if (received.toNodeId() == node.id() && null != market && SiteSwitch.isRequest(received.handover()))
        {
            markets.sites.onResponse(market, received.handover(), received.code());
        }
        else if (received.toNodeId() == node.id() && null != market && market.ownerChangeRunner.isBusy())
        {
            market.ownerChangeRunner.current()
                .onResponse(received.fromNodeId(), received.handover(), received.code(), node.nanoTime());
        }
        else if (received.toNodeId() == node.id() && GracefulShutdown.ALL_MARKETS == received.marketId())
        {
            markets.shutdown.onResponse(received.fromNodeId(), received.handover(), received.code());
        }
    }

    /** Confirms even a notice that does not concern this node, so that it is not repeated. */
    private void onForcedEpochNotice(final ForcedEpochNoticeDecoder received)
    {
        final PeerPublisher sender = nodes.publisher(received.fromNodeId());
        if (received.toNodeId() == node.id() && null != sender)
        {
            sender.status(ForcedEpochAnnouncer.CONFIRMATION_ID, received.marketId(), received.epoch(), 0, 0);
            final OwnerMarket market = markets.get(received.marketId());
            if (null != market)
            {
                markets.forcedEpochs.onNotice(market, received);
            }
        }
    }

    /** Handles a request for this node's replica status, a liveness probe, or a node's query whether it is a spare. */
    private void onStatusRequest(final HoldingRequestDecoder received)
    {
        final PeerPublisher requester = nodes.publisher(received.fromNodeId());
        final boolean mayRespond = FailoverCandidate.LIVENESS_PROBE_ID != received.inquiry() || !node.disk().isStalled();
        if (received.toNodeId() == node.id() && null != requester && mayRespond)
        {
            final OwnerMarket market = markets.get(received.marketId());
            if (RestartInquiry.REQUEST_ID == received.inquiry())
            {
                if (markets.announcer.onInquiry(received.fromNodeId(), node.nanoTime()))
                {
                    requester.status(RestartInquiry.REQUEST_ID, received.marketId(), 0, 0, 0);
                }
            }
            else if (SpareCheck.REQUEST != received.inquiry())
            {
                // The request is repeated if the response is lost.
                final PeerReplicaStatus localStatus = null == market ? PeerReplicaStatus.EMPTY :
                    PeerReplicaStatus.of(node.id(), market.sharedState());
                final boolean isFollower =
                    FirstTermCheck.REQUEST_ID == received.inquiry() && null != market && market.hasFollowerCopy();
                final long responseId = isFollower ? FirstTermCheck.FOLLOWER_RESPONSE_ID : received.inquiry();
                requester.status(responseId, received.marketId(), localStatus.epoch(), localStatus.position(),
                    localStatus.txid());
            }
            else if (null != market)
            {
                market.spare.onRequest(requester);
            }
        }
    }

    private void onStatus(final HoldingDecoder received)
    {
        if (received.toNodeId() == node.id() && RestartInquiry.REQUEST_ID == received.inquiry())
        {
            nodes.restartInquiry.onResponse(received.fromNodeId());
        }
        else if (received.toNodeId() == node.id() && ForcedEpochAnnouncer.CONFIRMATION_ID == received.inquiry())
        {
            markets.announcer.onConfirmation(received.fromNodeId(), received.marketId(), received.epoch());
        }
        else
        {
            onMarketStatus(received);
        }
    }

    private void onMarketStatus(final HoldingDecoder received)
    {
        final OwnerMarket market = markets.get(received.marketId());
        if (received.toNodeId() != node.id() || null == market || null == nodes.publisher(received.fromNodeId()))
        {
            return;
        }

        if (SpareCheck.isConfirmation(received.inquiry()))
        {
            market.spare.onConfirmation(received.fromNodeId(), received.inquiry());

            return;
        }

        final PeerReplicaStatus peerStatus =
            new PeerReplicaStatus(received.fromNodeId(), received.epoch(), received.lastPosition(), received.lastTxid());
        if (FailoverCandidate.LIVENESS_PROBE_ID == received.inquiry())
        {
            nodes.liveness.onHeartbeat(received.fromNodeId());
        }
        else if (FirstTermCheck.REQUEST_ID == received.inquiry())
        {
            final long nowNs = node.nanoTime();
            market.termStateMachine.apply(market.rules.onPeerStatus(peerStatus, nowNs), nowNs);
        }
        else if (FirstTermCheck.FOLLOWER_RESPONSE_ID == received.inquiry())
        {
            final long nowNs = node.nanoTime();
            market.termStateMachine.apply(market.rules.onFollowerStatus(peerStatus, nowNs), nowNs);
        }
        else if (market.ownerChangeRunner.current() instanceof final Promotion promotion)
        {
            promotion.onPeerStatus(received.inquiry(), peerStatus);
        }
        else
        {
            markets.sites.onPeerStatus(market, received.inquiry(), peerStatus);
        }
    }

    /**
     * Handles the notice that this node is the owner. An unconfigured sender is ignored, because no term could use it as the
     * standby.
     */
    private void onHello(final OwnerHelloDecoder received)
    {
        final OwnerMarket market = markets.get(received.marketId());
        if (received.toNodeId() == node.id() && null != market && null != nodes.publisher(received.fromNodeId()) &&
            !market.ownerChangeRunner.isBusy())
        {
            market.termStateMachine.apply(
                market.rules.onHello(received.fromNodeId(), received.epoch(), received.originJournalId()), node.nanoTime());
        }
    }
}
