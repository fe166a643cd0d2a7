package io.belay.bench.network;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * An Ethernet switch between network namespaces, which is a bridge in a namespace of its own. No interface leads to this machine,
 * so no packet can leave, and all UDP ports are free. Not thread-safe.
 */
public final class EthernetSwitch implements AutoCloseable
{
    private final Namespace namespace = new Namespace();
    private final List<HostLink> links = new ArrayList<>();

    /**
     * Tries each required feature, because a container may refuse one even to root.
     *
     * @param address an address of the wanted IP version.
     * @return the reason why no network can be created, or null if one can.
     */
    public static String unsupportedReason(final String address)
    {
        try (Namespace probe = new Namespace())
        {
            probe.run("""
                mount -t tmpfs tmpfs /dev/shm
                ip link add switch type bridge
                ip link add port type veth peer name eth0
                ip address add "$1" dev eth0
                ethtool -K eth0 tx-udp-segmentation off gro on rx-udp-gro-forwarding on
                nft 'table netdev probe { chain out { type filter hook egress device eth0 priority 0; }; }'
                """, address);

            return null;
        }
        catch (final UncheckedIOException ex)
        {
            return "network namespaces need Linux 5.16, root, util-linux, iproute2, ethtool and nftables: " +
                ex.getCause().getMessage().lines().findFirst().orElse("");
        }
    }

    public EthernetSwitch()
    {
        // If the kernel has br_netfilter, a bridge inspects IP packets by default, which a switch does not.
        namespace.run("""
            for setting in /proc/sys/net/bridge/bridge-nf-call-*; do [ ! -w "$setting" ] || echo 0 >"$setting"; done
            ip link add switch up type bridge
            """);
    }

    /** Gives a host the interface {@code eth0}. The addresses of all hosts must be in one /24 or /64 network. */
    public HostLink connect(final Namespace host, final String address)
    {
        final HostLink link = new HostLink(namespace, host, links.size() + 1, address);
        for (final HostLink other : links)
        {
            link.addNeighbour(other);
            other.addNeighbour(link);
        }
        links.add(link);

        return link;
    }

    /** Waits until packets are forwarded. Call it after the last host is connected. */
    public void awaitForwarding()
    {
        awaitForwarding(namespace);
    }

    /** The kernel enables a port asynchronously, up to a second after its link has come up. */
    static void awaitForwarding(final Namespace bridges)
    {
        bridges.run("timeout 60 sh -c 'while bridge link | grep -qv forwarding; do sleep 0.05; done'");
    }

    @Override
    public void close()
    {
        namespace.close();
    }
}
