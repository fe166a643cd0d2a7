package io.belay.cli.watch;

import io.belay.coordination.DegradedPermit;
import io.belay.coordination.cluster.GroupMembers;
import io.belay.coordination.server.CoordinatorAdminClient;
import io.belay.driver.BelayDriver;
import io.belay.driver.LinkConfig;
import io.belay.node.ConfigException;
import io.belay.node.CoordinatorConfig;
import io.belay.node.Settings;
import io.belay.node.config.LinkSettings;
import io.belay.node.runtime.NodeReport;
import io.belay.support.thread.Daemons;
import io.belay.transport.AcceptedSecrets;
import io.belay.transport.HostAddress;
import org.agrona.CloseHelper;

import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Polls all nodes and coordinators of a configuration through its own embedded media driver. Not thread-safe. */
public final class ClusterPoller implements AutoCloseable
{
    /** The timeout of the first poll, which has to open streams in both directions, and of each coordinator query. */
    private static final long FIRST_POLL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);
    /** The timeout of later polls. A healthy node responds within 100 ms. */
    private static final long POLL_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(600);
    /** The minimum interval between coordinator queries, because a query can cost the coordinators an fsync. */
    private static final long COORDINATOR_QUERY_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    /** After this long without a poll, the coordinators' previous response is too old to use. */
    private static final long STALE_AFTER_NS = TimeUnit.SECONDS.toNanos(10);

    /** The directory of this machine's node, or null. */
    private final Path nodeDirectory;
    private final GroupMembers members;
    private final BelayDriver driver;
    private final ExecutorService queryExecutor = Executors.newSingleThreadExecutor(Daemons.factory("belay-group-look"));
    private Map<String, String> endpoints;
    private Map<String, String> sites;
    private ExpectedMarkets markets;
    private NodeReportClient nodeClient;
    private CoordinatorAdminClient coordinatorClient;
    private CompletableFuture<CoordinatorAdminClient.CoordinatorQueryResult> pendingQuery;
    private CoordinatorAdminClient.CoordinatorQueryResult queryResult;
    private volatile Map<String, AcceptedSecrets> coordinatorSecrets = Map.of();
    private long lastQueryNs = System.nanoTime() - COORDINATOR_QUERY_INTERVAL_NS;
    private long lastPollNs;
    private boolean hasPolled;

    /**
     * Launches the media driver and connects to it.
     *
     * @throws ConfigException if the settings define neither nodes nor coordinators, or are invalid.
     */
    public ClusterPoller(final Settings settings)
    {
        final LinkConfig link = LinkSettings.from(settings);
        nodeDirectory = settings.has("belay.dir") ? settings.path("belay.dir") : null;
        configure(settings);
        if (endpoints.isEmpty() && !settings.has(CoordinatorConfig.MEMBERS))
        {
            throw new ConfigException("no node and no coordinator is configured: specify a node's property file with --config, " +
                "or the coordinators with --members");
        }

        members = settings.has(CoordinatorConfig.MEMBERS) ? CoordinatorConfig.requireMembersIn(settings) : null;
        driver = BelayDriver.launch(CommandDriver.configOf(link, settings.aeron()));
        try
        {
            nodeClient = new NodeReportClient(endpoints, driver.aeronDirectoryName());
            coordinatorClient = null == members ? null : new CoordinatorAdminClient(members, driver.aeronDirectoryName());
        }
        catch (final RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    private void configure(final Settings settings)
    {
        final Map<String, String> configured = new TreeMap<>();
        for (final String name : settings.between("belay.node.", ".endpoint"))
        {
            final String key = "belay.node." + name + ".endpoint";
            if (!HostAddress.isEndpoint(settings.text(key, null)))
            {
                throw settings.wrong(key, settings.text(key, null), "is not host:port");
            }
            configured.put(name, settings.text(key, null));
        }

        endpoints = configured;
        sites = endpoints.keySet().stream()
            .collect(Collectors.toMap((name) -> name, (name) -> settings.text("belay.node." + name + ".site", "")));
        markets = new ExpectedMarkets(endpoints.isEmpty() ? List.of() : ExpectedResources.namesIn(settings, "belay.markets"));
    }

    /** Replaces the configured nodes and markets. */
    public void reload(final Settings settings)
    {
        final Map<String, String> before = endpoints;
        configure(settings);
        nodeClient.endpoints(endpoints);
        hasPolled &= before.equals(endpoints);
    }

    /**
     * Polls the cluster and returns its current state. Only the first poll, or the first after a long pause, waits for the
     * coordinators; other polls use their most recent response.
     */
    public ClusterView poll()
    {
        if (hasPolled && System.nanoTime() - lastPollNs >= STALE_AFTER_NS)
        {
            awaitPendingQuery();
            hasPolled = false;
        }

        if (null != coordinatorClient && null == pendingQuery && System.nanoTime() - lastQueryNs >= COORDINATOR_QUERY_INTERVAL_NS)
        {
            lastQueryNs = System.nanoTime();
            pendingQuery = CompletableFuture.supplyAsync(this::queryCoordinators, queryExecutor);
        }

        final Map<String, NodeReport> reports = nodeClient.query(hasPolled ? POLL_TIMEOUT_NS : FIRST_POLL_TIMEOUT_NS);
        if (null != pendingQuery && (!hasPolled || pendingQuery.isDone()))
        {
            final CompletableFuture<CoordinatorAdminClient.CoordinatorQueryResult> query = pendingQuery;
            pendingQuery = null; // A query that has failed must not fail later polls too.
            queryResult = query.join();
        }

        hasPolled = true;
        lastPollNs = System.nanoTime();
        Optional.ofNullable(nodeDirectory).ifPresent(markets::poll);
        reports.values().forEach((report) -> report.machine().deletedMarkets().forEach(markets::onDeleted));

        return ClusterView.of(
            Instant.now().truncatedTo(ChronoUnit.MILLIS),
            endpoints.keySet().stream()
                .map((name) ->
                    new NodeView(name, endpoints.get(name), reports.get(name), nodeClient.isOldVersion(name), sites.get(name)))
                .toList(),
            null == members ? List.of() : members.all().stream().map(this::coordinator).toList(),
            markets.configured(),
            reportedMarkets()::contains);
    }

    /** Returns the markets that both replicas have reported to the coordinators. */
    private Set<String> reportedMarkets()
    {
        return null == queryResult || null == queryResult.state() ? Set.of() : queryResult.state().permits().values().stream()
            .filter((permit) -> permit.replicaSet().isReportedByBoth()).map(DegradedPermit::marketName)
            .collect(Collectors.toSet());
    }

    private CoordinatorAdminClient.CoordinatorQueryResult queryCoordinators()
    {
        final CoordinatorAdminClient.CoordinatorQueryResult result = coordinatorClient.query(FIRST_POLL_TIMEOUT_NS);
        coordinatorSecrets = null == driver.link() ? Map.of() : coordinatorClient.secrets();

        return result;
    }

    /**
     * Returns the secrets that the nodes and coordinators reported in the last poll. The result is empty if this command has no
     * secret file.
     */
    public ClusterSecrets secrets()
    {
        return new ClusterSecrets(null == driver.link() ? List.of() : Stream.concat(
            endpoints.keySet().stream().map((name) -> new ClusterSecrets.Member("node", name, nodeClient.secrets(name))),
            Stream.ofNullable(members).flatMap((all) -> all.all().stream()).map(GroupMembers.Member::name)
                .map((name) -> new ClusterSecrets.Member("coordinator", name, coordinatorSecrets.get(name)))).toList());
    }

    private ClusterView.Coordinator coordinator(final GroupMembers.Member member)
    {
        return new ClusterView.Coordinator(member.name(), member.host() + ":" + member.port(),
            !queryResult.reached().contains(member.name()) ? "AWAY" : !queryResult.isParticipating(member) ? "BEHIND" :
            member.equals(queryResult.leader()) ? "LEADS" : "THERE");
    }

    /** Returns the configured coordinators, or null if there are none. */
    public GroupMembers members()
    {
        return members;
    }

    /** Returns the coordinators' response that the last poll used, or null if no coordinators are configured. */
    public CoordinatorAdminClient.CoordinatorQueryResult queryResult()
    {
        return queryResult;
    }

    private void awaitPendingQuery()
    {
        if (null != pendingQuery)
        {
            pendingQuery.exceptionally((failure) -> null).join();
            pendingQuery = null;
        }
    }

    @Override
    public void close()
    {
        awaitPendingQuery();
        queryExecutor.shutdown();
        CloseHelper.quietCloseAll(nodeClient, coordinatorClient, driver);
    }
}
