package io.belay.replication.term;

import java.util.List;
import java.util.function.BooleanSupplier;

import io.belay.journal.EpochChain;
import io.belay.replication.MarketDefinition;
import io.belay.replication.client.ClientMarket;
import io.belay.replication.client.ClientSessions;
import io.belay.replication.client.PendingAppends;
import io.belay.replication.feed.FedMarket;
import io.belay.replication.feed.OwnerLink;
import io.belay.replication.feed.OwnerLinks;
import io.belay.replication.feed.Quorum;
import io.belay.replication.feed.ReplicaSlot;
import io.belay.replication.log.MarketLog;
import io.belay.replication.log.MarketShelf;
import io.belay.replication.log.OwnerNode;
import io.belay.replication.log.OwnerState;

/**
 * One market at one node, with all its owner-side components. {@link Terms} and {@link ReplicaReports} drive the components; the
 * others depend only on what the constructor passes to them.
 */
public final class OwnerMarket extends PlacedMarket implements FedMarket
{
    public final ClientMarket clients;
    public final Quorum quorum;
    public final ReplicaReports reports;
    public final SpareCheck spare;
    final MarketReplicas replicas;
    final Terms terms;
    final OwnerRules rules;
    final Changes changes;
    final StandbyJoin join;
    private final List<OwnerMarket> unsettled;
    private boolean isUnsettled;
    private long appendCountSeen;

    /**
     * Creates the market's components.
     *
     * @param unsettled the node's list of markets that have pending work.
     */
    OwnerMarket(
        final MarketDefinition definition,
        final MarketLog log,
        final PendingAppends pending,
        final MarketShelf.Place place,
        final OwnerNode node,
        final PeerNodes nodes,
        final OwnerLinks links,
        final ClientSessions sessions,
        final BooleanSupplier hasRoom,
        final List<OwnerMarket> unsettled)
    {
        super(definition, log, place, node, nodes);
        this.unsettled = unsettled;
        clients = new ClientMarket(this, log, pending, node, sessions, hasRoom);
        quorum = new Quorum(this, new ReplicaSlot(node.id(), node.nanoTime()), clients.answers);
        replicas = new MarketReplicas(this, quorum, node, links);
        rules = new OwnerRules(this, quorum, node, nodes, links);
        changes = new Changes(this);
        join = new StandbyJoin(this, quorum, clients.admission, nodes, node.nanoTime());
        terms = new Terms(this, node);
        reports = new ReplicaReports(this, node, nodes);
        spare = new SpareCheck(this, node, nodes);
    }

    @Override
    public void unsettle()
    {
        if (!isUnsettled)
        {
            isUnsettled = true;
            unsettled.add(this);
        }
    }

    /** Does the market's pending work, and returns the work count. */
    int step(final long nowNs)
    {
        final int answered = clients.answers.isOwed() ? clients.answers.answer(nowNs) : 0;

        return answered + terms.step(nowNs) + clients.admission.step(nowNs);
    }

    /**
     * Marks the market as idle if it has no work until the next message. Returns true if the caller should remove it from the
     * list.
     */
    boolean settle()
    {
        isUnsettled = !isSettled();

        return !isUnsettled;
    }

    boolean isSettled()
    {
        return (OwnerState.LIVE == state() || !isOwner()) && !clients.answers.isOwed() &&
            clients.admission.isIdle() && !changes.isBusy() && join.isIdle();
    }

    /** Does the periodic checks that no message triggers. */
    void beat(final long nowNs)
    {
        terms.beat(nowNs);
        clients.incarnations.beat();
        if (OwnerState.LIVE == state() && clients.answers.appendCount() != appendCountSeen)
        {
            appendCountSeen = clients.answers.appendCount();
            log().renewCeiling();
        }
    }

    /**
     * Returns whether a client may append at any moment. False while appends are paused, because a change is waiting for the log
     * to drain.
     */
    boolean expectsAppends(final long nowNs)
    {
        return OwnerState.LIVE == state() && clients.incarnations.isOpen() && !clients.admission.isHeld(nowNs);
    }

    @Override
    public ReplicaSlot own()
    {
        return quorum.own();
    }

    @Override
    public boolean isHeldWanted()
    {
        return clients.answers.held().isWanted();
    }

    @Override
    public int open(final ReplicaSlot slot, final OwnerLink on, final long nowNs)
    {
        return replicas.open(slot, on, nowNs);
    }

    @Override
    public boolean mayBegin(final long nowNs)
    {
        return rules.mayBegin(nowNs);
    }

    @Override
    public boolean mayTakeFrom(final EpochChain stated, final long nowNs)
    {
        return rules.mayTakeFrom(stated, nowNs);
    }

    @Override
    public void reject(final ReplicaSlot slot, final String why, final RuntimeException cause)
    {
        reports.reject(slot, why, cause);
    }

    @Override
    public void onStandbyHeard()
    {
        if (!isSettled())
        {
            unsettle();
        }
    }

    @Override
    public void onStandbyLost(final long nowNs, final String why)
    {
        reports.onStandbyLost(nowNs, why);
    }
}
