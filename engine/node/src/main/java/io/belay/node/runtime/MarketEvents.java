package io.belay.node.runtime;

import java.util.Map;

import io.belay.node.history.Event;
import io.belay.node.status.NodeTotals;
import io.belay.replication.MarketDefinition;
import io.belay.replication.OwnerView;
import io.belay.replication.log.Caller;
import io.belay.replication.log.OwnerEvents;
import io.belay.replication.log.OwnerState;
import org.agrona.SystemUtil;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;

/** Turns the state transitions of a node's markets into entries of the event log. Confined to the owner agent's thread. */
final class MarketEvents implements OwnerEvents
{
    private final NodeHistory history;
    private final NodeTotals totals;
    private final Map<Integer, String> nodeNames;
    private final NanoClock clock;
    private final Long2ObjectHashMap<Course> markets = new Long2ObjectHashMap<>();

    /** The tracked state of one market. */
    private static final class Course
    {
        private final MarketDefinition configured;
        private final OwnerView view;
        private OwnerState state = OwnerState.FOLLOWING;
        private boolean hasBeenLive;
        private boolean isFailover;
        private boolean isPaused;
        private boolean isOnOneDisk;
        private int formerOwnerId;
        private String cause = "";
        private long ownedNs;
        private long haltedNs;
        private long oneDiskNs;

        Course(final MarketDefinition configured, final OwnerView view)
        {
            this.configured = configured;
            this.view = view;
        }
    }

    MarketEvents(final NodeHistory history, final NodeTotals totals, final Map<Integer, String> nodeNames, final NanoClock clock)
    {
        this.history = history;
        this.totals = totals;
        this.nodeNames = nodeNames;
        this.clock = clock;
    }

    void add(final MarketDefinition configured, final OwnerView view)
    {
        markets.put(configured.marketId(), new Course(configured, view));
        if (view.isOwner())
        {
            onState(configured.marketId(), view.state(), "");
        }
    }

    @Override
    public void onFailover(final long marketId)
    {
        markets.get(marketId).isFailover = true;
    }

    @Override
    public void onState(final long marketId, final OwnerState state, final String why)
    {
        final Course market = markets.get(marketId);
        if (null == market)
        {
            return; // The market's first term starts before add() is called for it.
        }

        final long nowNs = clock.nanoTime();
        if (OwnerState.LIVE == market.state || OwnerState.FOLLOWING == market.state)
        {
            market.haltedNs = nowNs;
            market.formerOwnerId = market.view.establishedNodeId();
        }

        // Only the first transition of a term or a repair gives the cause. Later ones describe what the market is waiting for.
        market.cause = OwnerState.OPENING_OWN == state || OwnerState.REPAIRING == state ? why : market.cause;
        market.state = state;
        switch (state)
        {
            case LIVE -> onLive(market, nowNs);
            case FOLLOWING -> onSteppedDown(market, why, nowNs);
            case REPAIRING ->
            {
                market.isPaused = true;
                tell(market, Event.Kind.PAUSED, "not accepting appends: the standby is unavailable", why, 0);
            }
            default ->
            {
            }
        }
    }

    private void onLive(final Course market, final long nowNs)
    {
        final long pauseNs = nowNs - market.haltedNs;
        final boolean isOnOneDisk = market.view.w() < market.configured.w();
        if (!market.hasBeenLive)
        {
            onOwned(market, nowNs);
        }
        else if (market.isPaused && isOnOneDisk == market.isOnOneDisk)
        {
            tell(market, Event.Kind.RESUMED, "accepting appends again", "the standby has caught up", pauseNs);
        }

        if (isOnOneDisk && !market.isOnOneDisk)
        {
            market.oneDiskNs = nowNs;
            tell(market, Event.Kind.ONE_DISK, "running degraded at W=1", market.hasBeenLive ? market.cause : "",
                market.hasBeenLive ? pauseNs : 0);
        }
        else if (!isOnOneDisk && market.isOnOneDisk)
        {
            tell(market, Event.Kind.TWO_DISKS, "back at W=2", market.cause, nowNs - market.oneDiskNs);
        }

        market.hasBeenLive = true;
        market.isPaused = false;
        market.isOnOneDisk = isOnOneDisk;
    }

    private void onOwned(final Course market, final long nowNs)
    {
        market.ownedNs = nowNs;
        final boolean isTaken = 0 != market.formerOwnerId && market.formerOwnerId != market.view.ownerNodeId();
        final String what = isTaken ? "taken over from " + nameOf(market.formerOwnerId) : "owned by this node";
        final long tookNs = nowNs - market.haltedNs;
        if (market.isFailover)
        {
            totals.add(NodeTotals.FAILOVERS, 1);
            tell(market, Event.Kind.FAILOVER, what, "the owner was unresponsive for " +
                SystemUtil.formatDuration(market.configured.failoverAfterNs()), market.configured.failoverAfterNs() + tookNs);
        }
        else
        {
            tell(market, Event.Kind.OWNER, what, market.cause.isEmpty() ? "the node has started" : market.cause, tookNs);
        }

        totals.add(NodeTotals.TAKEOVERS, isTaken ? 1 : 0);
    }

    private void onSteppedDown(final Course market, final String why, final long nowNs)
    {
        final int ownerId = market.view.ownerNodeId();
        if (market.hasBeenLive || market.view.establishedNodeId() != market.formerOwnerId || ownerId != market.formerOwnerId)
        {
            tell(market, Event.Kind.STEPPED_DOWN, 0 == ownerId ? "not owned by this node" : "owned by " + nameOf(ownerId), why,
                market.hasBeenLive ? nowNs - market.ownedNs : 0);
        }

        market.hasBeenLive = false;
        market.isFailover = false;
        market.isPaused = false;
        market.isOnOneDisk = false;
    }

    @Override
    public void onCommand(
        final String command,
        final Caller caller,
        final long marketId,
        final String ending,
        final String text,
        final long durationNs)
    {
        final Course market = markets.get(marketId);
        history.onResult(null == market ? null : market.configured.name(), command, ending, text, durationNs, caller);
    }

    private void tell(final Course market, final Event.Kind kind, final String what, final String cause, final long durationNs)
    {
        history.add(kind, market.configured.name(), what, cause, durationNs);
    }

    private String nameOf(final int nodeId)
    {
        return nodeNames.getOrDefault(nodeId, "the node with id " + nodeId);
    }
}
