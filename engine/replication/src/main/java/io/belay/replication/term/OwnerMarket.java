package io.belay.replication.term;

import io.belay.journal.EpochChain;
import io.belay.journal.HeapLayout;
import io.belay.journal.ReadLease;
import io.belay.replication.MarketDefinition;
import io.belay.replication.client.ClientMarket;
import io.belay.replication.client.ClientSessions;
import io.belay.replication.client.PendingAppends;
import io.belay.replication.feed.OwnerLink;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.feed.Quorum;
import io.belay.replication.feed.ReplicaSlot;
import io.belay.replication.feed.ReplicatedMarket;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;
import io.belay.replication.log.SharedMarketStates;
import org.agrona.concurrent.EpochClock;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * One market at one node, with all its owner-side components. {@link TermStateMachine} and {@link ReplicaStatusHandler} drive the
 * components; the others depend only on what the constructor passes to them.
 */
public final class OwnerMarket extends MarketOwnership implements ReplicatedMarket
{
    public final ClientMarket clients;
    public final Quorum quorum;
    public final ReplicaStatusHandler reports;
    public final SpareCheck spare;
    final MarketReplicas replicas;
    final TermStateMachine termStateMachine;
    final OwnerRules rules;
    final StandbySelector selector;
    final OwnerChangeRunner ownerChangeRunner;
    final StandbyJoin join;
    final MarketListing listing;
    final HeapLayout.Source hotObjects = this::listHotObjects;
    private final StandbyLagMonitor standbyLag;
    /** Null unless the market has followers. */
    private FollowerDuties followers;
    private final List<OwnerMarket> activeMarkets;
    private boolean isActive;
    private long lastAppendCount;
    private OwnerLease lease;

    /**
     * Creates the market's components.
     *
     * @param activeMarkets the node's list of markets that have pending work.
     */
    OwnerMarket(
        final MarketDefinition definition,
        final MarketLog log,
        final PendingAppends pending,
        final SharedMarketStates.SharedState sharedState,
        final OwnerNode node,
        final PeerNodes nodes,
        final OwnerLinks links,
        final ClientSessions sessions,
        final BooleanSupplier hasFreeSpace,
        final List<OwnerMarket> activeMarkets)
    {
        super(definition, log, sharedState, node, nodes);
        this.activeMarkets = activeMarkets;
        clients = new ClientMarket(this, log, pending, node, sessions, hasFreeSpace);
        quorum = new Quorum(this, new ReplicaSlot(node.id(), node.nanoTime()), clients.outcomes);
        replicas = new MarketReplicas(this, quorum, node, links);
        quorum.requireW(definition.wMin());
        selector = new StandbySelector(this, node, nodes, links);
        rules = new OwnerRules(this, quorum, node, nodes, links, selector);
        ownerChangeRunner = new OwnerChangeRunner(this);
        join = new StandbyJoin(this, quorum, clients.admission, nodes, node);
        standbyLag = new StandbyLagMonitor(node.config().replicaTimeoutNs());
        termStateMachine = new TermStateMachine(this, node);
        reports = new ReplicaStatusHandler(this, node, nodes);
        listing = new MarketListing(this, nodes);
        spare = new SpareCheck(this, node, nodes);
        followers = definition.hasFollowers() ? new FollowerDuties(this, node, nodes) : null;
    }

    /** Samples by how much the standby lags behind the local journal, and returns whether it is slow. */
    public boolean pollSlowStandby(final long lagNs, final long nowNs)
    {
        if (OwnerState.LIVE == state() && 2 == w())
        {
            return standbyLag.sample(lagNs, quorum.standby().slot().ackedPosition, log().lastPosition(), nowNs);
        }

        standbyLag.reset();

        return join.isStandbySlow(nowNs);
    }

    @Override
    public int reportedOwnerNodeId()
    {
        return isOwner() || MarketDefinition.NOBODY == spare.lastOwnerNodeId() ? ownerNodeId() : spare.lastOwnerNodeId();
    }

    @Override
    public void activate()
    {
        if (!isActive)
        {
            isActive = true;
            activeMarkets.add(this);
        }
    }

    /** Makes this node hold a read lease while it owns the market. */
    public void enableReadLease(final OwnerNode node, final ReadLease published, final EpochClock wallClock)
    {
        lease = new OwnerLease(this, node, published, wallClock);
    }

    /** Returns the owner's side of the read lease, or null if the market has none. */
    public OwnerLease lease()
    {
        return lease;
    }

    @Override
    void transitionTo(final OwnerState next)
    {
        super.transitionTo(next);
        if (null != lease)
        {
            lease.onTransition(next);
        }
    }

    /** Does the market's pending work, and returns the work count. */
    int step(final long nowNs)
    {
        final int outcomeCount = clients.outcomes.isBackPressured() ? clients.outcomes.sendOutcomes(nowNs) : 0;

        return outcomeCount + termStateMachine.step(nowNs) + clients.admission.step(nowNs);
    }

    /**
     * Marks the market as idle if it has no work until the next message. Returns true if the caller should remove it from the
     * list.
     */
    boolean deactivateIfIdle()
    {
        isActive = !isIdle();

        return !isActive;
    }

    private void listHotObjects(final Consumer<Object> list)
    {
        clients.listHotObjects(list);
        quorum.listHotObjects(list);
    }

    void setMembers(final List<Integer> memberNodeIds, final OwnerNode node, final PeerNodes nodes)
    {
        definition = definition.withMembers(memberNodeIds);
        followers = definition.hasFollowers() ? new FollowerDuties(this, node, nodes) : null;
    }

    /** Ends a deleted market, and sends an outcome for each of its appends. */
    void end(final long nowNs)
    {
        if (isOwner())
        {
            replicas.end();
            clients.outcomes.abandonAll(nowNs);
            sharedStateWriter().setOwned(false);
            transitionTo(OwnerState.FOLLOWING);
            log().end();
        }
        clients.admission.resume();
        clients.admission.step(nowNs);
        ownerChangeRunner.onSteppedDown("the market has been deleted");
        activeMarkets.remove(this);
        isActive = true; // So it is never listed again.
    }

    boolean isIdle()
    {
        return (OwnerState.LIVE == state() || !isOwner()) && !clients.outcomes.isBackPressured() &&
            clients.admission.isIdle() && !ownerChangeRunner.isBusy() && join.isIdle();
    }

    /** Does the periodic checks that no message triggers. */
    void doPeriodicWork(final long nowNs)
    {
        termStateMachine.doPeriodicWork(nowNs);
        clients.incarnations.doPeriodicWork();
        if (null != lease)
        {
            lease.renew(nowNs);
        }

        if (null != followers)
        {
            followers.doPeriodicWork(nowNs);
        }

        if (OwnerState.LIVE == reportedState() && clients.outcomes.appendCount() != lastAppendCount)
        {
            lastAppendCount = clients.outcomes.appendCount();
            log().renewCeiling();
        }
    }

    /**
     * Returns whether a client may append at any moment. False while appends are paused, because a change is waiting for the log
     * to drain.
     */
    boolean expectsAppends(final long nowNs)
    {
        return OwnerState.LIVE == reportedState() && clients.incarnations.isOpen() && !clients.admission.isPaused(nowNs);
    }

    @Override
    public ReplicaSlot local()
    {
        return quorum.local();
    }

    @Override
    public boolean isEarlyAckWanted()
    {
        return clients.outcomes.earlyAcks().isWanted();
    }

    @Override
    public int open(final ReplicaSlot slot, final OwnerLink replicaLink, final long nowNs)
    {
        return listing.awaitsRecordAt(slot.nodeId) ? 0 : replicas.open(slot, replicaLink, nowNs);
    }

    @Override
    public boolean mayBegin(final long nowNs)
    {
        return rules.mayBegin(nowNs);
    }

    @Override
    public boolean mayRestoreFrom(final EpochChain reportedChain, final long nowNs)
    {
        return rules.mayRestoreFrom(reportedChain, nowNs);
    }

    @Override
    public void reject(final ReplicaSlot slot, final String reason, final RuntimeException cause)
    {
        reports.reject(slot, reason, cause);
    }

    @Override
    public void postponeCatchUp(final ReplicaSlot slot, final String reason)
    {
        reports.postponeCatchUp(slot, reason);
    }

    @Override
    public void onStandbyReachable()
    {
        if (!isIdle())
        {
            activate();
        }
    }

    @Override
    public void onStandbyLost(final long nowNs, final String reason)
    {
        reports.onStandbyLost(nowNs, reason);
    }
}
