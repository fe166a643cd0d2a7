package io.belay.kv.serve;

import java.nio.file.Path;
import java.util.List;

import io.belay.kv.wire.NodeAddresses;

/**
 * The stores beside one node.
 *
 * @param node            name of it.
 * @param nodeDirectory   where its snapshots are.
 * @param driverDirectory of the media driver that it uses.
 * @param folder          in which each store has one of its name.
 * @param nodes           all of the cluster, this one too.
 * @param stores          to be served.
 */
public record ProcessConfig(
    String node, Path nodeDirectory, String driverDirectory, Path folder, List<NodeAddresses> nodes, List<StoreConfig> stores)
{
    /** Where clients of other machines are heard; empty for nowhere. */
    public String address()
    {
        return nodes.stream().filter((each) -> node.equals(each.node())).map(NodeAddresses::store).findFirst().orElse("");
    }
}
