package io.belay.bench.change;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;

/**
 * The nodes of a run, in the order in which they become the market's owner. The first is the owner and the second its standby.
 */
final class NodeRing
{
    private static final long TIMEOUT_NS = 30_000_000_000L;
    private static final long POLL_INTERVAL_MS = 20;
    private static final long EXIT_TIMEOUT_MS = 10_000;
    /** A failback begins one second after the market is at W=2. One that has not happened after this time never will. */
    private static final long FAILBACK_TIMEOUT_NS = 10_000_000_000L;

    private final LocalCluster cluster;
    private final List<String> names = new ArrayList<>();
    private long standbyNotLiveNs;
    private int unplannedChanges;

    NodeRing(final LocalCluster cluster)
    {
        this.cluster = cluster;
    }

    /** Starts a node and adds it at the end of the order. */
    void add(final String name) throws RunException, InterruptedException
    {
        cluster.start(name);
        names.add(name);
    }

    String owner()
    {
        return names.get(0);
    }

    String standby()
    {
        return names.get(1);
    }

    /** Kills the owner with SIGKILL. The standby is expected to succeed it. */
    void killOwner() throws RunException, InterruptedException
    {
        cluster.kill(owner());
    }

    /** Restarts the killed node and moves it to the end of the order. */
    void restartKilled() throws RunException, InterruptedException
    {
        add(names.remove(0));
    }

    /** Stops a node with SIGTERM and restarts it after it has exited. Returns the shutdown time in nanoseconds. */
    long restart(final String name) throws RunException, InterruptedException
    {
        final long startNs = System.nanoTime();
        cluster.process(name).terminate();
        if (!cluster.process(name).awaitExit(EXIT_TIMEOUT_MS))
        {
            throw new RunException(ExitCodes.INTERNAL, "node " + name + " did not exit after SIGTERM");
        }

        final long endNs = System.nanoTime();
        cluster.start(name); // The order is unchanged, because the node's markets fail back to it.

        return endNs - startNs;
    }

    /**
     * Stops the nodes, the owner first. An owner that outlived its standby would write control entries that the standby lacks.
     */
    void stop()
    {
        names.forEach(cluster::stop);
    }

    /** Returns whether the standby has become the owner, and if so makes it the first node. */
    boolean detectOwnerChange()
    {
        if (ownedEpoch(standby()) <= ownedEpoch(owner()))
        {
            return false;
        }

        Collections.swap(names, 0, 1);

        return true;
    }

    /** Returns the epoch in which a node owns the market, or 0 if it is not the owner. */
    private long ownedEpoch(final String name)
    {
        return cluster.markets(name).stream()
            .filter(NodeStatus.Market::isOwner).mapToLong(NodeStatus.Market::epoch).findFirst().orElse(0);
    }

    /**
     * Waits until the first node owns the market and the market is live at W=2. If the standby has become the owner and stays
     * the owner, it becomes the first node. That happens when a busy machine delays the owner for the failover timeout.
     */
    void awaitPair() throws RunException, InterruptedException
    {
        standbyNotLiveNs = System.nanoTime();
        cluster.await("the market is not live at " + owner() + " with W=2", POLL_INTERVAL_MS, TIMEOUT_NS + FAILBACK_TIMEOUT_NS,
            () -> cluster.isLive(owner(), 2) || hasStandbyTakenOver());
    }

    private boolean hasStandbyTakenOver()
    {
        standbyNotLiveNs = cluster.isLive(standby(), 2) ? standbyNotLiveNs : System.nanoTime();
        if (System.nanoTime() - standbyNotLiveNs < FAILBACK_TIMEOUT_NS)
        {
            return false;
        }

        Collections.swap(names, 0, 1);
        unplannedChanges++;

        return true;
    }

    /** Returns how often {@link #awaitPair} has found another owner than it expected. */
    int unplannedChanges()
    {
        return unplannedChanges;
    }
}
