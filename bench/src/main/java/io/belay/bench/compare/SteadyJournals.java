package io.belay.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.ForwardingSystem;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.BenchFile.Figure;
import io.belay.bench.result.Goals;
import io.belay.bench.result.Measurement;
import io.belay.journal.JournalConfig;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;

/**
 * Brings the journals of a Belay system into the state that is to be measured, and counts the files that they start in the
 * rounds by their origin. Writes to a reused or zero-filled file are faster than writes to one that was only allocated.
 */
final class SteadyJournals extends ForwardingSystem
{
    /** The counters of started files. A metric's name is the system's name, a dot, and the counter's {@link #key}. */
    static final List<NodeField> ORIGINS =
        List.of(NodeField.FILES_REUSED, NodeField.FILES_FROM_POOL, NodeField.FILES_ZERO_FILLED, NodeField.FILES_ALLOCATED);
    /** The size limit of a journal with retention. The markets have no snapshots, so nothing delays the deletion of a file. */
    static final long RETENTION_BYTES = 4L * JournalConfig.CYCLE_BYTES_DEFAULT;

    private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(6);
    private static final long POLL_INTERVAL_MS = 200;
    /** Enough for one turn. */
    private static final int POOL_FILES_MIN = 3;

    /** The state in which the journals are measured. */
    enum State
    {
        AS_CONFIGURED("retention as set on the command line"),
        RETIRING("retention has begun to retire files"),
        POOL_EMPTY("no retention, and the load has outlasted the pool of zero-filled files"),
        POOL_FILLED("no retention, and before each turn the nodes are idle until they have refilled the pool");

        private final String text;

        State(final String text)
        {
            this.text = text;
        }
    }

    private final String name;
    private final LocalCluster cluster;
    private final State state;
    private final LoadPlan step;
    private long[] counted;
    private long appendedBytes;

    SteadyJournals(final String name, final LoadedSystem system, final LocalCluster cluster, final State state, final int bytes)
    {
        super(system);
        this.name = name;
        this.cluster = cluster;
        this.state = state;
        step = LoadPlan.closed(Goals.IN_FLIGHT, bytes, 0, STEP_NS);
    }

    static String key(final NodeField origin)
    {
        return origin.name().toLowerCase(Locale.ROOT).replace('_', '.');
    }

    @Override
    public void reachSteadyState() throws RunException, IOException, InterruptedException
    {
        if (State.POOL_FILLED == state)
        {
            // A node fills its pool only after a load has needed it.
            loadUntil(() -> least(NodeField.FILES_ALLOCATED) > 0);
            awaitPool();
            final long before = least(NodeField.FILES_FROM_POOL);
            loadUntil(() -> least(NodeField.FILES_FROM_POOL) > before);
        }
        else if (State.RETIRING == state)
        {
            loadUntil(this::isRetiring);
            // A retired file is written again only some files later, and never by an earlier release.
            final long limitBytes = appendedBytes + RETENTION_BYTES;
            loadUntil(() -> least(NodeField.FILES_REUSED) > 0 || appendedBytes > limitBytes);
        }
        else if (State.POOL_EMPTY == state)
        {
            loadUntil(() -> 0 == values(NodeField.POOL_FILES).sum());
        }

        report("journal files", state.text);
        counted = counts();
    }

    private boolean isRetiring()
    {
        return LocalCluster.NODES.stream()
            .allMatch((node) -> Files.exists(cluster.directories().journal(node).resolve("retained-from")));
    }

    private void loadUntil(final BooleanSupplier condition) throws RunException, IOException, InterruptedException
    {
        final long startNs = System.nanoTime();
        while (!condition.getAsBoolean())
        {
            if (System.nanoTime() - startNs > TIMEOUT_NS || appendedBytes > 64 * RETENTION_BYTES)
            {
                throw new LoadException(name + " did not reach this state: " + state.text + "; check --node-option");
            }

            appendedBytes += run(step).count() * step.bytes();
        }
    }

    private void awaitPool() throws RunException, InterruptedException
    {
        cluster.await(name + ": the pool, which needs an idle disk, has fewer than " + POOL_FILES_MIN + " files",
            POLL_INTERVAL_MS, TIMEOUT_NS, () -> least(NodeField.POOL_FILES) >= POOL_FILES_MIN);
    }

    @Override
    public List<Measurement> turn(final LoadPlan plan, final int round) throws RunException, IOException, InterruptedException
    {
        if (null != counted && State.POOL_FILLED == state)
        {
            awaitPool();
        }

        final List<Measurement> measured = super.turn(plan, round);
        appendedBytes += measured.stream().mapToLong(Measurement::count).sum() * plan.bytes();

        return measured;
    }

    /** Counts before the untimed loads, so that the metrics cover exactly the rounds. */
    @Override
    public void countResources(final int rounds) throws RunException, IOException, InterruptedException
    {
        // An earlier release does not have the counters.
        if (null != counted && status(LocalCluster.OWNER).values().containsKey(NodeField.FILES_REUSED))
        {
            final long[] now = counts();
            for (int i = 0; i < now.length; i++)
            {
                final String key = key(ORIGINS.get(i));
                report(new Figure(name + "." + key, 1, (double)(now[i] - counted[i]), "files",
                    name + ": " + key + " of both nodes in all rounds"));
            }
        }

        super.countResources(rounds);
    }

    private long[] counts()
    {
        return ORIGINS.stream().mapToLong((origin) -> values(origin).sum()).toArray();
    }

    private long least(final NodeField field)
    {
        return values(field).min().orElseThrow();
    }

    private LongStream values(final NodeField field)
    {
        return LocalCluster.NODES.stream().mapToLong((node) -> status(node).value(field));
    }

    private NodeStatus status(final String node)
    {
        return NodeStatus.readShown(cluster.directories().node(node));
    }
}
