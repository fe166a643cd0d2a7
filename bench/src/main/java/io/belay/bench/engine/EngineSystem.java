package io.belay.bench.engine;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;

/** A pair of nodes with a replica of the {@link CounterMachine} beside each, and a gateway in this process. */
final class EngineSystem implements AutoCloseable
{
    static final String MARKET = BelaySystem.marketName(0);
    static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(2);

    private static final long POLL_INTERVAL_MS = 20;

    private final LocalCluster cluster;
    private final Map<String, ReplicaProcess> replicas = new HashMap<>();
    private final CounterClient client;

    /** Starts the system in an empty cluster, which the caller closes. Returns after the first reply. */
    EngineSystem(final LocalCluster cluster, final BelaySettings settings)
        throws RunException, IOException, InterruptedException
    {
        this.cluster = cluster;
        final BelaySystem _ = new BelaySystem(cluster, settings);
        startReplicas(LocalCluster.NODES);
        client = new CounterClient(cluster);
        try
        {
            client.call();
        }
        catch (final RuntimeException ex)
        {
            client.close();
            throw ex;
        }
    }

    void startReplicas(final List<String> nodes) throws RunException, IOException
    {
        for (final String node : nodes)
        {
            replicas.put(node, new ReplicaProcess(cluster, node, cluster.java()));
        }

        for (final String node : nodes)
        {
            replicas.get(node).awaitReady();
        }
    }

    CounterClient client()
    {
        return client;
    }

    LocalCluster cluster()
    {
        return cluster;
    }

    ReplicaProcess replica(final String node)
    {
        return replicas.get(node);
    }

    static String otherNode(final String node)
    {
        return LocalCluster.OWNER.equals(node) ? LocalCluster.STANDBY : LocalCluster.OWNER;
    }

    /** Waits until one node owns the markets with W=2 and its replica is the primary, and returns that node. */
    String awaitPrimary() throws RunException, InterruptedException
    {
        final AtomicReference<String> primary = new AtomicReference<>();
        cluster.await("no primary runs beside an owner with W=2", POLL_INTERVAL_MS, TIMEOUT_NS, () ->
        {
            primary.set(cluster.isLive(LocalCluster.OWNER, 2) ? LocalCluster.OWNER : LocalCluster.STANDBY);

            return 1 == replica(primary.get()).request(ReplicaProcess.Request.IS_PRIMARY) && cluster.isLive(primary.get(), 2);
        });

        return primary.get();
    }

    /** Waits until both replicas have caught up, and fails unless each has counted as many requests as were answered. */
    void verifyCounts() throws RunException, InterruptedException
    {
        for (final String node : LocalCluster.NODES)
        {
            final String name = ReplicaProcess.name(node);
            cluster.await(name + " has not counted all requests", POLL_INTERVAL_MS, TIMEOUT_NS,
                () -> replica(node).request(ReplicaProcess.Request.COUNT) >= client.replyCount());
            final long count = replica(node).request(ReplicaProcess.Request.COUNT);
            if (count != client.replyCount())
            {
                throw new LoadException(name + " has counted " + count + " requests, but " + client.replyCount() + " were sent");
            }
        }
    }

    @Override
    public void close()
    {
        client.close();
    }
}
