package io.belay.cli.common;

import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import io.aeron.CommonContext;
import io.belay.cli.journal.output.Format;
import io.belay.client.BelayClient;
import io.belay.client.BelayException;
import io.belay.client.Change;
import io.belay.client.Operator;
import io.belay.driver.BelayDriver;
import io.belay.node.NodeConfig;
import io.belay.node.NodeStatus;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.Durations;
import io.belay.node.status.ShownMarkets;
import io.belay.support.text.JsonLine;
import io.belay.support.text.Paragraph;
import io.belay.wire.Epoch;
import io.belay.wire.MarketId;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * What all commands that ask a node for something have in common: where the node is, and how the end is told.
 */
@Command
public final class ChangeOptions
{
    public static final String DRY_RUN = "Says what would happen, what might be lost and what it cannot know, and changes " +
        "nothing. The exit code is the one that is to be expected.";
    private static final long CONNECT_NS_MAX = TimeUnit.SECONDS.toNanos(5);

    @Option(names = "--aeron-dir", paramLabel = "DIR",
        description = "Directory of the media driver that the node uses (default: Aeron's own default).")
    private String aeronDirectory;

    @Option(names = "--node", paramLabel = "NAME",
        description = "Node that is told, when several share the driver: the market's owner, the node that is " +
            "promoted, or any one to rebalance.")
    private String nodeName;

    @Option(names = "--timeout", paramLabel = "DURATION", defaultValue = "30s",
        description = "How long to wait for the end, with its unit; a change goes on when it is over " +
            "(default: ${DEFAULT-VALUE}).")
    private String timeout;

    @Option(names = "--format", defaultValue = "text", description = "text or json (default: ${DEFAULT-VALUE}).")
    private Format format;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    public long timeoutNs()
    {
        return timeoutNs(spec, timeout, "leaves no time");
    }

    /** Reads the --timeout of any command; one of 0 is refused in the given words. */
    public static long timeoutNs(final CommandSpec spec, final String timeout, final String whyNotZero)
    {
        final long timeoutNs = durationNs(spec, "--timeout", timeout);
        if (timeoutNs <= 0)
        {
            throw new ParameterException(spec.commandLine(), "--timeout=" + timeout + " " + whyNotZero);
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

    /** Of an option that names a node. */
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

    /** Of the media driver. */
    public String aeronDirectory()
    {
        return null == aeronDirectory ? CommonContext.getAeronDirectoryName() : aeronDirectory;
    }

    /** The time for a change is not that for finding a node: an operator shall soon hear that none is there. */
    public BelayClient connect()
    {
        if (null != nodeName)
        {
            checkNodeName("--node", nodeName);
        }

        final String directory = aeronDirectory();
        if (!BelayDriver.isAliveIn(directory))
        {
            throw new UnreachableException("no media driver runs in " + directory +
                "; start one with 'belay driver', or name the directory of the one that the node uses with --aeron-dir. " +
                "A node with belay.driver.embedded brings its own: start that node");
        }

        final BelayClient.Context context =
            new BelayClient.Context().aeronDirectoryName(directory).clientName("belay-" + spec.name());
        if (null != nodeName)
        {
            context.node(nodeName);
        }

        return connect(context, System.nanoTime() + timeoutNs());
    }

    /** A node that is there but does not answer may be busy, and was asked for nothing yet: it is tried again. */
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
                        ex.getMessage() + " with --node: the market's owner, the node to promote, or for the rest any one", ex);
                }

                if (BelayException.Code.TIMEOUT != ex.code() || deadlineNs - System.nanoTime() <= 0)
                {
                    throw ex;
                }

                if (isFirst)
                {
                    spec.commandLine().getErr().println("belay: " + ex.getMessage() + "; trying until --timeout " + timeout);
                }
            }
        }
    }

    /**
     * For who has named the wrong node with --all-of: of its markets the owner is meant here, and the standby there.
     *
     * @param nodeName that was told.
     * @param markets  as that node shows them.
     * @param role     of the nodes that are meant.
     * @return which names were right, as the end of a sentence; empty when there is none.
     */
    public static String rightNames(
        final String nodeName, final List<NodeStatus.Market> markets, final Function<NodeStatus.Market, String> role)
    {
        final List<String> names = markets.stream().map(role)
            .filter((name) -> !name.isEmpty() && !name.equals(nodeName))
            .distinct().sorted().map((name) -> "--all-of " + name).toList();

        return names.isEmpty() ? "" : "; right is here " + String.join(" or ", names);
    }

    /** Asks the node, and tells how it ended. */
    public int run(final String what, final Function<Operator, Change> asking)
    {
        try (BelayClient client = connect())
        {
            final Change change = asking.apply(client.operator());
            tell(what, change);

            return change.isDone() ? ExitCodes.OK : ExitCodes.NEGATIVE;
        }
    }

    /** Tells how the changes of a dry run would end, from what the node shows, and answers their exit code. */
    public int foretell(final Function<Forecasts, List<Forecast>> looking)
    {
        try (BelayClient client = connect())
        {
            return foretell(client.nodeName(), ShownMarkets.settled(aeronDirectory(), client.nodeName()), looking);
        }
    }

    public int foretell(
        final String node, final List<NodeStatus.Market> markets, final Function<Forecasts, List<Forecast>> looking)
    {
        final List<Forecast> forecasts = looking.apply(new Forecasts(node, markets));
        final PrintWriter out = spec.commandLine().getOut();
        forecasts.forEach((forecast) -> out.println(isJson() ? forecast.json() : forecast.text()));
        if (!isJson())
        {
            out.println(Paragraph.of("", "Nothing was changed. This is what node " + node + " shows now: no " +
                "other node was asked, and another change under way or a disk that stands still is not seen."));
        }

        out.flush();

        return forecasts.stream().allMatch(Forecast::isDone) ? ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    public void tell(final String what, final Change change)
    {
        final PrintWriter out = spec.commandLine().getOut();
        out.println(isJson() ? json(what, change) : text(what, change));
        out.flush();
    }

    private static String text(final String what, final Change change)
    {
        final StringBuilder line = new StringBuilder(what).append(": ").append(change.ending());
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

    static String json(final String what, final Change change)
    {
        final JsonLine line = new JsonLine();
        line.text("change", what);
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
