package io.belay.cli.files;

import io.belay.cli.common.FilesAction;
import io.belay.files.cold.MarketPlan;
import io.belay.files.cold.PlannedMarket;
import io.belay.files.cold.Rebuild;
import io.belay.files.cold.RebuildDirectory;
import io.belay.files.cold.RebuildPlan;
import io.belay.files.pull.Announcement;
import io.belay.files.segment.CorruptObjectException;
import io.belay.files.segment.ObjectName;
import io.belay.journal.HlcText;
import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.kv.backup.StoreCut;
import io.belay.support.internal.IoErrors;
import io.belay.support.text.Line;
import io.belay.wire.MarketId;
import picocli.CommandLine;

import java.io.IOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

import static java.util.stream.Collectors.joining;

/** The output of {@code belay rebuild}: records on standard output, and messages for the operator on standard error. */
final class RebuildReport
{
    /**
     * A write within this time suggests that the cluster is still running. Covers several upload intervals of the default
     * configuration.
     */
    private static final long RECENT_MS = TimeUnit.MINUTES.toMillis(5);

    private final CommandLine command;
    private final Line line;
    private final UnaryOperator<String> toByMarket;
    private final Set<ObjectName> reportedCorrupt = new HashSet<>();
    /** The plans as printed. A rebuild replaces a plan if one of its objects is corrupt or has been deleted. */
    private final Map<String, Printed> printedPlans = new HashMap<>();

    private record Printed(long txidBefore, long endTxid)
    {
    }

    /** @param toByMarket returns the value of {@code --to} that applies to a market, or null. */
    RebuildReport(final CommandLine command, final Line line, final UnaryOperator<String> toByMarket)
    {
        this.command = command;
        this.line = line;
        this.toByMarket = toByMarket;
    }

    void warn(final String message)
    {
        FilesAction.warn(command.getErr(), message);
    }

    void plan(final RebuildPlan plan, final List<String> configured, final boolean acceptsLoss) throws IOException
    {
        if (null != plan.listingFailure())
        {
            warn("WARNING only the configured or named markets are planned: " + IoErrors.describe(plan.listingFailure()));
        }

        for (final PlannedMarket market : plan.markets().values())
        {
            plan(market, acceptsLoss);
        }

        plan.failures().forEach((market, failure) ->
            warn("market '" + market + "' cannot be rebuilt: " + IoErrors.describe(failure)));
        warnAboutMarkets("", plan.createdLater(),
            " had no entry yet at the time of --to, and will begin with txid 1 if configured");
        warnAboutMarkets(acceptsLoss ? "WARNING " : "", acceptsLoss || !configured.isEmpty() ? plan.leftOut() : List.of(),
            " in this cold tier would not be rebuilt" + (acceptsLoss ? ". Remove them from belay.markets: otherwise they " +
                "restart at txid 1, and 'belay files run' refuses to upload them here" : ""));
        final Set<String> unconfigured = new TreeSet<>(configured.isEmpty() ? Set.of() : plan.markets().keySet());
        configured.forEach(unconfigured::remove);
        unconfigured.removeIf(plan::isCreated);
        listedMarkets(plan, configured, acceptsLoss);
        warnAboutMarkets("belay.markets does not list ", acceptsLoss ? unconfigured : List.of(),
            ": a node serves only the markets that " +
            "are listed there");
    }

    private void listedMarkets(final RebuildPlan plan, final List<String> configured, final boolean acceptsLoss)
    {
        final MarketList list = plan.marketList();
        warnAboutMarkets("WARNING the cold tier has no entries of these created markets, so they are restored empty: ",
            plan.neverUploaded(), "");
        warnAboutMarkets("these markets of belay.markets are deleted, and are not rebuilt: ", configured.stream()
            .filter((name) -> list.isDeleted(MarketId.of(name)) && !plan.markets().containsKey(name)).toList(), "");
        if (acceptsLoss)
        {
            warnAboutMarkets("these markets stay closed: ", list.markets().stream().filter((market) -> !market.isOpen())
                .map(MarketRecord::name).filter((market) -> plan.markets().containsKey(market)).toList(), "");
            warnAboutMarkets("WARNING these created markets will not exist: ", list.markets().stream()
                .filter(MarketRecord::hasPlacement).map(MarketRecord::name)
                .filter((name) -> plan.leftOut().contains(name) || plan.createdLater().contains(name)).toList(),
                ". Do not create them again under the same names: 'belay files run' would refuse this cold tier");
        }
    }

    private void warnAboutMarkets(final String before, final Collection<String> markets, final String after)
    {
        if (!markets.isEmpty())
        {
            warn(before + String.join(", ", markets) + after);
        }
    }

    private void plan(final PlannedMarket market, final boolean acceptsLoss) throws IOException
    {
        final String name = market.name();
        final MarketPlan plan = market.plan();
        histories(market);
        corruptObjects(market);
        for (final String gap : null == plan ? List.<String>of() : plan.gaps())
        {
            begin("gap", name);
            line.text("what", gap);
            print();
        }

        if (null != market.failureReason())
        {
            final String to = toByMarket.apply(name);
            warn("market '" + name + "' cannot be rebuilt" + (null == to ? "" : " up to " + to) + ": " + market.failureReason());

            return;
        }

        printedPlans.put(name, new Printed(plan.txidBefore(), plan.last().txid()));
        begin("plan", name);
        line.number("firstTxid", plan.txidBefore() + 1);
        line.number("storedTxid", plan.end().lastTxid());
        line.word("storedTime", HlcText.instant(plan.end().lastHlc()));
        line.flag("fromSnapshot", plan.beginsWithSnapshot());
        line.number("objects", plan.objectCount());
        line.number("endTxid", plan.last().txid());
        line.word("endTime", HlcText.instant(plan.last().hlc()));
        print();
        if (market.endsBeforeFork())
        {
            warn("market '" + name + "' is rebuilt without the entries of the cluster that --history rejects");
        }

        if (plan.txidBefore() > 0 && (plan.lacksBeginning() || plan.beginsWithPlaceholder()))
        {
            warn("WARNING market '" + name + "' lacks txids 1 to " + plan.txidBefore() + " and their application state" +
                (acceptsLoss ? ". A placeholder snapshot replaces them, so that the standby can catch up" : ""));
        }
    }

    private void histories(final PlannedMarket market)
    {
        String state = "highest";
        for (final PlannedMarket.History history : market.histories())
        {
            begin("history", market.name());
            line.epoch("epoch", history.end().lastEpoch());
            line.word("state", history.isAbandoned() ? "abandoned" : state);
            line.number("txid", history.end().lastTxid());
            line.word("time", HlcText.instant(history.end().lastHlc()));
            line.flag("chosen", history.isChosen());
            print();
            state = "outranked";
        }
    }

    private void corruptObjects(final PlannedMarket market)
    {
        for (final CorruptObjectException corruption : market.corruptObjects())
        {
            if (reportedCorrupt.add(corruption.name()))
            {
                warn("WARNING market '" + market.name() + "' is rebuilt without a corrupt object: " + corruption.getMessage());
            }
        }
    }

    /** Reports what is left out to keep a store consistent, or else why it may not be. */
    void store(final StorePoint point)
    {
        final String store = "store '" + point.store + "'";
        if (point.isApplied())
        {
            point.stops().forEach((market, stop) -> leftOut(point, market, stop));
        }
        else if (!point.stops().isEmpty())
        {
            warn("WARNING " + store + " is inconsistent at these txids: " + point.stops().entrySet().stream()
                .map((stop) -> "market '" + stop.getKey() + "' has " + describe(stop.getValue())).collect(joining("; ")) +
                ". The newest consistent point before them is " + point.plannedTxids().keySet().stream()
                .filter((market) -> 0 != point.plannedTxids().get(market))
                .map((market) -> "--to " + market + "=txid:" + point.txidOf(market)).collect(joining(" ")));
        }

        warnAboutMarkets("WARNING " + store + " may be inconsistent without ", point.omitted(), "");
        if (point.lacksOverlap())
        {
            warn(overlapWarning(point.store));
        }
    }

    static String overlapWarning(final String store)
    {
        return "WARNING store '" + store + "' may be inconsistent: the cold tier lacks the frames before a snapshot that may " +
            "be newer than the end of another shard. To keep more frames, set belay.files.cold.keep";
    }

    private void leftOut(final StorePoint point, final String market, final StoreCut.Stop stop)
    {
        final long lastTxid = point.plannedTxids().get(market);
        begin("omitted", market);
        line.word("store", point.store);
        line.number("firstTxid", stop.txid());
        line.number("lastTxid", lastTxid);
        line.word("firstTime", HlcText.instant(stop.hlc()));
        print();
        warn("market '" + market + "' ends early to keep store '" + point.store + "' consistent: it has " + describe(stop) +
            ". Txids " + stop.txid() + " to " + lastTxid + " are left out, and stay in the cold tier until retention " +
            "deletes the frames before them");
    }

    private static String describe(final StoreCut.Stop stop)
    {
        return stop.subject() + " at txid " + stop.txid() + " whose part in market '" + stop.other() + "' is missing";
    }

    void unknownStores(final List<String> markets)
    {
        warnAboutMarkets("WARNING the backup does not show which sharded store, if any, has ", markets,
            ". To end such a store at a consistent point, pass the configuration with belay.kv.NAME.markets");
    }

    void missingFiles(final List<Announcement> files)
    {
        if (!files.isEmpty())
        {
            warn("WARNING the cold tier lacks the published file '" + files.get(0).name() + "'" +
                (files.size() > 1 ? " and " + (files.size() - 1) + " more, which 'belay files check' lists" : "") +
                ". After the recovery, add such a file again from another copy, or remove it with 'belay files rm'");
        }
    }

    void uncheckedFiles(final IOException failure)
    {
        warn("WARNING cannot check whether the cold tier has all published files: " + IoErrors.describe(failure));
    }

    void refused(final RebuildPlan plan)
    {
        final Set<String> refused = plan.refused();
        final int total = plan.markets().size() + plan.failures().size();
        warn("nothing was written: " + refused.size() + " of " + total + " markets cannot be rebuilt" +
            (refused.size() == total ? "" : ". To rebuild the others, add --exclude-market " + String.join(",", refused)));
    }

    void recentWrite(final RebuildPlan plan, final long nowMs)
    {
        final long ageMs = Math.max(0, nowMs - plan.lastWriteMs());
        if (ageMs < RECENT_MS)
        {
            warn("WARNING " + plan + " was written " + TimeUnit.MILLISECONDS.toSeconds(ageMs) + " s ago, so its cluster " +
                "may still be running. A node rebuilt with --accept-loss outranks that cluster and its backup. " +
                "For a test use --rehearsal");
        }
    }

    /**
     * Reports what a rebuild would lose. A directory that is in use causes only a warning, because a dry run may use the
     * directory of a running node.
     */
    void dryRun(final RebuildPlan plan, final boolean acceptsLoss, final RebuildDirectory directory) throws IOException
    {
        for (final PlannedMarket market : plan.markets().values())
        {
            final String to = toByMarket.apply(market.name());
            warn("market '" + market.name() + "' would " + (acceptsLoss ? "lose" : "lack") +
                (null == to ? "" : " all frames after " + to + ", and") + " any frames that were acknowledged after txid " +
                market.plan().last().txid() + "; the cold tier does not record how many there are");
        }

        warn("a dry run does not read every object; 'belay files check --deep' does");
        try
        {
            directory.requireEmpty();
        }
        catch (final IOException ex)
        {
            warn("without --dry-run the rebuild would be refused with exit status 6: " + ex.getMessage());
        }
    }

    void unfinished(final RebuildDirectory directory)
    {
        if (directory.isUnfinished())
        {
            warn("the rebuild is unfinished: run it again to resume, or delete " + directory.work());
        }
    }

    /**
     * Reports the rebuilt markets and the next steps.
     *
     * @param takeover null if the journal was rebuilt only for reading.
     */
    void rebuilt(
        final RebuildPlan plan,
        final Map<String, Rebuild.Rebuilt> results,
        final ForcedTakeover takeover,
        final RebuildDirectory directory)
    {
        for (final PlannedMarket market : plan.markets().values())
        {
            final Rebuild.Rebuilt rebuilt = results.get(market.name());
            corruptObjects(market);
            begin("rebuilt", market.name());
            line.number("lastTxid", rebuilt.lastTxid());
            line.word("lastTime", HlcText.instant(rebuilt.lastHlc()));
            line.number("snapshotTxid", rebuilt.snapshotTxid());
            if (null != takeover)
            {
                line.number("nodeId", takeover.nodeId());
            }

            print();
            final Printed printed = printedPlans.get(market.name());
            if (market.plan().txidBefore() > printed.txidBefore())
            {
                warn("market '" + market.name() + "' may begin later than planned, at the snapshot of txid " +
                    market.plan().txidBefore());
            }

            if (rebuilt.lastTxid() > printed.endTxid())
            {
                warn("WARNING market '" + market.name() + "' ends at txid " + rebuilt.lastTxid() + " instead of the planned " +
                    printed.endTxid() + ", because a running cluster has uploaded more. To prevent that, use --to");
            }

            if (null != takeover && !rebuilt.hasStandby() && market.plan().lacksBeginning())
            {
                warn("market '" + market.name() + "' has no known standby. If it needs one, set it with 'belay assign'");
            }
        }

        warn(null == takeover ?
            directory + " is only for reading. A node accepts appends only if its directory was rebuilt with --accept-loss or " +
            "--rehearsal" :
            (results.isEmpty() ? "start a node with" : "start the node with id " + takeover.nodeId() + " and") +
            " belay.dir=" + directory +
            ", and its standby on an empty directory");
        if (null != takeover && takeover.isRehearsal())
        {
            warn("this rehearsal cannot write to " + plan + ". Its configuration must not contain the address of any " +
                "production node or coordinator, because a production node that it reaches steps down");
        }
    }

    private void begin(final String kind, final String market)
    {
        line.lead("kind", kind);
        line.lead("market", market);
    }

    private void print()
    {
        command.getOut().println(line.take());
        command.getOut().flush();
    }
}
