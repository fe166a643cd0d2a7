package io.belay.cli.machine;

import io.belay.cli.common.DevDefaults;
import io.belay.coordination.server.Coordinator;
import io.belay.driver.BelayDriver;
import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.kv.wire.StoreFormat;
import io.belay.node.ConfigException;
import io.belay.node.MarketSettings;
import io.belay.node.NodeConfig;
import io.belay.node.NodeStatus;
import io.belay.node.Settings;
import io.belay.node.config.Endpoint;
import io.belay.node.config.RedisKeys;
import io.belay.node.internal.MachineService;
import io.belay.replication.MarketDefinition;
import io.belay.transport.internal.DevLookup;
import org.agrona.IoUtil;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The directory of {@code belay dev}: an ordinary configuration, and the data of its nodes, which share one media driver. */
final class DevCluster
{
    private static final List<String> NAMES = List.of("alpha", "beta", "gamma");
    private static final String LOOPBACK = "127.0.0.1";

    private final Path directory;
    private final List<ServicePlan> plans;
    private final Map<String, MarketListFile> listFiles = new HashMap<>();
    private final MarketList marketList = new MarketList();

    /** The services get no settings from the environment, so that an experiment cannot write to a production backup. */
    DevCluster(final Path directory)
    {
        this(directory, Settings.load(List.of(directory.resolve(DevDefaults.FILE_NAME)), Map.of(), new Properties()));
    }

    DevCluster(final Path directory, final Settings settings)
    {
        this.directory = directory;
        final ConfiguredMachines machines = new ConfiguredMachines(settings);
        plans = machines.names().stream().filter(machines::isNode)
            .map((name) ->
                new ServicePlan(file(), settings, new ServicePlan.Selection(name, directory.resolve(name), Map.of(), 0)))
            .toList();
        if (plans.isEmpty() || !DevLookup.isDevDriver(driverDirectory()))
        {
            throw new ConfigException(file() + " does not have the nodes and the aeron.dir that 'belay dev' writes: restore " +
                "them, or name an empty directory");
        }
    }

    /** Returns the configuration of a new cluster. */
    static ConfigText newConfiguration(final int nodeCount, final int firstPort)
    {
        final Site site = new Site(IntStream.range(0, nodeCount)
            .mapToObj((i) -> new SiteMachine(NAMES.get(i), LOOPBACK, firstPort + i * SiteMachine.PORT_COUNT)).toList(),
                List.of());
        final ConfigText text = new ConfigText(Map.of(MarketSettings.DYNAMIC_KEY, "*"))
            .section("The cluster of 'belay dev'. Changes take effect when that command restarts.");
        site.addNodes(text, Set.of(SiteMachine.Port.ENDPOINT));
        site.addMarkets(text, List.of(Site.SAMPLE_MARKETS, "limits"), "2s");
        text.section("A key-value store named risk, whose log is the market limits.")
            .set("belay.kv.risk.markets", "limits").set("belay.kv.risk.size", "128m")
            .set("belay.kv.risk.format", Integer.toString(StoreFormat.NEWEST));
        text.section("The Redis gateway.").set(RedisKeys.LISTEN, site.nodes().get(0).address(SiteMachine.Port.REDIS))
            .set(RedisKeys.READ_MARKETS, "*").set(RedisKeys.WRITE_MARKETS, "*");
        text.section("Use little CPU time and disk space.").set("belay.driver.profile", "frugal")
            .set("belay.journal.cycle.length", "16m").set("belay.journal.pool.files", "0");
        text.section("Report a service that is not running.").set(MachineService.REQUIRED_KEY, "true");
        text.section("The directory of the media driver. Do not change it.").set("aeron.dir", DevLookup.newDriverDirectory());

        return text;
    }

    Path directory()
    {
        return directory;
    }

    Path file()
    {
        return directory.resolve(DevDefaults.FILE_NAME);
    }

    Path logFile()
    {
        return directory.resolve("dev.log");
    }

    /** Returns the file whose existence tells the supervisor to keep a node killed. */
    Path killMarker(final String node)
    {
        return directory.resolve(node + ".killed");
    }

    String driverDirectory()
    {
        return plans.get(0).driverDirectory();
    }

    List<String> nodes()
    {
        return plans.stream().map(ServicePlan::name).toList();
    }

    NodeConfig firstNode()
    {
        return plans.get(0).node();
    }

    /** Returns whether each node has its own process of a service. */
    static boolean belongsToNode(final PlannedService service)
    {
        return Set.of(MachineService.NODE, MachineService.KV, MachineService.FILES, MachineService.SERVE)
            .contains(service.kind());
    }

    List<PlannedService> services()
    {
        final List<PlannedService> services = new ArrayList<>();
        plans.get(0).services().stream().filter((service) -> !belongsToNode(service))
            .filter((service) -> MachineService.METRICS != service.kind() || firstNode().services().contains(service.name()))
            .forEach(services::add);
        plans.forEach((plan) ->
            plan.services().stream().filter(DevCluster::belongsToNode).map(PlannedService::qualified).forEach(services::add));

        final Endpoint first = firstNode().self().forPeers();
        final String dashboard = LOOPBACK + ":" + (first.port() + SiteMachine.Port.DASHBOARD.offset);
        final Stream<String> command = Stream.of("dashboard", "--config", file().toString(), "--listen", dashboard);
        services.add(new PlannedService(MachineService.DASHBOARD, "dashboard", plans.get(0).name(),
            Stream.concat(command, plans.stream().map((plan) -> plan.directory().toString())).toList(),
            List.of(new Endpoint(first.key(), dashboard))));
        services.sort(Comparator.comparing(PlannedService::kind));

        return services;
    }

    Optional<Endpoint> addressOf(final MachineService kind)
    {
        return services().stream().filter((service) -> kind == service.kind()).flatMap((service) -> service.addresses().stream())
            .findFirst();
    }

    /** Deletes what killed processes have left in shared memory. Call it after all services have stopped. */
    void deleteSharedMemory()
    {
        final Stream<Path> ofCoordinators = plans.stream().map((plan) -> plan.node().coordinator()).filter(Objects::nonNull)
            .map((coordinator) -> Coordinator.aeronDirectory(coordinator.name(), coordinator.directory()));
        Stream.concat(Stream.of(Path.of(driverDirectory())), ofCoordinators)
            .filter((path) -> Files.isRegularFile(path.resolve("cnc.dat")) && !BelayDriver.isAliveIn(path.toString()))
            .forEach((path) -> IoUtil.delete(path.toFile(), true));
    }

    /** Returns the status of a node, unless it is stopped or still starting. */
    Optional<NodeStatus> statusOf(final String node)
    {
        try
        {
            return Optional.of(NodeStatus.readShown(directory.resolve(node))).filter((each) -> each.alive() && !each.starting());
        }
        catch (final ConfigException | IllegalStateException | UncheckedIOException ex)
        {
            return Optional.empty(); // The node is creating its status file.
        }
    }

    /** Returns the configured and the created markets, without those that any node knows to be closed or deleted. */
    List<MarketDefinition> openMarkets()
    {
        for (final String node : nodes())
        {
            try
            {
                listFiles.computeIfAbsent(node, (name) -> new MarketListFile(directory.resolve(name))).poll(marketList::merge);
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException(ex);
            }
        }

        final Stream<String> configured = firstNode().markets().stream()
            .filter((market) -> null == marketList.get(market.marketId())).map(MarketDefinition::name);

        return Stream.concat(configured, marketList.markets().stream().filter(MarketRecord::isOpen).map(MarketRecord::name))
            .map(firstNode().marketSettings()::definitionOf).toList();
    }

    /** Returns whether every open market accepts appends, with any number of replicas. */
    boolean isAvailable()
    {
        return liveMarkets().keySet().containsAll(openMarkets().stream().map(MarketDefinition::name).toList());
    }

    /** Returns the markets that accept appends, as their owners report them. An owner notices a dead standby only later. */
    Map<String, NodeStatus.Market> liveMarkets()
    {
        final Map<String, NodeStatus> running = new HashMap<>();
        nodes().forEach((node) -> statusOf(node).ifPresent((status) -> running.put(node, status)));
        final Map<String, NodeStatus.Market> markets = new TreeMap<>();
        running.values().stream().flatMap((status) -> status.markets().stream())
            .filter((market) -> market.isOwner() && "LIVE".equals(market.state()))
            .filter((market) -> 1 == market.w() || running.containsKey(market.standby()))
            .forEach((market) -> markets.put(market.name(), market));
        markets.keySet().retainAll(openMarkets().stream().map(MarketDefinition::name).collect(Collectors.toSet()));

        return markets;
    }

    /** Returns whether every open market accepts appends, with its configured number of replicas, and its followers are ready. */
    boolean isHealthy()
    {
        final Map<String, NodeStatus.Market> live = liveMarkets();

        return openMarkets().stream()
            .allMatch((each) -> live.containsKey(each.name()) && live.get(each.name()).w() >= each.w()) &&
            plans.stream().allMatch((plan) -> isFollowing(plan.node()));
    }

    /** Returns whether a node is healthy in each market of which it can be a follower. */
    private boolean isFollowing(final NodeConfig node)
    {
        final Set<String> followed = openMarkets().stream().filter((each) -> each.memberNodeIds().contains(node.self().id()))
            .map(MarketDefinition::name).collect(Collectors.toSet());

        return followed.isEmpty() || statusOf(node.self().name()).filter((status) ->
            status.markets().stream().allMatch((market) -> market.isWell() || !followed.contains(market.name()))).isPresent();
    }
}
