package io.belay.simulator;

import io.belay.fanout.BelayReader;
import io.belay.fanout.ReadPosition;
import io.belay.files.BackedUpNode;
import io.belay.files.MarketListUploadFixture;
import io.belay.files.cold.ColdTierStatus;
import io.belay.files.cold.HistoryChoice;
import io.belay.files.cold.RebuildGoal;
import io.belay.files.cold.RebuildPlan;
import io.belay.files.cold.RebuildPlanFixture;
import io.belay.files.internal.markets.ColdMarketList;
import io.belay.node.internal.BackupNeeds;
import io.belay.replication.MarketDefinition;
import io.belay.simulator.SimMarketList.Verb;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The steps of the scenarios in which readers and the backup follow markets that come and go. */
final class SimMarketUseScript
{
    private static final int POLLS = 20;
    private static final int FRAMES_MAX = 100;

    private final SimWorld world;
    private final SimMarketScript script;
    private final SimMarketList list;
    private final SimNode alpha;
    private final MarketDefinition configured;

    SimMarketUseScript(final SimWorld world)
    {
        this.world = world;
        script = new SimMarketScript(world);
        list = world.marketList();
        alpha = world.node(SimWorld.ALPHA);
        configured = world.markets().get(0);
    }

    /** One market opens between two polls of a reader that has started at the end, and another while that reader is stopped. */
    void createBesideAReader() throws IOException
    {
        try (SimNodeDirectory directory = new SimNodeDirectory(world, alpha))
        {
            directory.update();
            final BelayReader.Context context =
                new BelayReader.Context().aeronDirectoryName(directory.path.toString()).liveOnly(true).polled(true);
            final Map<String, ReadPosition> saved;
            try (BelayReader reader = BelayReader.connect(context))
            {
                open(list.creatable.get(0));
                checkReads(reader, directory, list.creatable.get(0));
                saved = reader.positions();
            }

            open(list.creatable.get(1));
            directory.update();
            try (BelayReader reader = BelayReader.connect(context.positions(saved)))
            {
                checkReads(reader, directory, list.creatable.get(1));
            }
        }
    }

    private void open(final MarketDefinition market)
    {
        list.complete(alpha, Verb.CREATE, market);
        script.requireAppend(alpha, market);
        script.requireAppend(alpha, market);
    }

    private void checkReads(final BelayReader reader, final SimNodeDirectory directory, final MarketDefinition market)
        throws IOException
    {
        final List<String> read = new ArrayList<>();
        for (int i = 0; i < POLLS; i++)
        {
            if (POLLS / 2 == i)
            {
                script.requireAppend(alpha, market);
            }

            directory.update();
            reader.poll((frame) -> read.add(frame.market() + " " + frame.txid()), FRAMES_MAX);
        }

        Property.S17.checkEqual(
            LongStream.rangeClosed(1, lastTxid(market)).mapToObj((txid) -> market.name() + " " + txid).toList(), read,
            () -> "a reader of all markets receives");
    }

    private long lastTxid(final MarketDefinition market)
    {
        world.refreshDurable();

        return world.ledger().market(market.marketId()).committed(world).size();
    }

    /** The backup lacks the last frame. It first has no status, and then one that says so. */
    void deleteBeforeTheBackup() throws IOException
    {
        final Path directory = world.newDirectory();
        alpha.marketHost().backup = new BackupNeeds(directory, true);
        final SimCold cold = new SimCold(world, List.of(configured));
        cold.settle();
        script.requireAppend(alpha, configured);
        list.complete(alpha, Verb.CLOSE, configured);
        tryToDelete(cold);
        report(cold, directory);
        tryToDelete(cold);
        cold.settle();
        report(cold, directory);
        list.complete(alpha, Verb.DELETE, configured);
        checkBackedUp(cold, configured);
    }

    /** The status has the real time, with which the node compares it. */
    private void report(final SimCold cold, final Path directory) throws IOException
    {
        new ColdTierStatus(
            System.currentTimeMillis(), 0, true, "", Map.of(configured.name(), cold.recoveryPoint(alpha, configured)))
            .write(directory);
    }

    private void tryToDelete(final SimCold cold)
    {
        list.run(alpha, Verb.DELETE, configured);
        if (alpha.disk.isDeleted(configured.marketId()))
        {
            checkBackedUp(cold, configured);
        }
    }

    private void checkBackedUp(final SimCold cold, final MarketDefinition market)
    {
        Property.NEEDED.checkEqual(lastTxid(market), cold.rebuilt(market).stream().filter(SimEntry::isFrame).count(),
            () -> market.name() + " is deleted, and its backup ends at txid");
    }

    /** A configured and a created market are backed up and deleted, and the site is rebuilt with its old settings. */
    void rebuildAfterADeletion() throws IOException
    {
        final List<MarketDefinition> kept = world.markets().subList(1, list.configuredNames().size());
        final List<MarketDefinition> deleted = List.of(configured, list.creatable.get(0));
        open(deleted.get(1));
        final SimCold cold = new SimCold(world, Stream.concat(kept.stream(), deleted.stream()).toList());
        cold.settle();
        try (SimNodeDirectory directory = new SimNodeDirectory(world, alpha))
        {
            final MarketListUploadFixture upload = new MarketListUploadFixture(directory.path, this::status, cold.store());
            for (final Verb verb : List.of(Verb.CLOSE, Verb.DELETE))
            {
                deleted.forEach((market) -> list.complete(alpha, verb, market));
                directory.update();
                upload.doWork();
            }
        }

        final RebuildGoal goal = new RebuildGoal(RebuildGoal.ALL, RebuildGoal.ALL, false);
        final RebuildPlan plan = new RebuildPlan(cold.store(),
            new RebuildPlan.Request(List.of(), List.of(), list.configuredNames(), (name) -> goal, (name) -> HistoryChoice.NONE),
            false, new ColdMarketList(cold.store()).read());
        checkOnly(kept, plan.markets().keySet(), "a rebuild restores");
        checkOnly(
            kept, RebuildPlanFixture.restoredList(plan).hostedNames(list.configuredNames()).values(), "a rebuilt node starts");
        Property.KEPT.check(plan.refused().isEmpty(), () -> "a rebuild refuses " + plan.refused());
    }

    private static void checkOnly(final List<MarketDefinition> kept, final Collection<String> names, final String action)
    {
        Property.GONE.checkEqual(kept.stream().map(MarketDefinition::name).sorted().toList(), names.stream().sorted().toList(),
            () -> "after two deletions, " + action);
    }

    private Map<String, BackedUpNode.MarketStatus> status()
    {
        return alpha.owned.values().stream().collect(Collectors.toMap((view) -> world.marketName(view.marketId()),
            (view) -> new BackedUpNode.MarketStatus(view.epoch(), alpha.marks(view.marketId()).committedTxid())));
    }
}
