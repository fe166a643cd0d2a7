package io.belay.files;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

import io.belay.files.cold.FileSnapshots;
import io.belay.files.cold.NodeSnapshots;
import io.belay.files.cold.Rebuild;
import io.belay.journal.JournalFiles;
import io.belay.journal.Markets;
import io.belay.journal.SnapshotFiles;

/**
 * The node beside which a cold tier is written.
 *
 * @param directory of it.
 * @param owned     names of the markets that it owns now.
 * @param status    of its markets now, by name.
 */
public record NodeHere(Path directory, Supplier<Set<String>> owned, Supplier<Map<String, MarketStatus>> status)
{
    /**
     * What the node shows of a market.
     *
     * @param epoch         that it owns or follows.
     * @param committedTxid of the last frame that it knows to be committed.
     */
    public record MarketStatus(long epoch, long committedTxid)
    {
    }

    /** Returns 0 if it is not known. */
    long epochOf(final String market)
    {
        final MarketStatus shown = status.get().get(market);

        return null == shown ? 0 : shown.epoch();
    }

    Markets markets() throws IOException
    {
        final Markets markets = new Markets();
        JournalFiles.open(directory.resolve(Rebuild.JOURNAL)).replayInto(markets);

        return markets;
    }

    NodeSnapshots snapshots()
    {
        return new FileSnapshots(directory.resolve(SnapshotFiles.FOLDER));
    }
}
