package io.belay.crash.kv;

import static io.belay.bench.process.LocalCluster.NODES;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.Pauser;
import io.belay.bench.process.RunException;
import io.belay.bench.process.Until;
import io.belay.cli.Belay;
import io.belay.driver.BelayDriver;
import io.belay.driver.DriverConfig;
import io.belay.kv.BelayStore;
import io.belay.node.NodeStatus;
import io.belay.node.config.ClusterConfig;
import io.belay.transport.UdpPorts;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;

/**
 * A store with automatic failover on two machines, each of which is three processes: a media driver, a node and a replica. The
 * clients share a third media driver in this process, and so reach both machines through the network. The store has three
 * markets, and the nodes reach each other through a link that can be cut.
 */
final class TwoMachines implements AutoCloseable
{
    /** The market of the first shard. */
    static final String FIRST = "limits";
    static final String SECOND = "second";
    static final String THIRD = "third";
    static final long FAILOVER_MS = 1000;
    /** Limits every wait. Even a busy machine does not reach it. */
    static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(2);

    private static final String STORE = FIRST;
    private static final List<String> MARKETS = List.of(FIRST, SECOND, THIRD);
    private static final long POLL_INTERVAL_MS = 20;
    private static final int HAND_OVER_ATTEMPTS_MAX = 5;

    private final LocalCluster cluster;
    private final Pauser pauser = new Pauser();
    private final Map<String, Integer> ports =
        NODES.stream().collect(Collectors.toMap((node) -> node, (node) -> UdpPorts.free()));
    private NodeLink link;
    private BelayDriver clientDriver;

    enum Part
    {
        DRIVER, NODE, REPLICA
    }

    /** The nodes of a market in one epoch. */
    record Roles(String market, String owner, String standby, long epoch)
    {
    }

    /** Starts no process. The logs and journals remain in the directory after {@link #close}. */
    TwoMachines(final Path directory) throws RunException
    {
        cluster = new LocalCluster(directory, true);
    }

    void start() throws RunException, InterruptedException, IOException
    {
        link = new NodeLink(ports);
        // With frequent snapshots, a replica whose directory was emptied restores one instead of replaying the whole log.
        cluster.config().with("belay.market.failover.after", FAILOVER_MS + "ms")
            .with("belay.kv." + STORE + ".markets", String.join(",", MARKETS))
            .with("belay.kv." + STORE + ".size", "64m").with("belay.kv." + STORE + ".snapshot.interval", "5s");
        for (final String node : NODES)
        {
            cluster.config().with("belay.node." + node + ".clients", ClusterConfig.freeEndpoint())
                .with("belay.node." + node + ".kv", ClusterConfig.freeEndpoint());
        }

        cluster.prepare("frugal", MARKETS, List.of());
        launchMissing();
        await("a process is not ready", this::areAllReady);
        clientDriver = BelayDriver.launch(
            DriverConfig.embedded().withDirectory(cluster.directories().aeron("clients").toString()));
    }

    /** Launches the processes that are not running. */
    void launchMissing() throws RunException, InterruptedException
    {
        for (final String node : NODES)
        {
            if (null == cluster.driver(node))
            {
                IoUtil.delete(cluster.directories().aeron(node).toFile(), true); // As a reboot does.
                cluster.startDriver(node);
            }
            if (null == cluster.process(node))
            {
                NODES.forEach((other) -> cluster.config().with("belay.node." + other + ".endpoint",
                    other.equals(node) ? "127.0.0.1:" + ports.get(node) : link.endpointOf(other)));
                cluster.launchNode(node);
            }
            if (null == cluster.process(nameOf(Part.REPLICA, node)))
            {
                cluster.launchStore(node, "-Dbelay.kv.dir=" + replicaDirectory(node));
            }
        }
        }

    boolean areAllReady()
    {
        return NODES.stream().flatMap((node) -> namesOf(node, Part.values())).allMatch((name) -> cluster.process(name).isReady());
    }

    /** Returns the settings of a remote client with a long timeout. */
    BelayStore.Context context()
    {
        return context(clientArguments());
    }

    /** Returns the directory of the clients' media driver, followed by the addresses of the replicas. */
    List<String> clientArguments()
    {
        return Stream.concat(Stream.of(clientDriver.aeronDirectoryName()),
            NODES.stream().map((node) -> cluster.config().properties().getProperty("belay.node." + node + ".kv"))).toList();
    }

    /** Like {@link #context()}, for a process that has only the {@link #clientArguments}. */
    static BelayStore.Context context(final List<String> arguments)
    {
        final BelayStore.Context context =
            new BelayStore.Context(STORE).aeronDirectoryName(arguments.get(0)).timeoutNs(TIMEOUT_NS).connectTimeoutNs(TIMEOUT_NS);
        arguments.stream().skip(1).forEach(context::remote);

        return context;
    }

    void kill(final String node, final Part... parts) throws RunException, InterruptedException
    {
        cluster.kill(namesOf(node, parts).toArray(String[]::new));
    }

    void pause(final String node, final Part... parts)
    {
        pauser.pauseOnly(namesOf(node, parts).map((name) -> cluster.process(name).pid()).toList());
    }

    void pause(final ClientProcess client)
    {
        pauser.pauseOnly(List.of(client.pid()));
    }

    void resume()
    {
        pauser.pauseOnly(List.of());
    }

    /** Drops what these nodes send to their peers from now on, and nothing else. Clients still reach both machines. */
    void silence(final String... nodes)
    {
        link.silence(Set.of(nodes));
    }

    void deleteReplica(final String node)
    {
        IoUtil.delete(replicaDirectory(node).toFile(), false);
    }

    /** Gives the second shard another owner than the first, so that each node owns a shard. */
    void separateOwners() throws RunException, InterruptedException
    {
        if (awaitHealthy(SECOND).owner().equals(awaitHealthy().owner()))
        {
            handOver(SECOND);
        }
    }

    /** Hands a market over to its standby. An attempt can fail if a node is briefly starved of CPU time. */
    void handOver(final String market) throws RunException, InterruptedException
    {
        Roles roles = awaitHealthy(market);
        for (int attempt = 1; !tryHandOver(roles); attempt++)
        {
            assertTrue(attempt < HAND_OVER_ATTEMPTS_MAX, "every hand-over has failed");
            roles = awaitHealthy(market);
        }
        awaitTakeover(roles);
    }

    private boolean tryHandOver(final Roles roles)
    {
        final StringWriter output = new StringWriter();
        final PrintWriter writer = new PrintWriter(output, true);
        final int status = Belay.commandLineFor("handover").setOut(writer).setErr(writer).execute(
            "handover", "--aeron-dir", cluster.directories().aeron(roles.owner()).toString(), "--node", roles.owner(),
            "--market", roles.market(), "--to", roles.standby());
        System.out.print(output);

        return 0 == status;
    }

    /** Waits until all markets are live at W=2 and their standbys would take over. Returns the roles in the first shard. */
    Roles awaitHealthy() throws RunException, InterruptedException
    {
        awaitHealthy(SECOND);
        awaitHealthy(THIRD);

        return awaitHealthy(FIRST);
    }

    private Roles awaitHealthy(final String name) throws RunException, InterruptedException
    {
        final List<Roles> found = new ArrayList<>();
        await("market " + name + " is not live at W=2", () ->
        {
            for (final NodeStatus.Market market : NODES.stream().flatMap((node) -> statusAt(node, name)).toList())
            {
                if (market.isOwner() && market.isWell() && 2 == market.w() && !market.heir().isEmpty() &&
                    statusAt(market.heir(), name).anyMatch((other) -> !other.isOwner() && other.isWell() &&
                    other.epoch() == market.epoch()))
                {
                    found.add(new Roles(name, market.owner(), market.heir(), market.epoch()));
                }
            }

            return !found.isEmpty();
        });

        return found.get(0);
    }

    /** Waits until the standby of an epoch is the owner of a later one. */
    void awaitTakeover(final Roles before) throws RunException, InterruptedException
    {
        await(before.standby() + " has not taken over", () -> statusAt(before.standby(), before.market())
            .anyMatch((market) -> market.isOwner() && market.isWell() && market.epoch() > before.epoch()));
    }

    /** Waits for a condition, and fails as soon as a process has exited by itself. */
    void await(final String failure, final Until.Condition<RuntimeException> condition) throws RunException, InterruptedException
    {
        cluster.await(failure, POLL_INTERVAL_MS, TIMEOUT_NS, condition);
    }

    private Stream<NodeStatus.Market> statusAt(final String node, final String name)
    {
        return cluster.markets(node).stream().filter((market) -> name.equals(market.name()));
    }

    private Path replicaDirectory(final String node)
    {
        return cluster.directories().node(node).resolve("kv");
    }

    private static Stream<String> namesOf(final String node, final Part... parts)
    {
        return Stream.of(parts).map((part) -> nameOf(part, node));
    }

    private static String nameOf(final Part part, final String node)
    {
        return switch (part)
        {
            case DRIVER -> LocalCluster.driverName(node);
            case NODE -> node;
            case REPLICA -> "kv-" + node;
        };
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(pauser, clientDriver, cluster, link);
    }
}
