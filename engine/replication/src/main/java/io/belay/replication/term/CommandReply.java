package io.belay.replication.term;

import java.util.ArrayList;
import java.util.List;

import io.belay.replication.client.ClientPublisher;
import io.belay.replication.client.ClientSession;
import io.belay.replication.log.Caller;
import io.belay.replication.log.OwnerNode;
import io.belay.sbe.client.CommandCode;

/**
 * The pending response to an operator's command. It is completed once, and sent when the operator's stream accepts it.
 */
final class CommandReply
{
    private final OwnerNode node;
    private final PeerNodes nodes;
    private final List<CommandReply> completedReplies;
    private final ClientSession session;
    private final long correlationId;
    private final long startNs;
    private final MultiMarketCommand group;
    private String command = "";
    private Caller caller = Caller.UNKNOWN;
    private String warning = "";
    private CommandCode code;
    private String text;
    private long marketId;
    private long epoch;
    private String ownerName = "";
    private String standbyName = "";
    private int w;
    private long durationNs;

    /**
     * Creates an uncompleted reply.
     *
     * @param completedReplies the queue of completed replies that await sending.
     * @param group    collects this result if it is for one of several markets of a command, otherwise null.
     */
    CommandReply(
        final OwnerNode node,
        final PeerNodes nodes,
        final List<CommandReply> completedReplies,
        final ClientSession session,
        final long correlationId,
        final MultiMarketCommand group)
    {
        this.node = node;
        this.nodes = nodes;
        this.completedReplies = completedReplies;
        this.group = group;
        this.session = session;
        this.correlationId = correlationId;
        startNs = node.nanoTime();
    }

    /** Returns a reply for a change that the node has started itself. It appears in the event log, and is not sent. */
    static CommandReply ofAutomaticChange(final OwnerNode node, final PeerNodes nodes, final String description)
    {
        return new CommandReply(node, nodes, new ArrayList<>(), null, 0, null).describedAs(description, Caller.UNKNOWN);
    }

    /** Sets the command text and the caller for the node's event log. */
    CommandReply describedAs(final String message, final Caller issuedBy)
    {
        command = message;
        caller = issuedBy;
        return this;
    }

    /** Returns a reply for a market that moves along. It appears in the event log, and is not sent. */
    CommandReply forPartner()
    {
        return new CommandReply(node, nodes, new ArrayList<>(), session, correlationId, null).describedAs(command, caller);
    }

    /** Sets a text that is added to the reply if the change succeeds. */
    void warnIfDone(final String message)
    {
        warning = message;
    }

    /** Completes the reply: the change succeeded. */
    void done(final OwnerMarket market, final String remark)
    {
        complete(CommandCode.DONE, market, remark + (remark.isEmpty() || warning.isEmpty() ? "" : "; ") + warning);
    }

    /** Completes the reply: the change was rejected without being made. */
    void refused(final OwnerMarket market, final String reason)
    {
        complete(CommandCode.REFUSED, market, reason);
    }

    /** Completes the reply: the change was started, but did not complete. */
    void failed(final OwnerMarket market, final String reason)
    {
        complete(CommandCode.FAILED, market, reason);
    }

    private void complete(final CommandCode result, final OwnerMarket market, final String message)
    {
        code = result;
        text = message;
        marketId = null == market ? 0 : market.log().marketId();
        epoch = null == market ? 0 : market.isOwner() ? market.epoch() : market.sharedState().fenceEpoch();
        ownerName = null == market ? "" : market.ownerName();
        standbyName = null == market ? "" : nodes.name(standbyOf(market));
        w = null == market ? 0 : market.w();
        durationNs = node.nanoTime() - startNs;
        if (null == group)
        {
            completedReplies.add(this);
            node.events.onCommand(command, caller, marketId, result.name(), message, durationNs);
        }
        else
        {
            group.onMarketFinished(market, result, message);
        }
    }

    /** Returns the standby to report. A node that has handed a market over is its standby. */
    private int standbyOf(final OwnerMarket market)
    {
        final boolean isStandby = !market.isOwner() && CommandCode.DONE == code;

        return isStandby ? node.id() : market.standbyNodeId();
    }

    /** Completes the reply to a command for several markets. */
    void completeAll(final CommandCode result, final String message)
    {
        complete(result, null, message);
    }

    boolean isFor(final ClientSession client)
    {
        return session == client;
    }

    /** Sends the reply. Returns false if the caller must retry. */
    boolean send(final ClientPublisher publisher)
    {
        return session.isClosed() || publisher.commandAnswer(
            session, code, correlationId, marketId, epoch, durationNs, w, text, ownerName, standbyName) ||
            !session.stream.isConnected();
    }
}
