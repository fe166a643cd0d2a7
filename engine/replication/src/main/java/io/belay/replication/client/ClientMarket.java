package io.belay.replication.client;

import io.belay.replication.log.MarketLog;
import io.belay.replication.log.OwnerNode;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The client-facing components of one market.
 */
public final class ClientMarket
{
    public final Admission admission;
    public final OutcomeSender outcomes;
    public final ClientIncarnations incarnations;
    final ServedMarket market;

    public ClientMarket(
        final ServedMarket market,
        final MarketLog log,
        final PendingAppends pending,
        final OwnerNode node,
        final ClientSessions sessions,
        final BooleanSupplier hasFreeSpace)
    {
        this.market = market;
        final CeilingWait ceiling = new CeilingWait(log, node.config().replicaTimeoutNs(), node.nanoTime());
        incarnations = new ClientIncarnations(market, log, ceiling, sessions);
        outcomes = new OutcomeSender(market, log, pending, sessions);
        admission = new Admission(market, log, incarnations, outcomes, ceiling, sessions, node.payloadCrc(), hasFreeSpace);
    }

    /** See {@link io.belay.journal.HeapLayout}. */
    public void listHotObjects(final Consumer<Object> list)
    {
        list.accept(this);
        admission.listHotObjects(list);
    }
}
