package io.belay.bench.faults;

import java.io.IOException;
import java.util.List;

import io.belay.bench.load.LoadException;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Goals;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.Part;
import io.belay.bench.run.PartsBenchmark;
import io.belay.bench.run.QuickDefault;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Measures what network and disk faults cost the appends of a pair of nodes. */
@Command(
    name = "faults",
    description = {
        "Measures appends during network and disk faults. Each node and its media driver run in a network namespace with an " +
            "MTU of 1500. Needs root, iproute2, ethtool and nftables. Any failed append fails the run.",
        "loss: the longest pause at 20,000 appends per second, and the latency of single appends, without loss and with 1 %% " +
            "of the packets lost in each direction.",
        "heavy-loss: 5 %% loss for the time of --endurance, with a failover timeout of 500 ms. The epoch must not change.",
        "delay: the same with 20 ms of delay and reordering in each direction. Needs netem, or vde-switch and vde-wirefilter.",
        "catch-up: the bytes sent while a standby catches up at 200 Mbit/s through a queue of 256 KiB.",
        "slow-standby: latency at W=1 while each write of the standby takes 1.5 s, compared with a dead standby. Needs strace.",
        "scrub: latency while the nodes verify their files, compared with alternating periods in which that is paused.",
        "repair: the time from detection to repair, after different entries were damaged on both nodes."})
public final class FaultsCommand extends PartsBenchmark
{
    @QuickDefault("3s")
    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "20s", converter = Duration.class,
        description = "Duration of the JVM warm-up load in each part. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @QuickDefault("3s")
    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "10s", converter = Duration.class,
        description = "Duration of each measurement. Default: ${DEFAULT-VALUE}.")
    private Duration duration;

    @QuickDefault("10s")
    @Option(names = "--endurance", paramLabel = "TIME", defaultValue = "5m", converter = Duration.class,
        description = "Duration of the parts heavy-loss and delay, which have one round. Default: ${DEFAULT-VALUE}.")
    private Duration endurance;

    @Override
    protected double startSeconds(final List<String> parts)
    {
        return super.startSeconds(parts) + parts.size() * warmup.seconds();
    }

    @Override
    protected int measure(final Findings found) throws RunException, IOException, InterruptedException
    {
        if (0 == warmup.ns() || 0 == duration.ns() || 0 == endurance.ns())
        {
            throw new LoadException("--warmup, --duration and --endurance must be greater than 0");
        }

        final List<Part<LinkedPair>> parts = List.of(
            new LossPart(duration),
            new EndurancePart("heavy-loss", "5 % loss", endurance, (link) -> link.dropAtRandom(5)),
            new EndurancePart("delay", "20 ms of delay with reordering", endurance, (link) -> link.delay(20, 2)),
            new CatchUpPart(duration),
            new SlowStandbyPart(duration),
            new ScrubPart(duration),
            new RepairPart());

        try (TwoHosts hosts = TwoHosts.create())
        {
            found.describe(Goals.BELAY, system.settings("wait", 1).describe(), warmup + " in each part");

            return measureParts(found, parts, (cluster, settings) -> new LinkedPair(hosts, cluster, settings, warmup));
        }
    }
}
