package io.belay.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Supplier;

import io.belay.files.cold.NodeSnapshots;
import io.belay.files.cold.Rebuild;
import io.belay.files.store.FileRange;
import io.belay.journal.JournalFiles;
import io.belay.journal.Markets;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.StoredSnapshot;

/**
 * The node beside which a cold tier is written.
 *
 * @param directory of it.
 * @param owned     names of the markets that it owns now.
 */
public record NodeHere(Path directory, Supplier<Set<String>> owned)
{
    Markets markets() throws IOException
    {
        final Markets markets = new Markets();
        JournalFiles.open(directory.resolve(Rebuild.JOURNAL)).replayInto(markets);

        return markets;
    }

    NodeSnapshots snapshots()
    {
        final SnapshotFiles files = new SnapshotFiles(directory.resolve(SnapshotFiles.FOLDER));

        return new NodeSnapshots()
        {
            @Override
            public StoredSnapshot newest(final long marketId) throws IOException
            {
                return files.newest(marketId);
            }

            @Override
            public Opened open(final StoredSnapshot snapshot) throws IOException
            {
                files.verify(snapshot);

                return new OpenFile(files.open(snapshot), snapshot.totalLength());
            }
        };
    }

    private record OpenFile(FileChannel channel, long length) implements NodeSnapshots.Opened
    {
        @Override
        public InputStream open(final long offset)
        {
            return new FileRange(channel, offset, length - offset, false);
        }

        @Override
        public void close() throws IOException
        {
            channel.close();
        }
    }
}
