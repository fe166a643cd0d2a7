package io.belay.cli.site;

import io.belay.cli.common.ChangeOptions;
import io.belay.cli.common.ConfigOptions;
import io.belay.cli.common.FilesSettings;
import io.belay.cli.journal.output.Format;
import io.belay.client.BelayClient;
import io.belay.client.Change;
import io.belay.journal.CorruptJournalException;
import io.belay.journal.EntryRetiredException;
import io.belay.journal.HlcText;
import io.belay.journal.MarketHistory;
import io.belay.journal.SnapshotException;
import io.belay.node.MayGoAlone;
import io.belay.node.NodeConfig;
import io.belay.node.NodeStatus;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.FilesKeys;
import io.belay.runner.internal.KnownMachine;
import io.belay.sbe.wal.Alone;
import io.belay.support.text.Line;
import io.belay.support.text.Paragraph;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;

/** {@code belay site promote}: makes a follower the owner of the markets of a lost site, at a consistent point. */
@Command(
    name = "promote",
    header = "Takes over the markets of a lost site, which may lose data.",
    description = {
        "Makes this machine's node the owner of all markets of a lost site. Run it on a follower, with that node's " +
            "configuration. It is refused while a node of the lost site responds, or if another follower is more advanced. " +
            "Without --accept-loss, it only prints where each market would end.",
        "",
        "The markets of a store in belay.kv.NAME.markets end where every transaction and move is whole or absent. The output " +
            "market of a state machine ends with the last output that its log confirms. If the command is interrupted, run " +
            "it again."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the markets are at this site",
        "1:--accept-loss is missing, or the promotion was refused or failed",
        "2:invalid command line or configuration",
        "4:the media driver or node is not running",
        "6:the node's journal or snapshots cannot be read",
        "70:internal error"},
    mixinStandardHelpOptions = true)
public final class SitePromoteCommand implements Callable<Integer>
{
    @Option(names = "--accept-loss",
        description = "Promote this site, although the appends that it has not received are lost. You guarantee that the " +
            "other site is down, and not merely unreachable.")
    private boolean isLossAccepted;

    @Mixin
    private ConfigOptions configOptions;

    @Mixin
    private ChangeOptions options;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        final long timeoutNs = options.timeoutNs();
        final Settings settings = options.withLocalNode(configOptions.settings());
        final NodeConfig config = NodeConfig.from(settings);
        options.selectConfiguredNode(config);
        try (BelayClient client = options.connect())
        {
            if (!client.nodeName().equals(config.self().name()))
            {
                throw new ParameterException(spec.commandLine(), "the configuration is that of node " + config.self().name() +
                    "; pass the one of node " + client.nodeName() + " with --config");
            }

            final Change check = client.operator().promoteSite(false, timeoutNs);
            final List<NodeStatus.Market> lost = !check.isDone() ? List.of() : NodeStatus.read(config.directory()).markets()
                .stream().filter((market) -> isMember(config, market) && !isLocal(config, market.owner())).toList();
            if (lost.isEmpty())
            {
                options.printResult("promote the site", check);
                return check.isDone() ? ExitCodes.OK : ExitCodes.NEGATIVE;
            }

            final LocalLogs logs = new LocalLogs(config.directory());
            final ConsistentPoint point = findPoint(settings, config, logs, lost);
            if (!isLossAccepted)
            {
                options.printResult("check the site promotion", check);
                note("Frames after each endTxid would be lost, even if they were acknowledged. Some may have been appended " +
                    "before lastTime, because timestamps run ahead after a change of owner. A market that was created, closed " +
                    "or deleted after the last contact is missing here, or still open. Make sure that the other site " +
                    "is down, stop the clients of sharded stores, and repeat the command with --accept-loss.");
                return ExitCodes.NEGATIVE;
            }

            if (!truncate(client, point, timeoutNs) || !endsAt(point, logs, new LocalLogs(config.directory()), lost))
            {
                return ExitCodes.NEGATIVE;
            }

            final Change change = client.operator().promoteSite(true, timeoutNs);
            options.printResult("promote the site", change);
            if (change.isDone() && (config.markets().stream().anyMatch((market) -> Alone.ARBITER == market.alone()) ||
                lost.stream().anyMatch((market) -> MayGoAlone.COORDINATORS == market.mayGoAlone())))
            {
                note("There is no failover while a majority of the coordinators is down. If they were at the lost site, " +
                    "recreate them here; see the runbook site-lost.md.");
            }

            return change.isDone() ? ExitCodes.OK : ExitCodes.NEGATIVE;
        }
        catch (final IOException | CorruptJournalException | EntryRetiredException | SnapshotException ex)
        {
            note("belay: no market was promoted, because the logs in " + config.directory() + " cannot be read: " + ex);
            return ExitCodes.PRECONDITION;
        }
    }

    private static boolean isMember(final NodeConfig config, final NodeStatus.Market market)
    {
        // The members of a created market depend on its first placement, which the node knows.
        return config.markets().stream().filter((each) -> each.marketId() == market.id()).findFirst()
            .map((each) -> each.memberNodeIds().contains(config.self().id()))
            .orElseGet(() -> market.hasFollowers() && !"-".equals(market.role()));
    }

    private static boolean isLocal(final NodeConfig config, final String node)
    {
        return config.nodes().containsKey(node) && config.nodes().get(node).site().equals(config.self().site());
    }

    private ConsistentPoint findPoint(
        final Settings settings, final NodeConfig config, final LocalLogs logs, final List<NodeStatus.Market> lost)
        throws IOException
    {
        final Map<String, String> machines = new TreeMap<>(config.stateMachines());
        KnownMachine.read(config.directory().resolve("state-machines")).stream()
            .filter((machine) -> !machine.outputMarket().isEmpty())
            .forEach((machine) -> machines.put(machine.market(), machine.outputMarket()));
        machines.values().removeIf(String::isEmpty);

        // A standby at this site has every acknowledged frame, and must keep them.
        final ConsistentPoint point = new ConsistentPoint(logs,
            lost.stream().filter((market) -> !isLocal(config, market.standby())).map(NodeStatus.Market::name).toList());
        point.alignStores(new FilesSettings(settings).shardedStores());
        point.alignOutputs(machines);

        for (final NodeStatus.Market market : lost)
        {
            final MarketHistory history = logs.history(market.name());
            final ConsistentPoint.End end = point.ends().get(market.name());
            final Line line = (options.isJson() ? Format.JSON : Format.TEXT).newLine();
            line.lead("kind", "plan");
            line.lead("market", market.name());
            line.word("owner", market.owner());
            line.number("lastTxid", history.lastTxid());
            line.word("lastTime", HlcText.instant(history.lastHlc()));
            line.number("endTxid", null == end ? history.lastTxid() : end.txid());
            if (null != end)
            {
                line.text("consistentWith", end.otherMarket());
            }

            spec.commandLine().getOut().println(line.take());
        }

        spec.commandLine().getOut().flush();
        point.warnings().forEach((warning) -> note("WARNING: " + warning));
        if (!settings.text(FilesKeys.COLD, "").isEmpty())
        {
            note("If this node was behind, the backup may have later frames, which a promotion leaves in an abandoned " +
                "history. Compare each lastTxid with the storedTxid and the histories of " +
                "'belay rebuild NEW-DIR --from " + settings.text(FilesKeys.COLD, "") + " --config FILE --dry-run'.");
        }

        return point;
    }

    /** All logs are truncated before any market is promoted, so that a repeated command finds the same point. */
    private boolean truncate(final BelayClient client, final ConsistentPoint point, final long timeoutNs)
    {
        for (final Map.Entry<String, ConsistentPoint.End> each : point.ends().entrySet())
        {
            final Change change =
                client.operator().truncate(each.getKey(), each.getValue().position(), each.getValue().txid(), timeoutNs);
            if (!change.isDone())
            {
                options.printResult("truncate " + each.getKey(), change);
                return false;
            }
        }

        return true;
    }

    /** An owner that was reachable for a moment since the logs were read has moved some of them beyond the point. */
    private boolean endsAt(
        final ConsistentPoint point, final LocalLogs before, final LocalLogs now, final List<NodeStatus.Market> lost)
    {
        for (final NodeStatus.Market market : lost)
        {
            final ConsistentPoint.End end = point.ends().get(market.name());
            if (now.history(market.name()).lastPosition() !=
                (null == end ? before.history(market.name()).lastPosition() : end.position()))
            {
                note("belay: no market was promoted, because " + market.name() + " has received entries meanwhile. Make sure " +
                    "that the other site is down, and repeat the command.");
                return false;
            }
        }

        return true;
    }

    private void note(final String text)
    {
        final PrintWriter err = spec.commandLine().getErr();
        Paragraph.print(err, "", text);
        err.flush();
    }
}
