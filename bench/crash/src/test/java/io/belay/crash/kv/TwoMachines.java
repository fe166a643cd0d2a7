package io.belay.crash.kv;

import static io.belay.bench.process.LocalCluster.NODES;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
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
import org.agrona.CloseHelper;
import org.agrona.IoUtil;

/**
 * A store with automatic failover on two machines, each of which is three processes: a media driver, a node and a replica. The
 * clients share a third media driver in this process, and so reach both machines through the network.
 */
final class TwoMachines implements AutoCloseable
{
    static final long FAILOVER_MS = 500;
    /** Limits every wait. Even a busy machine does not reach it. */
    static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(2);

    private static final String STORE = "limits";
    private static final long POLL_INTERVAL_MS = 20;

    private final LocalCluster cluster;
    private final Pauser pauser = new Pauser();
    private BelayDriver clientDriver;

    enum Part
    {
        DRIVER, NODE, REPLICA
    }

    /** The nodes of the store's market in one epoch. */
    record Roles(String owner, String standby, long epoch)
    {
    }

    /** Starts no process. The logs and journals remain in the directory after {@link #close}. */
    TwoMachines(final Path directory) throws RunException
    {
        cluster = new LocalCluster(directory, true);
    }

    void start() throws RunException, InterruptedException
    {
        // With frequent snapshots, a replica whose directory was emptied restores one instead of replaying the whole log.
        cluster.config().with("belay.market.failover.after", FAILOVER_MS + "ms").with("belay.kv." + STORE + ".markets", STORE)
            .with("belay.kv." + STORE + ".size", "64m").with("belay.kv." + STORE + ".snapshot.interval", "5s");
        for (final String node : NODES)
        {
            cluster.config().with("belay.node." + node + ".clients", ClusterConfig.freeEndpoint())
                .with("belay.node." + node + ".kv", ClusterConfig.freeEndpoint());
        }

        cluster.prepare("frugal", List.of(STORE), List.of());
        startMissing();
        clientDriver = BelayDriver.launch(
            DriverConfig.embedded().withDirectory(cluster.directories().aeron("clients").toString()));
    }

    /** Starts the processes that are not running, and waits until they are ready. */
    void startMissing() throws RunException, InterruptedException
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
                cluster.launchNode(node);
            }
            if (null == cluster.process(nameOf(Part.REPLICA, node)))
            {
                cluster.launchStore(node, "-Dbelay.kv.dir=" + replicaDirectory(node));
            }
        }

        await("a process is not ready", () -> NODES.stream().flatMap((node) -> namesOf(node, Part.values()))
            .allMatch((name) -> cluster.process(name).isReady()));
    }

    /** Returns the settings of a remote client with a long timeout. */
    BelayStore.Context context()
    {
        final BelayStore.Context context = new BelayStore.Context(STORE).aeronDirectoryName(clientDriver.aeronDirectoryName())
            .timeoutNs(TIMEOUT_NS).connectTimeoutNs(TIMEOUT_NS);
        NODES.forEach((node) -> context.remote(cluster.config().properties().getProperty("belay.node." + node + ".kv")));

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

    void resume()
    {
        pauser.pauseOnly(List.of());
    }

    void deleteReplica(final String node)
    {
        IoUtil.delete(replicaDirectory(node).toFile(), false);
    }

    /** Runs {@code belay handover}, and returns whether it succeeded. It can fail if a node is briefly starved of CPU time. */
    boolean handOver(final Roles roles)
    {
        final StringWriter output = new StringWriter();
        final PrintWriter writer = new PrintWriter(output, true);
        final int status = Belay.commandLineFor("handover").setOut(writer).setErr(writer).execute(
            "handover", "--aeron-dir", cluster.directories().aeron(roles.owner()).toString(), "--node", roles.owner(),
            "--market", STORE, "--to", roles.standby());
        System.out.print(output);

        return 0 == status;
    }

    /** Waits until the market is live at W=2, and its standby would take over. */
    Roles awaitHealthy() throws RunException, InterruptedException
    {
        final List<Roles> found = new ArrayList<>();
        await("the market is not live at W=2", () ->
        {
            for (final NodeStatus.Market market : NODES.stream().flatMap(this::markets).toList())
            {
                if (market.isOwner() && market.isWell() && 2 == market.w() && !market.heir().isEmpty() &&
                    markets(market.heir()).anyMatch((other) -> !other.isOwner() && other.isWell() &&
                    other.epoch() == market.epoch()))
                {
                    found.add(new Roles(market.owner(), market.heir(), market.epoch()));
                }
            }

            return !found.isEmpty();
        });

        return found.get(0);
    }

    /** Waits until the standby of an epoch is the owner of a later one. */
    void awaitTakeover(final Roles before) throws RunException, InterruptedException
    {
        await(before.standby() + " has not taken over", () -> markets(before.standby())
            .anyMatch((market) -> market.isOwner() && market.isWell() && market.epoch() > before.epoch()));
    }

    /** Waits for a condition, and fails as soon as a process has exited by itself. */
    void await(final String failure, final Until.Condition<RuntimeException> condition) throws RunException, InterruptedException
    {
        cluster.await(failure, POLL_INTERVAL_MS, TIMEOUT_NS, condition);
    }

    private Stream<NodeStatus.Market> markets(final String node)
    {
        return cluster.markets(node).stream();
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
        CloseHelper.closeAll(pauser, clientDriver, cluster);
    }
}
