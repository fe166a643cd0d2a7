package io.belay.cli.doctor;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;

import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorAdminClient;
import io.belay.coordination.server.StatusRequest;
import io.belay.driver.DriverRefusedException;
import io.belay.driver.LinkConfig;
import io.belay.node.NodeConfig;
import io.belay.node.runtime.NodeReport;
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
     * Tests the paths to other machines, all at the same time.
     *
     * @param targets the receivers.
     * @param link    the link encryption settings, which must match those of the receivers.
     * @return the result for each target.
     * @throws DriverRefusedException if no media driver can be started for the test.
     */
    Map<PathTarget, PathProbe.Result> probePaths(List<PathTarget> targets, LinkConfig link);

    /** A node or coordinator, and the size of the datagrams with which the path to it is tested. */
    record PathTarget(boolean isNode, String name, String endpoint, int datagramBytes)
    {
        int streamId()
        {
            return isNode ? NodeReport.REQUEST_STREAM_ID : StatusRequest.COORDINATOR_STREAM_ID;
        }

        PathTarget withSize(final int bytes)
        {
            return new PathTarget(isNode, name, endpoint, bytes);
        }

        String title()
        {
            return (isNode ? "node " : "coordinator ") + name;
        }
    }
}
