package io.belay.cli.files;

import io.belay.cli.common.ChangeOptions;
import io.belay.cli.common.ConfigOptions;
import io.belay.cli.common.FilesSettings;
import io.belay.cli.common.InconsistentStores;
import io.belay.cli.common.UnreachableException;
import io.belay.cli.journal.output.Format;
import io.belay.cli.journal.output.Progress;
import io.belay.driver.BelayDriver;
import io.belay.files.PublishedFilesCheck;
import io.belay.files.cold.HistoryChoice;
import io.belay.files.cold.PlannedMarket;
import io.belay.files.cold.Rebuild;
import io.belay.files.cold.RebuildDirectory;
import io.belay.files.cold.RebuildGoal;
import io.belay.files.cold.RebuildPlan;
import io.belay.files.internal.markets.ColdMarketList;
import io.belay.files.peer.Peer;
import io.belay.files.peer.PeerStore;
import io.belay.files.peer.PeerStreams;
import io.belay.files.pull.PublishedFileObjects;
import io.belay.files.segment.CorruptObjectException;
import io.belay.files.store.RetryingStore;
import io.belay.files.store.SegmentStore;
import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.tools.read.RangeBound;
import io.belay.node.NodeConfig;
import io.belay.node.Settings;
import io.belay.node.cli.ExitCodes;
import io.belay.node.config.FilesKeys;
import io.belay.support.internal.log.Loggers;
import io.belay.transport.DriverNodes;
import io.belay.wire.Epoch;
import io.belay.wire.MarketId;
import org.agrona.concurrent.SystemNanoClock;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** {@code belay rebuild}: restores markets from a cold tier into a new node directory. */
@Command(
    name = "rebuild",
    header = "Restores a node's directory from a cold tier.",
    description = {
        "Restores markets and their snapshots from a cold tier into a new node directory, after printing a plan. Use it for " +
            "disaster recovery, when both replicas are lost. Every market in the cold tier or in belay.markets must be either " +
            "rebuilt or explicitly left out. If the rebuild is interrupted, run it again to resume.",
        "",
        "The markets of a key-value store end at the newest point at which every transaction and move is whole or absent, " +
            "unless --to gives one of them a txid. They are those in belay.kv.NAME.markets, or else those that the logs name.",
        "",
        "By default the result is only for reading, with 'belay verify', 'diff' and 'replay'. With --accept-loss or " +
            "--rehearsal, a node that starts on it accepts appends at W=1. Its standby then catches up from an empty directory."},
    exitCodeListHeading = "%nExit status:%n",
    exitCodeList = {
        "0:the markets were rebuilt",
        "2:invalid command line or configuration",
        "3:a required object is corrupt",
        "4:the peer does not respond",
        "6:NEW-DIR is not empty, the cold tier cannot be read or lacks the requested data, or a market has competing histories"},
    mixinStandardHelpOptions = true)
public final class RebuildCommand implements Callable<Integer>
{
    /** The key, in per-market maps, of the value for all markets that have no entry of their own. */
    private static final String ALL_OTHER_MARKETS = "";
    private static final long FIRST_RETRY_NS_DEFAULT = TimeUnit.SECONDS.toNanos(10);
    private static final long RETRY_NS_DEFAULT = TimeUnit.MINUTES.toNanos(15);

    @Parameters(paramLabel = "NEW-DIR",
        description = "Directory to create, which becomes the belay.dir of the new node. If it exists, it must be empty.")
    private Path directory;

    @Option(names = "--from", required = true, paramLabel = "LOCATION",
        description = "Cold tier to read: s3://bucket/prefix, a directory, or the HOST:PORT of a 'belay files run' whose cold " +
            "tier is a directory.")
    private String from;

    @Option(names = "--market", split = ",", paramLabel = "NAME",
        description = "Rebuild only this market. May be repeated (default: all markets in the cold tier and in belay.markets).")
    private List<String> markets = new ArrayList<>();

    @Option(names = "--exclude-market", split = ",", paramLabel = "NAME",
        description = "Do not rebuild this market. May be repeated.")
    private List<String> excluded = new ArrayList<>();

    @Option(names = "--to", paramLabel = "[MARKET=]txid:N|TIME",
        description = "Last frame to restore: a txid, or a time such as 2026-11-21T09:30:00Z or -1h. With MARKET= it applies " +
            "only to that market, and may be repeated (default: the last frame in the cold tier).")
    private List<String> ends = new ArrayList<>();

    @Option(names = "--history", paramLabel = "[MARKET=]HISTORY",
        description = "History to restore if the cold tier has diverged logs: 'highest' is the one with the highest epoch, and " +
            "'outranked' is the one that competes with it. With MARKET= it can also be the epoch of any history that --dry-run " +
            "lists. May be repeated.")
    private List<String> histories = new ArrayList<>();

    @Option(names = "--newest-snapshot", description = "Start each market at its newest snapshot, and omit the earlier frames.")
    private boolean isFromNewestSnapshot;

    @Option(names = "--after-gap",
        description = "Start a market after its last gap, even if no snapshot covers the gap. The earlier frames are omitted.")
    private boolean startsAfterGap;

    @Option(names = "--dry-run", description = "Print the plan and what would be lost, without writing anything.")
    private boolean isDryRun;

    @Option(names = "--accept-loss",
        description = "Build a node that accepts appends and replaces the cluster that wrote the cold tier. Frames that had " +
            "not been uploaded are lost.")
    private boolean acceptsLoss;

    @Option(names = "--rehearsal",
        description = "Like --accept-loss, but the new cluster cannot write to this cold tier. Use it to test a recovery while " +
            "production is running.")
    private boolean isRehearsal;

    @Option(names = "--node-id", paramLabel = "ID",
        description = "With --accept-loss or --rehearsal: id of the node that will own the markets (default: the last owner of " +
            "the first market).")
    private Integer nodeId;

    @Option(names = "--retry-timeout", paramLabel = "DURATION",
        description = "How long to retry during each S3 outage or period of throttling (default: 15m, but 10s for the first " +
            "request).")
    private String retryTimeout;

    @Option(names = "--format", defaultValue = "text", description = "Output format: text or json (default: ${DEFAULT-VALUE}).")
    private Format format;

    @Mixin
    private ConfigOptions options;

    @Spec
    private CommandSpec spec;
    private Settings settings;
    private int cycleBytes;
    private List<String> configured;
    private Map<String, List<String>> stores;
    private RebuildReport report;
    private Map<String, String> toByMarket;
    private final Map<String, RebuildGoal> goals = new TreeMap<>();
    private final Map<String, HistoryChoice> choices = new TreeMap<>();

    @Override
    public Integer call() throws IOException
    {
        acceptsLoss |= isRehearsal;
        Stream.concat(markets.stream(), excluded.stream()).forEach((market) -> ChangeOptions.checkMarketName(spec, market));
        if (null != nodeId && (!acceptsLoss || nodeId < 1 || nodeId > Epoch.NODE_ID_MAX))
        {
            throw usage("--node-id requires --accept-loss or --rehearsal, and must be between 1 and " + Epoch.NODE_ID_MAX);
        }

        toByMarket = byMarket("--to", ends, "end");
        goals.put(ALL_OTHER_MARKETS, goal(null));
        toByMarket.forEach((market, to) -> goals.put(market, goal(to)));
        choices.put(ALL_OTHER_MARKETS, HistoryChoice.NONE);
        byMarket("--history", histories, "choice").forEach((market, which) -> choices.put(market, choice(market, which)));
        final long retryNs =
            null == retryTimeout ? RETRY_NS_DEFAULT : ChangeOptions.durationNs(spec, "--retry-timeout", retryTimeout);
        settings = options.settings();
        cycleBytes = NodeConfig.cycleBytes(settings);
        final FilesSettings files = new FilesSettings(settings);
        configured = files.configuredMarkets();
        stores = files.shardedStores();
        report = new RebuildReport(spec.commandLine(), format.newLine(), (market) -> valueFor(toByMarket, market));
        if (!isDryRun)
        {
            new RebuildDirectory(directory).requireEmpty();
        }

        if (from.matches("[^/]+:\\d{1,5}") && !Files.isDirectory(Path.of(from)))
        {
            return fromPeer(files);
        }

        try (SegmentStore store = new RetryingStore(files.coldTier(from).open(),
            null == retryTimeout ? FIRST_RETRY_NS_DEFAULT : retryNs, retryNs, SystemNanoClock.INSTANCE, LockSupport::parkNanos,
            Loggers.to(report::warn)))
        {
            return rebuild(store);
        }
    }

    private ParameterException usage(final String message)
    {
        return new ParameterException(spec.commandLine(), message);
    }

    private static <T> T valueFor(final Map<String, T> byMarket, final String market)
    {
        return byMarket.getOrDefault(market, byMarket.get(ALL_OTHER_MARKETS));
    }

    /** Splits the values of an option of the form {@code [MARKET=]VALUE}. */
    private Map<String, String> byMarket(final String option, final List<String> values, final String noun)
    {
        final Map<String, String> byMarket = new TreeMap<>();
        for (final String value : values)
        {
            final int sign = value.indexOf('=');
            if (null != byMarket.put(value.substring(0, Math.max(0, sign)), value.substring(sign + 1)))
            {
                throw usage(option + " " + value + " is the second " + noun + " for the same market");
            }
        }

        return byMarket;
    }

    private HistoryChoice choice(final String market, final String which)
    {
        if ("highest".equals(which) || "outranked".equals(which))
        {
            return "highest".equals(which) ? HistoryChoice.HIGHEST : HistoryChoice.OUTRANKED;
        }

        if (ALL_OTHER_MARKETS.equals(market) || !which.matches("\\d+(\\.\\d+)?"))
        {
            throw usage("--history must be highest, outranked, or MARKET=EPOCH with an epoch that --dry-run lists, not '" +
                which + "'");
        }

        return new HistoryChoice(HistoryChoice.Kind.EPOCH, which);
    }

    private RebuildGoal goal(final String to)
    {
        try
        {
            final RangeBound rangeBound = null == to ? new RangeBound(RangeBound.Unit.HLC, 0, RebuildGoal.ALL) :
                RangeBound.parse(to);
            if (RangeBound.Unit.HLC == rangeBound.unit())
            {
                return new RebuildGoal(RebuildGoal.ALL, rangeBound.high(), RebuildGoal.ALL, startsAfterGap, isFromNewestSnapshot);
            }

            if (RangeBound.Unit.TXID == rangeBound.unit() && rangeBound.high() > 0)
            {
                return new RebuildGoal(rangeBound.high(), RebuildGoal.ALL, RebuildGoal.ALL, startsAfterGap, isFromNewestSnapshot);
            }
        }
        catch (final IllegalArgumentException ignore)
        {
            // The parser's message lists forms that this option does not accept.
        }

        throw usage("--to must be txid:N with N of at least 1, or a time such as 2026-11-21T09:30:00Z, " +
            "'2026-11-21 09:30' (UTC) or -1h, not '" + to + "'");
    }

    private int fromPeer(final FilesSettings files) throws IOException
    {
        final String named = files.runningDriver();
        try (BelayDriver driver = files.launchDriverIfNeeded();
            PeerStreams streams = new PeerStreams(
                null == driver ? DriverNodes.driverDirectory(named) : driver.aeronDirectoryName(),
                (error) -> report.warn(error.getMessage()));
            Peer peer = streams.connect(from, from);
            PeerStore store = new PeerStore(peer, streams::awaitResponse))
        {
            return rebuild(store);
        }
        catch (final ConnectException ex)
        {
            throw new UnreachableException(ex.getMessage());
        }
    }

    private int rebuild(final SegmentStore store) throws IOException
    {
        store.init();
        final ColdMarketList stored = new ColdMarketList(store);
        final MarketList list = stored.read();
        if (!stored.corrupt().isEmpty())
        {
            stored.corrupt().values().forEach(report::warn);
            return ExitCodes.CORRUPTION;
        }

        refuseDeleted(list);
        final RebuildPlan plan = new RebuildPlan(store, new RebuildPlan.Request(
            markets, excluded, configured, (market) -> valueFor(goals, market), (market) -> valueFor(choices, market)),
            acceptsLoss || !stores.isEmpty(), list);
        checkOptions(plan);
        if (stores.isEmpty() && plan.markets().size() > 1 && plan.refused().isEmpty())
        {
            stores = StorePoint.findStores(plan, report::unknownStores);
        }

        final List<StorePoint> points =
            StorePoint.applyTo(plan, stores, (market) -> RebuildGoal.ALL != valueFor(goals, market).txid());
        report.plan(plan, configured, acceptsLoss);
        if (!plan.refused().isEmpty())
        {
            report.refused(plan);

            return plan.failures().values().stream().anyMatch(CorruptObjectException.class::isInstance) ?
                ExitCodes.CORRUPTION : ExitCodes.PRECONDITION;
        }

        checkComplete(plan);
        points.forEach(report::store);
        checkAnnouncedFiles(store, plan.markets().get(settings.text(FilesKeys.MARKET, "")));
        if (acceptsLoss && !isRehearsal)
        {
            report.recentWrite(plan, System.currentTimeMillis());
        }

        if (isDryRun)
        {
            report.dryRun(plan, acceptsLoss, new RebuildDirectory(directory));
        }
        else
        {
            write(plan);
            for (final StorePoint point : points)
            {
                if (point.breaksTransactions())
                {
                    InconsistentStores.mark(directory, point.store);
                }
            }
        }

        return ExitCodes.OK;
    }

    private void refuseDeleted(final MarketList list) throws IOException
    {
        for (final String market : markets)
        {
            if (acceptsLoss && list.isDeleted(MarketId.of(market)))
            {
                throw new IOException("market '" + market + "' is deleted, and cannot be served again. To read its backup, " +
                    "rebuild it without --accept-loss and --rehearsal");
            }
        }
    }

    private void checkOptions(final RebuildPlan plan)
    {
        final Set<String> chosen = new TreeSet<>(plan.markets().keySet());
        chosen.addAll(plan.failures().keySet());
        if (RebuildGoal.ALL != goals.get(ALL_OTHER_MARKETS).txid() && chosen.size() > 1)
        {
            throw usage("txids are per market: use --to " + chosen.iterator().next() + "=" + toByMarket.get(ALL_OTHER_MARKETS) +
                ", which rebuilds the other markets in full");
        }

        chosen.addAll(plan.createdLater());
        requireAmong("--to", goals.keySet(), chosen);
        requireAmong("--history", choices.keySet(), chosen);
    }

    private void requireAmong(final String option, final Set<String> named, final Set<String> chosen)
    {
        for (final String market : named)
        {
            if (!ALL_OTHER_MARKETS.equals(market) && !chosen.isEmpty() && !chosen.contains(market))
            {
                throw usage(option + " names '" + market + "', which is not one of " + chosen);
            }
        }
    }

    private void checkComplete(final RebuildPlan plan) throws IOException
    {
        if (null != plan.listingFailure() && markets.isEmpty() && excluded.isEmpty())
        {
            throw new IOException(plan + " may contain more markets. To rebuild only the planned ones, list them with --market");
        }

        if (plan.markets().isEmpty() && !hasOnlyList(plan))
        {
            final String to = toByMarket.get(ALL_OTHER_MARKETS);
            throw new IOException(plan + " contains no market" + (null == to ? "" : " that had entries by " + to) +
                (plan.leftOut().isEmpty() ? ": use the location that is configured in belay.files.cold" :
                " that is not excluded"));
        }

        if (choices.containsValue(HistoryChoice.OUTRANKED) && !plan.hasConflict())
        {
            throw new IOException("none of these markets has an outranked history: omit --history, or choose an abandoned " +
                "history with --history MARKET=EPOCH");
        }
    }

    /** A cluster whose markets are all deleted or empty still needs its tombstones. */
    private static boolean hasOnlyList(final RebuildPlan plan)
    {
        return 0 != plan.marketList().digest() && plan.leftOut().isEmpty() && plan.createdLater().isEmpty();
    }

    /** A missing file is only a warning: another machine may still have it, and the markets do not depend on it. */
    private void checkAnnouncedFiles(final SegmentStore store, final PlannedMarket filesMarket)
    {
        try
        {
            if (null != filesMarket)
            {
                report.missingFiles(PublishedFilesCheck.missing(
                    PublishedFilesCheck.publishedBy(filesMarket.plan()), store.list(PublishedFileObjects.PREFIX, "")));
            }
        }
        catch (final IOException ex)
        {
            report.uncheckedFiles(ex);
        }
    }

    private void write(final RebuildPlan plan) throws IOException
    {
        long frames = 0;
        for (final PlannedMarket market : plan.markets().values())
        {
            frames += market.plan().last().txid() - market.plan().txidBefore();
        }

        final long total = frames;
        final Progress progress = Progress.isTerminal() ?
            new Progress(spec.commandLine().getErr(), SystemNanoClock.INSTANCE, total, "entries") : Progress.none();
        final RebuildDirectory target = new RebuildDirectory(directory);
        final ForcedTakeover takeover = acceptsLoss ? new ForcedTakeover(settings, nodeId, isRehearsal) : null;
        final Map<String, Rebuild.Rebuilt> rebuilt;
        try
        {
            rebuilt = new Rebuild(plan, target, takeover, Loggers.to(report::warn),
                (count) -> progress.update(Math.min(count, total), count))
                .withCycleBytes(cycleBytes)
                .run();
        }
        finally
        {
            progress.end();
            report.unfinished(target);
        }

        report.rebuilt(plan, rebuilt, takeover, target);
    }
}
