package io.belay.kv.serve;

import java.nio.file.Path;
import java.util.List;

import io.belay.kv.wire.NodeAddresses;

/**
 * The configuration of the store process on one node's machine.
 *
 * @param node            the name of the node.
 * @param nodeDirectory   the node's directory, which contains its snapshots.
 * @param driverDirectory the directory of the media driver that the node uses.
 * @param directory       the parent directory of the replicas; each has a subdirectory named after its shard.
 * @param nodes           all nodes of the cluster, including this one.
 * @param stores          the shards to serve, each store's first shard before its others.
 */
public record ProcessConfig(
    String node, Path nodeDirectory, String driverDirectory, Path directory, List<NodeAddresses> nodes, List<StoreConfig> stores)
{
    /** Returns the address on which to listen for remote clients, or an empty string if none is configured. */
    public String address()
    {
        return nodes.stream().filter((each) -> node.equals(each.node())).map(NodeAddresses::store).findFirst().orElse("");
    }
}
