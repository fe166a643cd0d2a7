package io.belay.bench.command;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.belay.bench.load.ChildResult;
import io.belay.bench.load.LoadException;
import io.belay.bench.load.LoadPlan;
import io.belay.bench.process.IdleDiskWaiter;
import io.belay.bench.process.LoadedSystem;
import io.belay.bench.process.LocalCluster;
import io.belay.bench.process.RunException;
import io.belay.bench.result.Measurement;
import io.belay.bench.run.Benchmark;
import io.belay.bench.run.Duration;
import io.belay.bench.run.Findings;
import io.belay.bench.run.QuickDefault;
import io.belay.bench.run.SystemOptions;
import io.belay.bench.system.BelaySettings;
import io.belay.bench.system.BelaySystem;
import io.belay.bench.system.RemoteStandby;
import io.belay.node.cli.ExitCodes;
import io.belay.transport.UdpPorts;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Base class of the benchmarks that measure only Belay. Each round starts new processes with empty journals.
 */
@Command(footer = {
    "",
    "Latency is measured from an append's scheduled send time (in a closed loop, its",
    "actual send time) until it is acknowledged as fsynced on both nodes.",
    "'cores' is the combined CPU usage of the media driver, the nodes and the client.",
    "'foreign cpu' is the share of the machine that other processes used.",
    "The stages 'own journal' and 'standby' end when the owner learns that the append",
    "is fsynced in its local journal and in the standby's journal, respectively."
})
abstract class BelayBench extends Benchmark
{
    private static final String SYSTEM = "belay";
    /** Estimated time to start and stop the processes of one round. */
    private static final int START_SECONDS = 8;

    @Option(names = "--bytes", paramLabel = "N", defaultValue = "256",
        description = "Payload size of each frame, in bytes. Default: ${DEFAULT-VALUE}.")
    int bytes;

    @Option(names = "--markets", paramLabel = "N", defaultValue = "1",
        description = "Number of markets; frames are distributed round-robin. Default: ${DEFAULT-VALUE}.")
    int markets;

    @QuickDefault("4s")
    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "12s", converter = Duration.class,
        description = "Duration of the JIT warm-up before each round's measurements. Default: ${DEFAULT-VALUE}.")
    private Duration warmup;

    @QuickDefault("1s")
    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "5s", converter = Duration.class,
        description = "Duration of each measurement. Default: ${DEFAULT-VALUE}.")
    Duration duration;

    @Option(names = "--rounds", paramLabel = "N", defaultValue = "1",
        description = "Number of rounds, each with new processes. Default: ${DEFAULT-VALUE}.")
    private int rounds;

    @Option(names = "--client-idle", paramLabel = "NAME", defaultValue = "wait",
        description = "The client's idle strategy: wait (same as the nodes), yield, adaptive or spin. " +
            "Default: ${DEFAULT-VALUE}.")
    private String clientIdle;

    @Option(names = "--batch", description = "The client batches its appends (Context.batchAppends), as in bench compare.")
    private boolean isBatched;

    @Option(names = "--standby", paramLabel = "HOST:PORT", converter = HostAndPort.class,
        description = "Replicates to 'belay bench standby' on another host. Client and owner run here.")
    private InetSocketAddress standby;

    @Option(names = "--owner-port", paramLabel = "PORT",
        description = "With --standby: the owner's UDP port, which the other host must reach. Default: any free port.")
    private Integer ownerPort;

    @Mixin
    private SystemOptions system;

    @Option(names = "--keep", description = "Keeps the journal files after the run.")
    private boolean keep;

    /** Returns the loads of one round, starting with the warm-up. */
    abstract List<LoadPlan> plans();

    @Override
    protected boolean showsStages()
    {
        return true;
    }

    @Override
    protected int measure(final Findings found) throws RunException, IOException, InterruptedException
    {
        final List<LoadPlan> plans = plans();
        final BelaySettings settings = system.settings(clientIdle, markets);
        if (null != ownerPort && (null == standby || ownerPort < 1 || ownerPort > 0xFFFF))
        {
            throw new LoadException("--owner-port needs --standby, and must be from 1 to 65535");
        }

        found.announce(rounds * (START_SECONDS + LoadPlan.seconds(plans)));
        for (int round = 1; round <= rounds; round++)
        {
            new IdleDiskWaiter().await(Files.createDirectories(found.directory()));
            try (RemoteStandby remote = null == standby ? null :
                new RemoteStandby(standby, null == ownerPort ? UdpPorts.free() : ownerPort, markets);
                LocalCluster site = new LocalCluster(found.directory().resolve("round-" + round), keep))
            {
                final BelaySystem nodes = null == remote ? new BelaySystem(site, settings) : remote.startOwner(site, settings);
                final LoadedSystem belay =
                    isBatched ? nodes.loadInBatches(SYSTEM, round, plans) : nodes.load(SYSTEM, round, plans, null);
                found.measure(belay, plans);
                final ChildResult result = belay.end();
                result.figures().forEach(found::add);
                final Map<String, String> described = new TreeMap<>(result.settings());
                described.put("standby host", null == remote ? "this one" : remote.host());
                found.describe(SYSTEM, described, LoadPlan.warmUp(plans));
            }
        }

        write(found.file(system.profile(), rounds, List.of()));
        final boolean isPassed =
            found.isQuick() ? found.passes(List.of()) : found.measurements().stream().allMatch(Measurement::valid);

        return isPassed ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    LoadPlan warmup()
    {
        return LoadPlan.closed(64, bytes, warmup.ns(), 0).over(markets);
    }

    LoadPlan openWarmup()
    {
        return LoadPlan.openWarmup(bytes, warmup.ns() / 2).over(markets);
    }
}
