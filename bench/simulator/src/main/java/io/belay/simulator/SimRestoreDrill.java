package io.belay.simulator;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.belay.journal.StoredSnapshot;
import io.belay.sbe.group.FileFate;

/**
 * The final phase of a run with snapshots, after all faults are healed. Each application stores a snapshot, both nodes delete the
 * entries that it covers, and a disk is replaced. That disk must be restored from the snapshots.
 */
final class SimRestoreDrill
{
    private static final int BEATS_MAX = 600;
    private static final int RETIREMENT_COUNT = 3;

    private final SimWorld world;
    private SimNode lost;

    SimRestoreDrill(final SimWorld world)
    {
        this.world = world;
    }

    void run()
    {
        final List<SimClient> clients = world.nodes().stream().map(world::addClient).toList();
        world.pass(SimNode.HEARTBEAT_NS);
        clients.forEach((client) -> client.node.ownedNow().forEach((marketId) -> store(client, marketId)));
        for (int i = 0; i < BEATS_MAX && !areOnBothDisks(); i++)
        {
            world.passChecked(SimNode.HEARTBEAT_NS);
            clients.forEach(SimClient::storeAgain);
        }

        Property.ALIVE.check(areOnBothDisks(), () -> "a stored snapshot is not replicated to the other node");
        for (int i = 0; i < RETIREMENT_COUNT; i++)
        {
            world.nodes().forEach((node) -> node.snapshots().retire());
            world.pass(2 * SimNode.REPLICA_TIMEOUT_NS);
        }

        lost = world.random().any(world.nodes());
        world.kill(lost);
        lost.replaceDisk();
        lost.start();
    }

    /** Checks that the restored owner still deduplicates the appends that a snapshot covers. */
    void repeatOldAppends()
    {
        for (final SimClient former : world.clients())
        {
            if (0 != former.clientId && null != former.anyDurable())
            {
                final SimClient client = world.addClient(lost, former.clientId);
                client.succeed(former);
                world.pass(SimNode.HEARTBEAT_NS);
                final List<SimAppend> repeated = client.repeatDurableAppends(SimNode.CLIENT_WINDOW);
                world.passChecked(SimNode.HEARTBEAT_NS);
                repeated.forEach((append) -> Property.S9.check(
                    append.isDurable(), () -> "a retry after a restore from a snapshot is not DURABLE: " + append));
            }
        }
    }

    /** Checks that the coordinators know which snapshots each node has. */
    void checkFilesKnown()
    {
        for (int i = 0; i < BEATS_MAX && !areFilesKnown(); i++)
        {
            world.pass(SimNode.HEARTBEAT_NS);
        }

        Property.TOLD.check(areFilesKnown(), () -> "the coordinators have a wrong list of snapshots: " +
            world.coordinators().state().files().all());
    }

    private boolean areFilesKnown()
    {
        final Map<String, List<String>> known = new HashMap<>();
        world.coordinators().state().files().all().forEach((node) -> known.put(node.nodeId() + " " + node.marketName(),
            node.files().stream().filter((file) -> FileFate.HELD == file.fate())
                .map((file) -> file.txid() + " " + file.sha256()).toList()));

        return world.nodes().stream().allMatch((node) -> world.markets().stream().allMatch((market) ->
            node.snapshots().list(market.marketId()).stream()
                .map((snapshot) -> snapshot.txid() + " " + snapshot.sha256()).toList()
                .equals(known.get(node.nodeId + " " + market.name()))));
    }

    private void store(final SimClient client, final long marketId)
    {
        final SimMarket market = world.ledger().market(marketId);
        final long txid = market.lastAcknowledged().txid;
        client.store(market, txid, world.archive().stateAfter(market, txid));
    }

    private boolean areOnBothDisks()
    {
        if (world.mix().hasPlainStreams())
        {
            return true; // The uploads are refused.
        }

        for (final SimMarket market : world.ledger().markets())
        {
            for (final SimNode node : world.nodes())
            {
                final StoredSnapshot newest = node.snapshots().newest(market.definition.marketId());
                if (null == newest || newest.txid() < market.lastAcknowledged().txid)
                {
                    return false;
                }
            }
        }

        return true;
    }
}
