package io.belay.bench.faults;

import static io.belay.bench.process.LocalCluster.NODES;
import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

import io.belay.bench.network.EthernetSwitch;
import io.belay.bench.network.HostLink;
import io.belay.bench.network.Namespace;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.node.cli.ExitCodes;
import org.agrona.CloseHelper;

/** The network namespaces of the owner and the standby, on one switch. */
final class TwoHosts implements AutoCloseable
{
    /** Addresses that are reserved for documentation. */
    private static final Map<String, String> ADDRESSES = Map.of(OWNER, "192.0.2.1", STANDBY, "192.0.2.2");
    /** Every port is free in a new namespace. */
    private static final int PORT = 9010;

    private final EthernetSwitch bridge = new EthernetSwitch();
    private final Map<String, Namespace> namespaces = new HashMap<>();
    private final Map<String, HostLink> links = new HashMap<>();

    private TwoHosts()
    {
        for (final String node : NODES)
        {
            namespaces.put(node, new Namespace());
            links.put(node, bridge.connect(namespaces.get(node), ADDRESSES.get(node)));
        }
        bridge.awaitForwarding();
    }

    static TwoHosts create() throws RunException
    {
        final String reason = EthernetSwitch.unsupportedReason(ADDRESSES.get(OWNER));
        if (null != reason)
        {
            throw new RunException(ExitCodes.PRECONDITION, reason);
        }

        return new TwoHosts();
    }

    /** Makes a cluster start each node and its media driver on the node's host. */
    void place(final LocalCluster cluster)
    {
        for (final String node : NODES)
        {
            cluster.config().with("belay.node." + node + ".endpoint", ADDRESSES.get(node) + ":" + PORT);
            cluster.prefixCommands(node, namespaces.get(node).networkPrefix());
        }
    }

    HostLink link(final String node)
    {
        return links.get(node);
    }

    long droppedPackets()
    {
        return links.values().stream().mapToLong(HostLink::droppedPackets).sum();
    }

    void onBothLinks(final Consumer<HostLink> change)
    {
        links.values().forEach(change);
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(() -> CloseHelper.closeAll(namespaces.values()), bridge);
    }
}
