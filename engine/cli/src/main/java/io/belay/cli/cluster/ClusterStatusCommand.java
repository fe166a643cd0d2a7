package io.belay.cli.cluster;

import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

import io.belay.cli.common.ConfigOptions;
import io.belay.cli.common.CoordinatorQuery;
import io.belay.cli.common.LinkOptions;
import io.belay.cli.common.SavedDefaults;
import io.belay.cli.common.Terminal;
import io.belay.cli.journal.output.Format;
import io.belay.cli.journal.output.Stop;
import io.belay.cli.status.StatusCommand;
import io.belay.cli.status.StatusWatch;
import io.belay.cli.watch.ClusterLook;
import io.belay.cli.watch.ClusterView;
import io.belay.node.CoordinatorConfig;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.ClusterStatusMode;
import io.belay.support.process.OutputReader;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The {@code belay cluster status} command, which shows the health of all nodes, coordinators and markets. */
@Command(
    name = "status",
    description = {
        "Asks each node and coordinator of a configuration, and shows them and the markets. Who does not answer is a row, too. " +
            "It needs no coordinators, and runs on any machine that reaches the nodes' endpoints.",
        "LAG is in entries that the standby lacks. ONE MORE LOSS says what the death of another node would do: the market goes " +
            "on, stops, stops if it is that node, may stop with a coordinator, or loses data with its only disk.",
        "With a secret file, it shows the ids of the secrets that each member accepts.",
        "With a cold tier, a table shows the txid and time that a rebuild of each market would reach.",
        "With belay.cluster.status=coordinators (a setting, a saved default or the variable BELAY_CLUSTER_STATUS) it asks only " +
            "the coordinators, and has the output and exit codes of release 77afd287."},
    footer = {"Exit codes: 0 well, 1 at risk: all markets take appends, but something is away",
        "or a backup is not OK, 2 wrong command line or configuration, 4 down: a market",
        "takes no appends, or no coordinator leads, 74 standard output cannot be written."},
    sortOptions = false,
    mixinStandardHelpOptions = true)
final class ClusterStatusCommand implements Callable<Integer>
{
    @Mixin
    private ConfigOptions options;

    @Option(names = "--members", paramLabel = "MEMBERS",
        description = "In place of a file, for coordinators alone: c1@HOST:PORT,c2@HOST:PORT,c3@HOST:PORT.")
    private String members;

    @Option(names = "--format", defaultValue = "text", description = "text or json (default: ${DEFAULT-VALUE}).")
    private Format format;

    @Option(names = "--all", description = "A row for each market (default: of more than 12, one for all that are alike).")
    private boolean isAll;

    @Option(names = "--watch", description = "Goes on until it is interrupted. With --format json, one object a line.")
    private boolean isToWatch;

    @Option(names = "--interval", paramLabel = "DURATION", defaultValue = "250ms",
        description = "With --watch: between two looks (default: ${DEFAULT-VALUE}). Into a file or pipe, text is written only " +
            "when a state has changed.")
    private String interval;

    @Option(names = "--count", paramLabel = "N", description = "With --watch: ends after so many looks.")
    private long count;

    @Mixin
    private LinkOptions linkOptions;

    @Spec
    private CommandSpec spec;

    private List<Object> shownStates = List.of();

    @Override
    public Integer call()
    {
        final long intervalNs = StatusCommand.intervalNs(spec, interval);
        final Map<String, String> defines = linkOptions.defines(!options.isFileNamed());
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
        try (Stop stop = new Stop(); ClusterLook look = new ClusterLook(settings))
        {
            ClusterView view = look.look();
            if (null != look.findings())
            {
                CoordinatorQuery.requireLeaderNamed(look.findings(), spec);
            }

            final Terminal terminal = isToWatch ? Terminal.ofStandardOutput() : Terminal.NONE;
            terminal.clear(out);
            show(view, look, settings, terminal);
            for (long looks = 1; isToWatch && looks != count && StatusWatch.pause(intervalNs) && !stop.isAsked(); looks++)
            {
                if (OutputReader.isGone(out))
                {
                    return ExitCodes.OUTPUT_CLOSED;
                }

                view = look.look();
                show(view, look, settings, terminal);
            }

            return switch (view.verdict())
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
            null != settings.find(ClusterStatusMode.KEY) ? settings : saved.nearestWith(ClusterStatusMode.KEY));
    }

    private void show(final ClusterView view, final ClusterLook look, final Settings settings, final Terminal terminal)
    {
        final PrintWriter out = spec.commandLine().getOut();
        if (Format.JSON == format)
        {
            out.println(view.json(look.secrets()));
        }
        else
        {
            final List<String> lines = new ClusterText(view, look, CoordinatorQuery.nodeNames(settings), isAll).lines();
            final List<Object> states = List.of(view.reasons(), view.coordinators(), look.secrets(),
                view.markets().stream().map((market) -> List.of(market.owner(), market.standby(), market.loss())).toList());
            if (!isToWatch)
            {
                lines.forEach(out::println);
            }
            else if (terminal.isScreen() || !states.equals(shownStates))
            {
                terminal.draw(out, lines.subList(0, Math.min(lines.size(), Math.max(1, terminal.rows() - 1))));
            }

            shownStates = states;
        }

        out.flush();
    }
}
