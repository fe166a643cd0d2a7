package io.belay.node.cli;

import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Predicate;

import io.belay.driver.BelayDriver;
import io.belay.files.cold.MarketPlan;
import io.belay.files.cold.Rebuild;
import io.belay.files.cold.RebuildGoal;
import io.belay.files.peer.Peer;
import io.belay.files.peer.PeerStore;
import io.belay.files.peer.PeerStreams;
import io.belay.files.store.SegmentStore;
import io.belay.journal.Journal;
import io.belay.journal.tools.base.Bound;
import io.belay.journal.tools.base.Format;
import io.belay.journal.tools.base.HlcText;
import io.belay.journal.tools.base.Line;
import io.belay.journal.tools.base.Progress;
import io.belay.node.FilesSettings;
import io.belay.replication.log.ForcedEpoch;
import io.belay.transport.DriverNodes;
import io.belay.wire.Epoch;
import org.agrona.concurrent.SystemNanoClock;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Brings markets back from a cold tier. */
@Command(
    name = "rebuild",
    header = "Makes a new journal of what a cold tier has.",
    hidden = true, // The list of commands fills a screen: its last line names this one.
    description = {
        "Prints a plan that names each gap, then writes the markets and their snapshots into a new directory of a node. " +
            "'belay verify', 'diff' and 'replay' read that.",
        "A node takes appends on it only with --accept-loss: what was acknowledged and had not reached the cold tier is given " +
            "up then. It begins on one disk, and takes its standby in when that is started on an empty directory."},
    footerHeading = "%nExit codes:%n",
    footer = {
        "  0 rebuilt, 2 wrong command line or configuration, 3 an object is damaged,",
        "  4 the peer does not answer, 6 not possible: DIR is not empty, the cold tier",
        "  cannot be read, or lacks what is asked for."},
    mixinStandardHelpOptions = true)
public final class RebuildCommand implements Callable<Integer>
{
    @Parameters(paramLabel = "NEW-DIR", description = "Empty, or not there: the belay.dir of the node that is to run on it.")
    private Path directory;

    @Option(names = "--from", required = true, paramLabel = "PLACE",
        description = "s3://bucket/prefix, a folder, or HOST:PORT of a 'belay files run' whose cold tier is a folder.")
    private String from;

    @Option(names = "--market", split = ",", paramLabel = "NAME", description = "May be repeated (default: all).")
    private List<String> markets = new ArrayList<>();

    @Option(names = "--to", paramLabel = "[MARKET=]txid:N|TIME",
        description = "The last frame that is wanted: a txid, or a time as 2026-11-21T09:30:00Z or -1h. With a market's name " +
            "it cuts that one alone, and may be repeated.")
    private List<String> ends = new ArrayList<>();

    @Option(names = "--dry-run", description = "Prints the plan and what would be given up, and writes nothing.")
    private boolean isDry;

    @Option(names = "--accept-loss", description = "Ends each market with an epoch of this journal, so that it takes appends.")
    private boolean acceptsLoss;

    @Option(names = "--node-id", paramLabel = "ID",
        description = "With --accept-loss: id of the node that is to own them (default: the last owner of the first market).")
    private Integer nodeId;

    @Option(names = "--after-gap", description = "Begins behind the last gap, though no snapshot stands for what is missing.")
    private boolean mayLackStart;

    @Option(names = "--format", defaultValue = "text", description = "text or json (default: ${DEFAULT-VALUE}).")
    private Format format;

    @Mixin
    private ConfigOptions options;

    @Spec
    private CommandSpec spec;
    private Line line;
    /** What --to says, by the name of the market; the empty name stands for all others. */
    private final Map<String, String> toByMarket = new TreeMap<>();
    private final Map<String, RebuildGoal> goals = new TreeMap<>();

    @Override
    public Integer call() throws IOException
    {
        markets.forEach((market) -> ChangeOptions.checkMarketName(spec, market));
        if (null != nodeId && (!acceptsLoss || nodeId < 1 || nodeId > Epoch.NODE_ID_MAX))
        {
            throw new ParameterException(
                spec.commandLine(), "--node-id goes with --accept-loss, and is 1 to " + Epoch.NODE_ID_MAX);
        }

        if (acceptsLoss && mayLackStart)
        {
            throw new ParameterException(spec.commandLine(), "what --after-gap takes is for reading: no standby could be " +
                "filled from it. For --accept-loss end before the gap, with --to");
        }

        readGoals();
        final FilesSettings settings = new FilesSettings(options.settings());
        line = format.newLine();
        if (!isDry)
        {
            Rebuild.requireEmpty(directory);
        }

        if (from.matches("[^/]+:\\d{1,5}") && !Files.isDirectory(Path.of(from)))
        {
            return fromPeer(settings);
        }

        try (SegmentStore store = settings.coldTier(from).open())
        {
            return rebuild(store);
        }
    }

    private void readGoals()
    {
        for (final String end : ends)
        {
            final int sign = end.indexOf('=');
            if (null != toByMarket.put(end.substring(0, Math.max(0, sign)), end.substring(sign + 1)))
            {
                throw new ParameterException(spec.commandLine(), "--to " + end + " is the second end of the same market");
            }
        }

        goals.put("", goal(null));
        toByMarket.forEach((market, to) -> goals.put(market, goal(to)));
    }

    private RebuildGoal goal(final String to)
    {
        try
        {
            final Bound bound = null == to ? new Bound(Bound.Unit.HLC, 0, RebuildGoal.ALL) : Bound.parse(to);
            if (Bound.Unit.HLC == bound.unit())
            {
                return new RebuildGoal(RebuildGoal.ALL, bound.high(), mayLackStart);
            }

            if (Bound.Unit.TXID == bound.unit() && bound.high() > 0)
            {
                return new RebuildGoal(bound.high(), RebuildGoal.ALL, mayLackStart);
            }
        }
        catch (final IllegalArgumentException ignore)
        {
            // Its words name forms that mean nothing here.
        }

        throw new ParameterException(spec.commandLine(), "--to wants txid:N from 1 on, or a time as 2026-11-21T09:30:00Z, " +
            "'2026-11-21 09:30' (UTC) or -1h, not '" + to + "'");
    }

    private int fromPeer(final FilesSettings settings) throws IOException
    {
        final String named = settings.runningDriver();
        try (BelayDriver driver = BelayDriver.launchWhereNoneRuns(named, settings.link());
            PeerStreams streams = new PeerStreams(
                null == driver ? DriverNodes.driverDirectory(named) : driver.aeronDirectoryName(),
                (error) -> FilesAction.warn(spec.commandLine().getErr(), error.getMessage()));
            Peer peer = streams.connect(from, from);
            PeerStore store = new PeerStore(peer, streams::awaitAnswer))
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
        final Rebuild rebuild = new Rebuild(store, markets, (market) -> goals.getOrDefault(market, goals.get("")));
        final String to = toByMarket.get("");
        if (rebuild.plans().isEmpty())
        {
            throw new IOException(store + " has no market" + (null == to ? "" : " that was begun by " + to) +
                ": name the place that belay.files.cold names");
        }

        checkChoice(rebuild);
        rebuild.plans().forEach(this::printPlan);
        if (rebuild.plans().values().stream().anyMatch((plan) -> null != plan.refusal()))
        {
            return ExitCodes.PRECONDITION;
        }

        if (isDry)
        {
            rebuild.plans().forEach(this::tellLoss);
            tellWhetherEmpty();
        }
        else
        {
            final long total =
                rebuild.plans().values().stream().mapToLong((plan) -> plan.end().lastTxid() - plan.txidBefore()).sum();
            final Progress progress = Progress.isTerminal() ?
                new Progress(spec.commandLine().getErr(), SystemNanoClock.INSTANCE, total, "entries") : Progress.none();
            final Map<String, Rebuild.Rebuilt> rebuilt =
                rebuild.into(directory, this::end, (count) -> progress.update(Math.min(count, total), count));
            progress.end();
            rebuilt.forEach(this::printRebuilt);
            FilesAction.warn(spec.commandLine().getErr(), acceptsLoss ? "start the node with id " + nodeId + " and belay.dir=" +
                directory + ", and its standby on an empty directory" : directory + " is for reading. A node takes appends " +
                "only on what was rebuilt with --accept-loss");
        }

        return ExitCodes.OK;
    }

    private void tellLoss(final String market, final MarketPlan plan)
    {
        final String to = toByMarket.getOrDefault(market, toByMarket.get(""));
        FilesAction.warn(spec.commandLine().getErr(), "market '" + market + "' would " + (acceptsLoss ? "give up" : "lack") +
            (null == to ? "" : " all behind " + to + ", and") + " what was acknowledged after txid " + plan.end().lastTxid() +
            "; how much that is, the cold tier cannot say");
    }

    /** No refusal: the plan is also looked at beside a node that runs. */
    private void tellWhetherEmpty()
    {
        try
        {
            Rebuild.requireEmpty(directory);
        }
        catch (final IOException ex)
        {
            FilesAction.warn(spec.commandLine().getErr(), "without --dry-run it would be refused (6): " + ex.getMessage());
        }
    }

    private void checkChoice(final Rebuild rebuild) throws IOException
    {
        final Set<String> chosen = rebuild.plans().keySet();
        if (RebuildGoal.ALL != goals.get("").txid() && chosen.size() > 1)
        {
            throw new ParameterException(spec.commandLine(), "each market counts its own txids: say --to " +
                chosen.iterator().next() + "=" + toByMarket.get("") + ", which leaves the others whole");
        }

        for (final String market : toByMarket.keySet())
        {
            if (!market.isEmpty() && !chosen.contains(market))
            {
                throw new ParameterException(spec.commandLine(), "--to names '" + market + "', which is none of " + chosen);
            }
        }

        final List<String> others =
            !acceptsLoss ? List.of() : rebuild.allMarkets().stream().filter(Predicate.not(chosen::contains)).sorted().toList();
        if (!others.isEmpty())
        {
            FilesAction.warn(spec.commandLine().getErr(), "WARNING " + String.join(", ", others) + " of this cold tier " +
                "would be left out. Take them out of belay.markets: else they begin anew with txid 1, and 'belay files run' " +
                "refuses this cold tier");
        }
    }

    private void end(final Journal journal, final long marketId, final long highestEpoch)
    {
        if (acceptsLoss)
        {
            nodeId = null != nodeId ? nodeId : Integer.valueOf(Epoch.nodeId(journal.markets().get(marketId).lastEpoch()));
            ForcedEpoch.append(journal, marketId, nodeId, highestEpoch, System.currentTimeMillis());
        }
    }

    private void printPlan(final String market, final MarketPlan plan)
    {
        for (final String gap : plan.gaps())
        {
            begin("gap", market);
            line.text("what", gap);
            printLine();
        }

        if (null != plan.refusal())
        {
            final String to = toByMarket.getOrDefault(market, toByMarket.get(""));
            FilesAction.warn(spec.commandLine().getErr(), "market '" + market + "' cannot be rebuilt" +
                (null == to ? "" : " up to " + to) + ": " + plan.refusal());

            return;
        }

        begin("plan", market);
        line.number("firstTxid", plan.txidBefore() + 1);
        line.number("storedTxid", plan.end().lastTxid());
        line.word("storedTime", HlcText.instant(plan.end().lastHlc()));
        line.flag("fromSnapshot", plan.beginsWithSnapshot());
        line.number("objects", plan.objectCount());
        printLine();
    }

    private void printRebuilt(final String market, final Rebuild.Rebuilt rebuilt)
    {
        begin("rebuilt", market);
        line.number("lastTxid", rebuilt.lastTxid());
        line.word("lastTime", HlcText.instant(rebuilt.lastHlc()));
        line.number("snapshotTxid", rebuilt.snapshotTxid());
        if (acceptsLoss)
        {
            line.number("nodeId", nodeId);
        }

        printLine();
    }

    private void begin(final String kind, final String market)
    {
        line.lead("kind", kind);
        line.lead("market", market);
    }

    private void printLine()
    {
        spec.commandLine().getOut().println(line.take());
        spec.commandLine().getOut().flush();
    }
}
