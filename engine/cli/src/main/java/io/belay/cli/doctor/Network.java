package io.belay.cli.doctor;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Map;

import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorInquiry;
import io.belay.driver.DriverRefusedException;
import io.belay.driver.LinkConfig;
import io.belay.node.NodeConfig;

/** What the doctor asks of other machines. */
public interface Network
{
    /**
     * @param host a name or an address.
     * @return what the name service says.
     * @throws UnknownHostException when it knows none.
     */
    InetAddress resolve(String host) throws UnknownHostException;

    /**
     * Asks each node at its endpoint whether it lives.
     *
     * @param config of a node of this machine.
     * @return by the name of each node that was asked whether it has answered.
     * @throws DriverRefusedException when there is no driver to ask by.
     */
    Map<String, Boolean> answers(NodeConfig config);

    /**
     * @param members of the group.
     * @param link    as they seal.
     * @return what they answer.
     * @throws DriverRefusedException when there is no driver to ask by.
     */
    CoordinatorInquiry.Findings coordinators(GroupMembers members, LinkConfig link);
}
