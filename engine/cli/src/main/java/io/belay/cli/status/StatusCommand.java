package io.belay.cli.status;

import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;

import io.belay.cli.common.Defines;
import io.belay.cli.common.Terminal;
import io.belay.cli.journal.output.Format;
import io.belay.journal.Permission;
import io.belay.node.ConfigException;
import io.belay.node.MarketBackup;
import io.belay.node.NodeConfig;
import io.belay.node.NodeStatus;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.Durations;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The {@code belay status} command, which reads a node's counters from shared memory without involving the node.
 */
@Command(
    name = "status",
    header = "Shows a running node: markets, roles, lag, errors.",
    description = "Shows the markets, roles, epochs, positions, lag and errors of a running node, and with --watch goes " +
        "on with rates and latencies. In its columns are, of each replica, how many entries and bytes it has not " +
        "acknowledged, and how long the oldest of them has waited; times of acks are those at the owner, in the last " +
        "whole second.",
    footerHeading = "%nExit codes:%n",
    footer = {
        "  0 all is well, 1 a market is not live, follows no owner or is on fewer disks",
        "  than configured, a backup is not OK, the disk is full, a coordinator is away,",
        "  or the node is starting or stalled, 2 wrong command line or configuration,",
        "  4 it or its driver does not run, or none has run there, 6 it keeps no such",
        "  market, or this user may not look, 70 a defect, 74 standard output cannot be",
        "  written, as on a full disk, 130 interrupted, 141 it was closed.",
        "  With --watch and --count: as it was at the last look.",
        "",
        "States of a market that this node owns:",
        "  LIVE           takes appends",
        "  OPENING_OWN, OPENING_STANDBY, ESTABLISHING",
        "                 an epoch begins: own journal, the standby's, then the first",
        "                 entry on all disks",
        "  REPAIRING      the standby is away or behind; appends are refused until it is",
        "                 back, or the market goes on alone",
        "  PASSING        a hand-over is under way",
        "of one that another node owns:",
        "  FOLLOWING      receives what the owner writes",
        "  OPENED         is being compared",
        "  BEHIND         lacks what was committed: it is being caught up, or the",
        "                 owner's errors say why not",
        "  WAITING        no owner has come yet, or none that feeds this node",
        "  OWNER_SILENT   the owner's node is not heard; the row says what comes next",
        "  RELEASED       the owner feeds this node no more; 'belay assign --standby'",
        "                 brings it back. Healthy once the row says 'spare'",
        "  BROKEN         something was lost or not stored; it is asked for again",
        "  DIVERGED       holds entries that the owner lacks; see the errors at the",
        "                 owner",
        "",
        "With a cold tier, a table shows the txid and time that a rebuild of each market",
        "would reach, and the age of the oldest entry that is still PENDING. BACKUP is",
        "OK, FAILING (uploads fail), OLD, UNKNOWN, BROKEN (a rebuild would fail) or",
        "CONFLICT (two histories). It affects the exit code once 'belay files run' has",
        "reported in this node's directory.",
        "",
        "When the owner is silent, HEIR goes on AFTER that time by itself, by this node's",
        "own file (failover.after); '-': not without 'belay promote'. ALONE: which of the",
        "two nodes may go on without the other one: the owner, the standby, whichever the",
        "coordinators let, or nobody.",
        "",
        "An epoch is one term of one owner: 7.2 is the one with number 7, of the node",
        "with id 2. Numbers leap, by thousands when a node takes over without being able",
        "to ask all others. JSON has them as one integer, number * 65536 + id. 'not as",
        "configured': the journal holds who keeps the market, and the file need not be",
        "changed. 'refused tries' counts each one, also those that a client has made",
        "again by itself."
    },
    mixinStandardHelpOptions = true)
public final class StatusCommand implements Callable<Integer>
{
    @Parameters(arity = "1", paramLabel = "DIR|FILE",
        description = "The node's directory (belay.dir), or its property file.")
    private Path node;

    @Option(names = "--format", defaultValue = "text", description = "text or json (default: ${DEFAULT-VALUE}).")
    private Format format;

    @Option(names = "--market", paramLabel = "NAME", description = "Only this market; may be given several times.")
    private final Set<String> marketNames = new LinkedHashSet<>();

    @Option(names = "--sort", paramLabel = "ORDER", defaultValue = "name",
        description = "${COMPLETION-CANDIDATES}: by name, or with the fastest market, the one furthest behind or the " +
            "one with the slowest acks first (default: ${DEFAULT-VALUE}).")
    private MarketOrder order;

    @Option(names = "--watch", description = "Goes on showing it, with rates, until it is interrupted; waits for a " +
        "node that is not running. With --format json, one object a line.")
    private boolean isToWatch;

    @Option(names = "--interval", paramLabel = "DURATION", defaultValue = "1s",
        description = "With --watch: between two looks, with its unit: 500ms, 2s (default: ${DEFAULT-VALUE}).")
    private String interval;

    @Option(names = "--count", paramLabel = "N", defaultValue = "0",
        description = "With --watch: ends after so many pictures; 0 for no end (default: ${DEFAULT-VALUE}).")
    private long count;

    @Option(names = "--rows", paramLabel = "N", defaultValue = "0",
        description = "With --watch: rows of a picture (default: those of the terminal, else as many as it takes).")
    private int rows;

    @Option(names = "--all-errors", description = "Shows also errors that were last seen more than ten minutes ago; " +
        "json has them always.")
    private boolean areAllErrors;

    @Mixin
    private Defines defines;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        Permission.require(node);
        if (!Files.exists(node))
        {
            spec.commandLine().getErr().println(
                "belay: no node has run in " + node + ": there is no such directory, nor a property file of that name");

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
                "belay: node " + status.nodeName() + " keeps no market " + String.join(", ", selection.absent(status)));

            return ExitCodes.PRECONDITION;
        }

        return isToWatch ? watch(directory, selection) : show(status, selection);
    }

    private int show(final NodeStatus status, final MarketSelection selection)
    {
        final List<NodeStatus.Market> markets = selection.of(status, StatusRates.UNKNOWN);
        final int code = codeOf(status, markets);
        final PrintWriter out = spec.commandLine().getOut();
        if (Format.JSON == format)
        {
            out.println(StatusJson.of(status, markets, null));
        }
        else
        {
            StatusText.print(status, markets, ExitCodes.OK == code, areAllErrors, Terminal.widthOfStandardOutput(), out);
        }

        out.flush();

        return code;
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

        return null == last ? ExitCodes.UNREACHABLE : codeOf(last, selection.of(last, StatusRates.UNKNOWN));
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
                "--interval: '" + interval + "' is no duration; say " + Durations.UNITS, ex);
        }

        if (intervalNs <= 0)
        {
            throw new ParameterException(spec.commandLine(), "--interval: must be above 0");
        }

        return intervalNs;
    }

    /**
     * Returns the exit status. A backup affects it only if the node's directory has a cold tier status file. Without one, the
     * backup may be written by the other node's process, or by a process of an earlier version, which an upgrade restarts last.
     * {@code belay cluster status} and the alerts cover that case.
     */
    private static int codeOf(final NodeStatus status, final List<NodeStatus.Market> markets)
    {
        final int code = codeWithoutBackups(status, markets);
        final boolean hasBadBackup = status.backups().hasStatusFile() &&
            !status.backups().select(markets).values().stream().allMatch(MarketBackup::isOk);

        return ExitCodes.OK == code && hasBadBackup ? ExitCodes.NEGATIVE : code;
    }

    private static int codeWithoutBackups(final NodeStatus status, final List<NodeStatus.Market> markets)
    {
        if (status.starting())
        {
            return ExitCodes.NEGATIVE;
        }

        if (!status.alive())
        {
            return ExitCodes.UNREACHABLE;
        }

        return !status.isStalled() && !status.isJournalWaiting() && !status.coordinators().isSilent() &&
            status.coordinators().away().isEmpty() &&
            markets.stream().allMatch((market) -> market.isWell() && !market.isShortOfDisks()) ?
            ExitCodes.OK : ExitCodes.NEGATIVE;
    }

    private Path directoryOf(final Path file)
    {
        return NodeConfig.from(
            Settings.load(List.of(file), System.getenv(), System.getProperties(), defines.values())).directory();
    }
}
