package io.belay.cli.doctor;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;

import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorAdminClient;
import io.belay.driver.DriverRefusedException;
import io.belay.driver.LinkConfig;
import io.belay.node.NodeConfig;
import io.belay.transport.internal.PathProbe;

/** The network access that {@code belay doctor} needs. Tests replace it with a fake. */
public interface Network
{
    /**
     * Resolves a host name.
     *
     * @param host a host name or an IP address.
     * @return the address of the host.
     * @throws UnknownHostException if the name cannot be resolved.
     */
    InetAddress resolve(String host) throws UnknownHostException;

    /**
     * Queries each node at its endpoint to find out whether it is running.
     *
     * @param config the configuration of a node, which supplies the endpoints and the link settings.
     * @return whether each queried node responded, by node name.
     * @throws DriverRefusedException if no media driver can be started for the query.
     */
    Map<String, Boolean> queryNodes(NodeConfig config);

    /**
     * Queries the coordinators.
     *
     * @param members the coordinators to query.
     * @param link    the link encryption settings, which must match those of the coordinators.
     * @return the coordinators' responses.
     * @throws DriverRefusedException if no media driver can be started for the query.
     */
    CoordinatorAdminClient.CoordinatorQueryResult queryCoordinators(GroupMembers members, LinkConfig link);

    /**
     * Tests the paths to other nodes, all at the same time.
     *
     * @param peers         the nodes to send to.
     * @param datagramBytes the size of a full datagram.
     * @param link          the link encryption settings, which must match those of the nodes.
     * @return the result for each node, by node name.
     * @throws DriverRefusedException if no media driver can be started for the test.
     */
    Map<String, PathProbe.Result> probePaths(List<NodeConfig.NodeAddress> peers, int datagramBytes, LinkConfig link);
}
