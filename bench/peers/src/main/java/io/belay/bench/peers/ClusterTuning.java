package io.belay.bench.peers;

import java.io.File;
import java.util.concurrent.TimeUnit;

import io.aeron.cluster.ConsensusModule;
import io.belay.bench.result.FollowerGoals;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * The tuning of an Aeron Cluster for one kind of benchmark.
 */
enum ClusterTuning
{
    /** For throughput and latency: yielding threads and a fixed, appointed leader. */
    RATE
    {
        @Override
        IdleStrategy idle()
        {
            return new YieldUnderLoad();
        }

        @Override
        void configureElection(final ConsensusModule.Context context)
        {
            context.appointedLeaderId(0);
        }

        @Override
        File markDirectory(final ClusterLayout layout, final String instanceName)
        {
            return null; // Use Aeron's default location.
        }
    },

    /**
     * For fast failover on a shared machine: parking threads, and the failure timeout that the benchmark gives Belay.
     */
    FAILOVER
    {
        @Override
        IdleStrategy idle()
        {
            return new BackoffIdleStrategy(0, 0, TimeUnit.MICROSECONDS.toNanos(50), TimeUnit.MILLISECONDS.toNanos(1));
        }

        @Override
        void configureElection(final ConsensusModule.Context context)
        {
            context
                .leaderHeartbeatTimeoutNs(TimeUnit.MILLISECONDS.toNanos(HEARTBEAT_TIMEOUT_MS))
                .leaderHeartbeatIntervalNs(TimeUnit.MILLISECONDS.toNanos(HEARTBEAT_INTERVAL_MS))
                .electionTimeoutNs(TimeUnit.MILLISECONDS.toNanos(ELECTION_TIMEOUT_MS))
                .electionStatusIntervalNs(TimeUnit.MILLISECONDS.toNanos(ELECTION_INTERVAL_MS))
                .startupCanvassTimeoutNs(TimeUnit.SECONDS.toNanos(5));
        }

        // Returns a new directory for each start. A killed member would otherwise have to wait for its mark file to time out.
        @Override
        File markDirectory(final ClusterLayout layout, final String instanceName)
        {
            return layout.memory().resolve("marks-" + instanceName).toFile();
        }
    };

    static final long HEARTBEAT_TIMEOUT_MS = Long.getLong(FollowerGoals.CLUSTER_TIMEOUT_PROPERTY, 500);
    static final long HEARTBEAT_INTERVAL_MS = 50;
    static final long ELECTION_TIMEOUT_MS = 150;
    static final long ELECTION_INTERVAL_MS = 20;

    /** Returns a new idle strategy for one thread. */
    abstract IdleStrategy idle();

    abstract void configureElection(ConsensusModule.Context context);

    /** Returns the directory of a member's mark files, or null for Aeron's default. */
    abstract File markDirectory(ClusterLayout layout, String instanceName);
}
