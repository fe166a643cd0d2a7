package io.belay.cli.web;

import io.belay.cli.common.MachineOptions;
import io.belay.cli.common.SavedDefaults;
import io.belay.cli.common.ServiceLock;
import io.belay.cli.journal.output.GracefulStop;
import io.belay.cli.log.ProcessLog;
import io.belay.cli.watch.CoordinatorMetrics;
import io.belay.cli.watch.ExpectedResources;
import io.belay.cli.watch.Metrics;
import io.belay.cli.watch.MonitoredNodes;
import io.belay.cli.watch.MonitoredSettings;
import io.belay.cli.watch.MonitoredStores;
import io.belay.cli.watch.Readiness;
import io.belay.cli.watch.RedisMetrics;
import io.belay.node.NodeStatus;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.RedisKeys;
import io.belay.node.internal.MachineService;
import io.belay.node.internal.ServiceProbe;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import static java.lang.System.Logger.Level.INFO;

/** The {@code belay metrics} command: a Prometheus exporter, with liveness and readiness probes, for this machine's nodes. */
@Command(
    name = "metrics",
    header = "Exports the metrics of this machine's nodes to Prometheus.",
    description = {
        "Reads the metrics from shared memory on each request, without involving the nodes, and asks the replicas of key-value " +
            "stores for theirs. The exporter keeps running when nodes, replicas or the media driver restart.",
        "  /metrics  Prometheus text format, or OpenMetrics if the client accepts it",
        "  /healthz  200 if every node is running and not stalled, otherwise 503",
        "  /readyz   200 if the peer of every node can safely be stopped, otherwise 503"},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the metrics were printed (--once)",
        "2:invalid command line or configuration",
        "6:cannot listen on the address",
        "143:terminated (SIGTERM)"},
    mixinStandardHelpOptions = true)
public final class MetricsCommand implements Callable<Integer>
{
    private static final String OPEN_METRICS = "application/openmetrics-text";

    @Option(names = "--listen", paramLabel = "HOST:PORT", defaultValue = "127.0.0.1:9464",
        description = "Address to listen on. There is no authentication: anyone who can reach it can read all metrics and " +
            "names (default: " + MachineService.METRICS_KEY + ", otherwise ${DEFAULT-VALUE}).")
    private String listen;

    @Option(names = "--once", description = "Prints the metrics once, and exits.")
    private boolean isOnce;

    @Option(names = "--coordinator", paramLabel = "DIR",
        description = "Directory of a standalone coordinator; may be repeated (default: belay.coordination.directory, else " +
            "those in /var/lib/belay).")
    private List<Path> coordinatorDirectories = List.of();

    @Mixin
    private AllowedHosts hosts;

    @Mixin
    private MachineOptions options;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException
    {
        final Settings settings = options.settings();
        ProcessLog.configure(settings);
        try (MonitoredStores stores = new MonitoredStores(settings, ProcessLog.of(spec)))
        {
            return run(settings, stores);
        }
    }

    private int run(final Settings settings, final MonitoredStores stores) throws IOException
    {
        final MonitoredNodes nodes = options.nodes(settings);
        final ExpectedResources expected = new ExpectedResources(settings);
        final MonitoredSettings reloads = new MonitoredSettings(settings, nodes.directories(), ProcessLog.of(spec));
        final CoordinatorMetrics coordinators = new CoordinatorMetrics(coordinatorDirectories, settings);
        // A machine that only runs a coordinator shares the nodes' configuration file, but not their services.
        final boolean isGatewayExpected =
            settings.has(RedisKeys.LISTEN) && (!nodes.directories().isEmpty() || coordinators.directories().isEmpty());
        final RedisMetrics redis =
            new RedisMetrics(options.driverDirectory(settings), isGatewayExpected ? RedisKeys.listen(settings) : null);
        final Function<Boolean, String> scrape = (isOpenMetrics) ->
        {
            reloads.poll(expected::reload);
            final List<MonitoredNodes.NodeSample> sample = nodes.sample();

            return Metrics.of(sample, expected, coordinators, stores.sample(sample), redis, isOpenMetrics);
        };
        if (nodes.directories().isEmpty() && coordinators.directories().isEmpty())
        {
            ProcessLog.of(spec).log(INFO, "so far " + nodes.noNodesMessage());
        }

        if (isOnce)
        {
            spec.commandLine().getOut().print(scrape.apply(false));
            spec.commandLine().getOut().flush();
            return ExitCodes.OK;
        }

        final String address =
            SavedDefaults.isGiven(spec, "--listen") ? listen : settings.text(MachineService.METRICS_KEY, listen);
        final WebServer server = new WebServer(spec, address, hosts)
            .with("/metrics", (acceptHeader) -> metrics(scrape, acceptHeader.contains(OPEN_METRICS)))
            .with("/healthz", (acceptHeader) -> probe(nodes, (status) -> status.alive() && !status.isStalled()))
            .with("/readyz", (acceptHeader) -> readiness(nodes));
        try (GracefulStop gracefulStop = new GracefulStop(); ServiceLock lock = new ServiceLock(spec.commandLine().getErr()))
        {
            if (settings.has(MachineService.METRICS_KEY))
            {
                lock.keep(options.driverDirectory(settings).resolve(ServiceProbe.METRICS_LOCK));
            }

            server.run("/metrics", gracefulStop);
        }

        return ExitCodes.OK;
    }

    private static WebServer.Response metrics(final Function<Boolean, String> scrape, final boolean isOpenMetrics)
    {
        return new WebServer.Response(HttpURLConnection.HTTP_OK,
            (isOpenMetrics ? OPEN_METRICS + "; version=1.0.0" : "text/plain; version=0.0.4") + "; charset=utf-8",
            scrape.apply(isOpenMetrics));
    }

    private static WebServer.Response readiness(final MonitoredNodes nodes)
    {
        final List<MonitoredNodes.NodeSample> all = nodes.sample();
        final List<String> problems =
            all.isEmpty() ? List.of(nodes.noNodesMessage()) : all.stream().map(Readiness::problems).flatMap(List::stream)
            .toList();

        return problems.isEmpty() ? WebServer.Response.text(HttpURLConnection.HTTP_OK, "ok") :
            WebServer.Response.text(HttpURLConnection.HTTP_UNAVAILABLE, String.join("\n", problems));
    }

    private static WebServer.Response probe(final MonitoredNodes nodes, final Predicate<NodeStatus> isHealthy)
    {
        final List<MonitoredNodes.NodeSample> all = nodes.sample();
        final String problems = all.isEmpty() ? nodes.noNodesMessage() : all.stream()
            .filter((node) -> null == node.status() || !isHealthy.test(node.status()))
            .map((node) -> null == node.status() ? node.error() : "node " + node.name() +
                (node.status().alive() ? " is unhealthy" : " is not running") + ": belay status " + node.directory())
            .collect(Collectors.joining("\n"));

        return problems.isEmpty() ? WebServer.Response.text(HttpURLConnection.HTTP_OK, "ok") :
            WebServer.Response.text(HttpURLConnection.HTTP_UNAVAILABLE, problems);
    }
}
