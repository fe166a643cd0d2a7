package io.belay.bench.command;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;

import io.belay.bench.process.RunException;
import io.belay.bench.result.Environment;
import io.belay.bench.run.BenchScreen;
import io.belay.bench.run.Environments;
import io.belay.bench.run.SystemOptions;
import io.belay.bench.system.StandbyServer;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.ClusterConfig;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code belay bench standby} command: runs the standby's side of a two-host benchmark. */
@Command(
    name = "standby",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = "Runs the standby for bench latency, throughput or sweep with --standby on another host. Each round gets " +
        "new processes and an empty journal. Runs until it is stopped.",
    footerHeading = "%nExit status:%n",
    footer = "  2 usage error, 6 cannot run on this machine, 70 internal error.")
final class StandbyCommand implements Callable<Integer>
{
    @Option(names = "--listen", paramLabel = "HOST:PORT", required = true, converter = HostAndPort.class,
        description = "Address of this host. The port is used for TCP (control) and UDP (replication).")
    private InetSocketAddress listen;

    @Option(names = "--owner", paramLabel = "HOST", required = true,
        description = "The host that runs the benchmark. Requests from other hosts are rejected.")
    private InetAddress owner;

    @Option(names = "--dir", paramLabel = "DIR", defaultValue = "belay-out",
        description = "Where to create a directory for the journals, on the disk to measure. Default: ${DEFAULT-VALUE}.")
    private Path parent;

    @Mixin
    private SystemOptions system;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException
    {
        final BenchScreen screen = new BenchScreen(spec.commandLine().getOut(), false);
        try (StandbyServer server = new StandbyServer(listen, owner))
        {
            final Path directory = Files.createTempDirectory(Files.createDirectories(parent), "bench-standby-");
            final Environment here = Environments.here(directory, system.profile());
            final String host = String.join("; ", here.cores() + " cores", here.cpuModel(), here.kernel(), here.jvm(),
                here.fileSystem(), "revision " + here.gitRevision(), String.join(", ", system.nodeOptions()));
            screen.line("READY standby=" + ClusterConfig.endpoint(listen) + " dir=" + directory);
            server.serve(directory, system.settings("wait", 1), host, screen::line);

            return ExitCodes.OK;
        }
        catch (final RunException ex)
        {
            spec.commandLine().getErr().println("belay bench standby: " + ex.getMessage());

            return ex.exitCode();
        }
    }
}
