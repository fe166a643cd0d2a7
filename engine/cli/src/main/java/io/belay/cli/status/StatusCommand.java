package io.belay.cli.status;

import io.belay.cli.common.DefineOptions;
import io.belay.cli.common.Terminal;
import io.belay.cli.journal.output.Format;
import io.belay.cli.watch.MarketLifecycle;
import io.belay.journal.ReadPermission;
import io.belay.node.ConfigException;
import io.belay.node.MarketBackup;
import io.belay.node.MarketFollower;
import io.belay.node.NodeConfig;
import io.belay.node.NodeCounters.NodeField;
import io.belay.node.NodeStatus;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.Durations;
import io.belay.node.status.ObservedReplica;
import io.belay.node.status.PublishedMarkets;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * The {@code belay status} command, which reads a node's counters from shared memory without involving the node.
 */
@Command(
    name = "status",
    header = "Shows a node's markets, roles, lag and errors.",
    description = "Shows the markets, roles, epochs, positions, lag and errors of a running node. With --watch, the output is " +
        "refreshed continuously and includes rates and latencies. Its columns show, for each replica, the entries (LAG) and " +
        "BYTES that the replica has not acknowledged, and how long the oldest of them has waited (TIME). Acknowledgement " +
        "latencies are measured at the owner over the last full second.",
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the node and its markets are healthy",
        "1:a market is not live, follows no owner, or has a slow standby or fewer replicas than configured; " +
            "a market was created twice; a follower is not FOLLOWING; a backup is not OK; the disk is " +
            "full; a background task is blocked; a coordinator is unavailable; or the node is starting or stalled",
        "2:invalid command line or configuration",
        "4:the node or its media driver is not running, or no node has run in the directory",
        "6:the node has no such market, or permission denied",
        "70:internal error",
        "74:standard output cannot be written, for example because the disk is full",
        "130:interrupted (Ctrl-C)",
        "141:standard output was closed"},
    footerHeading = "%n",
    footer = {
        "With --watch and --count, the exit status reflects the last update.",
        "",
        "States of a market that this node owns:",
        "  LIVE           accepts appends",
        "  OPENING_OWN, OPENING_STANDBY, ESTABLISHING",
        "                 a new epoch is starting: the node opens its local journal,",
        "                 then the standby's, then commits the epoch's first entry",
        "  REPAIRING      the standby is unreachable or behind; appends are refused",
        "                 until it has caught up or the market switches to W=1",
        "  PASSING        a hand-over to another node is in progress",
        "States of a market that another node owns:",
        "  FOLLOWING      replicates the owner's entries",
        "  OPENED         the log is being compared with the owner's",
        "  BEHIND         committed entries are missing; the node is catching up, or",
        "                 the owner's errors say why it cannot",
        "  WAITING        no owner has started to replicate to this node",
        "  OWNER_SILENT   the owner is unresponsive; the row says what happens next",
        "  RELEASED       the owner has stopped replicating to this node; 'belay assign",
        "                 --standby' adds it again. Healthy once the row says 'spare'",
        "  BROKEN         entries were lost or not stored, and are requested again",
        "  DIVERGED       this node has entries that the owner lacks; see its errors",
        "                 and the owner's",
        "",
        "Followers have a table of their own, on the owner and on the follower. LAG is",
        "the committed entries that a follower lacks, TIME the age of the oldest one, and",
        "SILENT the time since the last message from the other node. Only FOLLOWING is",
        "healthy; for any other state, a line below the table says what to do.",
        "",
        "Failover:",
        "  HEIR           the failover candidate: the standby that takes over",
        "                 automatically if the owner is unresponsive. With '-', a",
        "                 failover needs 'belay promote'",
        "  AFTER          how long the owner must be unresponsive before that happens,",
        "                 according to this node's configuration (failover.after)",
        "  ALONE          which node may run the market degraded (at W=1) without the",
        "                 other: the owner, the standby, the one that the coordinators",
        "                 permit, or nobody",
        "",
        "With a cold tier, a table shows each market's recovery point: the txid and time",
        "that a rebuild would reach. PENDING is the age of the oldest entry that is not",
        "yet uploaded. BACKUP is OK, FAILING (uploads or deletes fail), OLD (late),",
        "UNKNOWN, BROKEN (a rebuild would fail) or CONFLICT (diverged logs). It affects",
        "the exit status once 'belay files run' has reported in this node's directory.",
        "",
        "Other terms:",
        "  W              the number of replicas that must fsync an append before it is",
        "                 acknowledged",
        "  EPOCH          one term of one owner: 7.2 is epoch number 7, started by the",
        "                 node with id 2. Numbers are not consecutive, and jump by",
        "                 thousands when a node takes over without reaching all other",
        "                 nodes. JSON has one integer: number * 65536 + id",
        "  KEPT           bytes of expired journal files retained for a reader",
        "  AWAY           coordinators that are unreachable or behind",
        "  forces         fsyncs of the journal",
        "  held           early acknowledgements: appends that were reported as received",
        "                 by both nodes, but not yet fsynced",
        "  refused tries  refused appends, including a client's automatic retries",
        "  links refused  datagrams that were dropped: plain (not encrypted), foreign",
        "                 (failed authentication), repeated (replayed), stale (sender's",
        "                 clock is off) or forbidden (not permitted for its role)",
        "  not as configured",
        "                 the placement recorded in the journal differs from the",
        "                 configuration, and takes precedence. The file need not be",
        "                 changed"},
    mixinStandardHelpOptions = true)
public final class StatusCommand implements Callable<Integer>
{
    @Parameters(arity = "1", paramLabel = "DIR|FILE",
        description = "The node's directory (belay.dir), or its property file.")
    private Path node;

    @Option(names = "--format", defaultValue = "text", description = "Output format: text or json (default: ${DEFAULT-VALUE}).")
    private Format format;

    @Option(names = "--market", paramLabel = "NAME", description = "Shows only this market; may be repeated.")
    private final Set<String> marketNames = new LinkedHashSet<>();

    @Option(names = "--sort", paramLabel = "ORDER", defaultValue = "name",
        description = "Sort order of the markets: ${COMPLETION-CANDIDATES}. For frame rate, replica lag and acknowledgement " +
            "latency, the highest value comes first (default: ${DEFAULT-VALUE}).")
    private MarketOrder order;

    @Option(names = "--watch", description = "Refreshes the output, with rates, until interrupted, and waits for a node that " +
        "is not running. With --format json, prints one object per line.")
    private boolean isWatching;

    @Option(names = "--interval", paramLabel = "DURATION", defaultValue = "1s",
        description = "With --watch: time between updates, such as 500ms or 2s (default: ${DEFAULT-VALUE}).")
    private String interval;

    @Option(names = "--count", paramLabel = "N", defaultValue = "0",
        description = "With --watch: exits after this many updates; 0 for no limit (default: ${DEFAULT-VALUE}).")
    private long count;

    @Option(names = "--rows", paramLabel = "N", defaultValue = "0",
        description = "With --watch: maximum number of lines per update (default: the height of the terminal, or unlimited " +
            "without one).")
    private int rows;

    @Option(names = "--all-errors", description = "Also shows errors that last occurred more than ten minutes ago. JSON output " +
        "always includes them.")
    private boolean includesOldErrors;

    @Mixin
    private DefineOptions defineOptions;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        ReadPermission.require(node);
        if (!Files.exists(node))
        {
            spec.commandLine().getErr().println(
                "belay: no node has run in " + node + ": there is no such directory or property file");

            return ExitCodes.UNREACHABLE;
        }

        final Path directory = Files.isDirectory(node) ? node : directoryOf(node);
        final NodeStatus status;
        try
        {
            status = NodeStatus.read(directory);
        }
        catch (final ConfigException | IllegalStateException ex)
        {
            spec.commandLine().getErr().println("belay: " + ex.getMessage());

            return ExitCodes.UNREACHABLE;
        }

        final MarketSelection selection = new MarketSelection(marketNames, order);
        if (status.alive() && !status.starting() && !selection.absent(status).isEmpty())
        {
            spec.commandLine().getErr().println(
                "belay: node " + status.nodeName() + " has no market " + String.join(", ", selection.absent(status)));

            return ExitCodes.PRECONDITION;
        }

        return isWatching ? watch(directory, selection) : printOnce(status, selection);
    }

    private int printOnce(final NodeStatus status, final MarketSelection selection)
    {
        final List<NodeStatus.Market> markets = selection.select(status, StatusRates.UNKNOWN);
        final int exitStatus = exitStatusOf(status, markets);
        final List<ObservedReplica> replicas = ReplicaTable.read(status, markets);
        final PrintWriter out = spec.commandLine().getOut();
        if (Format.JSON == format)
        {
            out.println(StatusJson.of(status, markets, replicas, null));
        }
        else
        {
            StatusText.print(status, markets, replicas, ExitCodes.OK == exitStatus, includesOldErrors,
                Terminal.widthOfStandardOutput(), out);
        }

        out.flush();

        return exitStatus;
    }

    private int watch(final Path directory, final MarketSelection selection)
    {
        final StatusWatch watch = new StatusWatch(
            () -> NodeStatus.read(directory),
            selection,
            Terminal::ofStandardOutput,
            Format.JSON == format,
            rows,
            spec.commandLine().getOut());
        final NodeStatus last = watch.run(intervalNs(spec, interval), count);
        if (watch.isOutClosed())
        {
            return ExitCodes.OUTPUT_CLOSED;
        }

        return null == last ? ExitCodes.UNREACHABLE : exitStatusOf(last, selection.select(last, StatusRates.UNKNOWN));
    }

    public static long intervalNs(final CommandSpec spec, final String interval)
    {
        final long intervalNs;
        try
        {
            intervalNs = Durations.parseNs(interval);
        }
        catch (final NumberFormatException ex)
        {
            throw new ParameterException(spec.commandLine(),
                "--interval: '" + interval + "' is not a valid duration; use " + Durations.UNITS, ex);
        }

        if (intervalNs <= 0)
        {
            throw new ParameterException(spec.commandLine(), "--interval: must be greater than 0");
        }

        return intervalNs;
    }

    /**
     * Returns the exit status. A backup affects it only if the node's directory has a cold tier status file. Without one, the
     * backup may be written by the other node's process, or by a process of an earlier version, which an upgrade restarts last.
     * {@code belay cluster status} and the alerts cover that case.
     */
    private static int exitStatusOf(final NodeStatus status, final List<NodeStatus.Market> markets)
    {
        final List<NodeStatus.Market> settled = MarketLifecycle.settled(markets);
        final int exitStatus = exitStatusIgnoringBackups(status, settled);
        final boolean hasBadBackup = status.backups().hasStatusFile() &&
            !status.backups().select(settled).values().stream().allMatch(MarketBackup::isOk);

        return ExitCodes.OK == exitStatus && hasBadBackup ? ExitCodes.NEGATIVE : exitStatus;
    }

    private static int exitStatusIgnoringBackups(final NodeStatus status, final List<NodeStatus.Market> markets)
    {
        if (status.starting() || PublishedMarkets.isTableMissing(status))
        {
            return ExitCodes.NEGATIVE;
        }

        if (!status.alive())
        {
            return ExitCodes.UNREACHABLE;
        }

        return !status.isStalled() && !status.isJournalWaiting() && !status.coordinators().isSilent() &&
            status.coordinators().away().isEmpty() && 0 == status.value(NodeField.BLOCKED_TASKS) &&
            markets.stream().allMatch((market) -> market.isWell() && !market.isShortOfDisks() && !market.isStandbySlow() &&
                !market.isConflicting() && market.followers().stream().allMatch(MarketFollower::isWell)) ?
            ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    private Path directoryOf(final Path file)
    {
        return NodeConfig.from(
            Settings.load(List.of(file), System.getenv(), System.getProperties(), defineOptions.values())).directory();
    }
}
