package io.belay.replication.term;

import java.util.ArrayList;
import java.util.List;

import io.belay.replication.MarketDefinition;
import io.belay.replication.client.ClientPublisher;
import io.belay.replication.client.ClientSession;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.feed.ReplicaErrorMessages;
import io.belay.replication.log.CommandAuthoriser;
import io.belay.replication.log.OperatorCommand;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.client.Command;
import io.belay.sbe.wal.HandoverCode;

/**
 * Validates and starts the changes that operators request, and queues the replies until they are sent.
 */
public final class OperatorCommands
{
    /** How long a move waits for a state machine's replica to be reported as ready, or for its other market to arrive. */
    private static final long WAIT_NS = 2_000_000_000L;
    private static final int UNSENT_REPLIES_MAX = 64;
    private static final int WAITING_MAX = 4096;

    private final OwnerNode node;
    private final PeerNodes nodes;
    private final OwnerLinks links;
    private final OwnerMarkets markets;
    private final ClientPublisher publisher;
    private final List<CommandReply> replies = new ArrayList<>();
    private final List<Waiting> waiting = new ArrayList<>();

    private record Waiting(OperatorCommand request, OwnerMarket market, CommandReply reply, long deadlineNs)
    {
    }

    public OperatorCommands(
        final OwnerNode node,
        final PeerNodes nodes,
        final OwnerLinks links,
        final OwnerMarkets markets,
        final ClientPublisher publisher)
    {
        this.node = node;
        this.nodes = nodes;
        this.links = links;
        this.markets = markets;
        this.publisher = publisher;
    }

    public void step()
    {
        markets.sites.step();
        if (!waiting.isEmpty())
        {
            waiting.removeIf(this::tryToStart);
        }

        if (!replies.isEmpty())
        {
            replies.removeIf((reply) -> reply.send(publisher));
        }
    }

    /** Returns false while a client's next command must stay in its stream, because too many earlier ones are unanswered. */
    public boolean accepts(final ClientSession session)
    {
        return replies.stream().filter((reply) -> reply.isFor(session)).count() < UNSENT_REPLIES_MAX &&
            waiting.stream().filter((command) -> command.reply.isFor(session)).count() < WAITING_MAX;
    }

    /** Handles an operator's command. The reply is sent when the change has finished or has been rejected. */
    public void onCommand(final ClientSession session, final OperatorCommand request)
    {
        final Command command = request.type();
        final long marketId = request.marketId();
        final CommandAuthoriser.Decision decision = node.authoriser.authorise(request);
        final CommandReply reply = new CommandReply(node, nodes, replies, session, request.correlationId(), null)
            .describedAs(request.describe(), decision.caller());
        final OwnerMarket market = markets.get(marketId);
        if (session.isRemote)
        {
            reply.refused(market, "operator commands are accepted only from the node's own host");
        }
        else if (null != decision.refusal())
        {
            reply.refused(market, decision.refusal());
        }
        else if (SiteCommands.handles(command) && (null != market || 0 == marketId))
        {
            markets.sites.onCommand(request, market, reply);
        }
        else if (0 == marketId && Command.PROMOTE == command)
        {
            promoteAllOf(session, request, reply);
        }
        else if (null == market)
        {
            reply.refused(null, "this node does not know the market");
        }
        else
        {
            startOrWait(request, market, reply);
        }
    }

    private void startOrWait(final OperatorCommand request, final OwnerMarket market, final CommandReply reply)
    {
        final Waiting next = new Waiting(request, market, reply, node.nanoTime() + markets.machines.noticeLifetimeNs() + WAIT_NS);
        if (!tryToStart(next))
        {
            waiting.add(next);
        }
    }

    /** Starts or refuses a command, with the rules for the markets of state machines. Returns false if it must wait. */
    private boolean tryToStart(final Waiting command)
    {
        final OwnerMarket market = command.market;
        final boolean isHandover = Command.HANDOVER == command.request.type();
        final boolean isMove = isHandover || (Command.PROMOTE == command.request.type() && !command.request.isLossAccepted());
        final int targetId = isHandover ? nodes.idOf(command.request.nodeName()) : node.id();
        final OwnerMarket unready = isMove ? markets.machines.findUnready(market, targetId) : null;
        // A command for all markets includes the partner.
        final OwnerMarket partner = isMove && 0 != command.request.marketId() ? markets.machines.partnerOf(market) : null;
        final boolean isBusy = null != partner && (market.ownerChangeRunner.isBusy() || partner.ownerChangeRunner.isBusy());
        if ((null != unready || isBusy) && node.nanoTime() - command.deadlineNs < 0)
        {
            return false;
        }

        final int ownerId = market.lastKnownOwnerNodeId();
        if (null != unready)
        {
            command.reply.refused(market, "the state machine of market " + unready.name() + " has no ready replica at " +
                nodes.describe(targetId) + ", and would stop answering: start that replica, and wait until 'belay status' " +
                "shows it as STANDBY and not as diverged. To move the market anyway, stop the primary first");
        }
        else if (null != partner && isHandover && !market.isOwner() && ownerId == targetId)
        {
            command.reply.done(market, "the market has already moved there, together with " + partner.name());
        }
        else
        {
            start(command.request, market, command.reply);
            if (null != partner && !isBusy && market.ownerChangeRunner.isBusy() && ownerId == partner.lastKnownOwnerNodeId() &&
                targetId == partner.standbyNodeId())
            {
                start(command.request, partner, command.reply.forPartner());
            }
        }

        return true;
    }

    private void start(final OperatorCommand request, final OwnerMarket market, final CommandReply reply)
    {
        final Command command = request.type();
        final String nodeName = request.nodeName();
        if (market.ownerChangeRunner.isBusy())
        {
            reply.refused(market, "another change of this market is in progress");
        }
        else if (node.disk().isStalled())
        {
            reply.refused(market, "the disk of this node is stalled" + (Command.HANDOVER == command ?
                ": 'belay promote --node " + nodeName + " --market " + market.name() + "' makes that node the owner" :
                ", so the node cannot take over a market; try again when the disk has recovered"));
        }
        else
        {
            switch (command)
            {
                case PROMOTE -> promote(market, reply, request.isLossAccepted());
                case HANDOVER -> handOver(market, reply, nodeName);
                default -> assign(market, reply, nodeName, request.isLossAccepted(), request.isWipeConfirmed());
            }
        }
    }

    private void promoteAllOf(final ClientSession session, final OperatorCommand request, final CommandReply reply)
    {
        final String ownerName = request.nodeName();

        final int ownerNodeId = nodes.idOf(ownerName);
        final List<OwnerMarket> owned = new ArrayList<>(markets.all());
        owned.removeIf((market) -> market.isOwnerByEpoch() || market.lastKnownOwnerNodeId() != ownerNodeId);
        if (owned.isEmpty())
        {
            reply.refused(null, MarketDefinition.NOBODY == ownerNodeId ? nodes.notConfigured(ownerName) :
                "node '" + ownerName + "' " + (node.id() == ownerNodeId ?
                    "is the node being promoted; name the node that currently owns the markets" :
                    "owns no market that this node knows"));

            return;
        }

        final MultiMarketCommand group = new MultiMarketCommand(reply, owned.size());
        for (final OwnerMarket market : owned)
        {
            startOrWait(request, market, new CommandReply(node, nodes, replies, session, request.correlationId(), group));
        }
    }

    private void promote(final OwnerMarket market, final CommandReply reply, final boolean isLossAccepted)
    {
        if (market.isOwnerByEpoch())
        {
            replyAlreadyOwner(market, reply);
        }
        else
        {
            market.ownerChangeRunner.begin(new Promotion(market, node, nodes, reply, isLossAccepted));
        }
    }

    /**
     * Responds to the promotion of a node that is already the owner. The operator wants the market to accept appends, so this
     * counts as success only if the market is live.
     */
    private void replyAlreadyOwner(final OwnerMarket market, final CommandReply reply)
    {
        final String alreadyOwner = "this node is already the owner";
        final String standbyAdvice = market.describeSecondReplica();
        if (OwnerState.LIVE == market.reportedState())
        {
            reply.done(market, alreadyOwner + (1 == market.w() ? ", running on one replica" : "") + standbyAdvice);
        }
        else
        {
            reply.refused(
                market, alreadyOwner + (1 == market.w() ? "; the market does not accept appends yet: " + market.problem() :
                    standbyAdvice));
        }
    }

    private void handOver(final OwnerMarket market, final CommandReply reply, final String nodeName)
    {
        final int nodeId = nodes.idOf(nodeName);
        final HandoverCode code = Handover.checkPreconditions(market, nodeId);
        if (HandoverCode.ACCEPTED == code && null != nodes.publisher(nodeId))
        {
            market.ownerChangeRunner.begin(new Handover(market, node, nodes, reply, nodes.publisher(nodeId), node.nextSession()));
        }
        else
        {
            reply.refused(market, HandoverCode.NOT_OWNER == code ? notOwner(market) :
                MarketDefinition.NOBODY == nodeId ? nodes.notConfigured(nodeName) :
                node.id() == nodeId ? "node '" + nodeName + "' already owns the market" :
                "node '" + nodeName + "' is not the market's standby, or has not caught up" +
                    (market.problem().isEmpty() ? "" : ": " + market.problem()));
        }
    }

    private void assign(
        final OwnerMarket market,
        final CommandReply reply,
        final String nodeName,
        final boolean isLossAccepted,
        final boolean isWipeConfirmed)
    {
        final boolean isRemoval = nodeName.isEmpty();
        final int nodeId = isRemoval ? MarketDefinition.NOBODY : nodes.idOf(nodeName);
        reply.warnIfDone(markets.machines.assignmentWarning(market, nodeId));
        if (!market.isOwner())
        {
            reply.refused(market, notOwner(market));
        }
        else if (!isRemoval && (MarketDefinition.NOBODY == nodeId || null == links.to(nodeId)))
        {
            reply.refused(market, MarketDefinition.NOBODY == nodeId ? nodes.notConfigured(nodeName) :
                "node '" + nodeName + "' owns the market, and cannot be its standby too; name another node");
        }
        else if (null != market.quorum.ofNode(nodeId) && market.quorum.ofNode(nodeId).isForeign)
        {
            reply.refused(market, "node '" + nodeName + "': " + ReplicaErrorMessages.FOREIGN);
        }
        else if (nodeId == market.term.partnerNodeId() && market.reports.divergedEntries().isEmpty())
        {
            reply.done(market, isRemoval ? "the market already has no standby" : "that node is already the standby");
        }
        else
        {
            final String reason = StandbyAssignment.rejectionReason(
                market, nodes, !isRemoval && links.to(nodeId).isAlive(), nodeId, isLossAccepted, isWipeConfirmed);
            if (null == reason)
            {
                market.selector.onAssigned(nodeId);
                market.ownerChangeRunner.begin(
                    new StandbyAssignment(market, node, nodes, reply, nodeId, isLossAccepted, isWipeConfirmed));
            }
            else
            {
                reply.refused(market, reason);
            }
        }
    }

    private String notOwner(final OwnerMarket market)
    {
        return "this node does not own the market; node '" + market.ownerName() + "' does";
    }
}
