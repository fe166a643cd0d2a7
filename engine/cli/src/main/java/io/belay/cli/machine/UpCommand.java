package io.belay.cli.machine;

import io.belay.cli.common.DefineOptions;
import io.belay.cli.common.FilesAction;
import io.belay.cli.common.SavedDefaults;
import io.belay.cli.common.ShellWords;
import io.belay.cli.journal.output.GracefulStop;
import io.belay.node.ConfigException;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.internal.MachineService;
import io.belay.support.process.ServiceManager;
import io.belay.support.thread.Daemons;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** {@code belay up}: runs all services that the configuration implies for this machine. */
@Command(
    name = "up",
    header = "Runs all services of this machine.",
    description = {
        "Runs the media driver, the node or coordinator and the metrics exporter, and each of these if the configuration has " +
            "it: the store's replicas, backups and file distribution, the server for remote readers, and the Redis gateway. " +
            "Each service is a separate process. 'belay init' writes a configuration.",
        "",
        "Prints one READY line when the services have started, without waiting for other machines. A service that fails is " +
            "restarted. SIGTERM and Ctrl-C stop all of them in order, so that the node hands its markets over."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the commands were printed (--dry-run), or systemd runs the services",
        "2:invalid command line or configuration",
        "3:the journal is corrupt",
        "6:the services are already running, a port or directory cannot be used, or the secret file is invalid",
        "70:the media driver, node or coordinator crashed while it started",
        "130:interrupted (Ctrl-C)",
        "143:terminated (SIGTERM)"},
    sortOptions = false,
    mixinStandardHelpOptions = true)
public final class UpCommand implements Callable<Integer>
{
    @Parameters(arity = "0..1", paramLabel = "FILE",
        description = "Configuration of all machines (default: ~/.config/belay/belay.properties, else " +
            "/etc/belay/belay.properties).")
    private Path file;

    @Option(names = "--name", paramLabel = "NAME",
        description = "This machine's node or coordinator (default: belay.node, else the one with an address of this host).")
    private String name;

    @Option(names = "--dir", paramLabel = "DIR", description = "Data directory (default: belay.dir, else /var/lib/belay/NAME).")
    private Path directory;

    @Option(names = "--systemd",
        description = "Let systemd run the services, now and at each boot, as belay.target. Needs root, and uses " +
            "/etc/belay/belay.properties. Run it again after you add or remove a service.")
    private boolean isSystemd;

    @Option(names = "--only", paramLabel = "SERVICE", split = ",",
        description = "Run only these services, as far as they are configured: driver, metrics, node, coordinator, kv, files, " +
            "serve, redis.")
    private Set<MachineService> only;

    @Option(names = "--dry-run", description = "Print the services' commands, or the files for systemd, and change nothing.")
    private boolean isDryRun;

    @Option(names = "--force",
        description = "Start even if a running node has a different configuration, or another node has used the directory.")
    private boolean isForced;

    @Mixin
    private DefineOptions defineOptions;

    @Spec
    private CommandSpec spec;

    private record Output(ServiceLog log) implements Supervisor.Listener
    {
        @Override
        public void onOutput(final String service, final String line)
        {
            log.add(service, line);
        }

        @Override
        public void onProblem(final String message)
        {
            log.add("up", "belay: " + message);
        }
    }

    @Override
    public Integer call() throws IOException
    {
        try
        {
            if (isSystemd)
            {
                runUnderSystemd();
            }
            else
            {
                runInForeground();
            }
            spec.commandLine().getOut().flush();

            return ExitCodes.OK;
        }
        catch (final ServiceFailedException ex)
        {
            FilesAction.warn(spec.commandLine().getErr(), ex.getMessage());

            return ex.exitStatus();
        }
    }

    private void runUnderSystemd() throws IOException
    {
        if (null != only)
        {
            throw new ParameterException(spec.commandLine(),
                "--systemd runs all services: omit --only, and use 'systemctl disable'");
        }

        final Path installed = SavedDefaults.INSTALLED;
        if (!defineOptions.values().isEmpty() ||
            (null != file && !(Files.exists(installed) && Files.isSameFile(file, installed))))
        {
            throw new ConfigException("the systemd units read only " + installed + ": put the configuration there, with its " +
                "secret beside it, and omit FILE and -D");
        }

        final SystemdTarget target =
            new SystemdTarget(new Systemctl(), Path.of("/etc/systemd/system"), installed, name, directory);
        if (isDryRun)
        {
            target.files().forEach((path, text) -> spec.commandLine().getOut().println("# " + path + "\n" + text));
            return;
        }

        final Consumer<String> log = (message) -> FilesAction.warn(spec.commandLine().getErr(), message);
        final PeerSettingsCheck peers = new PeerSettingsCheck(target.plan().node(), isForced);
        target.check();
        requireOwnData(target.plan());
        peers.beforeStart();
        ServiceUser.BELAY.grantAccess(target.plan(), installed, log);
        final List<String> failed = target.start(log);
        peers.afterStart(log);
        spec.commandLine().getOut().println(readyLine(target.plan(), failed) + " unit=" + SystemdTarget.NAME);
    }

    private void runInForeground() throws IOException, ServiceFailedException
    {
        final ServicePlan plan = plan();
        Optional.ofNullable(only).ifPresent(plan::retain);
        if (isDryRun)
        {
            plan.services().forEach((service) -> spec.commandLine().getOut().println(
                ServiceLauncher.displayName() + " " + ShellWords.join(service.arguments())));
            return;
        }

        StartChecks.requireSecret(plan.settings());
        StartChecks.requireWritable(plan.directory(), "choose another directory with --dir");
        requireOwnData(plan);
        final String part =
            null == only ? "" : only.stream().sorted().map((kind) -> "." + kind.label()).collect(Collectors.joining());
        final Path lockFile = Path.of(Path.of(plan.driverDirectory()).toAbsolutePath() + "." + plan.name() + part + ".lock");
        try (GracefulStop stop = new GracefulStop(Supervisor.SHUTDOWN_TIMEOUT_MS);
            SupervisorLock lock = new SupervisorLock(lockFile, "'belay up' for " + plan.name()))
        {
            lock.requireFree(plan.services(), plan.driverDirectory(), spec.commandLine().getErr());
            supervise(plan, stop);
        }
    }

    private void requireOwnData(final ServicePlan plan) throws IOException
    {
        if (!isForced)
        {
            StartChecks.requireOwnData(plan);
        }
    }

    private ServicePlan plan()
    {
        final Path source = null != file ? file : SavedDefaults.of(System.getenv()).file().stream().findFirst().orElseThrow(() ->
            new ConfigException("there is no configuration: name its file, or write one with 'belay init'"));
        final Settings settings = defineOptions.load(List.of(source));
        if (!Files.isRegularFile(source))
        {
            throw new ConfigException(source + " is not a regular file, but each service reads it: save it in a file");
        }

        final ConfiguredMachines machines = new ConfiguredMachines(settings);
        final String selected = machines.select(name);

        return new ServicePlan(source, settings,
            new ServicePlan.Selection(selected, directory, defineOptions.values(), machines.portOffset(selected)));
    }

    private void supervise(final ServicePlan plan, final GracefulStop stop) throws ServiceFailedException
    {
        final PeerSettingsCheck peers =
            new PeerSettingsCheck(null == only || only.contains(MachineService.NODE) ? plan.node() : null, isForced);
        peers.beforeStart();
        final ServiceLauncher launcher = new ServiceLauncher(System.getenv(), plan.driverDirectory());
        try (ServiceLog log = new ServiceLog(spec.commandLine().getErr(), null == System.getenv("JOURNAL_STREAM"));
            Supervisor supervisor = new Supervisor(plan.services(), launcher, PlannedService::isEssential, new Output(log)))
        {
            boolean isAnnounced = false;
            while (!stop.isRequested())
            {
                supervisor.poll(System.nanoTime());
                if (!isAnnounced && supervisor.hasStarted())
                {
                    isAnnounced = true;
                    announce(readyLine(plan, supervisor.names(false)), () -> peers.afterStart(new Output(log)::onProblem));
                }
                LockSupport.parkNanos(Supervisor.POLL_INTERVAL_NS);
            }
            log.add("up", "stopping the services");
        }
    }

    /** Uses another thread, because the output and the check can block. */
    private void announce(final String readyLine, final Runnable check)
    {
        Daemons.create("belay-ready", () ->
        {
            ServiceManager.notifyReady(System.getenv(), spec.commandLine().getErr());
            spec.commandLine().getOut().println(readyLine + " pid=" + ProcessHandle.current().pid());
            spec.commandLine().getOut().flush();
            check.run();
        }).start();
    }

    private static String readyLine(final ServicePlan plan, final List<String> failed)
    {
        return "READY up name=" + plan.name() + " services=" + plan.services().stream().map(PlannedService::name)
            .filter((service) -> !failed.contains(service)).collect(Collectors.joining(",")) +
            (failed.isEmpty() ? "" : " failed=" + String.join(",", failed)) + " dir=" + plan.directory() +
            (null == plan.node() ? "" : " aeron.dir=" + plan.driverDirectory());
    }
}
