package io.belay.simulator;

import java.util.List;

import io.belay.replication.MarketDefinition;
import io.belay.replication.log.OwnerState;
import io.belay.wire.Entry;

/** The steps of the scenarios in which one node has an unreadable entry of the first market, and the other loses its disk. */
final class SimDamageScript
{
    private static final int BEATS_MAX = 300;

    private final SimWorld world;
    private final SimMarket market;
    private final long marketId;
    private final SimClient client;

    SimDamageScript(final SimWorld world)
    {
        this.world = world;
        marketId = world.markets().get(0).marketId();
        market = world.ledger().market(marketId);
        client = world.addClient(world.node(SimWorld.ALPHA));
        world.pass(SimNode.HEARTBEAT_NS);
        client.node.ownedNow().forEach(client::append);
        world.passChecked(SimNode.REPLICA_TIMEOUT_NS);
    }

    void loseFrameBeforeSnapshot(final int nodeId)
    {
        damage(nodeId, Entry.WAL_FRAME);
        final long txid = market.lastAcknowledged().txid;
        client.store(market, txid, world.archive().stateAfter(market, txid));
        world.passUntil(BEATS_MAX, () -> null != world.node(nodeId).snapshots().newest(marketId));
        replaceOtherDisk(nodeId, List.of());
    }

    void loseControlEntry(final int nodeId)
    {
        damage(nodeId, Entry.CEILING_LEASE);
        replaceOtherDisk(nodeId, List.of());
    }

    void loseFrameWithoutSnapshot()
    {
        damage(SimWorld.ALPHA, Entry.WAL_FRAME);
        replaceOtherDisk(SimWorld.ALPHA, List.of(market.definition.name()));
    }

    /** Damages the first entry of a type that follows a frame. */
    private void damage(final int nodeId, final int templateId)
    {
        final SimDisk disk = world.node(nodeId).disk;
        disk.unreadable.add(disk.entries().entrySet().stream()
            .filter((each) -> marketId == Entry.marketId(each.getValue(), 0) && Entry.txidBefore(each.getValue(), 0) > 0)
            .filter((each) -> templateId == Entry.templateId(each.getValue(), 0)).findFirst().orElseThrow().getKey());
    }

    private void replaceOtherDisk(final int nodeId, final List<String> expectedToStop)
    {
        final SimNode other = world.node(SimWorld.ALPHA + SimWorld.BETA - nodeId);
        world.kill(other);
        other.replaceDisk();
        new SimNetworkFaults(world).stop();
        other.start();
        world.passChecked(2 * SimNode.REPLICA_TIMEOUT_NS);
        world.passUntil(BEATS_MAX, () -> stoppedMarkets().isEmpty());
        Property.ALIVE.checkEqual(expectedToStop, stoppedMarkets(), () -> "the markets that accept no appends");
    }

    private List<String> stoppedMarkets()
    {
        return world.markets().stream()
            .filter((each) -> world.ownersOf(each.marketId()).stream().noneMatch((owner) -> OwnerState.LIVE == owner.state()))
            .map(MarketDefinition::name).toList();
    }
}
