package io.belay.cli.machine;

import io.belay.cli.common.ShellWords;
import io.belay.node.ConfigException;
import io.belay.node.Settings;
import io.belay.node.config.FilesKeys;
import io.belay.node.internal.MachineService;
import io.belay.support.file.DurableFiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/** Runs a machine's services as the packaged systemd units, which one target starts and stops together. */
final class SystemdTarget
{
    static final String NAME = "belay.target";

    /** The name sorts before the {@code override.conf} of {@code systemctl edit}, which therefore takes precedence. */
    private static final String DROP_IN = "10-belay-up.conf";
    private static final String HEADER = "# Written by 'belay up --systemd', which replaces this file. Use 'systemctl edit'.\n";
    private static final List<String> SANDBOXED = List.of("/home", "/root", "/tmp", "/var/tmp", "/usr", "/etc", "/boot");

    private final Systemctl systemctl;
    private final Path unitDirectory;
    private final ServicePlan plan;
    private final String directoryVariable;

    /**
     * @param name      the machine's name, or null to find it.
     * @param directory the data directory, or null for the one that the units have.
     */
    SystemdTarget(final Systemctl systemctl, final Path unitDirectory, final Path file, final String name, final Path directory)
        throws IOException
    {
        this.systemctl = systemctl;
        this.unitDirectory = unitDirectory;
        final Settings settings = Settings.load(List.of(file), Map.of(), new Properties());
        final ConfiguredMachines machines = new ConfiguredMachines(settings);
        final String selected = machines.select(name);
        final boolean isNode = machines.isNode(selected);
        directoryVariable = isNode ? "BELAY_DIR" : "BELAY_COORDINATION_DIRECTORY";
        final String directoryKey = isNode ? "belay.dir" : "belay.coordination.directory";
        final Path wanted = null == directory && settings.has(directoryKey) ? settings.path(directoryKey) : directory;
        final Path chosen = chooseDirectory(unitOf(isNode ? MachineService.NODE : MachineService.COORDINATOR, selected), wanted);
        plan = new ServicePlan(file, settings, new ServicePlan.Selection(selected, chosen, Map.of(), 0));
        if (isNode && (plan.node().driverEmbedded() || !settings.aeron().containsKey("aeron.dir")))
        {
            throw new ConfigException("the systemd units need a separate media driver in a fixed directory: set " +
                "aeron.dir=/dev/shm/belay in " + file + ", and remove belay.driver.embedded");
        }

        if (isNode && settings.text(FilesKeys.COLD, "").startsWith("/"))
        {
            requireOutsideSandbox("the backup directory", settings.path(FilesKeys.COLD));
        }
    }

    /** A unit keeps its directory, because a node in another one would start without its data. */
    private Path chooseDirectory(final String unit, final Path wanted) throws IOException
    {
        final String current = systemctl.variable(unit, directoryVariable);
        if (null == current)
        {
            throw new IOException("the unit " + unit + " is not installed: install the Debian package, or copy the directory " +
                "systemd of the tar file to " + unitDirectory);
        }

        final Path chosen = null == wanted ? Path.of(current) : wanted.toAbsolutePath().normalize();
        if (!chosen.equals(Path.of(current)) && !NewFiles.isUnused(Path.of(current)))
        {
            throw new IOException(unit + " has data in " + current + ": stop it and move that directory to " + chosen +
                ", or keep using it with --dir " + ShellWords.quoted(current));
        }

        requireOutsideSandbox("the data directory", chosen);
        if (!chosen.toString().matches("[^\"\\\\%$\\p{Cntrl}]+"))
        {
            throw new ConfigException(
                "the systemd units cannot use the data directory " + chosen + ": choose one without the characters \"\\%$");
        }

        return chosen;
    }

    /** The units see these directories as empty or read-only, or get private ones that are deleted when they stop. */
    private static void requireOutsideSandbox(final String subject, final Path directory)
    {
        if (SANDBOXED.stream().anyMatch(directory.normalize()::startsWith))
        {
            throw new ConfigException("the systemd units cannot use " + subject + " " + directory + ": choose one outside " +
                String.join(", ", SANDBOXED));
        }
    }

    private static String unitOf(final MachineService kind, final String machine)
    {
        return "belay-" + kind.label() + switch (kind)
        {
            case NODE, COORDINATOR, KV, FILES -> "@" + machine + ".service";
            default -> ".service";
        };
    }

    private static String unitOf(final PlannedService service)
    {
        return unitOf(service.kind(), service.machine());
    }

    private static List<String> unitsOf(final List<PlannedService> services)
    {
        return services.stream().map(SystemdTarget::unitOf).toList();
    }

    ServicePlan plan()
    {
        return plan;
    }

    /** Returns the contents of the target's file, and of a drop-in file for each unit. */
    Map<Path, String> files()
    {
        final Map<Path, String> files = new LinkedHashMap<>();
        files.put(unitDirectory.resolve(NAME), HEADER + "[Unit]\nDescription=All Belay services of " + plan.name() +
            "\nDocumentation=file:/usr/share/doc/belay/manual/guides/services.md\n\n[Install]\nWantedBy=multi-user.target\n");
        plan.services().forEach((service) -> files.put(dropInOf(unitOf(service)), dropIn(service)));

        return files;
    }

    private Path dropInOf(final String unit)
    {
        return unitDirectory.resolve(unit + ".d").resolve(DROP_IN);
    }

    private String dropIn(final PlannedService service)
    {
        final List<String> lines = new ArrayList<>(List.of("[Unit]", "PartOf=" + NAME));
        plan.services().stream().filter((other) -> other.stage() > 0 && other.stage() < service.stage())
            .forEach((other) -> lines.add("After=" + unitOf(other)));
        if (1 == service.stage())
        {
            lines.add("RequiresMountsFor=\"" + plan.directory() + '"');
        }

        lines.addAll(List.of("", "[Service]", "Environment=\"" + directoryVariable + "=" + plan.directory() + '"'));
        if (null != plan.node())
        {
            lines.add("Environment=BELAY_NODE=" + plan.name());
        }

        if (MachineService.METRICS == service.kind() || MachineService.SERVE == service.kind())
        {
            lines.add("Environment=LISTEN=" + service.addresses().get(0).value());
        }

        if (MachineService.SERVE == service.kind())
        {
            lines.addAll(List.of("ExecStart=", "ExecStart=belay serve --listen ${LISTEN}"));
        }

        return HEADER + String.join("\n", lines) + '\n';
    }

    /** Finds the reasons why the services cannot start, and changes nothing. */
    void check() throws IOException
    {
        if (!Files.isWritable(unitDirectory))
        {
            throw new IOException("this user cannot write to " + unitDirectory + ": run the command as root");
        }

        for (final String unit : obsoleteUnits())
        {
            if (unit.matches("belay-(node|coordinator)@.*") && !isStopped(unit))
            {
                throw new IOException(NAME + " is running " + unit + ", and a host has one such target: use that name, or run " +
                    "'systemctl stop " + NAME + " " + unit + "' first");
            }
        }

        StartChecks.requireSecret(plan.settings());
        StartChecks.requireWritable(plan.directory(), "choose another directory with --dir");
        // A running media driver keeps the UDP ports of a stopped service for a while.
        final boolean hasDriver = !isStopped(unitOf(MachineService.DRIVER, plan.name()));
        StartChecks.requireFree(stoppedServices().stream()
            .filter((service) -> !hasDriver || null == plan.node() || service.usesTcp()).toList(), plan.driverDirectory());
    }

    private boolean isStopped(final String unit) throws IOException
    {
        return Set.of("inactive", "failed").contains(systemctl.property(unit, "ActiveState"));
    }

    private List<PlannedService> stoppedServices() throws IOException
    {
        final List<PlannedService> stopped = new ArrayList<>();
        for (final PlannedService service : plan.services())
        {
            if (isStopped(unitOf(service)))
            {
                stopped.add(service);
            }
        }

        return stopped;
    }

    /** Returns the units that an earlier run has added to the target, and that are no longer configured. */
    private List<String> obsoleteUnits() throws IOException
    {
        try (Stream<Path> entries = Files.list(unitDirectory))
        {
            return entries.filter((entry) -> Files.exists(entry.resolve(DROP_IN)))
                .map((entry) -> entry.getFileName().toString().replaceFirst("\\.d$", ""))
                .filter((unit) -> !unitsOf(plan.services()).contains(unit)).sorted().toList();
        }
    }

    /**
     * Installs the target, starts the services that are stopped, and stops those that are no longer configured.
     *
     * @return the names of the services that have failed to start, and are not essential.
     * @throws IOException if an essential service fails. The services that this call has started are then stopped again.
     */
    List<String> start(final Consumer<String> log) throws IOException
    {
        final List<PlannedService> stopped = stoppedServices();
        install(log);
        final Instant startTime = Instant.now();
        final List<String> failed = new ArrayList<>();
        for (final PlannedService service : plan.services())
        {
            try
            {
                systemctl.runOn("start", List.of(unitOf(service)));
            }
            catch (final IOException ex)
            {
                final String message = "the service " + service.name() + " did not start: " +
                    systemctl.lastMessage(unitOf(service), startTime).orElse("see 'journalctl -e -u " + unitOf(service) + "'");
                if (service.isEssential())
                {
                    systemctl.runOn("stop", unitsOf(stopped));
                    throw new IOException(message + ". The services that this command had started were stopped", ex);
                }

                log.accept("ERROR " + message);
                failed.add(service.name());
            }
        }

        // Unlike a line in the target's file, such a link is removed by 'systemctl disable'.
        systemctl.run(Stream.concat(Stream.of("add-wants", NAME), unitsOf(plan.services()).stream()).toList());
        systemctl.run(List.of("enable", "--now", "--no-block", NAME));
        if (stopped.size() < plan.services().size())
        {
            log.accept("services that were running keep their settings until you run 'systemctl restart " + NAME + "'");
        }

        return failed;
    }

    private void install(final Consumer<String> log) throws IOException
    {
        for (final String unit : obsoleteUnits())
        {
            systemctl.run(List.of("disable", "--now", unit));
            Files.delete(dropInOf(unit));
            log.accept("stopped " + unit + ", which is no longer configured");
        }

        for (final Map.Entry<Path, String> file : files().entrySet())
        {
            Files.createDirectories(file.getKey().getParent());
            DurableFiles.replace(file.getKey(), ".new", file.getValue().getBytes(UTF_8));
        }
        systemctl.run(List.of("daemon-reload"));

        for (final String unit : unitsOf(plan.services()))
        {
            final String effective = Objects.requireNonNullElse(systemctl.variable(unit, directoryVariable), "");
            if (!plan.directory().equals(Path.of(effective)))
            {
                throw new IOException(unit + " would use '" + effective + "' instead of " + plan.directory() + ", so nothing " +
                    "was started: remove " + directoryVariable + " with 'systemctl edit " + unit + "'");
            }
        }
    }
}
