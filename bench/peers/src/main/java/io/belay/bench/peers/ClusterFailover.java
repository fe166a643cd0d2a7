package io.belay.bench.peers;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

import io.aeron.AeronVersion;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.cluster.client.EgressListener;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.Header;
import io.belay.bench.load.ChildResult;
import io.belay.bench.load.ChildSpec;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadIdleStrategies;
import io.belay.bench.process.JavaCommand;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.FollowerGoals;
import io.belay.support.child.ChildProcess;
import io.belay.support.internal.log.Loggers;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;

/**
 * Measures Aeron Cluster's failover time by repeatedly killing the leader. Each of the three members is a separate process, and a
 * client in this process sends at a fixed rate. Not thread-safe.
 */
final class ClusterFailover implements EgressListener, AutoCloseable
{
    private static final int SYNC_LEVEL = 1;
    static final int MESSAGE_BYTES = 256;
    private static final long SETTLE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long CLIENT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long REJOIN_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final double NS_PER_MS = 1e6;

    private final BufferClaim claim = new BufferClaim();
    private final IdleStrategy idle = LoadIdleStrategies.of("adaptive");
    private final ChildProcess[] members = new ChildProcess[ClusterLayout.MEMBERS];
    private final ClusterResources site;
    private long intervalNs;
    private AeronCluster client;
    private int starts;
    private long dueNs;
    private long sent;
    private long term;
    private long answeredTerm = -1;
    private long answeredNs;
    private long betweenLeadersNs;
    private long newLeaderNs;
    private long longestGapNs;
    /** The time from the last kill of a leader to the first response of its successor. */
    private long sinceKillNs;

    private ClusterFailover(final ChildSpec spec, final long rate)
    {
        intervalNs = TimeUnit.SECONDS.toNanos(1) / rate;
        site = new ClusterResources(spec, SYNC_LEVEL);
    }

    /** Runs the benchmark. Its options are {@code rate} (requests per second), and {@code failovers} or {@code rounds}. */
    static ChildResult run(final ChildSpec spec) throws InterruptedException
    {
        final long count = spec.number("failovers", 1);
        final long rate = spec.number("rate", 1_000);
        final Map<String, String> settings = settings(rate);
        final List<Figure> figures = new ArrayList<>();
        try (ClusterFailover cluster = new ClusterFailover(spec, rate))
        {
            cluster.start();
            cluster.sendFor(spec.number("warmupNs", 0));
            if (FollowerGoals.CLUSTER.equals(spec.system()))
            {
                cluster.killInTurn(spec.number("rounds", 1), figures);
            }
            else
            {
                for (int i = 1; i <= count; i++)
                {
                    figures.add(new Figure(spec.system(), i, cluster.failOver() / NS_PER_MS, "ms",
                        "from the old leader's last answer to the first of the new one"));
                }
            }
        }
        catch (final LoadException ex)
        {
            if (figures.isEmpty())
            {
                throw ex;
            }

            settings.put("ended early", ex.getMessage()); // The results so far remain valid.
        }

        return new ChildResult(settings, figures);
    }

    private static Map<String, String> settings(final long rate)
    {
        final Map<String, String> settings = PeersMain.commonSettings("Aeron Cluster " + AeronVersion.VERSION);
        settings.put("members", ClusterLayout.MEMBERS + ", a JVM each with its media driver and archive, both SHARED");
        settings.put("file sync level", SYNC_LEVEL + " for archive, catalogue and consensus module");
        settings.put("idle strategy", "threads park at once, for 50 us to 1 ms");
        settings.put("leader heartbeat", "timeout " + ClusterTuning.HEARTBEAT_TIMEOUT_MS + " ms, interval " +
            ClusterTuning.HEARTBEAT_INTERVAL_MS + " ms");
        settings.put("election", "timeout " + ClusterTuning.ELECTION_TIMEOUT_MS + " ms, status interval " +
            ClusterTuning.ELECTION_INTERVAL_MS + " ms");
        settings.put("requests", rate + " a second, of " + MESSAGE_BYTES + " bytes");

        return settings;
    }

    private void start()
    {
        for (int i = 0; i < members.length; i++)
        {
            startMember(i);
        }

        site.startDriver(ClusterTuning.FAILOVER, (problem) -> {});
        connect();
        dueNs = System.nanoTime();
        sendUntil(this::haveAllJoined, "not all members have joined");
    }

    private void startMember(final int id)
    {
        final String name = "member " + id;
        try
        {
            members[id] = ChildProcess.start(name, site.layout().hosts().command(id, JavaCommand.ofThisProcess().running(
                ClusterMemberMain.class, ClusterMemberMain.arguments(site.layout(), id, ++starts))), ClusterMemberMain.READY,
                null, (line) -> {});
        }
        catch (final IOException ex)
        {
            throw new LoadException("cannot start " + name + ": " + ex.getMessage(), ex);
        }
    }

    private boolean haveAllJoined()
    {
        boolean haveAllJoined = true;
        for (final ChildProcess member : members)
        {
            if (!member.isAlive())
            {
                throw new LoadException(member.name() + " of Aeron Cluster exited: " + member.lastOutput());
            }

            haveAllJoined &= member.isReady();
        }

        return haveAllJoined;
    }

    private void connect()
    {
        client = site.connect(() -> new AeronCluster.Context()
            .messageTimeoutNs(CLIENT_TIMEOUT_NS)
            .newLeaderTimeoutNs(CLIENT_TIMEOUT_NS)
            .errorHandler(Loggers.debugHandler(ClusterFailover.class))
            .egressListener(this));
        term = client.leadershipTermId();
    }

    /**
     * Kills the leader and returns the time between its last response and the new leader's first response. Then restarts the
     * killed member.
     */
    private long failOver() throws InterruptedException
    {
        sendFor(SETTLE_NS);
        final int leader = client.leaderMemberId();
        final long oldTerm = answeredTerm;
        final long killNs = System.nanoTime();
        members[leader].kill();
        sendUntil(() -> answeredTerm != oldTerm, "no response since the leader was killed");
        final long gapNs = betweenLeadersNs;
        sinceKillNs = newLeaderNs - killNs;
        restart(leader);

        return gapNs;
    }

    private void killInTurn(final long rounds, final List<Figure> figures) throws InterruptedException
    {
        for (int round = 1; round <= rounds; round++)
        {
            failOver();
            figures.add(new Figure(FollowerGoals.LEADER_KILLED, round, sinceKillNs / NS_PER_MS, "ms",
                "Aeron Cluster: kill of the leader, to the next response"));
            figures.add(new Figure(FollowerGoals.FOLLOWER_KILLED, round, killFollower() / NS_PER_MS, "ms",
                "Aeron Cluster: kill of a follower, longest gap between responses"));
        }
    }

    /** Kills a follower, and returns the longest time without a response until well after its timeout. Then restarts it. */
    private long killFollower() throws InterruptedException
    {
        sendFor(SETTLE_NS);
        final int follower = (client.leaderMemberId() + 1) % members.length;
        ProcessHandle.of(members[follower].pid()).ifPresent(ProcessHandle::destroyForcibly); // Waiting would be a gap.
        longestGapNs = 0;
        sendFor(SETTLE_NS + 2 * TimeUnit.MILLISECONDS.toNanos(ClusterTuning.HEARTBEAT_TIMEOUT_MS));
        final long endNs = System.nanoTime();
        sendUntil(() -> answeredNs - endNs > 0, "no response since a follower was killed");
        final long gapNs = longestGapNs;

        members[follower].kill();
        restart(follower);

        return gapNs;
    }

    /** Limits the load meanwhile, because on a busy machine the member might never catch up. Nothing is measured then. */
    private void restart(final int id)
    {
        final long measuredIntervalNs = intervalNs;
        intervalNs = Math.max(intervalNs, REJOIN_INTERVAL_NS);
        startMember(id);
        sendUntil(this::haveAllJoined, "member " + id + " has not rejoined");
        intervalNs = measuredIntervalNs;
    }

    private void sendFor(final long durationNs)
    {
        final long startNs = System.nanoTime();
        while (System.nanoTime() - startNs < durationNs)
        {
            poll();
        }
    }

    private void poll()
    {
        if (client.isClosed())
        {
            connect();
        }

        idle.idle(client.pollEgress() + client.pollStateChanges() + send());
    }

    private void sendUntil(final BooleanSupplier isDone, final String timeoutMessage)
    {
        final long startNs = System.nanoTime();
        while (!isDone.getAsBoolean())
        {
            poll();
            if (System.nanoTime() - startNs > TIMEOUT_NS)
            {
                throw new LoadException(
                    "Aeron Cluster: " + timeoutMessage + "; timed out after " + TimeUnit.NANOSECONDS.toSeconds(TIMEOUT_NS) +
                    " s");
            }
        }
    }

    private int send()
    {
        final long nowNs = System.nanoTime();
        if (nowNs - dueNs < 0)
        {
            return 0;
        }

        dueNs = Math.max(dueNs, nowNs - SETTLE_NS) + intervalNs;
        if (client.tryClaim(MESSAGE_BYTES, claim) <= 0)
        {
            return 0; // Requests are dropped while there is no leader, as for any client that does not retry.
        }

        claim.buffer().putLong(claim.offset() + AeronCluster.SESSION_HEADER_LENGTH, ++sent);
        claim.commit();

        return 1;
    }

    @Override
    public void onNewLeader(
        final long clusterSessionId, final long leadershipTermId, final int leaderMemberId, final String ingressEndpoints)
    {
        term = leadershipTermId;
    }

    @Override
    public void onMessage(
        final long clusterSessionId,
        final long timestamp,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final Header header)
    {
        final long nowNs = System.nanoTime();
        if (answeredTerm != term)
        {
            answeredTerm = term;
            betweenLeadersNs = nowNs - answeredNs;
            newLeaderNs = nowNs;
        }

        longestGapNs = Math.max(longestGapNs, nowNs - answeredNs);
        answeredNs = nowNs;
    }

    @Override
    public void close()
    {
        CloseHelper.quietClose(client);
        site.close(Arrays.asList(members)); // Members that were never started are null.
    }
}
