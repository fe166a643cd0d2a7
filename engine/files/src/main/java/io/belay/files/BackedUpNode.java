package io.belay.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

import io.belay.files.cold.FileSnapshots;
import io.belay.files.cold.NodeSnapshots;
import io.belay.files.cold.Rebuild;
import io.belay.files.internal.StorePoints;
import io.belay.journal.JournalFiles;
import io.belay.journal.Markets;
import io.belay.journal.SnapshotFiles;
import io.belay.support.api.Internal;

/**
 * The local node, whose markets are backed up to the cold tier.
 *
 * @param directory the node's data directory.
 * @param owned     supplies the names of the markets that the node currently owns.
 * @param status    supplies the current status of the node's markets, by name.
 * @param stores    finds the consistent point of each sharded store.
 */
@Internal
public record BackedUpNode(
    Path directory, Supplier<Set<String>> owned, Supplier<Map<String, MarketStatus>> status, List<StorePoints> stores)
{
    /** Describes a node without sharded stores. */
    public BackedUpNode(final Path directory, final Supplier<Set<String>> owned, final Supplier<Map<String, MarketStatus>> status)
    {
        this(directory, owned, status, List.of());
    }

    /**
     * The status that the node reports for a market.
     *
     * @param epoch         the epoch that the node owns or follows.
     * @param committedTxid the txid of the last frame that the node knows to be committed.
     */
    public record MarketStatus(long epoch, long committedTxid)
    {
    }

    /** Returns the epoch that the node owns or follows for a market, or 0 if it is unknown. */
    long epochOf(final String market)
    {
        final MarketStatus marketStatus = status.get().get(market);

        return null == marketStatus ? 0 : marketStatus.epoch();
    }

    Markets markets() throws IOException
    {
        final Markets markets = new Markets();
        JournalFiles.open(directory.resolve(Rebuild.JOURNAL)).replayInto(markets);

        return markets;
    }

    /** Also loads the deduplication tables, which the placeholders of plain streams need. */
    Markets marketsWithClients() throws IOException
    {
        return JournalFiles.open(directory.resolve(Rebuild.JOURNAL)).replayWithClients();
    }

    NodeSnapshots snapshots()
    {
        return new FileSnapshots(directory.resolve(SnapshotFiles.FOLDER));
    }
}
