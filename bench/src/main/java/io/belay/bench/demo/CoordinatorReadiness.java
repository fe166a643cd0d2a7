package io.belay.bench.demo;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunDirectories;
import io.belay.bench.process.RunException;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorAdminClient;
import io.belay.node.cli.ExitCodes;
import io.belay.transport.TransportException;

/**
 * Waits until the demo's coordinators are able to grant either node permission to run at W=1. Both nodes must have reported every
 * market, and all three coordinators must be up, because one of them is killed together with its node.
 */
final class CoordinatorReadiness
{
    /** Long, because each step of a request is slow on an overloaded machine, and a retry would start from the first step. */
    private static final long REQUEST_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(20);
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long READY_TIMEOUT_S = 60;

    private final GroupMembers members;
    private final List<String> markets;
    private final RunDirectories directories;
    private final CountDownLatch ready = new CountDownLatch(1);

    CoordinatorReadiness(final GroupMembers members, final List<String> markets, final RunDirectories directories)
    {
        this.members = members;
        this.markets = markets;
        this.directories = directories;
    }

    /** Starts polling the coordinators on a separate thread. */
    void start()
    {
        final Thread thread = new Thread(this::pollUntilReady, "demo-group");
        thread.setDaemon(true);
        thread.start();
    }

    private void pollUntilReady()
    {
        while (!isReady())
        {
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }

        ready.countDown();
    }

    /** Blocks until the coordinators are ready. */
    void await() throws RunException, InterruptedException
    {
        if (!ready.await(READY_TIMEOUT_S, TimeUnit.SECONDS))
        {
            throw new RunException(ExitCodes.NOT_DURABLE, "the coordinators did not become ready in time, so no node was " +
                "killed; see " +
                directories.log(LocalCluster.COORDINATOR));
        }
    }

    private boolean isReady()
    {
        try (CoordinatorAdminClient client = new CoordinatorAdminClient(members, directories.aeron().toString()))
        {
            final CoordinatorAdminClient.CoordinatorQueryResult findings = client.query(REQUEST_TIMEOUT_NS, REQUEST_TIMEOUT_NS);

            return null != findings.leader() && markets.stream().allMatch(findings.state()::isReportedByBoth) &&
                members.all().stream().allMatch(findings::isParticipating);
        }
        catch (final TransportException ex)
        {
            return false; // The media driver did not respond in time. The caller retries.
        }
    }
}
