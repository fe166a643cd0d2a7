package io.belay.node.runtime;

import io.aeron.Aeron;
import io.belay.node.NodeConfig;
import io.belay.replication.OwnerAgent;
import io.belay.transport.HostAddress;
import io.belay.transport.TransportException;
import io.belay.transport.internal.DatagramSize;
import io.belay.transport.internal.IpFragments;
import io.belay.transport.internal.PathProbe;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static java.lang.System.Logger.Level.WARNING;
import static java.util.function.Function.identity;

/**
 * Tests whether the paths to the other nodes carry this node's full datagrams. Heartbeats are small, so a path that drops only
 * large datagrams looks healthy at first, and then looks like a dead peer. A path is tested at start-up, when its peer is lost or
 * returns, and periodically. Loopback is not tested.
 */
final class PathMonitor implements Agent
{
    private static final Path ROOT = Path.of("/");
    /** Long, because a test competes with appends. */
    private static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(10);
    private static final long PEER_DOWN_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(5);

    private final Aeron aeron;
    private final int datagramBytes;
    private final OwnerAgent owner;
    private final System.Logger log;
    private final NodeGauges gauges;
    private final NanoClock clock;
    private final AtomicReference<NodeConfig> reloaded = new AtomicReference<>();
    private Peer[] peers = {};
    private volatile String problem;

    private static final class Peer
    {
        final NodeConfig.NodeAddress node;
        final HostAddress address;
        PathProbe.Result result = PathProbe.Result.UNKNOWN;
        PathProbe probe;
        boolean wasAlive;
        boolean isFragmenting;
        long fragmentsBefore;
        long dueNs;

        Peer(final NodeConfig.NodeAddress node, final long nowNs)
        {
            this.node = node;
            address = new HostAddress(node.endpoint());
            dueNs = nowNs;
        }
    }

    PathMonitor(
        final NodeConfig config,
        final LinkDriver driver,
        final OwnerAgent owner,
        final System.Logger log,
        final NodeGauges gauges,
        final NanoClock clock)
    {
        aeron = driver.streams().aeron();
        datagramBytes = driver.mtuBytes(config);
        this.owner = owner;
        this.log = log;
        this.gauges = gauges;
        this.clock = clock;
        setPeers(config);
    }

    private static Stream<NodeConfig.NodeAddress> remoteNodes(final NodeConfig config)
    {
        return config.nodes().values().stream()
            .filter((node) -> node.id() != config.self().id() && !DatagramSize.isLoopback(node.endpoint()))
            .filter((node) -> HostAddress.isEndpoint(node.endpoint()));
    }

    /** Thread-safe. */
    void onReloaded(final NodeConfig config)
    {
        reloaded.set(config);
    }

    private void setPeers(final NodeConfig config)
    {
        final Map<NodeConfig.NodeAddress, Peer> old = Stream.of(peers).collect(Collectors.toMap((peer) -> peer.node, identity()));
        peers = remoteNodes(config).map((node) -> old.containsKey(node) ? old.remove(node) : new Peer(node, clock.nanoTime()))
            .toArray(Peer[]::new);
        old.values().forEach((peer) -> CloseHelper.close(peer.probe));
        publish();
    }

    static boolean hasPeers(final NodeConfig config)
    {
        return remoteNodes(config).findAny().isPresent();
    }

    /** Describes the paths that drop large datagrams, or returns null if none is known to. Thread-safe. */
    String problem()
    {
        return problem;
    }

    @Override
    public int doWork()
    {
        if (null != reloaded.get())
        {
            setPeers(reloaded.getAndSet(null));
        }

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
            else if (peer.wasAlive != owner.isReachable(peer.node.id()) || nowNs - peer.dueNs >= 0)
            {
                begin(peer, nowNs);
            }
        }

        return 0;
    }

    private void begin(final Peer peer, final long nowNs)
    {
        peer.wasAlive = owner.isReachable(peer.node.id());
        peer.fragmentsBefore = IpFragments.sentCount(ROOT);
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
        if (PathProbe.Result.PASSED == result)
        {
            checkFragments(peer);
        }

        CloseHelper.close(peer.probe);
        peer.probe = null;
        peer.result = result;
        peer.dueNs = nowNs + switch (result)
        {
            case PASSED -> INTERVAL_NS;
            case DROPS_LARGE -> RETRY_NS;
            case UNKNOWN -> peer.wasAlive ? RETRY_NS : PEER_DOWN_INTERVAL_NS;
        };
        owner.pathProblem(peer.node.id(), PathProbe.Result.DROPS_LARGE == result ? describeDrop(peer) : null);
        publish();
    }

    /** Only warns, because the kernel's count includes the fragments of other programs. */
    private void checkFragments(final Peer peer)
    {
        final boolean wasFragmenting = peer.isFragmenting;
        peer.isFragmenting =
            peer.fragmentsBefore >= 0 && IpFragments.sentCount(ROOT) - peer.fragmentsBefore >= peer.probe.datagramCount();
        if (peer.isFragmenting && !wasFragmenting)
        {
            log.log(WARNING, "WARNING this machine sent IP fragments while it tested the path to node " + peer.node.name() +
                " with datagrams of " + datagramBytes + " bytes. With fragments, a little packet loss can stop appends for " +
                "many seconds: lower belay.wal.mtu, and check it with 'belay doctor'");
        }
    }

    private void publish()
    {
        final List<String> drops = with(PathProbe.Result.DROPS_LARGE).map(this::describeDrop).toList();
        problem = drops.isEmpty() ? null : String.join("; ", drops) + ". Correct the network's MTU, or lower belay.wal.mtu; " +
            "'belay doctor' finds a size that passes";
        gauges.paths(datagramBytes, drops.size(), with(PathProbe.Result.UNKNOWN).count(),
            Stream.of(peers).filter((peer) -> peer.isFragmenting).count());
    }

    private Stream<Peer> with(final PathProbe.Result result)
    {
        return Stream.of(peers).filter((peer) -> result == peer.result);
    }

    private String describeDrop(final Peer peer)
    {
        return PathProbe.describeDrop("node " + peer.node.name(), datagramBytes);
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
