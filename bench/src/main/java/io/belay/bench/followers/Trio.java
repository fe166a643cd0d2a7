package io.belay.bench.followers;

import static io.belay.bench.process.LocalCluster.OWNER;
import static io.belay.bench.process.LocalCluster.STANDBY;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.belay.bench.change.RecoveryRun;
import io.belay.bench.network.Hosts;
import io.belay.bench.network.ReplicaNetwork;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.node.CoordinatorConfig;
import io.belay.node.NodeStatus;
import io.belay.transport.UdpPorts;

/**
 * An owner, a standby and a follower with {@code w.min=2}. Each has a host and a media driver.
 *
 * @param journalBytes the payload that each journal has before anything is measured.
 */
record Trio(ReplicaNetwork network, LocalCluster cluster, BelaySettings settings, long journalBytes)
{
    /** The initial follower. */
    static final String FOLLOWER = "gamma";
    /** The nodes, in the order of their hosts. */
    static final List<String> NODES = List.of(OWNER, STANDBY, FOLLOWER);
    static final int RATE = 5_000;
    static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(5);

    private static final int FILL_FRAME_BYTES = 16 << 10;
    private static final long CURRENT_LAG_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long CURRENT_TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long POLL_INTERVAL_MS = 20;

    /** Returns the same layout for another cluster. */
    Trio in(final LocalCluster other)
    {
        return new Trio(network, other, settings, journalBytes);
    }

    /** Returns the settings of a part, which the user's override. */
    BelaySettings settingsWith(final List<String> lines)
    {
        return settings.withDefaults(lines).withDefaults(List.of("belay.wal.mtu=" + network.hosts().datagramBytes()));
    }

    /** Gives each node a coordinator. Call it before {@link #start}. */
    GroupMembers useCoordinators()
    {
        final String members = IntStream.range(0, NODES.size())
            .mapToObj((i) -> "c" + (i + 1) + "@" + network.hosts().address(i) + ":" + UdpPorts.free(GroupMembers.PORT_COUNT))
            .collect(Collectors.joining(","));
        cluster.useCoordinators();
        cluster.config().with(CoordinatorConfig.MEMBERS, members);
        cluster.embedCoordinator(FOLLOWER);

        return GroupMembers.parse(members);
    }

    /** Starts the nodes, and fills their journals through the first market. */
    void start(final List<String> markets, final List<String> lines) throws RunException, InterruptedException
    {
        final Hosts hosts = network.hosts();
        final int host = NODES.indexOf(FOLLOWER);
        cluster.config().withNode(FOLLOWER, host + 1, hosts.address(host) + ":" + UdpPorts.free())
            .with("belay.market.followers", FOLLOWER).with("belay.market.w.min", "2");
        for (int i = 0; i < NODES.size(); i++)
        {
            cluster.config().with("belay.node." + NODES.get(i) + ".clients", hosts.address(i) + ":" + UdpPorts.free());
        }

        cluster.prefixCommands(FOLLOWER, hosts.command(host, List.of()));
        BelaySystem.prepare(cluster, settingsWith(lines), hosts, markets);
        if (null != cluster.driver(OWNER))
        {
            cluster.startDriver(FOLLOWER);
        }

        cluster.start(NODES.toArray(String[]::new));
        awaitLive();
        fill(cluster, markets.get(0));
        awaitCopies();
    }

    void fill(final LocalCluster target, final String market) throws RunException, InterruptedException
    {
        if (journalBytes > 0)
        {
            new RecoveryRun(target, FILL_FRAME_BYTES, market).append(journalBytes / FILL_FRAME_BYTES);
        }
    }

    /** Waits until every market is live at W=2, and returns their status at their owners. Overload can move some of them. */
    List<NodeStatus.Market> awaitLive() throws RunException, InterruptedException
    {
        final List<NodeStatus.Market> live = new ArrayList<>();
        final int count = cluster.config().properties().getProperty("belay.markets").split(",", -1).length;
        cluster.await("a market is not live at W=2", pollIntervalMs(count), TIMEOUT_NS, () ->
        {
            live.clear();
            NODES.stream().flatMap((node) -> cluster.markets(node).stream())
                .filter((market) -> market.isOwner() && market.isWell() && 2 == market.w()).forEach(live::add);

            return count == live.size() && count == live.stream().map(NodeStatus.Market::id).distinct().count();
        });

        return live;
    }

    /** Waits until every node has all entries that the owners have now. */
    void awaitCopies() throws RunException, InterruptedException
    {
        final Map<Long, Long> positions =
            awaitLive().stream().collect(Collectors.toMap(NodeStatus.Market::id, NodeStatus.Market::durablePosition));
        for (final String node : NODES)
        {
            cluster.await("node " + node + " has not caught up", pollIntervalMs(positions.size()), TIMEOUT_NS, () ->
                positions.size() ==
                cluster.markets(node).stream().filter((each) -> each.durablePosition() >= positions.get(each.id())).count());
        }
    }

    /** Waits until no node lags, or returns false. After a long {@link #awaitCopies}, a node lacks what was appended since. */
    boolean awaitCurrentCopies() throws RunException, InterruptedException
    {
        final long startNs = System.nanoTime();
        long roundNs;
        do
        {
            roundNs = System.nanoTime();
            awaitCopies();
        }
        while (System.nanoTime() - roundNs > CURRENT_LAG_NS && roundNs - startNs < CURRENT_TIMEOUT_NS);

        return roundNs - startNs < CURRENT_TIMEOUT_NS;
    }

    /** Reading the status of many markets takes CPU time from the nodes. */
    private static long pollIntervalMs(final int marketCount)
    {
        return POLL_INTERVAL_MS + marketCount / 2;
    }
}
