package io.belay.cli.common;

import io.aeron.CommonContext;
import io.belay.cli.journal.output.Format;
import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Change;
import io.belay.client.Operator;
import io.belay.driver.BelayDriver;
import io.belay.fanout.NodeDirectories;
import io.belay.node.NodeConfig;
import io.belay.node.NodeStatus;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.Durations;
import io.belay.node.status.PublishedMarkets;
import io.belay.support.text.JsonLine;
import io.belay.support.text.Paragraph;
import io.belay.transport.DriverNodes;
import io.belay.transport.internal.DevLookup;
import io.belay.wire.Epoch;
import io.belay.wire.MarketId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The options and logic shared by commands that send a request to a node: how to connect to the node, and how to print the
 * result.
 */
@Command
public final class ChangeOptions
{
    public static final String DRY_RUN = "Print the expected result, what might be lost and what cannot be predicted, without " +
        "changing anything. The exit status is the one expected from the real command.";
    private static final long CONNECT_NS_MAX = TimeUnit.SECONDS.toNanos(5);

    @Option(names = "--aeron-dir", paramLabel = "DIR",
        description = "Directory of the node's media driver (default: Aeron's default directory).")
    private String aeronDirectory;

    @Option(names = "--node", paramLabel = "NAME",
        description = "Node that receives the command, if several share the media driver: the market's owner, the node to " +
            "promote, or either node for rebalance and drill.")
    private String nodeName;

    @Option(names = "--timeout", paramLabel = "DURATION", defaultValue = "30s",
        description = "How long to wait for the result, such as 500ms or 2m (default: ${DEFAULT-VALUE}). A change that has " +
            "started continues after the timeout.")
    private String timeout;

    @Option(names = "--format", defaultValue = "text", description = "Output format: text or json (default: ${DEFAULT-VALUE}).")
    private Format format;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    public long timeoutNs()
    {
        return timeoutNs(spec, timeout, "must be greater than zero");
    }

    /** Parses the {@code --timeout} option of any command. Zero is a usage error, whose message ends with the given text. */
    public static long timeoutNs(final CommandSpec spec, final String timeout, final String zeroMessage)
    {
        return timeoutNs(spec, "--timeout", timeout, zeroMessage);
    }

    /** Like {@link #timeoutNs(CommandSpec, String, String)}, for an option with another name. */
    public static long timeoutNs(final CommandSpec spec, final String option, final String timeout, final String zeroMessage)
    {
        final long timeoutNs = durationNs(spec, option, timeout);
        if (timeoutNs <= 0)
        {
            throw new ParameterException(spec.commandLine(), option + "=" + timeout + " " + zeroMessage);
        }

        return timeoutNs;
    }

    public static long durationNs(final CommandSpec spec, final String option, final String text)
    {
        try
        {
            return Durations.parseNs(text);
        }
        catch (final NumberFormatException ex)
        {
            throw new ParameterException(spec.commandLine(),
                option + "=" + text + " is not a number with a unit: " + Durations.UNITS, ex);
        }
    }

    public void checkMarketName(final String marketName)
    {
        checkMarketName(spec, marketName);
    }

    public static void checkMarketName(final CommandSpec spec, final String marketName)
    {
        try
        {
            MarketId.of(marketName);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new ParameterException(spec.commandLine(), "--market: " + ex.getMessage(), ex);
        }
    }

    /** Validates the value of an option that names a node. */
    public void checkNodeName(final String option, final String name)
    {
        if (!NodeConfig.isNodeName(name))
        {
            throw new ParameterException(spec.commandLine(), option + ": " + NodeConfig.NODE_NAME_IN_WORDS);
        }
    }

    public boolean isJson()
    {
        return Format.JSON == format;
    }

    /** Returns the directory of the media driver. */
    public String aeronDirectory()
    {
        return null == aeronDirectory ? CommonContext.getAeronDirectoryName() : aeronDirectory;
    }

    /** If the cluster is that of {@code belay dev} and no node is named, selects the node whose markets match. */
    public void selectDevNode(final Predicate<NodeStatus.Market> isWanted)
    {
        if (null == nodeName && DevLookup.isDevDriver(aeronDirectory))
        {
            nodeName = DevDefaults.nodeDirectory(aeronDirectory, isWanted)
                .map((directory) -> directory.getFileName().toString()).orElse(null);
        }
    }

    /** Adds the name and directory of this machine's running node, which a file that all machines share does not have. */
    public Settings withLocalNode(final Settings settings)
    {
        if (settings.has("belay.node") && settings.has("belay.dir"))
        {
            return settings;
        }

        final String driver = DriverNodes.driverDirectory(
            SavedDefaults.isGiven(spec, SavedDefaults.DRIVER_OPTION) ? aeronDirectory : settings.aeron().get("aeron.dir"));
        final String name = settings.has("belay.node") ? settings.text("belay.node", null) :
            SavedDefaults.isGiven(spec, "--node") ? nodeName : null;
        final List<Path> directories = NodeDirectories.at(Path.of(driver)).stream().filter((directory) ->
        {
            final NodeStatus status = NodeStatus.readShown(directory);

            return status.alive() && (null == name || name.equals(status.nodeName()));
        }).toList();
        if (directories.isEmpty())
        {
            throw new UnreachableException("no node " + (null == name ? "" : name + " ") + "runs with the media driver in " +
                driver + "; start the node, or pass the directory of its driver with --aeron-dir");
        }

        if (directories.size() > 1)
        {
            throw new ParameterException(spec.commandLine(),
                "several nodes share the media driver in " + driver + "; choose one with --node");
        }

        final Path directory = directories.get(0);
        final String origin = "the running node";

        return settings.with("belay.node", NodeStatus.readShown(directory).nodeName(), origin)
            .with("belay.dir", directory.toString(), origin);
    }

    /** Selects the node of a configuration and its media driver, unless the command line names others. */
    public void selectConfiguredNode(final NodeConfig config)
    {
        nodeName = SavedDefaults.isGiven(spec, "--node") ? nodeName : config.self().name();
        aeronDirectory =
            SavedDefaults.isGiven(spec, SavedDefaults.DRIVER_OPTION) ? aeronDirectory : config.aeron().get("aeron.dir");
    }

    /** Selects the media driver of a configuration and its node, if any, unless the command line names others. */
    public void selectConfiguredDriver(final Settings settings)
    {
        nodeName = SavedDefaults.isGiven(spec, "--node") ? nodeName :
            settings.has("belay.node") ? settings.text("belay.node", null) : null;
        aeronDirectory =
            SavedDefaults.isGiven(spec, SavedDefaults.DRIVER_OPTION) ? aeronDirectory : settings.aeron().get("aeron.dir");
    }

    /** Returns the running nodes if several share the media driver and none is named, and otherwise an empty list. */
    public List<String> nodesToChooseFrom()
    {
        final List<Path> directories = null == nodeName ? NodeDirectories.at(Path.of(aeronDirectory())) : List.of();

        return directories.size() < 2 ? List.of() : directories.stream().filter((directory) -> !Files.notExists(directory))
            .map(NodeStatus::readShown).filter(NodeStatus::alive).map(NodeStatus::nodeName).sorted().toList();
    }

    /** Connects to the node. A missing driver or node is reported promptly, without waiting for the whole {@code --timeout}. */
    public BelayClient connect()
    {
        return connectTo(nodeName);
    }

    /** Connects to a node of the media driver, or to its only node if the name is null. */
    public BelayClient connectTo(final String node)
    {
        if (null != node)
        {
            checkNodeName("--node", node);
        }

        final String directory = aeronDirectory();
        if (!BelayDriver.isAliveIn(directory))
        {
            throw new UnreachableException("no media driver runs in " + directory +
                "; start one with 'belay driver', or pass the directory of the node's driver with --aeron-dir. If the node has " +
                "belay.driver.embedded set, start the node, which runs its own driver");
        }

        final BelayClient.Context context =
            new BelayClient.Context().aeronDirectoryName(directory).clientName("belay-" + spec.name());
        if (null != node)
        {
            context.node(node);
        }

        return connect(context, System.nanoTime() + timeoutNs());
    }

    /** Retries a connection that times out. The node exists and may only be busy, and no request has been sent yet. */
    private BelayClient connect(final BelayClient.Context context, final long deadlineNs)
    {
        for (boolean isFirst = true;; isFirst = false)
        {
            try
            {
                return BelayClient.connect(
                    context.connectTimeoutNs(Math.max(1, Math.min(deadlineNs - System.nanoTime(), CONNECT_NS_MAX))));
            }
            catch (final BelayException ex)
            {
                if (BelayException.Code.SEVERAL_NODES == ex.code())
                {
                    throw new ParameterException(spec.commandLine(),
                        ex.getMessage() + " with --node: the market's owner, the node to promote, or any node for other commands",
                            ex);
                }

                if (BelayException.Code.TIMEOUT != ex.code() || deadlineNs - System.nanoTime() <= 0)
                {
                    throw ex;
                }

                if (isFirst)
                {
                    spec.commandLine().getErr().println("belay: " + ex.getMessage() + "; retrying until --timeout " + timeout);
                }
            }
        }
    }

    /**
     * Suggests corrections for a wrong {@code --all-of}. The option is easy to get wrong, because it names the owner in
     * {@code promote} but the standby in {@code assign}.
     *
     * @param nodeName the node that received the command.
     * @param markets  the status of that node's markets.
     * @param role     returns the node of a market that the option must name.
     * @return a clause to append to the error message, or an empty string if there is nothing to suggest.
     */
    public static String suggestAllOf(
        final String nodeName, final List<NodeStatus.Market> markets, final Function<NodeStatus.Market, String> role)
    {
        final List<String> names = markets.stream().map(role)
            .filter((name) -> !name.isEmpty() && !name.equals(nodeName))
            .distinct().sorted().map((name) -> "--all-of " + name).toList();

        return names.isEmpty() ? "" : "; try " + String.join(" or ", names);
    }

    /** Sends an operator command to the node, prints the result, and returns the exit status. */
    public int run(final String description, final Function<Operator, Change> request)
    {
        try (BelayClient client = connect())
        {
            final Change change = request.apply(client.operator());
            printResult(description, change);

            return change.isDone() ? ExitCodes.OK : ExitCodes.NEGATIVE;
        }
    }

    /** Performs a dry run: prints the results predicted from the node's status, and returns the expected exit status. */
    public int dryRun(final Function<DryRunPredictor, List<DryRunResult>> prediction)
    {
        try (BelayClient client = connect())
        {
            return dryRun(client.nodeName(), PublishedMarkets.awaitStable(aeronDirectory(), client.nodeName()), prediction);
        }
    }

    public int dryRun(
        final String node, final List<NodeStatus.Market> markets, final Function<DryRunPredictor, List<DryRunResult>> prediction)
    {
        final List<DryRunResult> results = prediction.apply(new DryRunPredictor(node, markets));
        final PrintWriter out = spec.commandLine().getOut();
        results.forEach((result) -> out.println(isJson() ? result.json() : result.text()));
        if (!isJson())
        {
            out.println(Paragraph.of("", "Nothing was changed. The prediction is based only on the current status of node " +
                node + ". It does not account for other nodes, a change in progress or a stalled disk."));
        }

        out.flush();

        return results.stream().allMatch(DryRunResult::isDone) ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    public void printResult(final String description, final Change change)
    {
        final PrintWriter out = spec.commandLine().getOut();
        out.println(isJson() ? json(description, change) : text(description, change));
        out.flush();
    }

    private static String text(final String description, final Change change)
    {
        final StringBuilder line = new StringBuilder(description).append(": ").append(change.ending());
        if (0 != change.epoch())
        {
            line.append(", owner ").append(change.owner().isEmpty() ? "unknown" : change.owner())
                .append(change.standby().isEmpty() ? "" : ", standby " + change.standby())
                .append(", W=").append(change.w())
                .append(", epoch ").append(Epoch.toString(change.epoch()));
        }

        return line.append(String.format(Locale.ROOT, ", %.1f ms", change.durationNs() / 1e6))
            .append(change.text().isEmpty() ? "" : "; " + change.text()).toString();
    }

    static String json(final String description, final Change change)
    {
        final JsonLine line = new JsonLine();
        line.text("change", description);
        line.text("ending", change.ending().toString());
        line.text("owner", change.owner());
        line.text("standby", change.standby());
        line.number("w", change.w());
        line.text("epoch", Epoch.toString(change.epoch()));
        line.number("durationNs", change.durationNs());
        line.text("text", change.text());

        return line.take();
    }
}
