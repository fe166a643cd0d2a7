package io.belay.site;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Starts the site as a pair of version 0.3.0, and takes it to three members with w.min=2, by the steps of the manual. */
final class Upgrade
{
    /** The settings that version 0.3.0 rejects, and the fixed reply ports, which its programs cannot use. */
    private static final Pattern NEWER_SETTING = Pattern.compile("aeron\\.receiver\\.wildcard\\.port\\.range=.*|belay\\.(" +
        "node\\.\\w+\\.(serve|coordinator)|market\\.\\w+\\.snapshots|metrics\\.listen|services\\.required|" +
        "journal\\.pool\\.files|journal\\.scrub\\.interval|markets\\.dynamic|market\\.[^=]+\\*\\.[^=]+)=.*");

    /** The services of a stage need those of the earlier stages. */
    private static final List<Set<String>> STAGES =
        List.of(Set.of("driver"), Set.of("node", "coordinator"), Set.of("metrics", "kv", "files", "serve"), Set.of("redis"));

    private final Site site;
    private final Installation release;
    private final Monitor monitor;
    private final Timeline timeline;
    private String instructions;

    Upgrade(final Site site, final Installation release, final Monitor monitor, final Timeline timeline)
    {
        this.site = site;
        this.release = release;
        this.monitor = monitor;
        this.timeline = timeline;
    }

    /** Version 0.3.0 has no {@code belay up}, so each service is started as its systemd unit would be. */
    void startRelease() throws IOException, InterruptedException
    {
        monitor.setSiteChanging(true);
        instructions = SiteSetup.configure(site, "kv." + SiteSetup.STORE + ".format=4");
        for (final Machine machine : site.machines())
        {
            machine.shell().writeConfigFile(SiteSetup.CONFIGURATION,
                forRelease(configuration(), machine.shell().configFile("").toString()));
        }

        for (final Set<String> stage : STAGES)
        {
            for (final Machine machine : site.machines())
            {
                for (final Map.Entry<String, List<String>> service : releaseServices(machine).entrySet())
                {
                    if (stage.contains(service.getKey()))
                    {
                        machine.launchService(service.getKey(), release.belay(service.getValue()));
                    }
                }
            }

            for (final Machine machine : site.machines())
            {
                machine.awaitServices();
            }
        }
    }

    private String configuration() throws IOException
    {
        return Files.readString(site.office().configFile(SiteSetup.CONFIGURATION));
    }

    /** The upgrade guide prescribes the MTU for a network that loses packets. */
    static String forRelease(final String configuration, final String directory)
    {
        return configuration.replace("${config.dir}", directory).lines().filter((line) -> !NEWER_SETTING.matcher(line).matches())
            .collect(Collectors.joining("\n", "", "\nbelay.wal.mtu=1408\n"));
    }

    /** Returns the arguments of a machine's services by their names, in the order in which they stop. */
    private Map<String, List<String>> releaseServices(final Machine machine)
    {
        final String file = machine.shell().configFile(SiteSetup.CONFIGURATION).toString();
        final String member = "-Dbelay.coordination.member=" + machine.name();
        final String listen = "--listen=0.0.0.0:" + SiteSetup.METRICS_PORT;
        final Map<String, List<String>> services = new LinkedHashMap<>();
        if (!site.nodes().contains(machine))
        {
            final String directory = "-Dbelay.coordination.directory=" + machine.dataDirectory();
            services.put("coordinator", List.of("coordinator", file, member, directory));
            services.put("metrics", List.of("metrics", "--config", file, listen, directory));

            return services;
        }

        final String node = "-Dbelay.node=" + machine.name();
        final String directory = "-Dbelay.dir=" + machine.dataDirectory();
        services.put("redis", List.of("redis", "--config", file, node, directory));
        services.put("kv", List.of("kv", "serve", "--config", file, node, directory));
        services.put("files", List.of("files", "run", "--config", file, node, directory));
        services.put("serve", List.of("serve", "--listen", machine.host().address() + ":" + SiteSetup.READER_PORT,
            "--aeron-dir", Machine.DRIVER_DIRECTORY, "--node", machine.name()));
        services.put("node", List.of("node", file, node, directory, member));
        services.put("metrics", List.of("metrics", "--config", file, listen, node, directory));
        services.put("driver", List.of("driver", file));

        return services;
    }

    /** Upgrades the coordinator's machine, the standby's, the owner's, and then the store. */
    void upgradePair() throws IOException, InterruptedException
    {
        for (final Machine machine : lastToFirst(site.machines()))
        {
            timeline.begin("upgrade", machine.name() + " from version 0.3.0 to 'belay up' of this version");
            machine.stopPrograms();
            for (final String service : releaseServices(machine).keySet())
            {
                machine.stopProgram(service);
            }

            machine.shell().writeConfigFile(SiteSetup.CONFIGURATION, configuration());
            machine.start();
            monitor.awaitRecovery();
        }

        timeline.begin("upgrade", "the firewalls, and the store's format");
        SiteSetup.installFirewalls(site, instructions);
        monitor.setSiteChanging(false);
        monitor.awaitRecovery();
        site.pair().get(0).shell().belay("kv", "upgrade", "--format", "5");
    }

    private static List<Machine> lastToFirst(final List<Machine> machines)
    {
        final List<Machine> reversed = new ArrayList<>(machines);
        Collections.reverse(reversed);

        return reversed;
    }

    void addFollower() throws IOException, InterruptedException
    {
        monitor.setSiteChanging(true);
        SiteSetup.configureFollower(site, 1);
        for (final Machine machine : lastToFirst(site.pair()))
        {
            timeline.begin("add-follower", "restart 'belay up' on " + machine.name() + " with the new node in its configuration");
            machine.stop();
            machine.start();
            monitor.awaitRecovery();
        }

        final Machine third = site.third();
        timeline.begin("add-follower", "replace the coordinator on " + third.name() + " with an empty node that includes one");
        third.stop();
        third.replaceDisk();
        monitor.restartStatus();
        third.start();
        site.addFollower();
        monitor.setSiteChanging(false);
        monitor.awaitRecovery();
    }

    void requireTwoDisks() throws IOException, InterruptedException
    {
        monitor.setSiteChanging(true);
        SiteSetup.configureFollower(site, 2);
        for (final Machine machine : lastToFirst(site.machines()))
        {
            timeline.begin("set-minimum-w", "restart the node on " + machine.name() + " with w.min=2");
            machine.restartNode();
            monitor.awaitRecovery();
        }

        monitor.setSiteChanging(false);
        monitor.awaitRecovery();
    }
}
