package io.belay.cli.cluster;

import io.belay.cli.common.ConfigOptions;
import io.belay.cli.common.CoordinatorQuery;
import io.belay.cli.common.LinkOptions;
import io.belay.cli.common.SavedDefaults;
import io.belay.cli.common.Terminal;
import io.belay.cli.journal.output.Format;
import io.belay.cli.journal.output.GracefulStop;
import io.belay.cli.status.StatusCommand;
import io.belay.cli.status.StatusWatch;
import io.belay.cli.watch.ClusterPoller;
import io.belay.cli.watch.ClusterView;
import io.belay.cli.watch.MonitoredSettings;
import io.belay.node.CoordinatorConfig;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.ClusterStatusMode;
import io.belay.support.internal.log.Loggers;
import io.belay.support.process.OutputPipeMonitor;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** The {@code belay cluster status} command, which shows the health of all nodes, coordinators and markets. */
@Command(
    name = "status",
    description = {
        "Shows the health of all nodes, coordinators and markets.",
        "%nQueries every node and coordinator in the configuration, and also lists those that do not respond. The command " +
            "works without coordinators, and runs on any machine that can reach the nodes' endpoints.",
        "%nWith a secret file, the output includes the ids of the secrets that each node and coordinator accepts.",
        "With a cold tier, a table shows each market's recovery point: the txid and time that a rebuild would reach.",
        "%nWith belay.cluster.status=coordinators (as a setting, a saved default or the variable BELAY_CLUSTER_STATUS), the " +
            "command queries only the coordinators, and has the output and exit statuses of release 0.2.0-1."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:WELL: the cluster is healthy",
        "1:AT RISK: all markets accept appends, but a node, replica, coordinator or required service is unavailable, or a " +
            "follower or backup is unhealthy, or a state machine has a problem or no ready standby",
        "2:invalid command line or configuration",
        "4:DOWN: a market does not accept appends, a state machine has no primary, or the coordinators have no leader",
        "74:standard output cannot be written"},
    footerHeading = "%n",
    footer = {
        "Columns:",
        "  FOR            the node's uptime",
        "  OWNS           the number of markets that the node owns",
        "  ACK-P99        99th percentile of the acknowledgement latency, last second",
        "  W              the number of replicas that must fsync an append before it is",
        "                 acknowledged; 1 means no redundancy",
        "  LAG            the number of entries that the standby has not acknowledged",
        "  ONE MORE LOSS  the effect of the next node failure on the market:",
        "    goes on        it fails over or continues automatically",
        "    stops          it accepts no appends until a node is started or promoted",
        "    stops if NODE  it stops only if that node fails",
        "    may stop       it stops if the coordinators also lose their quorum, or",
        "                   until a follower that is behind has caught up",
        "    loses data     it has one replica, so losing that disk loses data",
        "",
        "States of a coordinator:",
        "  LEADS          the leader",
        "  THERE          a follower",
        "  BEHIND         running, but not following the leader",
        "  AWAY           unreachable",
        "",
        "For the states of a market, a follower and a backup, see 'belay status --help'.",
        "UNSURE means that a node follows an owner that has not reported to this command."},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class ClusterStatusCommand implements Callable<Integer>
{
    @Mixin
    private ConfigOptions options;

    @Option(names = "--members", paramLabel = "MEMBERS",
        description = "Coordinators to query instead of reading a configuration file: c1@HOST:PORT,c2@HOST:PORT,c3@HOST:PORT.")
    private String members;

    @Option(names = "--format", defaultValue = "text", description = "Output format: text or json (default: ${DEFAULT-VALUE}).")
    private Format format;

    @Option(names = "--all", description = "Prints one row per market. By default, if there are more than 12 markets, those " +
        "with the same placement and state share a row.")
    private boolean isAll;

    @Option(names = "--watch", description = "Refreshes the output until interrupted. With --format json, prints one object " +
        "per line.")
    private boolean isWatching;

    @Option(names = "--interval", paramLabel = "DURATION", defaultValue = "250ms",
        description = "With --watch: time between updates (default: ${DEFAULT-VALUE}). When writing text to a file or pipe, " +
            "prints an update only if a state has changed.")
    private String interval;

    @Option(names = "--count", paramLabel = "N", description = "With --watch: exits after this many updates.")
    private long count;

    @Mixin
    private LinkOptions linkOptions;

    @Spec
    private CommandSpec spec;

    private List<Object> lastPrintedStates = List.of();

    @Override
    public Integer call()
    {
        final long intervalNs = StatusCommand.intervalNs(spec, interval);
        final Map<String, String> defines = linkOptions.defines(!options.hasConfigOption());
        if (null != members)
        {
            defines.put(CoordinatorConfig.MEMBERS, members);
        }

        final Settings settings = options.settings(null == members, defines);
        if (ClusterStatusMode.COORDINATORS == modeOf(settings))
        {
            return CoordinatorStatus.run(spec, settings);
        }

        final PrintWriter out = spec.commandLine().getOut();
        try (GracefulStop gracefulStop = new GracefulStop(); ClusterPoller poller = new ClusterPoller(settings))
        {
            final MonitoredSettings reloads =
                isWatching ? new MonitoredSettings(settings, List.of(), Loggers.of(ClusterStatusCommand.class)) : null;
            ClusterView view = poller.poll();
            if (null != poller.queryResult())
            {
                CoordinatorQuery.requireLeaderListed(poller.queryResult(), spec);
            }

            final Terminal terminal = isWatching ? Terminal.ofStandardOutput() : Terminal.NONE;
            terminal.clear(out);
            print(view, poller, settings, terminal);
            for (long pollCount = 1; isWatching && pollCount != count && StatusWatch.pause(intervalNs) &&
                !gracefulStop.isRequested(); pollCount++)
            {
                if (OutputPipeMonitor.isClosed(out))
                {
                    return ExitCodes.OUTPUT_CLOSED;
                }

                reloads.poll(poller::reload);
                view = poller.poll();
                print(view, poller, settings, terminal);
            }

            return switch (view.health())
            {
                case WELL -> ExitCodes.OK;
                case AT_RISK -> ExitCodes.NEGATIVE;
                case DOWN -> ExitCodes.UNREACHABLE;
            };
        }
    }

    /**
     * Returns the output mode. Saved defaults apply even with {@code --config} or {@code --members}, because a script written for
     * release 77afd287 always passes one of these options.
     */
    private ClusterStatusMode modeOf(final Settings settings)
    {
        final SavedDefaults saved = (SavedDefaults)spec.commandLine().getDefaultValueProvider();

        return ClusterStatusMode.from(
            null != settings.find(ClusterStatusMode.KEY) ? settings : saved.firstSourceWith(ClusterStatusMode.KEY));
    }

    private void print(final ClusterView view, final ClusterPoller poller, final Settings settings, final Terminal terminal)
    {
        final PrintWriter out = spec.commandLine().getOut();
        if (Format.JSON == format)
        {
            out.println(view.json(poller.secrets()));
        }
        else
        {
            final List<String> lines = new ClusterText(view, poller, CoordinatorQuery.nodeNames(settings), isAll).lines();
            final List<Object> states = List.of(view.reasons(), view.warnings(), view.coordinators(), poller.secrets(),
                view.markets().stream().map((market) -> List.of(market.name(), market.owner(), market.standby(),
                market.nextFailureEffect(), "CLOSED".equals(market.state()))).toList());
            if (!isWatching)
            {
                lines.forEach(out::println);
            }
            else if (terminal.isScreen() || !states.equals(lastPrintedStates))
            {
                terminal.draw(out, lines.subList(0, Math.min(lines.size(), Math.max(1, terminal.rows() - 1))));
            }

            lastPrintedStates = states;
        }

        out.flush();
    }
}
