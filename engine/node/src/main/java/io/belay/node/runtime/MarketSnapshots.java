package io.belay.node.runtime;

import io.belay.coordination.FileReporter;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.FileSnapshotStore;
import io.belay.journal.StoredSnapshot;
import io.belay.journal.internal.NewestSnapshotFile;
import io.belay.node.NodeConfig;
import io.belay.node.status.NodeErrors;
import io.belay.replication.MarketDefinition;
import io.belay.replication.Replication;
import io.belay.sbe.group.FileFate;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** A node's snapshot store, and the parts that follow the newest snapshot of each market. */
final class MarketSnapshots
{
    final FileSnapshotStore store;
    final MissingSnapshotProbe missing;
    final ControlEntryRetentionAgent controlEntries;

    private final NewestSnapshotFile newest;
    private final Replication replication;
    /** The newest snapshots of the markets whose gauges do not exist yet. */
    private final Map<Long, StoredSnapshot> unpublished = new HashMap<>();
    private MarketStatus status;
    private FileReporter files;

    MarketSnapshots(
        final NodeConfig config,
        final StoredMarketList markets,
        final Path driverDirectory,
        final ChronicleJournal journal,
        final Replication replication,
        final NodeErrors errors)
    {
        this.replication = replication;
        missing = new MissingSnapshotProbe(journal);
        newest = new NewestSnapshotFile(config.journal().directory(), config.snapshots().directory(), errors);
        newest.removeDeleted(markets.list()::isDeleted);
        markets.names(config).entrySet().stream().filter((market) -> !config.marketSettings().isPlainStream(market.getValue()))
            .forEach((market) -> newest.detectLoss(market.getKey()));
        store = FileSnapshotStore.open(config.snapshots(), errors, markets.list()::isDeleted);
        controlEntries = new ControlEntryRetentionAgent(driverDirectory, journal, config, SystemNanoClock.INSTANCE);
        config.markets().stream().map(MarketDefinition::marketId).filter(markets.list()::isDeleted)
            .forEach(controlEntries::removeMarket);
        replication.enableSnapshots(store, SystemEpochClock.INSTANCE, journal.newHolder("snapshots")::holdFrom, this::onNewest);
    }

    /** Must be called before a market is added. The reporter is null without coordinators. */
    void reportTo(final MarketStatus marketStatus, final FileReporter reporter)
    {
        status = marketStatus;
        files = reporter;
    }

    /** Called on the snapshot agent's thread, like the methods below. */
    void add(final HostedMarket market)
    {
        final MarketDefinition definition = market.definition();
        controlEntries.addMarket(definition.marketId(), definition.name());
        if (market.isPlainStream())
        {
            replication.snapshots().addPlainStream(definition.marketId());
        }
        else if (2 == definition.w())
        {
            missing.add(definition.marketId(), definition.name());
        }
    }

    void onGaugesAdded(final long marketId)
    {
        if (unpublished.containsKey(marketId))
        {
            publish(marketId, unpublished.get(marketId));
        }
        report(marketId, FileFate.MISSING);
    }

    void remove(final long marketId)
    {
        controlEntries.removeMarket(marketId);
        newest.remove(marketId);
        missing.ignore(marketId);
        missing.onNewestSnapshot(marketId, null);
        unpublished.remove(marketId);
    }

    private void onNewest(final long marketId, final StoredSnapshot snapshot)
    {
        controlEntries.onNewestSnapshot(marketId, replication.snapshots().isPlainStream(marketId) ? null : snapshot);
        newest.write(marketId, snapshot);
        missing.onNewestSnapshot(marketId, snapshot);
        report(marketId, publish(marketId, snapshot) ? FileFate.GIVEN_UP : FileFate.REPLACED);
    }

    /** Returns whether the snapshot is older than the previous one. */
    private boolean publish(final long marketId, final StoredSnapshot snapshot)
    {
        final MarketGauges gauges = status.gaugesOf(marketId);
        unpublished.compute(marketId, (id, previous) -> null == gauges ? snapshot : null);

        return null != gauges && gauges.publishSnapshot(snapshot);
    }

    private void report(final long marketId, final FileFate fate)
    {
        if (null != files)
        {
            files.onChange(marketId, fate);
        }
    }

    /** Describes what a market's snapshot retains. Thread-safe. */
    RetentionProbe.Hold holdOf(final HostedMarket market)
    {
        final long marketId = market.definition().marketId();

        return new RetentionProbe.Hold("market " + market.definition().name(), replication.snapshots().retainedFrom(marketId),
            market.isPlainStream() ? "its frames are not committed yet, or a standby is catching up" :
            null == store.unreplacedDamage(marketId) ? "store a newer snapshot of it" :
            "its snapshot is damaged, and no other copy has been found yet; store a new one");
    }
}
