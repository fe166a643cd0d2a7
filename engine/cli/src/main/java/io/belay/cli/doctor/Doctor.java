package io.belay.cli.doctor;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.cli.config.KnownKeys;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.driver.Check;
import io.belay.driver.DriverConfig;
import io.belay.driver.DriverLaunch;
import io.belay.driver.DriverProfile;
import io.belay.driver.DriverRefusedException;
import io.belay.driver.Machine;
import io.belay.driver.Preflight;
import io.belay.journal.JournalFiles;
import io.belay.node.ConfigException;
import io.belay.node.CoordinatorConfig;
import io.belay.node.NodeConfig;
import io.belay.node.Settings;
import io.belay.node.config.Endpoint;
import io.belay.node.internal.ServiceProbe;
import io.belay.node.runtime.ConfiguredNode;
import io.belay.node.runtime.NodeDriver;
import io.belay.transport.internal.DatagramSize;

/** Checks whether this machine meets the requirements of a configuration. */
public final class Doctor
{
    private static final String NODE = "node";

    private final SystemFiles files;
    private final Network network;
    private final HostResolver hostResolver;
    private final List<ConfiguredNode> configuredNodes;
    private final List<ConfiguredNode> localNodes;
    private final DriverConfig driver;
    private final GroupMembers members;
    private final List<Check> checks = new ArrayList<>();

    private Doctor(final Settings settings, final Path root, final Network network)
    {
        this.network = network;
        files = new SystemFiles(root);
        hostResolver = new HostResolver(network);
        configuredNodes = ConfiguredNode.isAnyIn(settings) ? ConfiguredNode.allOf(settings) : List.of();
        localNodes = configuredNodes.stream().filter((node) ->
            settings.has("belay.node") || hostResolver.isLocal(node.address(node.name(), "endpoint").orElseThrow().host()))
            .toList();
        driver = localNodes.isEmpty() ? ConfiguredNode.driverOf(settings) : localNodes.get(0).driver();
        members = CoordinatorConfig.membersIn(settings);
    }

    /**
     * Runs all checks.
     *
     * @param settings the settings of this machine, which need not define a node. Unless they select a node with
     *                 {@code belay.node}, every node whose endpoint is on this machine is checked.
     * @param root     the directory that contains {@code proc} and {@code sys}.
     * @param network  provides access to other machines.
     * @param probeNs  how long to measure fsync latency on each disk, in nanoseconds; with 0, nothing is written.
     * @param progress receives a message before each slow step.
     * @return the results, in display order.
     * @throws ConfigException if the settings are invalid, so that no node would start with them.
     */
    public static List<Check> runChecks(
        final Settings settings, final Path root, final Network network, final long probeNs, final Consumer<String> progress)
    {
        final Check opens = JavaChecks.opens();
        if (opens.isProblem())
        {
            return List.of(JavaChecks.version(), opens);
        }

        final Doctor doctor = new Doctor(settings, root, network);
        doctor.checks.addAll(List.of(JavaChecks.version(), opens));
        doctor.checkMachine();
        doctor.checkDisks(settings, new FsyncChecks(doctor.driver.profile(), probeNs, progress));
        doctor.checkNetwork();

        return List.copyOf(doctor.checks);
    }

    private void checkMachine()
    {
        final Machine machine = Machine.probe(Path.of(driver.directory()));
        checks.add(profile(driver.profile(), machine.cores()));
        try
        {
            checks.addAll(Preflight.checks(driver, machine));
            checks.add(DriverLaunch.checkOffload(driver));
        }
        catch (final DriverRefusedException ex)
        {
            throw new ConfigException(ex.getMessage());
        }

        checks.addAll(new KernelChecks(files, driver.profile()).all());
        checks.addAll(new ProcessChecks(files, driver.profile(), localNodes.stream().mapToLong(Doctor::pidOf).max().orElse(-1))
            .all());
    }

    static Check profile(final DriverProfile profile, final int cores)
    {
        final boolean hasFewCores = DriverProfile.FRUGAL == DriverProfile.of(cores);
        final Check check = Check.of("profile", profile.profileName(), hasFewCores ? "frugal" : "any");

        return !hasFewCores || DriverProfile.FRUGAL == profile ? check : check.warning(
            "on " + cores + " cores, busy-polling threads starve the other threads", "set belay.driver.profile=frugal");
    }

    private void checkDisks(final Settings settings, final FsyncChecks fsyncChecks)
    {
        final DiskChecks disks = new DiskChecks(files, fsyncChecks);
        localNodes.forEach((node) -> add(node, disks.of(node)));
        localNodes.forEach((node) -> add(node, BackupCheck.of(files, settings, node.config().directory()).stream().toList()));
        if (configuredNodes.isEmpty() && settings.has("belay.dir"))
        {
            checks.addAll(disks.of(KnownKeys.sampleWith("belay.dir=" + settings.path("belay.dir"))));
            BackupCheck.of(files, settings, settings.path("belay.dir")).ifPresent(checks::add);
        }
        else if (configuredNodes.isEmpty())
        {
            checks.add(Check.unknown(NODE, "any", "no node is configured: specify a node's property file, or check only a disk " +
                "with -Dbelay.dir=DIR"));
        }
        else if (localNodes.isEmpty())
        {
            checks.add(Check.unknown(NODE, "any", "no node has an address on this machine, so disks and ports were not " +
                "checked; select a node with -Dbelay.node=NAME"));
        }
    }

    private void checkNetwork()
    {
        final Check secret = LinkChecks.secret(driver.link(), configuredNodes.stream().anyMatch(ConfiguredNode::needsEncryption));
        final List<String> hostNames = hostNames();
        checks.add(secret);
        if (!hostNames.isEmpty())
        {
            checks.add(hostResolver.check(hostNames));
        }

        final Map<String, Boolean> reachability = configuredNodes.isEmpty() ? Map.of() : reachability();
        boolean isAnyRunning = false;
        for (final ConfiguredNode node : localNodes)
        {
            final boolean isRunning =
                pidOf(node) >= 0 || reachability.getOrDefault(node.name(), false);
            final ServiceProbe probe = new ServiceProbe(node.name(), Path.of(NodeDriver.directoryOf(node.config())));
            if (isRunning && Files.notExists(node.journal().directory()))
            {
                add(node, List.of(Check.of("journal", "elsewhere", "in belay.dir").warning("the node is running, but " +
                    node.config().directory() + " has no journal, so another directory was checked",
                    "specify the node's directory: -Dbelay.dir=DIR")));
            }

            add(node, new PortChecks(hostResolver, node, isRunning, probe).all());
            if (!node.config().services().isEmpty())
            {
                add(node, List.of(services(node.config(), probe, isRunning)));
            }

            add(node, FollowerChecks.of(node.config(), isRunning));
            isAnyRunning |= isRunning;
        }

        final List<Network.PathTarget> targets = new ArrayList<>();
        if (!configuredNodes.isEmpty())
        {
            final List<NodeConfig.NodeAddress> peers = nodeConfig().nodes().values().stream()
                .filter((peer) -> localNodes.stream().noneMatch((node) -> node.name().equals(peer.name()))).toList();
            peers.forEach((peer) -> checks.add(LinkChecks.peer(peer, reachability.get(peer.name()))));
            peers.stream().filter((peer) -> !DatagramSize.isLoopback(peer.endpoint())).forEach((peer) ->
                targets.add(new Network.PathTarget(true, peer.name(), peer.endpoint(), nodeConfig().walMtuBytes())));
        }

        if (null != members)
        {
            checks.add(LinkChecks.coordinators(network, members, driver.link(), isAnyRunning));
            members.all().stream().filter((member) -> !hostResolver.isLocal(member.host())).forEach((member) ->
                targets.add(new Network.PathTarget(false, member.name(), member.archiveEndpoint(), DatagramSize.ANY_PATH_BYTES)));
        }

        checks.addAll(new PathChecks(files, network, driver.link()).of(targets));
    }

    /** A machine that has not been started does not fail the check. */
    private static Check services(final NodeConfig config, final ServiceProbe probe, final boolean isNodeRunning)
    {
        final Map<String, String> problems = probe.problems(config.services());
        if (!isNodeRunning)
        {
            problems.put(NODE, ServiceProbe.STOPPED);
        }

        final int unknownCount = ServiceProbe.unknown(problems).size();
        final String counts =
            (problems.size() - unknownCount) + " stopped" + (0 == unknownCount ? "" : ", " + unknownCount + " unknown");
        final Check check = Check.of("services", problems.isEmpty() ? "all running" : counts, "all running");
        final Check.Result ifRequired = isNodeRunning ? Check.Result.FAILURE : Check.Result.WARNING;
        final Check.Result otherwise = isNodeRunning ? Check.Result.WARNING : Check.Result.UNKNOWN;

        return problems.isEmpty() ? check : check.withResult(config.requiresServices() ? ifRequired : otherwise,
            problems.entrySet().stream().map((each) -> each.getKey() + " " + each.getValue()).collect(Collectors.joining(", ")),
            "start the machine's services with 'belay up'. If one has failed, its log gives the reason");
    }

    private NodeConfig nodeConfig()
    {
        return (localNodes.isEmpty() ? configuredNodes : localNodes).get(0).config();
    }

    private List<String> hostNames()
    {
        return Stream.concat(
            configuredNodes.stream().limit(1).flatMap((any) -> any.config().nodes().keySet().stream().flatMap((node) ->
                Stream.of("endpoint", "clients", "files", "kv").flatMap((use) -> any.address(node, use).stream())))
                .map(Endpoint::host),
            Stream.ofNullable(members).flatMap((group) -> group.all().stream()).map(GroupMembers.Member::host)).toList();
    }

    private Map<String, Boolean> reachability()
    {
        try
        {
            return network.queryNodes(nodeConfig());
        }
        catch (final DriverRefusedException ex)
        {
            return Map.of(); // The checks of the media driver or the secret file report the cause.
        }
    }

    private void add(final ConfiguredNode node, final List<Check> rows)
    {
        rows.forEach((check) -> checks.add(check.withSubject(node.name())));
    }

    /** Returns the result of {@link JournalFiles#writerPid}, or -1 if it cannot be determined. */
    private static long pidOf(final ConfiguredNode node)
    {
        try
        {
            return JournalFiles.writerPid(node.journal().directory());
        }
        catch (final IOException ex)
        {
            return -1;
        }
    }
}
