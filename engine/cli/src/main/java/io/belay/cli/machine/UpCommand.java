package io.belay.cli.machine;

import io.belay.cli.common.DefineOptions;
import io.belay.cli.common.FilesAction;
import io.belay.cli.common.SavedDefaults;
import io.belay.cli.common.ShellWords;
import io.belay.cli.log.ProcessLog;
import io.belay.node.ConfigException;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.internal.MachineService;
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
            "restarted. SIGTERM and Ctrl-C stop all of them in order, so that the node hands its markets over. SIGHUP " +
            "acts like 'belay config reload'."},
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

    @Mixin
    private StartOptions checks;

    @Mixin
    private DefineOptions defineOptions;

    @Spec
    private CommandSpec spec;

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

        new SystemdStart(target, checks, spec.commandLine()).run();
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

        new ForegroundRun(plan, only, checks, spec.commandLine()).run();
    }

    private ServicePlan plan()
    {
        final Path source = null != file ? file : SavedDefaults.of(System.getenv()).file().stream().findFirst().orElseThrow(() ->
            new ConfigException("there is no configuration: name its file, or write one with 'belay init'"));
        final Settings settings = defineOptions.load(List.of(source));
        ProcessLog.configure(settings);
        if (!Files.isRegularFile(source))
        {
            throw new ConfigException(source + " is not a regular file, but each service reads it: save it in a file");
        }

        final ConfiguredMachines machines = new ConfiguredMachines(settings);
        final String selected = machines.select(name);

        return new ServicePlan(source, settings,
            new ServicePlan.Selection(selected, directory, defineOptions.values(), machines.portOffset(selected)));
    }
}
