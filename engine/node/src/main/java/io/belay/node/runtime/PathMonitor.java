package io.belay.node.runtime;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.Stream;

import io.aeron.Aeron;
import io.belay.node.NodeConfig;
import io.belay.replication.feed.OwnerLink;
import io.belay.transport.HostAddress;
import io.belay.transport.TransportException;
import io.belay.transport.internal.DatagramSize;
import io.belay.transport.internal.PathProbe;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

/**
 * Tests whether the paths to the other nodes carry this node's full datagrams. Heartbeats are small, so a path that drops only
 * large datagrams looks healthy at first, and then looks like a dead peer. A path is tested at start-up, when its peer is lost or
 * returns, and periodically. Loopback is not tested.
 */
final class PathMonitor implements Agent
{
    private static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);
    /** The interval after a test that has not passed. */
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    private final Aeron aeron;
    private final int datagramBytes;
    private final NodeGauges gauges;
    private final NanoClock clock;
    private final Peer[] peers;
    private volatile String problem;

    private static final class Peer
    {
        final OwnerLink link;
        final HostAddress address;
        PathProbe.Result result = PathProbe.Result.UNKNOWN;
        PathProbe probe;
        boolean wasAlive;
        long dueNs;

        Peer(final OwnerLink link, final String endpoint, final long nowNs)
        {
            this.link = link;
            address = new HostAddress(endpoint);
            dueNs = nowNs;
        }
    }

    /** @param links returns the link to a node, given its id. */
    PathMonitor(
        final NodeConfig config,
        final LinkDriver driver,
        final IntFunction<OwnerLink> links,
        final NodeGauges gauges,
        final NanoClock clock)
    {
        aeron = driver.streams().aeron();
        datagramBytes = driver.mtuBytes(config);
        this.gauges = gauges;
        this.clock = clock;
        peers = config.nodes().values().stream()
            .filter((node) -> node.id() != config.self().id() && !DatagramSize.isLoopback(node.endpoint()))
            .filter((node) -> HostAddress.isEndpoint(node.endpoint()))
            .map((node) -> new Peer(links.apply(node.id()), node.endpoint(), clock.nanoTime())).toArray(Peer[]::new);
        publish();
    }

    boolean hasPeers()
    {
        return peers.length > 0;
    }

    /** Describes the paths that drop large datagrams, or returns null if none is known to. Thread-safe. */
    String problem()
    {
        return problem;
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        for (final Peer peer : peers)
        {
            if (null != peer.probe)
            {
                final PathProbe.Result result = peer.probe.poll(nowNs);
                if (null != result)
                {
                    end(peer, result, nowNs);
                }
            }
            else if (peer.wasAlive != peer.link.isAlive() || nowNs - peer.dueNs >= 0)
            {
                begin(peer, nowNs);
            }
        }

        return 0;
    }

    private void begin(final Peer peer, final long nowNs)
    {
        peer.wasAlive = peer.link.isAlive();
        try
        {
            peer.probe = new PathProbe(aeron, peer.address.endpoint(), NodeReport.REQUEST_STREAM_ID, datagramBytes, nowNs);
        }
        catch (final TransportException ex) // The host name is not resolved yet, which HostLookup reports.
        {
            end(peer, PathProbe.Result.UNKNOWN, nowNs);
        }
    }

    private void end(final Peer peer, final PathProbe.Result result, final long nowNs)
    {
        CloseHelper.close(peer.probe);
        peer.probe = null;
        peer.result = result;
        peer.dueNs = nowNs + (PathProbe.Result.PASSED == result ? INTERVAL_NS : RETRY_NS);
        peer.link.pathProblem(PathProbe.Result.DROPS_LARGE == result ? describeDrop(peer) : null);
        publish();
    }

    private void publish()
    {
        final List<String> drops = with(PathProbe.Result.DROPS_LARGE).map(this::describeDrop).toList();
        problem = drops.isEmpty() ? null : String.join("; ", drops) + ". Correct the network's MTU, or lower belay.wal.mtu; " +
            "'belay doctor' finds a size that passes";
        gauges.paths(datagramBytes, drops.size(), with(PathProbe.Result.UNKNOWN).count());
    }

    private Stream<Peer> with(final PathProbe.Result result)
    {
        return Stream.of(peers).filter((peer) -> result == peer.result);
    }

    private String describeDrop(final Peer peer)
    {
        return PathProbe.describeDrop(peer.link.standbyName, datagramBytes);
    }

    @Override
    public void onClose()
    {
        Stream.of(peers).forEach((peer) -> CloseHelper.close(peer.probe));
    }

    @Override
    public String roleName()
    {
        return "belay-paths";
    }
}
