package io.belay.simulator;

import io.belay.fanout.LiveLogWriter;
import io.belay.files.cold.Rebuild;
import io.belay.journal.ChronicleJournal;
import io.belay.journal.JournalConfig;
import io.belay.journal.Watermarks;
import io.belay.journal.internal.markets.MarketList;
import io.belay.journal.internal.markets.MarketListFile;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Copies a running node's journal, market list and watermarks into real files, for the production code that reads a node's
 * directory. It also serves as the directory of the node's media driver. The node must not restart or lose entries.
 */
final class SimNodeDirectory implements AutoCloseable
{
    private static final int MARKETS_MAX = 8;
    private static final int CYCLE_BYTES = 512 << 10;

    final Path path;

    private final SimWorld world;
    private final SimNode node;
    private final MarketList copied = new MarketList();
    private final MarketListFile list;
    private final LiveLogWriter live;
    private final ChronicleJournal journal;
    private final Map<Long, Watermarks.Mirror> mirrors = new HashMap<>();

    SimNodeDirectory(final SimWorld world, final SimNode node) throws IOException
    {
        this.world = world;
        this.node = node;
        path = world.newDirectory();
        list = new MarketListFile(path);
        final Path journalPath = path.resolve(Rebuild.JOURNAL);
        live = LiveLogWriter.create(
            LiveLogWriter.file(path, node.nodeId), node.nodeId, node.name(), node.instance, journalPath, MARKETS_MAX);
        journal = ChronicleJournal.open(JournalConfig.of(journalPath).withEntryBytesMax(2 * SimNode.FRAME_LENGTH_MAX)
            .withCycleBytes(CYCLE_BYTES).withReserveBytes(0), world::wallMs);
        live.open(journal.appendedSequence());
    }

    /** Copies what the node has stored and committed since the last call. */
    void update() throws IOException
    {
        list.append(node.disk.marketRecords.values().stream().filter(copied::merge).toList());
        node.replicas.keySet().forEach((marketId) -> mirrors.computeIfAbsent(marketId,
            (id) -> live.mirror(live.addMarket(world.marketName(id)), () -> { }, () -> { }, () -> { })));
        node.disk.entries().tailMap(journal.appendedSequence(), false).values()
            .forEach((entry) -> live.onEntry(journal.append(entry, 0, entry.capacity()), entry, 0, entry.capacity()));
        journal.sync();
        for (final long marketId : node.replicas.keySet())
        {
            mirrors.get(marketId).onCommitted(node.marks(marketId).committedPosition());
            mirrors.get(marketId).onFrameCommitted(node.marks(marketId).committedTxid());
        }

        live.heartbeat();
    }

    @Override
    public void close()
    {
        journal.close();
    }
}
