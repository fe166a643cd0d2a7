package io.belay.files.cold;

import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

import io.belay.files.store.FileRange;
import io.belay.journal.SnapshotFiles;
import io.belay.journal.StoredSnapshot;

/** Reads the snapshots in a node's snapshot directory. */
public final class FileSnapshots implements NodeSnapshots
{
    private final SnapshotFiles files;

    public FileSnapshots(final Path directory)
    {
        files = new SnapshotFiles(directory);
    }

    @Override
    public StoredSnapshot newest(final long marketId) throws IOException
    {
        return files.newest(marketId);
    }

    @Override
    public OpenSnapshot open(final StoredSnapshot snapshot) throws IOException
    {
        files.verify(snapshot);

        return new OpenFile(files.open(snapshot), snapshot.totalLength());
    }

    private record OpenFile(FileChannel channel, long length) implements OpenSnapshot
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
