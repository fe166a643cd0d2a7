package io.belay.node.runtime;

import java.util.Map;

import io.belay.journal.EpochChain;
import io.belay.node.MarketFollower;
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
    private final NodeEventLog eventLog;
    private final NodeTotals totals;
    private final DeletedMarkets deleted;
    private final NanoClock clock;
    private final Long2ObjectHashMap<TrackedMarket> markets = new Long2ObjectHashMap<>();
    private Map<Integer, String> nodeNames;

    /** The tracked state of one market. */
    private static final class TrackedMarket
    {
        private final OwnerView view;
        private final Runnable onUnplannedSwap;
        private MarketDefinition configured;
        private String firstCause = "the node has started";
        private OwnerState state = OwnerState.FOLLOWING;
        private boolean hasBeenLive;
        private boolean isFailover;
        private boolean isPaused;
        private boolean isDegraded;
        private boolean isBelowMinimumW;
        /** Whether the standby has been lost or slow, or its owner has failed, since the market was last live at W=2. */
        private boolean hasLostReplica;
        private long liveEpoch;
        private int formerOwnerId;
        private String cause = "";
        private long ownedSinceNs;
        private long haltedSinceNs;
        private long degradedSinceNs;

        TrackedMarket(final MarketDefinition configured, final OwnerView view, final Runnable onUnplannedSwap)
        {
            this.configured = configured;
            this.view = view;
            this.onUnplannedSwap = onUnplannedSwap;
        }
    }

    MarketEvents(final NodeEventLog eventLog, final NodeTotals totals, final Map<Integer, String> nodeNames,
        final NanoClock clock)
    {
        this.eventLog = eventLog;
        this.totals = totals;
        this.nodeNames = nodeNames;
        this.clock = clock;
        deleted = new DeletedMarkets(clock);
    }

    void add(final MarketDefinition configured, final OwnerView view, final Runnable onUnplannedSwap)
    {
        markets.put(configured.marketId(), new TrackedMarket(configured, view, onUnplannedSwap));
        if (view.isOwner())
        {
            onState(configured.marketId(), view.state(), "");
        }
    }

    /** Logs a market that has just been added to the running node. The event file merges the events of a batch. */
    void onCreated(final long marketId)
    {
        markets.get(marketId).firstCause = "the market was created";
        logEvent(markets.get(marketId), Event.Kind.CREATED, "created", "", 0);
    }

    void onClosed(final long marketId, final boolean isConflicting)
    {
        logEvent(markets.get(marketId), Event.Kind.CLOSED, "closed",
            isConflicting ? "it was created twice, with different placements or names" : "", 0);
    }

    /** Logs the deletion of a market, and ignores its later transitions. */
    void remove(final long marketId)
    {
        final TrackedMarket market = markets.remove(marketId);
        if (null != market)
        {
            deleted.add(market.configured.name());
            logEvent(market, Event.Kind.DELETED, "deleted", "", 0);
        }
    }

    /** Returns the deletions for the node's report. Thread-safe. */
    DeletedMarkets deleted()
    {
        return deleted;
    }

    void redefine(final MarketDefinition configured)
    {
        markets.get(configured.marketId()).configured = configured;
    }

    void nodeNames(final Map<Integer, String> names)
    {
        nodeNames = names;
    }

    @Override
    public void onClock(final String what, final String cause, final long durationNs)
    {
        eventLog.add(Event.Kind.CLOCK, null, what, cause, durationNs);
    }

    @Override
    public void onFailover(final long marketId)
    {
        final TrackedMarket market = markets.get(marketId);
        if (null != market)
        {
            market.isFailover = true;
            market.hasLostReplica = true;
        }
    }

    @Override
    public void onSlowStandby(final long marketId)
    {
        final TrackedMarket market = markets.get(marketId);
        if (null != market)
        {
            market.hasLostReplica = true;
        }
    }

    void onFollower(final long marketId, final int nodeId, final MarketFollower.State state, final long durationNs)
    {
        logEvent(markets.get(marketId), Event.Kind.FOLLOWER, "follower " + nameOf(nodeId) + " is " + state, "", durationNs);
    }

    @Override
    public void onState(final long marketId, final OwnerState state, final String why)
    {
        final TrackedMarket market = markets.get(marketId);
        if (null == market)
        {
            return; // The market's first term starts before add() is called for it.
        }

        final long nowNs = clock.nanoTime();
        if (OwnerState.LIVE == market.state || OwnerState.FOLLOWING == market.state)
        {
            market.haltedSinceNs = nowNs;
            market.formerOwnerId = market.view.establishedNodeId();
        }

        // Only the first transition of a term or a repair gives the cause. Later ones describe what the market is waiting for.
        // A term below the minimum W is only a step, so it keeps the cause for the term that follows it.
        final boolean isStep = OwnerState.REPAIRING == state && market.view.w() < market.configured.wMin();
        market.isBelowMinimumW |= isStep;
        market.cause =
            !market.isBelowMinimumW && (OwnerState.OPENING_OWN == state || OwnerState.REPAIRING == state) ? why : market.cause;
        market.state = state;
        switch (state)
        {
            case LIVE -> onLive(market, nowNs);
            case FOLLOWING -> onSteppedDown(market, why, nowNs);
            case REPAIRING -> onPaused(market, isStep, why);
            default ->
            {
            }
        }
    }

    private void onPaused(final TrackedMarket market, final boolean isBelowMinimumW, final String why)
    {
        if (!isBelowMinimumW)
        {
            market.hasLostReplica = true;
            logEvent(market, Event.Kind.PAUSED, "not accepting appends: the standby is unavailable", why, 0);
        }
        else if (!market.isPaused)
        {
            logEvent(market, Event.Kind.PAUSED, "not accepting appends: W=1 is below w.min", market.cause, 0);
        }

        market.isPaused = true;
    }

    private void onLive(final TrackedMarket market, final long nowNs)
    {
        final long pauseNs = nowNs - market.haltedSinceNs;
        final boolean isDegraded = market.view.w() < market.configured.w();
        if (!market.hasBeenLive)
        {
            onOwned(market, nowNs);
        }
        else if (market.isPaused && isDegraded == market.isDegraded)
        {
            logEvent(market, Event.Kind.RESUMED, "accepting appends again", "the standby has caught up", pauseNs);
        }

        if (isDegraded && !market.isDegraded)
        {
            market.degradedSinceNs = nowNs;
            logEvent(market, Event.Kind.ONE_DISK, "running degraded at W=1", market.hasBeenLive ? market.cause : "",
                market.hasBeenLive ? pauseNs : 0);
        }
        else if (!isDegraded && market.isDegraded)
        {
            logEvent(market, Event.Kind.TWO_DISKS, "back at W=2", market.cause, nowNs - market.degradedSinceNs);
        }

        if (market.configured.hasFollowers() && !isDegraded && market.liveEpoch != market.view.epoch())
        {
            logSwap(market, pauseNs);
        }

        market.liveEpoch = market.view.epoch();
        market.hasLostReplica &= isDegraded;
        market.hasBeenLive = true;
        market.isPaused = false;
        market.isBelowMinimumW = false;
        market.isDegraded = isDegraded;
    }

    /** Logs a swap if the standby of the new term at W=2 was no replica in the previous one. */
    private void logSwap(final TrackedMarket market, final long pauseNs)
    {
        final EpochChain chain = market.view.chain();
        final int newest = chain.newestEstablished();
        int previous = newest - 1;
        while (previous >= 0 && (2 != chain.w(previous) || !chain.isEstablished(previous)))
        {
            previous--;
        }

        if (previous < 0 || chain.standbyNodeId(newest) == chain.ownerNodeId(previous) ||
            chain.standbyNodeId(newest) == chain.standbyNodeId(previous))
        {
            return;
        }

        final int formerOwnerId = chain.ownerNodeId(previous);
        final int replacedId = market.view.ownerNodeId() == formerOwnerId ? chain.standbyNodeId(previous) : formerOwnerId;
        final boolean isUnplanned = market.hasLostReplica && !market.view.hasAnnouncedStop(replacedId);
        // A standby that was already down when this node started has not been seen to fail.
        final boolean isAbsent = !market.view.isReachable(replacedId) && !market.view.hasAnnouncedStop(replacedId);
        final String cause = isUnplanned ? nameOf(replacedId) + " has failed or was slow" :
            isAbsent ? nameOf(replacedId) + " was unavailable" : "a planned change";
        logEvent(market, Event.Kind.SWAP, nameOf(chain.standbyNodeId(newest)) + " is the standby, and " + nameOf(replacedId) +
            " is no longer a replica", cause, pauseNs);
        if (isUnplanned)
        {
            market.onUnplannedSwap.run();
        }
    }

    private void onOwned(final TrackedMarket market, final long nowNs)
    {
        market.ownedSinceNs = nowNs;
        final boolean isTakeover = 0 != market.formerOwnerId && market.formerOwnerId != market.view.ownerNodeId();
        final String what = isTakeover ? "taken over from " + nameOf(market.formerOwnerId) : "owned by this node";
        final long tookNs = nowNs - market.haltedSinceNs;
        if (market.isFailover)
        {
            totals.add(NodeTotals.FAILOVERS, 1);
            logEvent(market, Event.Kind.FAILOVER, what, "the owner was unresponsive for " +
                SystemUtil.formatDuration(market.configured.failoverAfterNs()), market.configured.failoverAfterNs() + tookNs);
        }
        else
        {
            logEvent(market, Event.Kind.OWNER, what, market.cause.isEmpty() ? market.firstCause : market.cause, tookNs);
        }

        totals.add(NodeTotals.TAKEOVERS, isTakeover ? 1 : 0);
    }

    private void onSteppedDown(final TrackedMarket market, final String why, final long nowNs)
    {
        final int ownerId = market.view.ownerNodeId();
        if (market.hasBeenLive || market.view.establishedNodeId() != market.formerOwnerId || ownerId != market.formerOwnerId)
        {
            logEvent(market, Event.Kind.STEPPED_DOWN, 0 == ownerId ? "not owned by this node" : "owned by " + nameOf(ownerId),
                why,
                market.hasBeenLive ? nowNs - market.ownedSinceNs : 0);
        }

        market.hasBeenLive = false;
        market.isFailover = false;
        market.isBelowMinimumW = false;
        market.hasLostReplica = false;
        market.isPaused = false;
        market.isDegraded = false;
    }

    @Override
    public void onCommand(
        final String command,
        final Caller caller,
        final long marketId,
        final String result,
        final String text,
        final long durationNs)
    {
        final TrackedMarket market = markets.get(marketId);
        eventLog.onResult(null == market ? null : market.configured.name(), command, result, text, durationNs, caller);
    }

    private void logEvent(final TrackedMarket market, final Event.Kind kind, final String what, final String cause,
        final long durationNs)
    {
        if (null != market)
        {
            eventLog.add(kind, market.configured.name(), what, cause, durationNs);
        }
    }

    private String nameOf(final int nodeId)
    {
        return nodeNames.getOrDefault(nodeId, "the node with id " + nodeId);
    }
}
