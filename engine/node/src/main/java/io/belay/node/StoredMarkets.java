package io.belay.node;

import io.belay.journal.EpochChain;
import io.belay.journal.JournalException;
import io.belay.journal.JournalFiles;
import io.belay.journal.MarketHistory;
import io.belay.journal.MarketNamesFile;
import io.belay.journal.Markets;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.StoredSnapshot;
import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketListFile;
import io.belay.journal.internal.markets.MarketRecord;
import io.belay.wire.MarketNames;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the status of markets from the journal, for a node whose market table is gone after a stop or a reboot.
 */
final class StoredMarkets
{
    private static final long OWNER = 1;
    private static final long STANDBY = 2;
    private static final long NEITHER = 3;

    private final int nodeId;
    private final MarketNames names = new MarketNames();
    private final SnapshotFiles snapshots;
    private final MarketList list;

    private StoredMarkets(final Path directory, final int nodeId)
    {
        this.nodeId = nodeId;
        snapshots = new SnapshotFiles(directory.resolve(SnapshotFiles.FOLDER));
        MarketNamesFile.addTo(names, NodeConfig.journalIn(directory));
        try
        {
            list = MarketListFile.read(directory);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException("cannot read the market list of the stopped node: " + ex.getMessage(), ex);
        }
    }

    /**
     * Returns the markets, sorted by name. The result is empty if the journal is unreadable. If the journal is corrupt, the
     * result reflects the entries before the corruption.
     *
     * @throws UncheckedIOException if the market list cannot be read.
     */
    static List<NodeStatus.Market> read(final Path directory, final int nodeId)
    {
        final StoredMarkets stored = new StoredMarkets(directory, nodeId);
        final Markets markets = new Markets();
        try
        {
            JournalFiles.open(NodeConfig.journalIn(directory)).replayInto(markets);
        }
        catch (final IOException | JournalException ex)
        {
            // 'belay verify' reports the details.
        }

        final List<NodeStatus.Market> statuses = new ArrayList<>();
        stored.list.markets().forEach((listed) -> markets.getOrCreate(listed.marketId()));
        for (final MarketHistory market : markets.all())
        {
            if (!stored.list.isDeleted(market.marketId()))
            {
                statuses.add(stored.market(market));
            }
        }
        statuses.sort(Comparator.comparing(NodeStatus.Market::name));

        return statuses;
    }

    private NodeStatus.Market market(final MarketHistory history)
    {
        final Map<MarketField, Long> values = new EnumMap<>(MarketField.class);
        values.put(MarketField.ROLE, NEITHER);
        values.put(MarketField.EPOCH, history.lastEpoch());
        values.put(MarketField.POSITION, history.lastPosition());
        values.put(MarketField.DURABLE_POSITION, history.lastPosition());
        values.put(MarketField.TXID, history.lastTxid());
        values.put(MarketField.COMMITTED_TXID, history.committedTxid());
        final EpochChain chain = history.chain();
        if (!chain.isEmpty())
        {
            final int newest = chain.size() - 1;
            values.put(MarketField.ROLE, nodeId == chain.ownerNodeId(newest) ? OWNER :
                nodeId == chain.standbyNodeId(newest) ? STANDBY : NEITHER);
            values.put(MarketField.W, (long)chain.w(newest));
            values.put(MarketField.OWNER_NODE, (long)chain.ownerNodeId(newest));
            values.put(MarketField.STANDBY_NODE, (long)chain.standbyNodeId(newest));
            values.put(MarketField.ALONE, (long)chain.alone().value());
        }

        addSnapshot(history.marketId(), values);
        final MarketRecord listed = list.get(history.marketId());
        if (null != listed && !listed.isOpen())
        {
            values.put(MarketField.LIST_STATE, MarketTable.CLOSED | (listed.isConflicting() ? MarketTable.CONFLICTING : 0L));
        }

        return new NodeStatus.Market(
            null == listed ? names.show(history.marketId()) : listed.name(), history.marketId(), values, Map.of());
    }

    private void addSnapshot(final long marketId, final Map<MarketField, Long> values)
    {
        try
        {
            final StoredSnapshot newest = snapshots.newest(marketId);
            if (null != newest)
            {
                values.put(MarketField.SNAPSHOT_TXID, newest.txid());
                values.put(MarketField.SNAPSHOT_BYTES, newest.bytesLength());
            }
        }
        catch (final IOException | SnapshotException ex)
        {
            // The snapshot is corrupt; 'belay restore' reports the details.
        }
    }
}
