package io.belay.bench.followers;

import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.belay.bench.audit.JournalFrames;
import io.belay.bench.compare.WarmUp;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.FollowerGoals;
import io.belay.bench.result.Goal;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartRecorder;
import io.belay.bench.system.BelaySystem;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorAdminClient;
import io.belay.coordination.server.CoordinatorAdminClient.CoordinatorQueryResult;
import io.belay.journal.Cycle;
import io.belay.journal.JournalFiles;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;

/**
 * Kills the owner and the standby in turn, each with its coordinator, and restarts the node after the swap. Then it looks for
 * every acknowledged append in all three journals.
 *
 * @param kills the number of kills, without goals of speed; or 0 for two in each round, after a time of undisturbed load.
 */
record KillPart(String name, int markets, int kills, Duration timeout, Duration warmup) implements Part<Trio>
{
    private static final long SETTLE_MS = 1_000;
    private static final long QUERY_INTERVAL_MS = 100;
    private static final long QUERY_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);
    private static final int WARMUP_FACTOR = 6;
    private static final double RESTART_SECONDS = 11;

    @Override
    public double seconds(final int rounds)
    {
        final double settleSeconds = (isTimed() ? SETTLE_MS / 1e3 : 0) + (markets > 1 ? WARMUP_FACTOR * warmup.seconds() : 0);

        return warmup.seconds() + killCount(rounds) * (timeout.seconds() + RESTART_SECONDS + settleSeconds);
    }

    @Override
    public List<Goal> goals(final Findings found)
    {
        return isTimed() ? FollowerGoals.swap(found.results(), name, markets, timeoutMs()) :
            FollowerGoals.safety(found.results(), name, kills);
    }

    private boolean isTimed()
    {
        return 0 == kills;
    }

    private int killCount(final int rounds)
    {
        return isTimed() ? 2 * rounds : kills;
    }

    private long timeoutMs()
    {
        return TimeUnit.NANOSECONDS.toMillis(timeout.ns());
    }

    @Override
    public void measure(final Trio trio, final PartRecorder notes, final int rounds)
        throws RunException, IOException, InterruptedException
    {
        final LocalCluster cluster = trio.cluster();
        final List<String> names = IntStream.range(0, markets).mapToObj(BelaySystem::marketName).toList();
        final GroupMembers coordinators = trio.useCoordinators();
        trio.start(names, List.of("belay.market.standby.lost=ARBITER", "belay.market.failover.after=" + timeoutMs() + "ms",
            "belay.replica.timeout=" + timeoutMs() + "ms"));
        cluster.keep(true); // Until the journals have passed the audit.
        final Map<Path, Long> auditedFrom = newestFiles(cluster);
        try (SteadyClient client = new SteadyClient(cluster, names))
        {
            client.start();
            TimeUnit.NANOSECONDS.sleep(warmup.ns());
            for (int i = 0; i < killCount(rounds); i++)
            {
                kill(trio, coordinators, client, notes, i);
            }

            client.finish();
            trio.awaitCopies();
            cluster.kill(Trio.NODES.toArray(String[]::new));
            cluster.keep(!audit(client.acks(), auditedFrom, notes));
        }
    }

    private void kill(
        final Trio trio, final GroupMembers coordinators, final SteadyClient client, final PartRecorder notes, final int index)
        throws RunException, IOException, InterruptedException
    {
        final LocalCluster cluster = trio.cluster();
        if (markets > 1)
        {
            warmUp(client, notes);
        }

        trio.awaitCopies();
        final String leader = Trio.NODES.get(awaitLeader(cluster, coordinators).id());
        if (isTimed() && !trio.awaitCurrentCopies())
        {
            notes.found().warnings().add(name + ": a node was seconds behind at kill " + (index + 1));
        }

        TimeUnit.MILLISECONDS.sleep(isTimed() ? SETTLE_MS : 0);

        final boolean isOwner = 0 == index % 2;
        final List<NodeStatus.Market> live = trio.awaitLive();
        final String victim = isOwner ? live.get(0).owner() : live.get(0).standby();
        final List<Long> affected = live.stream().filter((each) -> victim.equals(each.owner()) || victim.equals(each.standby()))
            .map(NodeStatus.Market::id).toList();
        if (affected.size() < markets)
        {
            notes.found().warnings().add(name + ": kill " + (index + 1) + " affected only " + affected.size() +
                " markets, because this machine is so busy that others had changed their replicas");
        }

        client.acks().expectNewEpochs(affected);
        final long killNs = cluster.kill(victim);
        awaitSwap(cluster, coordinators, client, victim);
        notes.figure(name + (isOwner ? FollowerGoals.OWNER_KILLED : FollowerGoals.STANDBY_KILLED), index / 2 + 1,
            (client.acks().resumedNs() - killNs) / 1e6, "ms",
            "kill of the " + (isOwner ? "owner" : "standby") + (victim.equals(leader) ? " and the leading coordinator" : ""));
        cluster.start(victim);
    }

    /** With many markets, the JIT compiler of a node that has just started needs minutes of a shared CPU. */
    private void warmUp(final SteadyClient client, final PartRecorder notes)
        throws RunException, IOException, InterruptedException
    {
        final WarmUp result = WarmUp.run(() ->
        {
            client.setPaused(false);
            TimeUnit.MILLISECONDS.sleep(SETTLE_MS);
            client.setPaused(true);

            return TimeUnit.MILLISECONDS.toNanos(SETTLE_MS);
        }, WARMUP_FACTOR * warmup.ns());
        client.setPaused(false);
        if (!result.isComplete())
        {
            notes.found().warnings().add(name + ": " + result.text("--warmup"));
        }
    }

    private static void awaitSwap(
        final LocalCluster cluster, final GroupMembers members, final SteadyClient client, final String victim)
        throws RunException, InterruptedException
    {
        try
        {
            client.await("a market has acknowledged nothing at W=2 since " + victim + " was killed", client.acks()::hasResumed);
        }
        catch (final RunException ex)
        {
            try (CoordinatorAdminClient admin = new CoordinatorAdminClient(members, cluster.directories().aeron().toString()))
            {
                final CoordinatorQueryResult result = admin.query(QUERY_TIMEOUT_NS);
                final int victimId = Trio.NODES.indexOf(victim) + 1;
                if (null != result.leader() &&
                    result.state().permits().values().stream().anyMatch((each) -> each.isHeld() && victimId == each.nodeId()))
                {
                    throw new RunException(ExitCodes.NOT_DURABLE, victim + " was killed while it held a degraded-mode permit, " +
                        "because this machine is so busy that the other replica seemed to have failed: " + ex.getMessage());
                }
            }
            throw ex;
        }
    }

    /** Waits until the coordinators would grant the permits after the next kill. */
    private GroupMembers.Member awaitLeader(final LocalCluster cluster, final GroupMembers members)
        throws RunException, InterruptedException
    {
        final CoordinatorQueryResult[] last = new CoordinatorQueryResult[1];
        try (CoordinatorAdminClient client = new CoordinatorAdminClient(members, cluster.directories().aeron().toString()))
        {
            cluster.await("the coordinators are not ready for a failover", QUERY_INTERVAL_MS, Trio.TIMEOUT_NS, () ->
            {
                last[0] = client.query(QUERY_TIMEOUT_NS);

                return last[0].allowsFailover(members, IntStream.range(0, markets).mapToObj(BelaySystem::marketName).toList());
            });
        }

        return last[0].leader();
    }

    /** Returns the first sequence of each journal's newest file, so that the audit can skip the initial data. */
    private static Map<Path, Long> newestFiles(final LocalCluster cluster) throws IOException
    {
        final Map<Path, Long> sequences = new HashMap<>();
        for (final String node : Trio.NODES)
        {
            final Path journal = cluster.directories().journal(node);
            sequences.put(journal, JournalFiles.open(journal).cycles().stream().mapToLong(Cycle::firstSequence).max().orElse(1));
        }

        return sequences;
    }

    /** An append is lost unless every journal has it, with the txid that was acknowledged. */
    private boolean audit(final AckLog acks, final Map<Path, Long> fromSequences, final PartRecorder notes) throws IOException
    {
        final BitSet everywhere = new BitSet();
        everywhere.set(1, (int)acks.count() + 1);
        for (final Map.Entry<Path, Long> journal : fromSequences.entrySet())
        {
            final BitSet found = new BitSet();
            JournalFrames.readFrom(journal.getKey(), journal.getValue(), (frame, buffer, offset) -> acks.match(frame, found));
            everywhere.and(found);
        }

        final long lost = acks.count() - everywhere.cardinality();
        final String total = String.format(Locale.ROOT, " of %,d", acks.count());
        notes.figure(name + FollowerGoals.DEGRADED, 1, (double)acks.degradedCount(), "appends", "acknowledged at W=1," + total);
        notes.figure(name + FollowerGoals.LOST, 1, (double)lost, "appends", "missing from a journal," + total);
        final boolean isClean = 0 == lost && 0 == acks.degradedCount();
        if (!isClean)
        {
            notes.failures().add(name + ": an acknowledged append was not on two disks, or is lost; the journals are kept");
        }

        return isClean;
    }
}
