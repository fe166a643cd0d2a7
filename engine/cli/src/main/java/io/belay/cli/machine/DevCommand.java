package io.belay.cli.machine;

import io.belay.cli.common.DevDefaults;
import io.belay.cli.common.FilesAction;
import io.belay.cli.journal.output.GracefulStop;
import io.belay.cli.log.ProcessLog;
import io.belay.node.ConfigException;
import io.belay.node.cli.ExitCodes;
import io.belay.transport.UdpPorts;
import io.belay.transport.internal.DevLookup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;

/** {@code belay dev}: runs a whole cluster on this machine, for development. */
@Command(
    name = "dev",
    header = "Runs a whole cluster on this machine, for development.",
    description = {
        "Runs two nodes with automatic failover, the markets BTC-USD and ETH-USD, the key-value store risk, the Redis gateway " +
            "and the dashboard, on the loopback interface. Prints a READY line and commands to try. The data and the ports " +
            "survive a restart. 'belay market create' adds markets of any name.",
        "",
        "While it runs, this user's commands and programs need neither a directory nor a node, unless the machine has another " +
            "cluster. It ignores the installed configuration and the BELAY_* variables, except BELAY_LOG_*. It is tuned " +
            "for low memory use, so do not measure it."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "2:invalid command line or configuration",
        "3:a journal is corrupt",
        "6:this user already runs 'belay dev', or a port or the directory cannot be used",
        "70:a service crashed while it started",
        "130:interrupted (Ctrl-C)",
        "143:terminated (SIGTERM)"},
    subcommands = {DevNodeCommand.Kill.class, DevNodeCommand.Start.class},
    mixinStandardHelpOptions = true)
public final class DevCommand implements Callable<Integer>
{
    private static final Set<String> MISTAKEN_COMMANDS = Set.of("stop", "down", "status", "restart", "reset", "logs", "help");

    // A label that begins with DIR would default to the saved belay.dir, which is a real node's.
    @Parameters(arity = "0..1", paramLabel = "DATA-DIR",
        description = "Directory for the configuration, the data and the log. It must be new, empty or from an earlier run " +
            "(default: ~/.local/state/belay/dev).")
    private Path directory = DevLookup.stateDirectory().resolve("dev");

    @Option(names = "--nodes", paramLabel = "2|3",
        description = "Number of nodes of a new cluster. Three have coordinators and a follower, and return to W=2 after the " +
            "loss of any node (default: 2).")
    private Integer nodeCount;

    @Option(names = "--port", paramLabel = "PORT",
        description =
            "First port of a new cluster, which uses " + SiteMachine.PORT_COUNT + " for each node (default: a free one).")
    private Integer port;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException
    {
        checkArguments();
        directory = directory.toAbsolutePath().normalize();
        StartChecks.requireWritable(DevLookup.stateDirectory().toAbsolutePath(), "set HOME to a directory of your own");
        StartChecks.requireWritable(directory, "name another directory");
        try (GracefulStop stop = new GracefulStop(Supervisor.SHUTDOWN_TIMEOUT_MS);
            SupervisorLock lock = new SupervisorLock(DevLookup.stateDirectory().resolve(DevLookup.LOCK), "'belay dev'");
            DevRegistration registration = new DevRegistration();
            DevSession session = new DevSession(
                Files.exists(directory.resolve(DevDefaults.FILE_NAME)) ? open(lock) : create(), registration, spec.commandLine()))
        {
            session.run(stop);

            return ExitCodes.OK;
        }
        catch (final ServiceFailedException ex)
        {
            FilesAction.warn(spec.commandLine().getErr(),
                ex.getMessage() + "; the log and the configuration are in " + directory);

            return ex.exitStatus();
        }
    }

    private void checkArguments()
    {
        if (null != nodeCount && 2 != nodeCount && 3 != nodeCount)
        {
            throw new ParameterException(spec.commandLine(), "--nodes must be 2 or 3");
        }

        if (MISTAKEN_COMMANDS.contains(directory.toString()))
        {
            throw new ParameterException(spec.commandLine(), "there is no command 'belay dev " + directory + "': Ctrl-C stops " +
                "the cluster, and 'belay cluster status' shows it. For a directory of that name, write ./" + directory);
        }
    }

    private DevCluster open(final SupervisorLock lock) throws IOException
    {
        final DevCluster cluster = new DevCluster(directory);
        final int firstPort = cluster.firstNode().self().forPeers().port();
        if ((null != nodeCount && nodeCount != cluster.nodes().size()) || (null != port && port != firstPort))
        {
            throw new ConfigException("the cluster in " + directory + " has " + cluster.nodes().size() + " nodes and the port " +
                firstPort + ": omit --nodes and --port, or name a new directory");
        }

        try
        {
            lock.requireFree(cluster.services(), cluster.driverDirectory(), ProcessLog.of(spec));
        }
        catch (final IOException ex)
        {
            throw new IOException(ex.getMessage() + " in " + cluster.file(), ex);
        }

        return cluster;
    }

    private DevCluster create() throws IOException
    {
        if (!NewFiles.isUnused(directory))
        {
            throw new IOException(directory + " contains files that 'belay dev' did not create: name a new or empty directory");
        }

        final int count = Objects.requireNonNullElse(nodeCount, 2);
        final ConfigText text =
            DevCluster.newConfiguration(count, null != port ? port : UdpPorts.free(count * SiteMachine.PORT_COUNT));
        final DevCluster cluster = new DevCluster(directory, text.settings(directory, "belay dev"));
        try
        {
            StartChecks.requireFree(cluster.services(), cluster.driverDirectory());
        }
        catch (final IOException ex)
        {
            throw new IOException(ex.getMessage() + " with --port", ex);
        }
        NewFiles.create(cluster.file(), text.text(), "rw-r--r--");

        return cluster;
    }
}
