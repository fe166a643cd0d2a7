package io.belay.bench.demo;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorAdminClient;
import io.belay.coordination.server.CoordinatorAdminClient.CoordinatorQueryResult;
import io.belay.node.cli.ExitCodes;
import io.belay.support.thread.Daemons;

/**
 * Waits until the demo's coordinators are able to grant either node permission to run at W=1. Both nodes must have reported every
 * market, and all three coordinators must have applied those reports, because one of them is killed together with its node.
 */
final class CoordinatorReadiness
{
    private static final long LEADER_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(5);
    /** Each query makes all coordinators append, fsync and poll, which takes CPU time from the processes that are starting. */
    private static final long POLL_INTERVAL_MS = 400;
    private static final long AWAIT_INTERVAL_MS = 10;
    private static final long STALL_TIMEOUT_S = 60;
    private static final long UNKNOWN_POSITION = -1;
    private static final int NO_NODE = -1;

    private final GroupMembers members;
    private final List<String> markets;
    private final LocalCluster cluster;
    private final int replacedNodeId;
    /** A log position at which all markets had been reported. Used by the polling thread only, as is the next field. */
    private long targetPosition = UNKNOWN_POSITION;
    private long mostStepsDone;
    private volatile long progressNs;
    private volatile String lastResult = "no query has completed";
    private volatile boolean isReady;
    private volatile boolean isAbandoned;

    /** Configures the cluster's coordinators, and must therefore be called before a node starts. */
    CoordinatorReadiness(final LocalCluster cluster, final List<String> markets)
    {
        this(cluster, markets, cluster.useCoordinators(), NO_NODE);
    }

    private CoordinatorReadiness(
        final LocalCluster cluster, final List<String> markets, final GroupMembers members, final int replacedNodeId)
    {
        this.cluster = cluster;
        this.markets = markets;
        this.members = members;
        this.replacedNodeId = replacedNodeId;
    }

    /** Returns a new instance, which waits for the reports of the node that replaces a dead one. */
    CoordinatorReadiness afterReplacementOf(final int nodeId)
    {
        return new CoordinatorReadiness(cluster, markets, members, nodeId);
    }

    /** Returns a new instance, which waits until a coordinator that has restarted is ready too. */
    CoordinatorReadiness again()
    {
        return afterReplacementOf(NO_NODE);
    }

    /** Starts polling the coordinators on a separate thread. */
    void start()
    {
        Daemons.create("demo-group", this::pollUntilReady).start();
    }

    /** Blocks until the coordinators are ready. Fails if they stop making progress, or if a process of the cluster exits. */
    void await() throws RunException, InterruptedException
    {
        progressNs = System.nanoTime();
        try
        {
            while (!isReady)
            {
                cluster.requireAlive();
                if (System.nanoTime() - progressNs > TimeUnit.SECONDS.toNanos(STALL_TIMEOUT_S))
                {
                    throw new RunException(ExitCodes.NOT_DURABLE, "the coordinators are not ready and have made no progress " +
                        "for " + STALL_TIMEOUT_S + " s (" + lastResult + "), so the next node was not killed; see " +
                        cluster.directories().logs());
                }

                TimeUnit.MILLISECONDS.sleep(AWAIT_INTERVAL_MS);
            }
        }
        finally
        {
            isAbandoned = true;
        }
    }

    private void pollUntilReady() throws InterruptedException
    {
        while (!isReady && !isAbandoned)
        {
            // All queries share one client, because opening its streams is slow on an overloaded machine.
            try (CoordinatorAdminClient client = new CoordinatorAdminClient(members, cluster.directories().aeron().toString()))
            {
                while (!isAbandoned && !evaluate(client.query(LEADER_TIMEOUT_NS)))
                {
                    TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
                }

                isReady = !isAbandoned;
            }
            catch (final RuntimeException ex) // Aeron reports an unresponsive media driver with various exceptions.
            {
                lastResult = "the last query failed with " + ex;
                TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MS);
            }
        }
    }

    /** Records the progress that a query shows, and returns whether the coordinators are ready. */
    private boolean evaluate(final CoordinatorQueryResult result)
    {
        final boolean hasLeader = null != result.leader();
        final long reportedCount = hasLeader ? countReported(result) : 0;
        final long caughtUpCount = hasLeader && markets.size() == reportedCount ? countCaughtUp(result) : 0;
        final long stepsDone = result.reached().size() + (hasLeader ? 1 : 0) + reportedCount + caughtUpCount;
        if (stepsDone > mostStepsDone)
        {
            mostStepsDone = stepsDone;
            progressNs = System.nanoTime();
        }

        lastResult = result.reached().size() + " of " + members.all().size() + " reachable, " + (hasLeader ?
            reportedCount + " of " + markets.size() + " markets reported by both nodes, " + caughtUpCount + " caught up" :
            "no leader");

        return members.all().size() == caughtUpCount;
    }

    private long countReported(final CoordinatorQueryResult result)
    {
        return markets.stream().filter(result.state()::isReportedByBoth)
            .map((market) -> result.state().permits().get(market).replicaSet())
            .filter((set) -> replacedNodeId != set.owner().nodeId() && replacedNodeId != set.standby().nodeId()).count();
    }

    /**
     * Counts the coordinators that have applied the nodes' reports. Their positions are compared with a fixed target, because
     * the queries keep appending read barriers, and a slow coordinator may never have applied the latest one.
     */
    private long countCaughtUp(final CoordinatorQueryResult result)
    {
        final Map<Integer, Long> positions = result.state().appliedPositions();
        if (UNKNOWN_POSITION == targetPosition)
        {
            targetPosition = Collections.max(positions.values()); // The leader responds only after a majority has reported.
        }

        return members.all().stream().filter((member) -> result.isParticipating(member) ||
            (result.reached().contains(member.name()) && positions.getOrDefault(member.id(), UNKNOWN_POSITION) >= targetPosition))
            .count();
    }
}
