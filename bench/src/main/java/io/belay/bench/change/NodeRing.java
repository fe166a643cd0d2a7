package io.belay.bench.change;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;

/**
 * The nodes of a run in the order in which they come to own the market: the first one owns it, the next one stands by.
 */
final class NodeRing
{
    private static final long TIMEOUT_NS = 30_000_000_000L;
    private static final long LOOK_MS = 20;
    private static final long END_MS = 10_000;

    private final LocalCluster cluster;
    private final List<String> names = new ArrayList<>();

    NodeRing(final LocalCluster cluster)
    {
        this.cluster = cluster;
    }

    /** Starts a node behind the others. */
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

    /** The owner dies at once; the standby is to follow it. */
    void killOwner() throws RunException, InterruptedException
    {
        cluster.kill(owner());
    }

    /** The node that was killed comes back, behind the others. */
    void restartKilled() throws RunException, InterruptedException
    {
        add(names.remove(0));
    }

    /** A node is told to stop, and started again when it has ended; answers how long it took to end. */
    long restart(final String name) throws RunException, InterruptedException
    {
        final long startNs = System.nanoTime();
        cluster.process(name).terminate();
        if (!cluster.process(name).awaitExit(END_MS))
        {
            throw new RunException(ExitCodes.INTERNAL, "node " + name + " does not end");
        }

        final long endNs = System.nanoTime();
        cluster.start(name); // It keeps its place: what it has owned comes back to it.

        return endNs - startNs;
    }

    /** Ends the nodes, the owner first: without its standby it would go on to write entries of its own. */
    void stop()
    {
        names.forEach(cluster::stop);
    }

    /** Whether the standby has come to own the market; it is the first node from then on. */
    boolean hasMoved()
    {
        if (ownedEpoch(standby()) <= ownedEpoch(owner()))
        {
            return false;
        }

        Collections.swap(names, 0, 1);

        return true;
    }

    /** The epoch in which a node owns the market, 0 when it does not. */
    private long ownedEpoch(final String name)
    {
        return cluster.markets(name).stream()
            .filter(NodeStatus.Market::isOwner).mapToLong(NodeStatus.Market::epoch).findFirst().orElse(0);
    }

    /** Until the market is live on two disks, owned by the first node. */
    void awaitPair() throws RunException, InterruptedException
    {
        cluster.awaitLive(owner(), 2, LOOK_MS, TIMEOUT_NS);
    }
}
