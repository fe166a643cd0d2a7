package io.belay.bench.peers;

import java.io.File;
import java.util.concurrent.TimeUnit;

import io.aeron.cluster.ConsensusModule;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * What a cluster is run for.
 */
enum ClusterManner
{
    /** Many answers a second: threads that yield, and a leader that is appointed and stays. */
    RATE
    {
        @Override
        IdleStrategy idle()
        {
            return new YieldUnderLoad();
        }

        @Override
        void elect(final ConsensusModule.Context context)
        {
            context.appointedLeaderId(0);
        }

        @Override
        File markDirectory(final ClusterLayout layout, final String who)
        {
            return null; // Where Aeron has it by itself.
        }
    },

    /**
     * Short times without a leader, on a machine with other work: threads that park, and timeouts that are as short as
     * they can be without false elections.
     */
    FAILOVER
    {
        @Override
        IdleStrategy idle()
        {
            return new BackoffIdleStrategy(0, 0, TimeUnit.MICROSECONDS.toNanos(50), TimeUnit.MILLISECONDS.toNanos(1));
        }

        @Override
        void elect(final ConsensusModule.Context context)
        {
            context
                .leaderHeartbeatTimeoutNs(TimeUnit.MILLISECONDS.toNanos(HEARTBEAT_TIMEOUT_MS))
                .leaderHeartbeatIntervalNs(TimeUnit.MILLISECONDS.toNanos(HEARTBEAT_INTERVAL_MS))
                .electionTimeoutNs(TimeUnit.MILLISECONDS.toNanos(ELECTION_TIMEOUT_MS))
                .electionStatusIntervalNs(TimeUnit.MILLISECONDS.toNanos(ELECTION_INTERVAL_MS))
                .startupCanvassTimeoutNs(TimeUnit.SECONDS.toNanos(5));
        }

        /** One of its own for each start: a member that was killed would have to wait until its mark is old. */
        @Override
        File markDirectory(final ClusterLayout layout, final String who)
        {
            return layout.memory().resolve("marks-" + who).toFile();
        }
    };

    static final long HEARTBEAT_TIMEOUT_MS = 750;
    static final long HEARTBEAT_INTERVAL_MS = 50;
    static final long ELECTION_TIMEOUT_MS = 150;
    static final long ELECTION_INTERVAL_MS = 20;

    /** For one thread. */
    abstract IdleStrategy idle();

    abstract void elect(ConsensusModule.Context context);

    /** Where a member marks that it runs; null for Aeron's own choice. */
    abstract File markDirectory(ClusterLayout layout, String who);
}
