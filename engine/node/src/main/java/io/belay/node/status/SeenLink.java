package io.belay.node.status;

import java.util.stream.Stream;

import io.belay.driver.seal.Secret;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;

/**
 * How a node finds the links of its media driver. The datagrams that were refused are among the values of its status.
 *
 * @param secret  id of the secret that seals, as {@code belay link check} shows it; empty while all is sent plain.
 * @param network what the links go over.
 */
public record SeenLink(String secret, Network network)
{
    /** What the configuration says of the network. */
    public enum Network
    {
        /** All addresses are of the node's machine. */
        LOOPBACK(1),
        /** The operator vouches for it. */
        TRUSTED(2),
        /** Strangers may be on it. */
        OPEN(3);

        public final int code;

        Network(final int code)
        {
            this.code = code;
        }
    }

    /**
     * @param status of a node.
     * @return null when that shows none: it is dead, or of an earlier version.
     */
    public static SeenLink of(final NodeStatus status)
    {
        final int id = (int)status.value(NodeField.LINK_SEALING_ID);

        return Stream.of(Network.values())
            .filter((network) -> network.code == status.value(NodeField.LINK_NETWORK))
            .map((network) -> new SeenLink(Secret.PLAIN == id ? "" : Secret.nameOf(id), network))
            .findFirst()
            .orElse(null);
    }

    /**
     * @return whether what the driver sends is sealed.
     */
    public boolean isSealing()
    {
        return !secret.isEmpty();
    }
}
