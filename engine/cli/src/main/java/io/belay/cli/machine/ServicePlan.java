package io.belay.cli.machine;

import io.aeron.CommonContext;
import io.belay.cli.service.DriverCommand;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.driver.DriverSetting;
import io.belay.node.CoordinatorConfig;
import io.belay.node.NodeConfig;
import io.belay.node.Settings;
import io.belay.node.config.Endpoint;
import io.belay.node.config.RedisKeys;
import io.belay.node.config.UnknownKeys;
import io.belay.node.internal.MachineService;
import io.belay.node.runtime.ConfiguredNode;
import io.belay.node.runtime.NodeDriver;
import io.belay.transport.DriverNodes;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Derives the services of one machine from the configuration that all machines share. */
final class ServicePlan
{
    private static final String ORIGIN = "belay up";
    private static final String DRIVER_KEY = CommonContext.AERON_DIR_PROP_NAME;
    private static final String COORDINATOR_DIRECTORY_KEY = "belay.coordination.directory";
    private static final String METRICS_DEFAULT = "127.0.0.1:9464";

    private final String file;
    private final String name;
    private final Path directory;
    /** Null on a machine that runs only a coordinator. */
    private final NodeConfig node;
    private final Map<String, String> overrides;
    private final List<PlannedService> services = new ArrayList<>();
    private Settings settings;

    /**
     * What distinguishes a machine from the others.
     *
     * @param directory  the data directory, or null for the configured or the default one.
     * @param defines    the {@code -D} options, which the settings already include.
     * @param portOffset see {@link ConfiguredMachines#portOffset}.
     */
    record Selection(String name, Path directory, Map<String, String> defines, int portOffset)
    {
    }

    /** @throws ConfigException if the settings are invalid. */
    ServicePlan(final Path file, final Settings shared, final Selection selection)
    {
        this.file = file.toAbsolutePath().toString();
        settings = shared;
        name = selection.name;
        overrides = new LinkedHashMap<>(selection.defines);
        final boolean isNode = settings.has("belay.node." + name + ".id");
        final String directoryKey = isNode ? "belay.dir" : COORDINATOR_DIRECTORY_KEY;
        directory = Objects.requireNonNullElseGet(selection.directory, () ->
            shared.has(directoryKey) ? shared.path(directoryKey) : Path.of(ConfiguredNode.SERVICE_DIRECTORY, name))
            .toAbsolutePath();
        override(isNode ? "belay.node" : CoordinatorConfig.MEMBER, name);
        override(directoryKey, directory.toString());
        if (0 != selection.portOffset)
        {
            separateFromFirstMachine(selection.portOffset);
        }

        node = isNode ? NodeConfig.from(settings) : null;
        override(DRIVER_KEY, isNode ? NodeDriver.directoryOf(node) : driverDirectory());
        if (isNode)
        {
            addServicesOfNode();
        }
        else
        {
            add(MachineService.COORDINATOR, portsOf(CoordinatorConfig.from(settings)), "coordinator", this.file);
        }

        add(MachineService.METRICS, List.of(metricsAddress()), "metrics", "--config", this.file);
        services.sort(Comparator.comparing(PlannedService::kind));
    }

    private void override(final String key, final String value)
    {
        overrides.put(key, value);
        settings = settings.with(key, value, ORIGIN);
    }

    /** In a trial, several machines share a host. Each needs its own media driver and TCP ports. */
    private void separateFromFirstMachine(final int portOffset)
    {
        final Settings inFile = Settings.load(List.of(Path.of(file)), Map.of(), new Properties());
        if (!isSetForThisMachine(DRIVER_KEY, inFile))
        {
            override(DRIVER_KEY, Path.of(driverDirectory()) + "-" + name);
        }

        Stream.concat(Stream.of(metricsAddress()), redisAddress().stream())
            .filter((address) -> 0 != address.port() && !isSetForThisMachine(address.key(), inFile)).toList()
            .forEach((address) -> override(address.key(), address.host() + ":" + shifted(address.port(), portOffset)));
    }

    private static int shifted(final int port, final int offset)
    {
        final int privilegedCount = 1024;

        return privilegedCount + Math.floorMod(port + offset - privilegedCount, Endpoint.PORT_MAX + 1 - privilegedCount);
    }

    /** Returns whether a setting comes from an option, from the environment, or from a file that is only for this node. */
    private boolean isSetForThisMachine(final String key, final Settings inFile)
    {
        final DriverSetting setting = settings.inEffect().get(key);
        final DriverSetting fromFile = inFile.inEffect().get(key);
        if (overrides.containsKey(key) || (null != fromFile && inFile.has("belay.node")))
        {
            return true;
        }

        return null != setting && UnknownKeys.isFromEnvironment(setting);
    }

    private void addServicesOfNode()
    {
        if (!node.driverEmbedded())
        {
            add(MachineService.DRIVER, List.of(), "driver", file);
        }

        add(MachineService.NODE, Stream.of(address("endpoint"), address("clients"), portsOf(node.coordinator()))
            .flatMap(List::stream).toList(), "node", file);
        addIfConfigured(MachineService.KV, address("kv"), "kv", "serve", "--config", file);
        addIfConfigured(MachineService.FILES, address("files"), "files", "run", "--config", file);
        addIfConfigured(MachineService.REDIS, redisAddress(), "redis", "--config", file);
        address("serve").forEach((address) -> add(MachineService.SERVE, List.of(address),
            "serve", "--listen", address.value(), "--aeron-dir", driverDirectory(), "--node", name));
    }

    private void addIfConfigured(final MachineService kind, final List<Endpoint> addresses, final String... command)
    {
        if (node.services().contains(kind.label()))
        {
            add(kind, addresses, command);
        }
    }

    private void add(final MachineService kind, final List<Endpoint> addresses, final String... command)
    {
        final Stream<String> defines = overrides.keySet().stream()
            .filter((key) -> MachineService.DRIVER == kind ? DriverCommand.reads(key) : MachineService.SERVE != kind)
            .map((key) -> "-D" + key + "=" + overrides.get(key));
        services.add(
            new PlannedService(kind, kind.label(), name, Stream.concat(Stream.of(command), defines).toList(), addresses));
    }

    private List<Endpoint> address(final String use)
    {
        return new ConfiguredNode(settings, node).address(name, use).stream().toList();
    }

    private static List<Endpoint> portsOf(final CoordinatorConfig coordinator)
    {
        return null == coordinator ? List.of() : IntStream.range(0, GroupMembers.PORT_COUNT)
            .mapToObj(coordinator.members().named(coordinator.name())::endpoint)
            .map((address) -> new Endpoint(CoordinatorConfig.MEMBERS, address)).toList();
    }

    private Endpoint metricsAddress()
    {
        final String address = settings.text(MachineService.METRICS_KEY, METRICS_DEFAULT);
        if (!Endpoint.isHostAndPort(address))
        {
            throw settings.wrong(MachineService.METRICS_KEY, address, "is not host:port");
        }

        return new Endpoint(MachineService.METRICS_KEY, address);
    }

    private List<Endpoint> redisAddress()
    {
        final InetSocketAddress address = RedisKeys.listen(settings);

        return !settings.has(RedisKeys.LISTEN) ? List.of() :
            List.of(new Endpoint(RedisKeys.LISTEN, address.getHostString() + ":" + address.getPort()));
    }

    String name()
    {
        return name;
    }

    Path directory()
    {
        return directory;
    }

    String driverDirectory()
    {
        return DriverNodes.driverDirectory(settings.aeron().get(DRIVER_KEY));
    }

    Settings settings()
    {
        return settings;
    }

    /** Returns the machine's node, or null if it has none. */
    NodeConfig node()
    {
        return node;
    }

    /** Removes all services but the given ones. */
    void retain(final Set<MachineService> kinds)
    {
        services.removeIf((service) -> !kinds.contains(service.kind()));
    }

    /** Returns the services in the order in which they start. */
    List<PlannedService> services()
    {
        return List.copyOf(services);
    }

    /** Returns the line that announces the machine's start, given the names of the services that have failed. */
    String readyLine(final List<String> failed)
    {
        return "READY up name=" + name + " services=" + services.stream().map(PlannedService::name)
            .filter((service) -> !failed.contains(service)).collect(Collectors.joining(",")) +
            (failed.isEmpty() ? "" : " failed=" + String.join(",", failed)) + " dir=" + directory +
            (null == node ? "" : " aeron.dir=" + driverDirectory());
    }
}
