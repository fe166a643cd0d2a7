package io.belay.fanout;

import io.belay.journal.PlaceholderSnapshot;
import io.belay.journal.SnapshotException;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.StoredSnapshot;
import io.belay.wire.MarketId;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Extends a RETIRED error with the snapshots from which the reader could resume. */
final class SnapshotHints
{
    private static final int NAMED_MAX = 5;

    private SnapshotHints()
    {
    }

    /** Returns a copy of an error that also names each market's newest snapshot, if that is ahead of the reader's position. */
    static ReaderException addTo(
        final ReaderException error, final Path nodeDirectory, final Map<String, ReadPosition> positions)
    {
        final SnapshotFiles files = new SnapshotFiles(nodeDirectory.resolve(SnapshotFiles.FOLDER));
        final StringBuilder message = new StringBuilder(error.getMessage());
        int count = 0;
        for (final Map.Entry<String, ReadPosition> market : positions.entrySet())
        {
            final StoredSnapshot newest = count < NAMED_MAX ? newest(files, market.getKey()) : null;
            if (null != newest && newest.txid() > market.getValue().txid() && !PlaceholderSnapshot.isPlaceholder(newest.sha256()))
            {
                message.append(". The newest snapshot of '").append(market.getKey()).append("' is as of txid ")
                    .append(newest.txid()).append(": 'belay restore ").append(nodeDirectory).append(" --market ")
                    .append(market.getKey()).append(" --out FILE' retrieves it");
                count++;
            }
        }

        return new ReaderException(error.code(), error.market(), message.toString(), error);
    }

    private static StoredSnapshot newest(final SnapshotFiles files, final String market)
    {
        try
        {
            return files.newest(MarketId.of(market));
        }
        catch (final IOException | SnapshotException ex)
        {
            return null; // The hint is optional, and 'belay restore' reports what is wrong with the snapshot.
        }
    }
}
