package io.belay.replication.term;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Supplier;

import io.belay.replication.log.OperatorCommand;
import io.belay.replication.log.OwnerNode;
import io.belay.sbe.client.Command;
import io.belay.sbe.wal.HandoverCode;

/**
 * Runs the {@link SiteChange}s one after the other. A change continues if its operator's process dies, so a repeated command
 * waits for it. Each change derives its work from the state of the markets, and so completes what an earlier one has left.
 */
final class SiteCommands
{
    private static final long STEP_INTERVAL_NS = 10_000_000L;
    private static final int QUEUED_MAX = 16;
    private static final int LISTED_MAX = 20;

    private final OwnerNode node;
    private final PeerNodes nodes;
    private final List<OwnerMarket> markets;
    private final MachinePlacement machines;
    private final Queue<Supplier<SiteChange>> queued = new ArrayDeque<>();
    private final Map<OwnerMarket, Long> truncatedPositions = new HashMap<>();
    private SiteChange current;
    private long stepNs;

    SiteCommands(final OwnerNode node, final PeerNodes nodes, final List<OwnerMarket> markets, final MachinePlacement machines)
    {
        this.node = node;
        this.nodes = nodes;
        this.markets = markets;
        this.machines = machines;
    }

    static boolean handles(final Command command)
    {
        return Command.PROMOTE != command && Command.HANDOVER != command && Command.ASSIGN != command;
    }

    /** Queues an authorised command for one market, or for all if the market is null. */
    void onCommand(final OperatorCommand request, final OwnerMarket market, final CommandReply reply)
    {
        final List<OwnerMarket> members = (null == market ? markets : List.of(market)).stream()
            .filter((each) -> each.definition.memberNodeIds().contains(node.id())).toList();
        final boolean isForSite = Command.REJOIN != request.type();
        if (members.isEmpty())
        {
            reply.refused(market, "this node is not a member of a market with followers; see belay.market.followers" +
                (isForSite ? "" : ". A diverged standby rejoins with 'belay assign --accept-loss' at the owner"));
        }
        else if (isForSite && members.stream().allMatch((each) ->
            each.definition.memberNodeIds().stream().allMatch(nodes::isAtLocalSite)))
        {
            reply.refused(market, "all nodes are at the same site; set belay.node.NAME.site for each node");
        }
        else if (queued.size() >= QUEUED_MAX || node.disk().isStalled())
        {
            reply.refused(market, node.disk().isStalled() ? "the disk of this node is stalled" : "too many commands are waiting");
        }
        else
        {
            queued.add(() -> switch (request.type())
            {
                case SITE_PROMOTE -> new SitePromotion(members, node, nodes, reply, request.isLossAccepted(), hasTruncatedLog());
                case TRUNCATE ->
                    new FollowerTruncation(market, node, reply, request, (position) -> truncatedPositions.put(market, position));
                case REJOIN -> new Rejoin(members, node, reply, request.isLossAccepted());
                default -> new SiteSwitch(members, node, nodes, machines, reply, Command.SITE_SWITCH != request.type());
            });
        }
    }

    /** Returns whether a log has received nothing since it was truncated. */
    private boolean hasTruncatedLog()
    {
        return truncatedPositions.entrySet().stream()
            .anyMatch((each) -> each.getKey().sharedState().durablePosition() == each.getValue());
    }

    void step()
    {
        if (null == current && !queued.isEmpty())
        {
            current = queued.remove().get();
            stepNs = node.nanoTime();
        }

        if (null != current && node.nanoTime() - stepNs >= 0)
        {
            stepNs = node.nanoTime() + STEP_INTERVAL_NS;
            current = current.step(node.nanoTime()) ? null : current;
        }
    }

    void onMarketRemoved(final OwnerMarket market)
    {
        truncatedPositions.remove(market);
        if (null != current)
        {
            current.onMarketRemoved(market);
        }
    }

    void onResponse(final OwnerMarket market, final long requestId, final HandoverCode code)
    {
        if (null != current)
        {
            current.onResponse(market, requestId, code);
        }
    }

    void onPeerStatus(final OwnerMarket market, final long requestId, final PeerReplicaStatus status)
    {
        if (null != current)
        {
            current.onPeerStatus(market, requestId, status);
        }
    }

    /** Returns a market's other members at this node's site. */
    static List<Integer> localPeers(final OwnerMarket market, final OwnerNode node, final PeerNodes nodes)
    {
        return market.definition.memberNodeIds().stream().filter((id) -> id != node.id() && nodes.isAtLocalSite(id)).toList();
    }

    /** Joins as many clauses as fit into a reply. */
    static String list(final List<String> clauses)
    {
        return String.join("; ", clauses.subList(0, Math.min(clauses.size(), LISTED_MAX))) +
            (clauses.size() > LISTED_MAX ? "; and " + (clauses.size() - LISTED_MAX) + " more" : "");
    }
}
