package io.belay.replication.term;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

import io.belay.replication.MarketDefinition;
import io.belay.replication.internal.follower.FollowerReport;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.sbe.wal.HandoverCode;

/**
 * Moves all markets to this node's site. It asks each owner to make this node the standby, then to hand over, and finally assigns
 * a standby at this site. These are the ordinary changes, so an interruption at any point loses nothing.
 * <p>
 * Unlike a {@link Promotion}, it never takes over from an owner that responds late, as one behind a long link does.
 */
final class SiteSwitch implements SiteChange
{
    /** The id of a HandoverRequest that only asks whether the sender could become the standby. */
    private static final long CHECK_ID = Long.MIN_VALUE;
    /** The id of a HandoverRequest that asks the owner to make the sender its standby. */
    private static final long STANDBY_ID = Long.MIN_VALUE + 1;
    private static final long RETRY_NS = 100_000_000L;
    private static final long CHECK_TIMEOUT_NS = 3_000_000_000L;
    /** The longest time without progress, which covers an assignment that times out. */
    private static final long PROGRESS_TIMEOUT_NS = 20_000_000_000L;

    private final OwnerNode node;
    private final PeerNodes nodes;
    private final MachinePlacement machines;
    private final CommandReply reply;
    private final boolean isDryRun;
    private final Map<OwnerMarket, Move> moves = new LinkedHashMap<>();
    private boolean isChecked;
    private long deadlineNs;
    private int highestProgress;

    private final class Move
    {
        final OwnerMarket market;
        final List<Integer> localPeers;
        ReplicaStatusSurvey survey;
        final long handoverId = node.nextSession();
        final long epoch;
        /** The owner's last response in this phase, or null. */
        HandoverCode response;
        long requestNs = node.nanoTime();

        Move(final OwnerMarket market)
        {
            this.market = market;
            localPeers = SiteCommands.localPeers(market, node, nodes);
            survey = new ReplicaStatusSurvey(market, node, nodes);
            epoch = market.sharedState().newestEstablished();
        }

        boolean isStandbyOrOwner()
        {
            return market.isOwner() || HandoverCode.ACCEPTED == response;
        }

        /** Returns whether another node of this site can become the standby, or the site has no other node. */
        boolean hasLocalStandby()
        {
            return localPeers.isEmpty() ||
                localPeers.stream().map(survey::statusOf).anyMatch((status) -> null != status && status.epoch() >= epoch);
        }

        boolean isDone()
        {
            return market.isOwnerByEpoch() && OwnerState.LIVE == market.reportedState() && !market.ownerChangeRunner.isBusy() &&
                (localPeers.isEmpty() || localPeers.contains(market.standbyNodeId()));
        }
    }

    SiteSwitch(
        final List<OwnerMarket> markets,
        final OwnerNode node,
        final PeerNodes nodes,
        final MachinePlacement machines,
        final CommandReply reply,
        final boolean isDryRun)
    {
        this.node = node;
        this.nodes = nodes;
        this.machines = machines;
        this.reply = reply;
        this.isDryRun = isDryRun;
        deadlineNs = node.nanoTime() + CHECK_TIMEOUT_NS;
        markets.forEach((market) -> moves.put(market, new Move(market)));
        moves.values().removeIf((move) -> move.isDone() ||
            (move.localPeers.contains(move.market.lastKnownOwnerNodeId()) &&
            move.market.selector.isAvailable(move.market.lastKnownOwnerNodeId()) &&
            nodes.isAtLocalSite(move.market.standbyNodeId())));
    }

    static boolean isRequest(final long handoverId)
    {
        return CHECK_ID == handoverId || STANDBY_ID == handoverId;
    }

    /** Handles a request at the owner. The response to {@link #STANDBY_ID} is BUSY until the sender is the standby. */
    static HandoverCode onRequest(
        final OwnerMarket market, final OwnerNode node, final PeerNodes nodes, final int fromNodeId, final long requestId)
    {
        final HandoverCode code = Handover.checkPreconditions(market, fromNodeId);
        if (HandoverCode.NOT_IN_SYNC != code || OwnerState.LIVE != market.state() || !market.selector.isCaughtUp(fromNodeId))
        {
            return code;
        }

        if (CHECK_ID == requestId)
        {
            return HandoverCode.ACCEPTED;
        }

        if (fromNodeId != market.term.partnerNodeId())
        {
            assign(market, node, nodes, fromNodeId);
        }

        return HandoverCode.BUSY;
    }

    private static void assign(final OwnerMarket market, final OwnerNode node, final PeerNodes nodes, final int standbyNodeId)
    {
        final CommandReply event = CommandReply.ofAutomaticChange(
            node, nodes, "change of the standby to " + nodes.name(standbyNodeId) + ", for a site switch");
        market.ownerChangeRunner.failBackTo(MarketDefinition.NOBODY);
        market.selector.onAssigned(standbyNodeId);
        market.ownerChangeRunner.begin(new StandbyAssignment(market, node, nodes, event, standbyNodeId, false, false));
    }

    @Override
    public void onResponse(final OwnerMarket market, final long requestId, final HandoverCode code)
    {
        if (moves.containsKey(market) && requestId == (isChecked ? STANDBY_ID : CHECK_ID))
        {
            moves.get(market).response = code;
        }
    }

    @Override
    public void onPeerStatus(final OwnerMarket market, final long requestId, final PeerReplicaStatus status)
    {
        if (moves.containsKey(market))
        {
            moves.get(market).survey.onResponse(requestId, status);
        }
    }

    @Override
    public boolean step(final long nowNs)
    {
        return isChecked ? move(nowNs) : check(nowNs);
    }

    private boolean check(final long nowNs)
    {
        for (final Move move : moves.values())
        {
            if (null != obstacle(move))
            {
                if (move.survey.isComplete(nowNs) && !move.hasLocalStandby())
                {
                    move.survey = new ReplicaStatusSurvey(move.market, node, nodes); // The node may have caught up since.
                }

                request(move, false, nowNs);
            }
        }

        final List<String> obstacles = describe(this::obstacle);
        if (obstacles.isEmpty() && (isDryRun || moves.isEmpty()))
        {
            reply.done(null, describeResult(" would move"));
            return true;
        }

        if (obstacles.isEmpty())
        {
            isChecked = true;
            deadlineNs = nowNs + PROGRESS_TIMEOUT_NS;
            moves.values().forEach((move) -> move.response = null);
        }
        else if (nowNs - deadlineNs >= 0)
        {
            reply.refused(null, "nothing was changed, because " + SiteCommands.list(obstacles));
            return true;
        }

        return false;
    }

    /** Returns why a market cannot move, or null if it can. */
    private String obstacle(final Move move)
    {
        final OwnerMarket market = move.market;
        final String owner = nodes.describe(market.lastKnownOwnerNodeId());
        if (market.isOwner() && OwnerState.LIVE != market.reportedState())
        {
            return "this node is the owner, but accepts no appends: " + market.problem();
        }

        if (!move.isStandbyOrOwner())
        {
            return null == move.response ?
                "its owner, " + owner + ", does not respond. If its site is lost, use 'belay site promote'" :
                HandoverCode.NOT_IN_SYNC == move.response ?
                "this node has not caught up with " + owner + ", or the market is not live there; see 'belay status'" :
                owner + " responded with " + move.response + "; try again in a moment";
        }

        if (!market.isOwner() && null != machines.findUnready(market, node.id()))
        {
            return "its state machine has no ready replica beside this node; start one, or stop the primary";
        }

        return move.hasLocalStandby() ? null :
            "no other node of this site follows it, to become the standby; start " + nodes.describe(move.localPeers.get(0)) +
            ", or wait until it has caught up";
    }

    private boolean move(final long nowNs)
    {
        // No market moves before all can, so that those of a state machine move together.
        final boolean mayHandOver = moves.values().stream().allMatch(Move::isStandbyOrOwner);
        int progress = 0;
        for (final Move move : moves.values())
        {
            progress += move.isDone() ? 3 : move.market.isOwner() ? 2 : move.isStandbyOrOwner() ? 1 : 0;
            if (move.market.isOwner())
            {
                assignLocalStandby(move);
            }
            else
            {
                request(move, mayHandOver, nowNs);
            }
        }

        if (progress > highestProgress)
        {
            highestProgress = progress;
            deadlineNs = nowNs + PROGRESS_TIMEOUT_NS;
        }

        if (moves.values().stream().allMatch(Move::isDone))
        {
            reply.done(null, describeResult(" moved"));
            return true;
        }

        if (nowNs - deadlineNs >= 0)
        {
            reply.failed(null, "nothing is lost, but the switch is incomplete. Repeat the command, here or at the other site; " +
                SiteCommands.list(describe(this::remainingStep)));
            return true;
        }

        return false;
    }

    /** The owner answers a request for a hand-over with a Pass, which this node accepts from the node that it follows. */
    private void request(final Move move, final boolean mayHandOver, final long nowNs)
    {
        final PeerPublisher owner = nodes.publisher(move.market.lastKnownOwnerNodeId());
        final long marketId = move.market.log().marketId();
        if (null != owner && nowNs - move.requestNs >= 0 && owner.handoverRequest(isChecked ? STANDBY_ID : CHECK_ID, marketId) &&
            (!mayHandOver || owner.handoverRequest(move.handoverId, marketId)))
        {
            move.requestNs = nowNs + RETRY_NS;
        }
    }

    private void assignLocalStandby(final Move move)
    {
        final OwnerMarket market = move.market;
        final FollowerReport follower = market.selector.bestFollower(MarketDefinition.NOBODY);
        if (OwnerState.LIVE == market.state() && !market.ownerChangeRunner.isBusy() && null != follower &&
            !move.localPeers.contains(market.term.partnerNodeId()) && market.selector.isCaughtUp(follower.nodeId()))
        {
            assign(market, node, nodes, follower.nodeId());
        }
    }

    private String remainingStep(final Move move)
    {
        return move.isDone() ? null : move.market.isOwner() ? "it has no standby at this site yet" :
            move.isStandbyOrOwner() ? "it has not been handed over" : "this node has not become its standby";
    }

    private List<String> describe(final Function<Move, String> problem)
    {
        return moves.values().stream()
            .map((move) -> null == problem.apply(move) ? null : "market " + move.market.name() + ": " + problem.apply(move))
            .filter(Objects::nonNull).toList();
    }

    private String describeResult(final String verb)
    {
        return moves.isEmpty() ? "all markets are already at this site" :
            moves.size() + (1 == moves.size() ? " market" : " markets") + verb + " to " + nodes.describe(node.id()) +
            (moves.values().stream().noneMatch((move) -> move.localPeers.isEmpty()) ? "" :
            ". This site has no second node, so the standby stays at the other site, and every append crosses the link");
    }

    @Override
    public void onMarketRemoved(final OwnerMarket market)
    {
        moves.remove(market);
    }
}
