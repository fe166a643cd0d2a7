package io.belay.replication.term;

import java.util.List;

import io.belay.replication.client.ClientPublisher;
import io.belay.replication.client.ClientSession;
import io.belay.replication.log.Caller;
import io.belay.replication.log.OwnerNode;
import io.belay.sbe.client.CommandCode;

/**
 * The answer that an operator's command awaits. Given once; sent when the operator's stream has room.
 */
final class CommandReply
{
    private final OwnerNode node;
    private final PeerNodes nodes;
    private final List<CommandReply> answered;
    private final ClientSession session;
    private final long correlationId;
    private final long startNs;
    private final CommandGroup group;
    private String command = "";
    private Caller caller = Caller.UNKNOWN;
    private CommandCode code;
    private String text;
    private long marketId;
    private long epoch;
    private String ownerName = "";
    private String standbyName = "";
    private int w;
    private long durationNs;

    /**
     * @param answered those that are sent as soon as there is room.
     * @param group    when the command is about several markets, of which this answers for one; else null.
     */
    CommandReply(
        final OwnerNode node,
        final PeerNodes nodes,
        final List<CommandReply> answered,
        final ClientSession session,
        final long correlationId,
        final CommandGroup group)
    {
        this.node = node;
        this.nodes = nodes;
        this.answered = answered;
        this.group = group;
        this.session = session;
        this.correlationId = correlationId;
        startNs = node.nanoTime();
    }

    /** As it stands in the node's history. */
    CommandReply of(final String words, final Caller givenBy)
    {
        command = words;
        caller = givenBy;
        return this;
    }

    /** It was done. */
    void done(final OwnerMarket market, final String remark)
    {
        answer(CommandCode.DONE, market, remark);
    }

    /** Nothing was begun. */
    void refused(final OwnerMarket market, final String why)
    {
        answer(CommandCode.REFUSED, market, why);
    }

    /** It was begun, and given up. */
    void failed(final OwnerMarket market, final String why)
    {
        answer(CommandCode.FAILED, market, why);
    }

    private void answer(final CommandCode how, final OwnerMarket market, final String words)
    {
        code = how;
        text = words;
        marketId = null == market ? 0 : market.log().marketId();
        epoch = null == market ? 0 : market.isOwner() ? market.epoch() : market.place().fenceEpoch();
        ownerName = null == market ? "" : nodes.name(market.ownerNodeId());
        standbyName = null == market ? "" : nodes.name(standbyOf(market));
        w = null == market ? 0 : market.w();
        durationNs = node.nanoTime() - startNs;
        if (null == group)
        {
            answered.add(this);
            node.events.onCommand(command, caller, marketId, how.name(), words, durationNs);
        }
        else
        {
            group.ended(market, how, words);
        }
    }

    /** A node that has handed a market over is its standby from then on. */
    private int standbyOf(final OwnerMarket market)
    {
        final boolean isStandby = !market.isOwner() && CommandCode.DONE == code;

        return isStandby ? node.id() : market.standbyNodeId();
    }

    /** All markets of a command have ended. */
    void all(final CommandCode how, final String words)
    {
        answer(how, null, words);
    }

    /** False when it must be tried again. */
    boolean send(final ClientPublisher publisher)
    {
        return session.isClosed() || publisher.commandAnswer(
            session, code, correlationId, marketId, epoch, durationNs, w, text, ownerName, standbyName) ||
            !session.stream.isConnected();
    }
}
