package io.belay.node.status;

import java.util.stream.Stream;

import io.belay.driver.seal.Secret;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;

/**
 * The encryption status of a node's media driver. The counts of rejected datagrams are in {@link NodeStatus#values}.
 *
 * @param secret  the id of the secret that encrypts outgoing datagrams, as {@code belay link check} prints it; empty while they
 *                are sent as plaintext.
 * @param network the kind of network that the links use.
 */
public record LinkStatus(String secret, Network network)
{
    /** The kind of network, according to the node's configuration. */
    public enum Network
    {
        /** All addresses are loopback addresses. */
        LOOPBACK(1),
        /** The operator has declared the network as trusted. */
        TRUSTED(2),
        /** The network may have untrusted hosts. */
        OPEN(3);

        public final int code;

        Network(final int code)
        {
            this.code = code;
        }
    }

    /**
     * Returns the link status of a node, or null if the node publishes none because it is dead or runs an earlier version.
     */
    public static LinkStatus of(final NodeStatus status)
    {
        final int id = (int)status.value(NodeField.LINK_SEALING_ID);

        return Stream.of(Network.values())
            .filter((network) -> network.code == status.value(NodeField.LINK_NETWORK))
            .map((network) -> new LinkStatus(Secret.PLAIN == id ? "" : Secret.nameOf(id), network))
            .findFirst()
            .orElse(null);
    }

    /**
     * Returns whether the driver encrypts outgoing datagrams.
     */
    public boolean isEncrypting()
    {
        return !secret.isEmpty();
    }
}
