package io.belay.node.runtime;

import io.aeron.Aeron;
import io.belay.node.ConfigException;
import io.belay.node.NodeConfig;
import io.belay.node.NodeConfig.NodeAddress;
import io.belay.replication.Replication;
import io.belay.replication.internal.repair.RepairAgent;
import io.belay.transport.RemoteNode;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Adds, moves and removes the other nodes of a running node. It runs during setup or on the control thread. */
final class NodePeers implements AutoCloseable
{
    private final Replication replication;
    private final NodeStreams streams;
    private final RepairAgent repairs;
    private final MarketStatus status;
    private final Aeron aeron;
    private final KnownNodeNames names;
    private final Map<NodeAddress, AutoCloseable> clientAddresses = new ConcurrentHashMap<>();
    /** The nodes that a failed reload may have added, or left at another address than that in {@link #config}. */
    private final Map<Integer, NodeAddress> movingNodes = new TreeMap<>();
    private NodeConfig config;

    NodePeers(
        final NodeConfig config,
        final Replication replication,
        final NodeStreams streams,
        final RepairAgent repairs,
        final MarketStatus status,
        final Aeron aeron,
        final ErrorHandler errors)
    {
        this.config = config;
        this.replication = replication;
        this.streams = streams;
        this.repairs = repairs;
        this.status = status;
        this.aeron = aeron;
        names = new KnownNodeNames(errors);
        repairs.inbound(streams.repairsFromOthers());
        config.nodes().values().stream().filter((node) -> node.id() != config.self().id())
            .forEach((node) -> replication.connectRepair(repairs, node.id(), streams::repairs));
        names.store(config);
    }

    /** Publishes the client addresses of the nodes, so that clients know them by the time they discover this node. */
    void publishClientAddresses()
    {
        clientAddresses.keySet().stream().filter((node) -> !config.nodes().containsValue(node))
            .forEach((node) -> CloseHelper.quietClose(clientAddresses.remove(node)));
        for (final NodeAddress node : config.nodes().values())
        {
            if (!node.clients().isEmpty() && !clientAddresses.containsKey(node))
            {
                final RemoteNode address = new RemoteNode(node.name(), node.clients());
                clientAddresses.put(node, node.id() == config.self().id() ? address.publishOwn(aeron) : address.publish(aeron));
            }
        }
    }

    /** Throws {@link ConfigException} if the nodes of a configuration cannot replace the current ones. */
    void check(final NodeConfig next)
    {
        names.check(next);
        for (final NodeAddress node : removedBy(next))
        {
            replication.findMarketOf(node.id()).orTimeout(10, TimeUnit.SECONDS).join().ifPresent((market) ->
            {
                throw new ConfigException("node " + node.name() + " is missing, but is a replica of market " + market +
                    ": move that with 'belay handover', 'belay promote' or 'belay assign' before you remove the node");
            });
        }
    }

    private List<NodeAddress> removedBy(final NodeConfig next)
    {
        final Map<Integer, NodeAddress> removed = new TreeMap<>(movingNodes);
        config.nodes().values().forEach((node) -> removed.put(node.id(), node));
        next.nodes().values().forEach((node) -> removed.remove(node.id()));

        return List.copyOf(removed.values());
    }

    void apply(final NodeConfig next)
    {
        streams.onReloaded(next);
        status.table.setNodes(MarketStatus.namesOf(next), MarketStatus.sitesOf(next));
        replication.tasks().owner().execute(() -> status.events.nodeNames(MarketStatus.namesOf(next)));
        for (final NodeAddress node : next.nodes().values())
        {
            final NodeAddress old = config.nodes().get(node.name());
            if (null == old || !old.endpoint().equals(node.endpoint()) || movingNodes.containsKey(node.id()))
            {
                movingNodes.put(node.id(), node);
                replication.connectNode(node.id(), node.name(), node.site());
                replication.connectRepair(repairs, node.id(), streams::repairs);
                replication.tasks().journal().execute(() -> status.ownerLiveness.add(node.id(), node.name()));
            }
        }
        removedBy(next).forEach((node) -> replication.removeNode(node.id()));
        movingNodes.clear();
        config = next;
        names.store(config);
        publishClientAddresses();
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(clientAddresses.values());
    }
}
