package io.belay.bench.network;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.belay.bench.load.LoadException;
import org.agrona.CloseHelper;

/**
 * The network between the replicas of all systems in a comparison. It is the loopback interface until {@link #createNamespaces}
 * has succeeded. Not thread-safe.
 */
public final class ReplicaNetwork implements AutoCloseable
{
    private static final int HOST_COUNT = 3;
    /** The values of {@code belay.wal.mtu} that the manual gives for Ethernet, jumbo frames and loopback. */
    private static final Map<Integer, Integer> DATAGRAM_BYTES_BY_MTU = Map.of(1500, 1408, 9000, 8192, 65_535, 65_440);

    private final int mtu;
    private final List<AutoCloseable> resources = new ArrayList<>();
    private final List<HostLink> links = new ArrayList<>();
    private Hosts hosts;

    public ReplicaNetwork(final int mtu)
    {
        if (!DATAGRAM_BYTES_BY_MTU.containsKey(mtu))
        {
            throw new LoadException("--mtu is " + mtu + ", but must be 1500, 9000 or 65535");
        }

        this.mtu = mtu;
        hosts = new Hosts(List.of(), DATAGRAM_BYTES_BY_MTU.get(mtu));
    }

    /** Gives each host a network namespace on one switch. Returns null, or the reason why that is not possible. */
    public String createNamespaces()
    {
        try
        {
            final EthernetSwitch bridge = new EthernetSwitch();
            resources.add(bridge);
            final List<Long> pids = new ArrayList<>();
            for (int i = 0; i < HOST_COUNT; i++)
            {
                final Namespace host = new Namespace();
                resources.add(host);
                links.add(bridge.connect(host, Hosts.namespaceAddress(i)));
                links.get(i).limitAllPackets(mtu);
                pids.add(host.pid());
            }

            bridge.awaitForwarding();
            hosts = new Hosts(List.copyOf(pids), hosts.datagramBytes());

            return null;
        }
        catch (final UncheckedIOException ex)
        {
            close();

            return "network namespaces need Linux, root, util-linux, iproute2, nftables and ethtool: " +
                ex.getCause().getMessage().lines().findFirst().orElse("");
        }
    }

    public Hosts hosts()
    {
        return hosts;
    }

    /** Returns the link of each host, or an empty list on loopback. */
    public List<HostLink> links()
    {
        return List.copyOf(links);
    }

    public int mtu()
    {
        return mtu;
    }

    /** Returns a description for the report. */
    public String text()
    {
        final String datagrams = "UDP datagrams of up to " + hosts.datagramBytes() + " bytes";

        return hosts.isLoopback() ? "loopback, " + datagrams + "; TCP and offloaded UDP sends are not split into packets" :
            "network namespaces, MTU " + mtu + ", " + datagrams + "; the kernel splits all sends into packets";
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(resources);
        resources.clear();
        links.clear();
    }
}
