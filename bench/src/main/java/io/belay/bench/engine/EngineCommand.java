package io.belay.bench.engine;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.belay.bench.compare.AlternatingRunner;
import io.belay.bench.compare.Baseline;
import io.belay.bench.load.LoadException;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartsBenchmark;
import io.belay.bench.run.QuickDefault;
import io.belay.bench.system.BelaySettings;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code belay bench engine} command: measures a replicated state machine. */
@Command(
    name = "engine",
    description = {
        "Measures a replicated state machine: a counter that replies to requests of 100 bytes. Two nodes and two replicas run " +
            "as separate processes, and the benchmark has a gateway with the callback API. The systems being compared are " +
            "measured alternately. A part fails unless every request is counted exactly once.",
        "latency: p50 from a request to its reply, compared with a plain append of the same size to another market.",
        "cluster: the same, compared with a counter on Aeron Cluster with fsync. Skipped if bench/peers is not built.",
        "rate: requests per second with 256 in flight, compared with batched plain appends.",
        "sessions: p50 of a message to a second gateway, and of a query, each compared with a reply.",
        "allocation: bytes allocated per request on the gateway's thread and on the primary's thread.",
        "snapshot: p99 at a fixed rate while the standby takes and stores a snapshot, compared with no snapshot.",
        "failover: time from kill -9 of the primary and its node until the new primary replies, with " +
            "belay.market.failover.after=500ms. Each round has one kill.",
        "baseline: p50 and requests per second, compared with the build in --baseline. Runs only with that option."})
public final class EngineCommand extends PartsBenchmark
{
    private static final int MEGABYTES_MAX = 500;
    private static final int RATE_MAX = 1_000_000;
    /** The typical time to start and stop the nodes and their replicas. */
    private static final int SYSTEM_START_SECONDS = 10;

    @QuickDefault("2s")
    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "10s", converter = Duration.class,
        description = "Duration of each system's JIT warm-up, with 64 requests in flight. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @QuickDefault("0s")
    @Option(names = "--settle", paramLabel = "TIME", defaultValue = "40s", converter = Duration.class,
        description = "In each part, unrecorded rounds are repeated until the JIT compilers are idle, at most for this time. " +
            "Does not apply to snapshot and failover. Default: ${DEFAULT-VALUE}.")
    private Duration settle;

    @QuickDefault("500ms")
    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "1s", converter = Duration.class,
        description = "Measurement time per system and round, split into 10 slices (2 for cluster); for failover, duration of " +
            "the load before each kill. A turn of snapshot lasts as long as the snapshot. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @Option(names = "--snapshot-mb", paramLabel = "N", defaultValue = "100",
        description = "snapshot: size of the snapshot in megabytes, at most 500. Default: ${DEFAULT-VALUE}.")
    private int megabytes;

    @Option(names = "--rate", paramLabel = "N", defaultValue = "5000",
        description = "snapshot: requests per second. Default: ${DEFAULT-VALUE}.")
    private int rate;

    @Option(names = "--baseline", paramLabel = "DIR",
        description = "baseline: another build of Belay, 0.3.0 or later. In a git clone, scripts/baseline builds the last " +
            "release.")
    private Path baseline;

    @Override
    protected boolean runsByDefault(final String part, final boolean isQuick)
    {
        return null != baseline || !BaselinePart.NAME.equals(part);
    }

    /** Most parts share one system, in which requests and plain appends are each warmed up once. */
    @Override
    protected double startSeconds(final List<String> parts)
    {
        return (parts.contains(FailoverPart.NAME) ? SYSTEM_START_SECONDS : 0) +
            (List.of(FailoverPart.NAME, BaselinePart.NAME).containsAll(parts) ? 0 : SYSTEM_START_SECONDS + 2 * warmup.seconds());
    }

    @Override
    protected int measure(final Findings found) throws RunException, IOException, InterruptedException
    {
        if (0 == warmup.ns() || 0 == duration.ns())
        {
            throw new LoadException("--warmup and --duration must be greater than 0");
        }

        if (megabytes < 1 || megabytes > MEGABYTES_MAX)
        {
            throw new LoadException("--snapshot-mb must be from 1 to " + MEGABYTES_MAX + ", but is " + megabytes);
        }

        if (rate < 1 || rate > RATE_MAX)
        {
            throw new LoadException("--rate must be from 1 to " + RATE_MAX + ", but is " + rate);
        }

        if (null == baseline && isNamed(BaselinePart.NAME))
        {
            throw new LoadException("--only baseline needs another build: add --baseline \"$(scripts/baseline)\"");
        }

        final Baseline other = null == baseline ? null : Baseline.in(baseline).requireStateMachines();
        final AlternatingRunner turns = new AlternatingRunner(warmup.ns(), settle.ns(), duration.ns(), 0);
        final BelaySettings settings = system.settings("wait", 1);
        try (SharedSystem shared = new SharedSystem(found, settings, turns))
        {
            final List<Part<LocalCluster>> parts = List.of(
                new LatencyPart(shared, turns),
                new ClusterPart(shared, turns),
                new RatePart(shared, turns),
                new SessionsPart(shared, turns),
                new AllocationPart(shared, turns),
                new SnapshotPart(shared, turns, megabytes, rate),
                new FailoverPart(shared, turns, settings),
                new BaselinePart(shared, turns, settings, other));

            return measureParts(found, parts, (site, _) -> site);
        }
    }
}
