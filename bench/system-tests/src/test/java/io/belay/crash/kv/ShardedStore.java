package io.belay.crash.kv;

import static io.belay.fixture.Cluster.ALPHA;
import static io.belay.fixture.Cluster.BETA;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

import io.belay.fixture.Cluster;
import io.belay.fixture.Ownership;
import io.belay.fixture.Services;
import io.belay.fixture.UdpRelay;
import io.belay.kv.BelayStore;
import io.belay.node.NodeStatus;
import io.belay.node.config.ClusterConfig;

/**
 * The store under test, which has three markets and automatic failover. Each of two machines runs a media driver, a node and a
 * replica. The clients share a third media driver in this JVM, and so reach both machines over UDP.
 */
final class ShardedStore
{
    static final List<String> NODES = List.of(ALPHA, BETA);
    /** The name of the store, and the market of its first shard. */
    static final String FIRST = Cluster.STORE;
    static final String SECOND = "second";
    static final String THIRD = "third";
    static final long FAILOVER_MS = 1000;
    /** A timeout for clients that even a busy machine does not reach. */
    static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(2);

    final Services services;
    /** Carries the link between the nodes, but not those of the clients. */
    final UdpRelay relay;
    private final Cluster cluster;

    /** Starts the store, which runs until the cluster is closed. */
    ShardedStore(final Cluster cluster) throws IOException
    {
        // With frequent snapshots, a replica whose directory was emptied restores one instead of replaying the whole log.
        this.cluster = cluster.withStore(FIRST, SECOND, THIRD).with("belay.kv." + FIRST + ".snapshot.interval", "5s")
            .with("belay.markets", String.join(",", FIRST, SECOND, THIRD))
            .with("belay.market.failover.after", FAILOVER_MS + "ms");
        relay = cluster.closeLater(new UdpRelay(cluster));
        services = cluster.services();
        for (final String node : NODES)
        {
            cluster.with("belay.node." + node + ".clients", ClusterConfig.freeEndpoint())
                .with("belay.node." + node + ".kv", ClusterConfig.freeEndpoint());
            services.addDriver(node);
            services.addNode(node, node, relay.settingsOf(node));
            services.addStore(node);
        }

        services.startAll();
        services.await("a process is not ready", services::areAllReady);
        cluster.machine().startDriver();
    }

    /** Returns the settings of a remote client with a long timeout. */
    BelayStore.Context context()
    {
        return context(clientArguments());
    }

    /** Returns the directory of the clients' media driver, followed by the addresses of the replicas. */
    List<String> clientArguments()
    {
        return List.of(cluster.aeronDirectory(), cluster.get("belay.node.alpha.kv"), cluster.get("belay.node.beta.kv"));
    }

    /** Like {@link #context()}, for a process that has only the {@link #clientArguments}. */
    static BelayStore.Context context(final List<String> arguments)
    {
        final BelayStore.Context context =
            new BelayStore.Context(FIRST).aeronDirectoryName(arguments.get(0)).timeoutNs(TIMEOUT_NS).connectTimeoutNs(TIMEOUT_NS);
        arguments.stream().skip(1).forEach(context::remote);

        return context;
    }

    /** Gives the second shard another owner than the first, so that each node owns a shard. */
    void separateOwners()
    {
        if (services.market(SECOND).awaitHealthy().owner().equals(awaitHealthy().owner()))
        {
            services.market(SECOND).handOver();
        }
    }

    /** Returns a line for each market at each node. */
    String describeMarkets()
    {
        return NODES.stream().flatMap((node) -> NodeStatus.read(services.filesOf(node)).markets().stream().map((market) ->
            node + ": market " + market.name() + ", owner " + market.owner() + ", epoch " + market.epoch() + ", W=" +
            market.w() + (market.isWell() ? ", healthy\n" : ", not healthy\n"))).collect(Collectors.joining());
    }

    /** Waits until all markets are healthy, and returns the roles in the first shard. */
    Ownership.Roles awaitHealthy()
    {
        services.market(SECOND).awaitHealthy();
        services.market(THIRD).awaitHealthy();

        return services.market(FIRST).awaitHealthy();
    }
}
